"""Stand-ins for functions inside the real plugins of preflight and of a release.

A key of the answers that is one of these names replaces that function. The call is noted under
the same name, beside the calls of the modules.
"""

COMPARE, READ = "comparison.compare", "comparison.read"
LINT, OUTAGE = "cluster_lint.run", "outage.read"
TRY_LOCK, FINGERPRINT = "_release_begin.try_lock", "_release_begin.fingerprint"
LOOK_UP, IS_LOGGED_IN = "Registries.look_up", "Registries.is_stored"
CREATE, DEPLOY, WAIT = "staging.create_objects", "Deployment._attempt", "_Runner.wait"
RECORD, REMOVE, PRUNE = "records.record", "specs.remove_service", "cleanup.prune"
UNLOCK = "lock.give_back"
VALIDATE, CREDENTIALS, WORK = "validation.check", "credentials_plan.make", "work_plan.make"
CLUSTER_PLAN = "cluster_plan.decide"

START = 'if __name__ == "__main__":'
LIBRARY = "ansible_collections.monsterstack.swarm.plugins.module_utils"
PREFLIGHT = ["action/_controller"]
PLANNING = ["action/_release_plan"]
BEGINNING = ["modules/_release_begin"]
SUPPLYING = [*BEGINNING, "modules/_images_supply"]
ACTING = ["modules/_release_act", "modules/_release_step"]
FINISHING = ["modules/_release_finish"]

