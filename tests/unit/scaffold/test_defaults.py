"""A project from init is safe by the defaults, not by lines in its files."""

import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.completion import (
    completed,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.routes import labels_of
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold import compose_project
from tests.unit.applications.test_init_for_servers import WEB, Site, compose


def test_init_writes_four_keys_and_recognises_its_project(tmp_path):
    site = Site(tmp_path, {"compose.yml": compose(web=WEB)})
    written = yaml.safe_load((site.home / "definition.yml").read_text())["stack_definition"]
    assert list(written) == ["dialect", "files", "private", "routes"]
    assert list(site.route) == ["host", "service", "port"]
    assert compose_project.existing_stack(tmp_path) == "blog"


def test_only_the_edge_of_a_new_project_is_public(tmp_path):
    site = Site(tmp_path, "second-port-stays-public", service="web")
    assert site.public_ports() == []


def test_a_login_in_unread_labels_is_an_error_without_any_lint_setting(tmp_path):
    site = Site(tmp_path, "old-project-login-labels")
    routes = labels_of("blog", site.definition().routes)
    document = completed(site.stack().document, {}, {}, {}, {}, routes)
    findings = runner.judge(runner.planned_findings("blog", document, runner.Swarm(), {}, ()), {})
    assert [finding.rule for finding in findings if finding.level == "error"] == ["route-access"]
