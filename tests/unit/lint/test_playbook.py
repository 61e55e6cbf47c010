"""lint.yml as it is, on a computer that reaches no host, and what it writes for programs."""

import json
from pathlib import Path
from unittest.mock import Mock

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.release import rendering
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import mounts
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output import lint_report
from tests.unit.function_stand_ins import CLUSTER_PLAN, CREDENTIALS, VALIDATE
from tests.unit.stand_ins import OURS, Answers, Stage

# Addresses of a range for documentation: whoever asks these hosts learns that there are none.
AWAY = {
    name: {"ansible_connection": "ssh", "ansible_host": f"192.0.2.{number}"}
    for number, name in enumerate(("m1", "w1"), 1)
}
SHOP = """
services:
  web:
    image: {{ image.web }}
    secrets: [url]
    healthcheck: {test: [CMD, check]}
    deploy:
      update_config: {failure_action: rollback, monitor: 3m}
      placement: {constraints: ["{{ settings.place }}"]}
secrets:
{% for name, full_name in secret_names.items() %}
  {{ name }}: {external: true, name: {{ full_name }}}
{% endfor %}
"""
DEFINITION = {
    "tag": "1",
    "images": {"web": "web:1"},
    "settings": {"place": "node.role == worker"},
    "secrets": {
        "db": "{{ lookup('monsterstack.swarm.credential', 'db', folder=credentials_folder) }}"
    },
    "derived_secrets": {"url": "postgres://{{ secret.db }}@db"},
}


def stage_with_shop(folder: Path, answers: Answers) -> tuple[Stage, list[str]]:
    """A stage, and the words that name a stack of its own."""
    stage = Stage(folder / "stage", answers)
    shop = folder / "stacks/shop"
    shop.mkdir(parents=True)
    (shop / "compose.yml.j2").write_text(SHOP)
    (shop / "definition.yml").write_text(json.dumps({"stack_definition": DEFINITION}))
    return stage, ["-e", f"stacks_dir={shop.parent}", "-e", "stack=shop"]


def test_the_lint_works_without_reachable_hosts_or_credentials(tmp_path: Path) -> None:
    stage, words = stage_with_shop(tmp_path, {})
    done = stage.play("lint.yml", *words, "-e", "render=new/shop.yml", hosts=AWAY)
    assert done.code == 0, done.output
    rendered = yaml.safe_load((stage.folder / "new/shop.yml").read_text())
    assert rendered["secrets"]["url"] == {"external": True, "name": "shop_url_000000000000"}
    assert "compared with the inventory alone: no errors, 0 warnings" in done.output, done.output
    assert not list(tmp_path.rglob("credentials"))
    report = json.loads((stage.folder / "artifacts/lint.json").read_text())
    del report["when"]
    counts = {"error": 0, "warning": 0, "notice": 0}
    assert report == {
        "stack": "shop",
        "compared_with": "inventory",
        "counts": counts,
        "findings": [],
    }


@pytest.mark.parametrize("forced", [False, True], ids=["refused", "forced"])
@pytest.mark.extended
def test_a_constraint_that_no_inventory_node_meets_is_an_error(
    tmp_path: Path, forced: bool
) -> None:
    stage, words = stage_with_shop(tmp_path, {})
    words += ["-e", f"report={tmp_path}/new/found.json", "-e", f"force={forced}"]
    settings = {"place": "node.labels.disk == ssd"}
    hosts = {name: {**one, "node_labels": {"disk": "hdd"}} for name, one in AWAY.items()}
    done = stage.play("lint.yml", *words, hosts=hosts, shop_settings=settings)
    assert done.code == (0 if forced else 2), done.output
    assert "service web: no node that takes tasks meets node.labels.disk == ssd" in done.output
    report = json.loads((tmp_path / "new/found.json").read_text())
    assert report["counts"]["error"] == (0 if forced else 1)
    first = report["findings"][0]
    assert (first["rule"], first["severity"]) == ("place-none", "warning" if forced else "error")


PLAIN = """
services:
  web:
    build: .
    environment: {PRICE: "5 $$ for ${WHO}"}
    secrets: [inline, variable, theirs]
    volumes: [data:/data]
    deploy: {placement: {constraints: [node.role == worker]}}
  nowhere: {image: "web:1", deploy: {placement: {constraints: [node.role == nobody]}}}
volumes: {data: }
secrets:
  inline: {content: hidden-one}
  variable: {environment: TOKEN}
  theirs: {external: true}
"""


