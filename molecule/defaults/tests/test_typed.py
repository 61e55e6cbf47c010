"""A container gets each value as it was typed, and a running one never changes its reading."""

import pytest

from tests.machines import defaults

pytestmark = pytest.mark.machines
NUMBERS = {"POSTCODE": "01234", "API_VERSION": "1.10", "PHONE": "+33612345678", "SEND": "True"}
VALUES = {"LOGIN": 'k7$Rt9 #"it\'s" \\n', "TITLE": '"007"'}


def write_unquoted(site, variables):
    site.add_services(web={"environment": "VARIABLES"})
    entries = ", ".join(f"{name}: {text}" for name, text in variables.items())
    text = (site.folder / site.file).read_text()
    site.write(site.file, text.replace("VARIABLES", f"{{{entries}}}"))


def test_the_container_gets_the_typed_texts(site):
    site.set_up()
    write_unquoted(site, NUMBERS)
    site.succeed("env", "set", *(f"{name}={value}" for name, value in VALUES.items()))
    site.commit("Add the values")
    run = site.succeed("deploy")
    assert (NUMBERS | VALUES).items() <= site.environment().items()
    assert not [name for name in NUMBERS | VALUES if name in run.everything]


def test_a_service_that_runs_with_the_number_is_not_changed(make_site):
    site = make_site(defaults.PlainSite)
    site.set_up()
    site.add_services(web={"tmpfs": ["/run/keys"]})
    write_unquoted(site, {"POSTCODE": "668"})
    site.commit("Add the number that Docker makes of 01234")
    site.succeed("deploy")
    mounts = "{{json .Spec.TaskTemplate.ContainerSpec.Mounts}}"
    assert "/run/keys" in site.node.run(f"docker service inspect -f '{mounts}' {site.stack}_web")
    write_unquoted(site, {"POSTCODE": "01234"})
    site.commit("Write the postcode")
    run = site.run("deploy")
    assert run.code != 0
    assert '"668"' in str(run.errors)
    assert "[env-number]" in str(run.errors)
    assert site.environment()["POSTCODE"] == "668"
