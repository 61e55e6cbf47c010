"""A new site is private until its owner opens it, and then it stays open."""

import shutil
import uuid

import pytest

from tests.machines.cluster import cluster
from tests.machines.one_server import Plain, WordPress, response

pytestmark = pytest.mark.machines

INSTALLER = "/wp-admin/install.php"


@pytest.fixture
def site(make_site):
    """A private site with its first release."""
    site = make_site(Plain)
    assert site.init().code == 0
    assert site.is_marked()
    assert site.release("deploy")["private"] is True
    return site


def allow(site, address):
    site.edit(site.definition, "private: true", f"private: true\n  private_allow: [{address}]")


def test_a_stranger_does_not_see_the_installer_of_wordpress(make_site):
    site = make_site(WordPress)
    assert site.init().code == 0
    assert site.release("deploy")["private"] is True

    site.assert_private(INSTALLER, f"{INSTALLER}?step=2", "/wp-login.php", "/license.txt")
    assert "WordPress" not in response(site.stranger(), INSTALLER)[1]
    assert "weblog_title" in site.guest().request(f"{INSTALLER}?step=1")


def test_only_the_link_and_a_listed_address_pass(site):
    link = site.link()
    key = link.rpartition("=")[2]
    site.assert_private("/?monsterstack-key=", f"/?monsterstack-key={key[:-1]}")
    for value, status in (("", 503), (key[:-1], 503), (key, 200)):
        headers = {"Cookie": f"monsterstack-private-{site.stack}={value}"}
        assert response(site.stranger(), "/", headers=headers)[0] == status
    site.assert_shows("edition-1", site.guest())

    own, other = cluster().machines.host_address, cluster().machines.gateway
    allow(site, other)
    site.succeed("deploy")
    assert response(site.stranger(), "/", headers={"X-Forwarded-For": str(other)})[0] == 503
    site.edit(site.definition, str(other), str(own))
    assert site.release("deploy")["private"] is True
    site.assert_shows("edition-1")
    assert site.link() == link


def test_a_private_site_stays_private_and_keeps_its_key_out_of_the_output(site):
    guest, key = site.guest(), site.link().rpartition("=")[2]
    site.publish("edition-2")
    site.succeed("deploy")
    site.assert_shows("edition-2", guest)

    site.change_nothing("open", "--dry-run")
    site.assert_private()

    assert site.release("rollback")["private"] is True
    site.assert_private()
    site.assert_shows("edition-1", guest)

    doctor = site.run("doctor").text
    assert "private" in doctor
    assert "monsterstack open" in doctor

    site.succeed("status")
    files = (path for path in (site.folder / "artifacts").rglob("*") if path.is_file())
    texts = {str(path): path.read_text(errors="replace") for path in files}
    texts |= {f"run {number}": f"{run.output} {run.result}" for number, run in enumerate(site.runs)}
    texts["git"] = site.git("log", "--all", "--patch")
    assert [name for name, text in texts.items() if key in text] == []


def test_an_open_site_stays_open(site, tmp_path):
    older = tmp_path / site.stack
    shutil.copytree(site.folder, older)
    tasks = cluster().stack_tasks(site.stack)
    opened = site.release("open")
    assert (opened["private"], opened["number"], site.is_marked()) == (False, 2, False)
    assert cluster().stack_tasks(site.stack) == tasks
    site.assert_shows("edition-1")
    site.change_nothing("open")

    site.folder = older
    assert site.is_marked()
    site.publish("edition-2")
    assert site.release("deploy")["private"] is False
    site.assert_shows("edition-2")

    assert site.release("rollback", "1")["private"] is False
    site.assert_shows("edition-1")


def test_a_site_with_a_debug_page_is_not_opened(make_site):
    site = make_site(Plain)
    site.write("debug", "")
    site.init()
    assert "shows a traceback" in site.run("deploy").errors
    assert "stays private" in site.change_nothing("open", code=2).errors
    assert site.is_marked()
    site.assert_private()


def test_a_terminal_offers_to_open_a_site_once_its_known_secret_is_set(make_site):
    site = make_site(Plain)
    for name in (".env", ".env.example"):
        site.write(name, "STRIPE_API_KEY=made-up-example\n")
    site.edit("compose.yml", '"ports"', '"env_file": ".env", "ports"')
    site.commit("Add payments")
    site.init()
    site.succeed("deploy")
    assert "STRIPE_API_KEY" in site.change_nothing("open", code=2).errors
    site.assert_private()

    link = site.link()
    variable = f"STRIPE_API_KEY={uuid.uuid4().hex}"
    site.succeed("env", "set", variable)
    site.publish("edition-2")
    code, output = site.in_terminal("deploy", answers=["y"])
    assert (code, link in output, site.is_marked()) == (0, True, False), output
    site.assert_shows("edition-2")

    assert site.release("rollback", "1")["private"] is False
    site.assert_shows("edition-1")
    assert (
        variable in cluster().service(f"{site.stack}_web")["TaskTemplate"]["ContainerSpec"]["Env"]
    )


def test_a_site_from_init_public_is_open_until_its_owner_closes_it(make_site):
    site = make_site(Plain)
    assert (site.init("--public").code, site.is_marked()) == (0, False)
    assert site.release("deploy")["private"] is False
    site.assert_shows("edition-1")

    site.edit(site.definition, "stack_definition:\n", "stack_definition:\n  private: true\n")
    assert site.release("deploy", "--close")["private"] is True
    site.assert_private()
    site.assert_shows("edition-1", site.guest())
