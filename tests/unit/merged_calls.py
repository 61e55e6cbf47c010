"""Stand-ins inside the plugins that do the work of several others in one call.

_release_plan and _release_finish run as they are. Where a test has answers for stack_release,
stack_lint, stack_secrets, private_file or docker_swarm_service, the function that does that
module's work notes its call and answers from the same table as stand_ins.py.
"""

SHARED = """
import json
import os
from pathlib import Path

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import (
    Engine,
    EngineError,
)

RELEASE, SECRETS = "monsterstack.swarm._stack_release", "monsterstack.swarm._stack_secrets"
FOLDER = Path(os.environ["STAND_INS"])
TABLE = json.loads((FOLDER / "answers.json").read_text())


def row_of(name, args, seen=None):
    used = [json.loads(line)["row"] for line in (FOLDER / "calls").read_text().splitlines()]
    fitting = [
        (f"{name} {number}", given)
        for number, (wanted, given) in enumerate(TABLE[name])
        if all(args.get(key) == value for key, value in wanted.items())
    ]
    row, given = next((one for one in fitting if one[0] not in used), fitting[-1])
    with (FOLDER / "calls").open("a") as file:
        call = {"module": name, "args": args, "seen": seen or {}, "row": row}
        file.write(json.dumps(call) + "\\n")
    return given


def answer(name, args):
    given = row_of(name, args)
    if given.get("failed"):
        raise EngineError(500, given["msg"])
    return {"changed": False, **given}


def stand_in(name, owner, function, args, result=lambda given: given):
    if name in TABLE:
        setattr(owner, function, lambda _engine, *more: result(answer(name, args(*more))))
"""
ON_THE_CONTROLLER = """
from ansible_collections.monsterstack.swarm.plugins.module_utils.comparison import (
    cluster as comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import cluster as cluster_lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import codec
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import outage
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import pipelines
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.run_locks import RunLocks


def compare_arguments(options, *_more):
    # The options for schedules and Compose files are recorded only where they are set.
    given = {"state": "read", **codec.encode(options)}
    optional = ("schedule", "is_preview", "pulls")
    return {key: given[key] for key in given if given[key] or key not in optional}


stand_in(RELEASE, comparison, "read", lambda given, *_more: {"state": "read", **given})
stand_in(
    RELEASE,
    comparison,
    "compare",
    compare_arguments,
    lambda given: (codec.decode(comparison.Comparison, given), {}),
)
stand_in(
    RELEASE,
    pipelines,
    "outdated",
    lambda *given: {"state": "admitted", "pipeline": given[1]},
    lambda given: given.get("why"),
)
stand_in(
    "monsterstack.swarm._stack_lint",
    cluster_lint,
    "run",
    dict,
    lambda given: {"warnings": [], "notices": [], **given},
)
# The plan has the holds that a test expects in the first call of _stack_hold.
HOLDS = TABLE.get("monsterstack.swarm._stack_hold", [[{}]])[0][0].get("holds", {})
outage.read = lambda *_args: outage.OutagePlan({n: outage.Hold(**h) for n, h in HOLDS.items()})
RunLocks.hold = lambda *_args: None  # its helper process would ask this computer's engine
if RELEASE in TABLE:
    RemoteManager.get = lambda *_args, **_query: []
"""
ON_THE_MANAGER = """
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import specs, transient
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import cleanup, staging
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import (
    pipelines,
    store as records,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import standby

transient.PAUSE = 0
standby.read = lambda _engine, _stack: {}  # these tests have no nodes
stand_in(RELEASE, records, "record", lambda given, _dry: {"state": "recorded", **given})
stand_in(RELEASE, pipelines, "mark", lambda *given: {"state": "marked", "pipeline": given[1]})
stand_in(
    SECRETS,
    staging,
    "create_objects",
    lambda _stack, kind, _names, values: {"state": "present", f"{kind}s": values},
    lambda _given: [],
)
stand_in(
    SECRETS, cleanup, "prune", lambda *given: {"state": "pruned", "keep": given[2]}, lambda _one: []
)
stand_in(
    "community.docker.docker_swarm_service",
    specs,
    "remove_service",
    lambda name: {"name": name, "state": "absent"},
)
if "monsterstack.swarm._private_file" in TABLE:
    from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import private_files

    private_files.ensure = lambda path, text: answer(
        "monsterstack.swarm._private_file", {"path": str(path), "text": text}
    )["changed"]
if RELEASE in TABLE:
    # Neither this computer's Docker client nor its engine is asked.
    AnsibleModule.get_bin_path = lambda *_args, **_more: "docker"
    Engine.raw = None
    from ansible_collections.monsterstack.swarm.plugins.module_utils.comparison import observing

    observing.request_before = lambda *_args: []
    observing._rescan = lambda *_args: {}
    staging.create_networks = lambda *_args: []
"""
# A step's deployment and its wait answer as docker_stack and stack_verdict do.
IN_A_STEP = """
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import stack_deploy
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import early_steps


def attempt(self, *_client):
    seen = ["pipe", self.text]
    if not self.text:
        seen = [oct(os.stat(self.file).st_mode & 0o777), Path(self.file).read_text()]
    args = {"name": self.stack, "compose": [self.file], "with_registry_auth": self.registry_auth}
    return row_of("community.docker.docker_stack", args, {"compose": seen})


def wait(_self, call):
    args = {key: getattr(call, key) for key in ("stack", "services", "timeout", "before")}
    given = row_of("monsterstack.swarm.stack_verdict", {**args, "logs": call.job})
    return {"verdict": "failed", "services": {}, "summary": [], **given}


stack_deploy.Deployment._attempt = attempt
early_steps._Runner.wait = wait
early_steps.leftover_job.remove = lambda *_args: []
"""
# A module that supplies images takes its look-ups from the answers for _image_info. The manager is
# logged in if the answer for docker_login has `is_stored`.
LOOK_UP = """
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.lookup import Registries


def look_up(_self, images, list_tags=False, new=()):
    given = {"images": images, "list_tags": list_tags, "logins": []}
    return answer("monsterstack.swarm._image_info", given)["images"] if images else []


Registries.look_up = look_up
LOGIN = TABLE.get("community.docker.docker_login", [[0, dict()]])[0][1]
Registries.is_stored = lambda *_args: LOGIN.get("is_stored", False)
"""
# The lock's answer has the stack's `fingerprint`, and `others` if another run holds it.
BEGINNING = f"""{LOOK_UP}
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import manager_calls

LOCK = "monsterstack.swarm._stack_lock"


def try_lock(_engine, stack, _owner):
    return not answer(LOCK, dict(stack=stack, state="tried")).get("others")


def fingerprint(*_args):
    return TABLE[LOCK][0][1].get("fingerprint")


manager_calls.ObserveCall.run = lambda *_args: manager_calls.Observation(dict(), dict(), 0)
"""
START = 'if __name__ == "__main__":'


def merged_calls(project, answers):
    """The texts of these plugins by path; none for a test that does not concern them."""
    if not any(name.endswith(("._stack_release", "._stack_lint")) for name in answers):
        return {}
    action = "plugins/action/_release_plan.py"
    texts = {action: (project / action).read_text(encoding="utf-8") + SHARED + ON_THE_CONTROLLER}
    additions = {"plan": "", "finish": "", "begin": BEGINNING, "step": IN_A_STEP, "act": IN_A_STEP}
    for name, addition in additions.items():
        module = f"plugins/modules/_release_{name}.py"
        text = (project / module).read_text(encoding="utf-8")
        texts[module] = text.replace(START, f"{SHARED}{ON_THE_MANAGER}{addition}\n{START}")
    return texts