def test_the_rendered_file_is_private_and_is_written_despite_errors(tmp_path: Path) -> None:
    stage, shop, out = Stage(tmp_path / "stage", {}), tmp_path / "stacks/shop", tmp_path / "out.yml"
    shop.mkdir(parents=True)
    (shop / "stack.yml").write_text(PLAIN)
    (shop / ".env").write_text("WHO=you\nTOKEN=hidden-two\n")
    (shop / "Dockerfile").write_text("FROM scratch\n")
    out.write_text(rendering.OFFLINE)
    out.chmod(0o644)
    words = ["-e", f"stacks_dir={shop.parent} stack=shop tag=7 render={out}"]
    hosts = {**AWAY, "w2": {**AWAY["w1"], "ansible_host": "192.0.2.3"}}
    done = stage.play("lint.yml", *words, hosts=hosts)
    assert done.code == 2, done.output
    assert out.stat().st_mode & 0o777 == 0o600
    assert "hidden" not in out.read_text() + done.output
    rendered = yaml.safe_load(out.read_text())
    web = rendered["services"]["web"]
    assert web["image"] == "registry.swarm.internal:5443/shop/web:7"
    assert web["environment"] == {"PRICE": "********"}
    assert web["deploy"]["placement"]["constraints"][1:] == [mounts.pin_constraint("shop_data")]
    assert rendered["secrets"] == {
        "inline": {"external": True, "name": "shop_inline_000000000000"},
        "variable": {"external": True, "name": "shop_variable_000000000000"},
        "theirs": {"external": True},
    }


def found(exists: bool) -> Answers:
    """Hosts that answer, in a cluster or not."""
    info = {"engine": {"installed": True, "running": True}, "swarm": {"state": "inactive"}}
    plan = {"exists": exists, "primary": "m1", "cluster_id": "c", "silent": []}
    return {
        VALIDATE: [({}, {})],
        f"{OURS}._host_info": [({}, {**info, "addresses": [], "stacks": {}})],
        CLUSTER_PLAN: [({}, plan)],
        CREDENTIALS: [({}, {"folder": "/nowhere", "kept": {}})],
        f"{OURS}._stack_release": [({}, {"failed": True, "msg": "asked the cluster"})],
    }


# Each row: whether this computer has a cluster's key, what is typed, whether there is a cluster;
# whether the hosts are asked, and what is compared.
CASES: dict[str, tuple[bool, list[str], bool, bool, str]] = {
    "a cluster": (True, [], True, True, "asked the cluster"),
    "none yet": (True, [], False, True, "compared with the inventory alone"),
    "no word with hosts": (True, ["offline=true"], True, False, "with the inventory alone"),
    "somebody else's": (False, [], True, False, "compared with the inventory alone"),
    "hosts all the same": (False, ["offline=false"], True, True, "asked the cluster"),
}


@pytest.mark.parametrize("case", CASES.values(), ids=CASES)
@pytest.mark.extended
def test_the_lint_contacts_hosts_only_with_the_cluster_key_or_on_request(
    tmp_path: Path, case: tuple[bool, list[str], bool, bool, str]
) -> None:
    has_key, typed, exists, asks, said = case
    stage, words = stage_with_shop(tmp_path, found(exists))
    if has_key:
        folder = stage.inventory.parents[1] / "credentials/mine"
        folder.mkdir(parents=True)
        (folder / "secret_key").write_text("0123456789abcdef")
    words += [part for word in typed for part in ("-e", word)]
    done = stage.play("lint.yml", *words, hosts=AWAY)
    assert said in done.output, done.output
    assert bool(done.of("_host_info")) == asks
    refuses = [call["args"]["needs_cluster"] for call in done.of(CLUSTER_PLAN)]
    assert refuses == ([typed == ["offline=false"]] if asks else [])


def test_findings_from_a_cluster_are_written_to_the_report(tmp_path: Path) -> None:
    display, file = Mock(), tmp_path / "lint.json"
    given = {"stack": "shop", "compose": {"services": {"web": {}}}, "report": str(file)}
    finding = {"rule": "restart-on-failure", "severity": "warning", "service": "web"}
    result = {"notices": [], "summary": "no errors, 1 warning", "findings": [finding]}
    assert lint_report.publish(display, given, False, result) == ""
    printed = [call.args[0] for call in display.display.call_args_list]
    assert printed == ["The stack shop with 1 service: no errors, 1 warning."]
    report = json.loads(file.read_text())
    assert report["compared_with"] == "cluster"
    assert report["counts"] == {"error": 0, "warning": 1, "notice": 0}
