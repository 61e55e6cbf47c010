"""A new site is private until its owner opens it, and then it stays open."""

import pytest

from tests.machines.cluster import cluster
from tests.machines.dry_runs import dry_run
from tests.machines.one_server import SHORT_WATCH
from tests.machines.site import response

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m1")]

OWN_SECRET = "5d1c0e7a94b8426f8c3e61f0a7b29d44"


def assert_key_is_hidden(site, link):
    """Search this test's output, the reports and git."""
    texts = site.reports() | {"git": site.git("log", "--all", "--patch")}
    texts |= {f"run {number}": f"{run.output} {run.result}" for number, run in enumerate(site.runs)}
    assert [name for name, text in texts.items() if link.rpartition("=")[2] in text] == []


def test_a_site_with_a_debug_page_is_not_opened(new_site):
    site = new_site
    site.write("debug", "")
    for name in (".env", ".env.example"):
        site.write(name, "STRIPE_API_KEY=made-up-example\n")
    site.add_services(web={"deploy": SHORT_WATCH})
    site.commit("Add payments")
    site.init()
    assert "shows a traceback" in site.run("deploy").errors
    assert "stays private" in site.change_nothing("open", code=2).errors
    assert site.is_marked_private()
    site.assert_private()


def test_only_the_whole_key_passes_and_a_forwarded_address_does_not(site):
    listed = str(cluster().machines.gateway)
    (site.folder / "debug").unlink()
    site.define(private_allow=[listed])
    site.commit("Hide the tracebacks")
    release = site.release("deploy")
    assert (release["private"], release["number"]) == (True, 2)

    link = site.link()
    key = link.rpartition("=")[2]
    site.assert_private("/?monsterstack-key=", f"/?monsterstack-key={key[:-1]}")
    for value, status in (("", 503), (key[:-1], 503), (key, 200)):
        headers = {"Cookie": f"monsterstack-private-{site.stack}={value}"}
        assert response(site.browser(), "/", headers=headers)[0] == status
    assert response(site.browser(), "/", headers={"X-Forwarded-For": listed})[0] == 503
    site.assert_shows("edition-1", site.guest(link))
    assert_key_is_hidden(site, link)


def test_a_site_with_the_examples_secret_is_not_opened(site):
    assert "STRIPE_API_KEY" in site.change_nothing("open", code=2).errors
    site.assert_private()


def test_a_release_a_dry_run_and_a_rollback_keep_the_site_private_and_its_key_hidden(site):
    link = site.link()
    guest = site.guest(link)
    site.succeed("env", "set", f"STRIPE_API_KEY={OWN_SECRET}")
    site.publish("edition-2")
    site.succeed("deploy")
    site.assert_shows("edition-2", guest)

    dry_run(site.run, "open")
    assert site.is_marked_private()
    site.assert_private()

    assert site.release("rollback")["private"] is True
    site.assert_private()
    site.assert_shows("edition-1", guest)

    assert "monsterstack open" in site.run("doctor").text
    site.succeed("status")
    assert_key_is_hidden(site, link)


def test_a_listed_address_passes_without_the_link(site):
    site.define(private_allow=[str(cluster().machines.host_address)])
    assert site.release("deploy")["private"] is True
    site.assert_shows("edition-2")


def test_a_terminal_shows_the_link_and_offers_to_open_the_site(site):
    site.define(private_allow=None)
    site.publish("edition-3")
    code, output = site.in_terminal("deploy", answers=["y"])
    assert (code, site.is_marked_private()) == (0, False), output
    assert f"https://{site.domain}/?monsterstack-key=" in output
    site.assert_shows("edition-3")
    site.change_nothing("open")


def test_neither_an_older_checkout_nor_a_rollback_closes_the_site(site):
    site.define(private=True)
    site.publish("edition-4")
    assert site.release("deploy")["private"] is False
    site.assert_shows("edition-4")

    assert site.release("rollback", "2")["private"] is False
    site.assert_shows("edition-1")
    assert site.environment()["STRIPE_API_KEY"] == OWN_SECRET


def test_its_owner_can_close_the_site_again(site):
    assert site.release("deploy", "--close")["private"] is True
    site.assert_private()
    site.assert_shows("edition-4", site.guest(site.link()))
    site.remove()