ANSWER = f"""
import json
import os
from pathlib import Path

from {LIBRARY}.engine.client import EngineError


def respond(name, args, seen=None, host=None):
    folder = Path(os.environ["STAND_INS"])
    used = [json.loads(line)["row"] for line in (folder / "calls").read_text().splitlines()]
    rows = json.loads((folder / "answers.json").read_text())[name]
    fitting = [
        (f"{{name}} {{number}}", given)
        for number, (wanted, given) in enumerate(rows)
        if all(args.get(key) == value for key, value in wanted.items())
    ]
    row, given = next((one for one in fitting if one[0] not in used), fitting[-1])
    with (folder / "calls").open("a") as file:
        call = dict(module=name, args=args, seen=seen or {{}}, row=row, host=host)
        print(json.dumps(call), file=file)
    if "raises" in given:
        raise EngineError(500, given["raises"])
    return given
"""
# For each function: the plugins that call it, and the code that replaces it. `answer(args)` notes
# the call, and returns the table's answer or raises its `raises` as an EngineError.
FUNCTIONS = {
    VALIDATE: (
        PREFLIGHT,
        """
from ..plugin_utils.preflight import validation

validation.check = lambda context, request: validation.Outcome(
    **answer(dict(stage=request.stage), host=context.values["inventory_hostname"])
)""",
    ),
    CLUSTER_PLAN: (
        PREFLIGHT,
        """
from dataclasses import asdict

from ..plugin_utils.calls import cluster_plan

cluster_plan.decide = lambda _controller, values, managers, workers, wishes, _folder="": answer(
    dict(managers=managers, workers=workers, **asdict(wishes)), host=values["inventory_hostname"]
) | dict(changed=False)""",
    ),
    CREDENTIALS: (
        PREFLIGHT,
        """
from ..plugin_utils.preflight import credentials_plan

credentials_plan.make = lambda _loader, context, request: dict(errors=[], warnings=[]) | answer(
    dict(stack=request.wanted.stack), host=context.values["inventory_hostname"]
)""",
    ),
    WORK: (
        PREFLIGHT,
        """
from ..plugin_utils.preflight import work_plan

work_plan.make = lambda _action, roles, values: answer(
    dict(roles=roles), host=values["inventory_hostname"]
)""",
    ),
    COMPARE: (
        PLANNING,
        f"""
from {LIBRARY}.comparison import cluster as comparison


def compare(manager, options, *_tools):
    # The real function calls the manager if nobody has yet. Only a recording needs that call.
    if os.environ.get("NOTE_MODULES") and not manager.recorded_at:
        manager._fetch()
    found = answer(encode(options))
    return decode(Comparison, found), dict(found.get("summary", ()))


comparison.compare = compare""",
    ),
    READ: (
        PLANNING,
        f"""
from {LIBRARY}.comparison import cluster as comparison

comparison.read = lambda _engine, params: answer(params)""",
    ),
    LINT: (
        PLANNING,
        f"""
from {LIBRARY}.lint import cluster as cluster_lint

cluster_lint.run = lambda _engine, params: dict(warnings=[], notices=[]) | answer(params)""",
    ),
    OUTAGE: (
        PLANNING,
        f"""
from {LIBRARY}.release import outage

outage.read = lambda _engine, stack, _compared: outage.OutagePlan(
    {{name: outage.Hold(**hold) for name, hold in answer(dict(stack=stack)).items()}}
)""",
    ),
    TRY_LOCK: (
        BEGINNING,
        'try_lock = lambda _engine, stack, _owner: answer(dict(stack=stack))["is_free"]',
    ),
    FINGERPRINT: (
        BEGINNING,
        'fingerprint = lambda _engine, stack: answer(dict(stack=stack))["fingerprint"]',
    ),
    LOOK_UP: (
        SUPPLYING,
        f"""
from {LIBRARY}.images.lookup import Registries

# Without images, the real function requests nothing either.
Registries.look_up = lambda _self, images, lists_tags=False, new=(): (
    answer(dict(images=images, lists_tags=lists_tags))["images"] if images else []
)""",
    ),
    IS_LOGGED_IN: (
        SUPPLYING,
        f"""
from {LIBRARY}.images.lookup import Registries

Registries.is_stored = lambda _self, login: answer(dict(address=login["address"]))["is_stored"]""",
    ),
    CREATE: (
        ACTING,
        f"""
from {LIBRARY}.release import staging

staging.create_objects = lambda _engine, stack, kind, names, values: answer(
    dict(stack=stack, kind=kind, names=names, values=values)
).get("created", [])""",
    ),
    DEPLOY: (
        ACTING,
        f"""
from {LIBRARY}.engine.stack_deploy import Deployment


def attempt(self, *_client):
    seen = ["pipe", self.text]
    if not self.text:
        seen = [oct(os.stat(self.file).st_mode & 0o777), Path(self.file).read_text()]
    args = dict(stack=self.stack, file=self.file, registry_auth=self.registry_auth)
    return answer(args, dict(compose=seen))


Deployment._attempt = attempt""",
    ),
    WAIT: (
        ["modules/_release_step"],
        f"""
from {LIBRARY}.release.early_steps import _Runner

_Runner.wait = lambda _self, call: dict(services=dict(), summary=[]) | answer(
    {{key: getattr(call, key) for key in ("stack", "services", "job", "timeout", "before")}}
)""",
    ),
    RECORD: (
        FINISHING,
        f"""
from {LIBRARY}.records import store as records

records.record = lambda _engine, params, _dry: dict(changed=False) | answer(params)""",
    ),
    REMOVE: (
        [*FINISHING, "modules/_release_step"],
        f"""
from {LIBRARY}.engine import specs

specs.remove_service = lambda _engine, name: answer(dict(name=name)).get("existed", True)""",
    ),
    PRUNE: (
        FINISHING,
        f"""
from {LIBRARY}.release import cleanup

cleanup.prune = lambda _engine, stack, _kinds, keep, _dry: answer(
    dict(stack=stack, keep=keep)
).get("removed", [])""",
    ),
    UNLOCK: (
        FINISHING,
        f"""
from {LIBRARY}.engine import lock

lock.give_back = lambda _engine, stack, _owner: answer(dict(stack=stack))""",
    ),
}
# A test that replaces the comparison has no engine. This code keeps the plugins from asking the
# engine and the client of this computer, and gives them an empty cluster.
WITHOUT_ENGINE = [
    (
        PLANNING,
        """
from ..plugin_utils.release.run_locks import RunLocks

RunLocks.start_keeper = lambda *_args: None
RemoteManager.get = lambda *_args, **_query: []""",
    ),
    (
        [*BEGINNING, *ACTING, *FINISHING, "modules/_release_plan"],
        f"""
from {LIBRARY}.engine import transient
from {LIBRARY}.engine.client import Engine

AnsibleModule.get_bin_path = lambda *_args, **_more: "docker"
Engine.raw = None
transient.PAUSE = 0""",
    ),
    (
        [*BEGINNING, "modules/_release_plan"],
        f"""
from {LIBRARY}.comparison import observing
from {LIBRARY}.release.manager_calls import Observation, ObserveCall

observing.request_before = lambda *_args: []
observing._rescan = lambda *_args: dict()
ObserveCall.run = lambda *_args: Observation(dict(), dict(), 1)""",
    ),
    (
        ACTING,
        f"""
from {LIBRARY}.release import leftover_job, staging

staging.create_networks = leftover_job.remove = lambda *_args: []""",
    ),
    (
        FINISHING,
        f"""
from {LIBRARY}.images import standby

standby.read = lambda *_args: dict()""",
    ),
]


def patched_plugins(project, answers):
    """Return the texts, by path, of the plugins that call a function which has answers."""
    patches = [
        (plugins, code.replace("answer(", f"respond({name!r}, "))
        for name, (plugins, code) in FUNCTIONS.items()
        if name in answers
    ]
    if COMPARE in answers:
        patches += WITHOUT_ENGINE
        if UNLOCK not in answers:  # a run that holds a lock would ask the engine to free it
            patches.append((PLANNING, "RunLocks.hold = lambda *_args: None"))
    texts = {}
    for plugin in {plugin for plugins, _code in patches for plugin in plugins}:
        path = f"plugins/{plugin}.py"
        # An action has no START, so it gets the patches at its end.
        real, start, main = (project / path).read_text(encoding="utf-8").partition(START)
        own = [code for plugins, code in patches if plugin in plugins]
        texts[path] = "\n".join([real, ANSWER, *own, start + main])
    return texts
