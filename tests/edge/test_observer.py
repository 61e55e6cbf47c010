"""A release finds the debug pages and host filters of real programs, through the real edge.

A program that is not on the PATH is skipped. Express must be on NODE_PATH.
"""

import os
import shutil
import socket
import subprocess
from contextlib import contextmanager

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.observer import Observer
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.route_site import Site
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import inside
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.route_targets import (
    routes_of,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import route_verdict
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import routes
from tests.edge import loopback
from tests.edge.loopback import HOST, running, wait_for, written

SHIFT, APP = 6400, 21610
PRIVATE = f"private.{HOST}"

DJANGO = f"django-admin runserver --noreload --pythonpath . --settings shop 127.0.0.1:{APP}"
SETTINGS = """
import os
from django.http import HttpResponse
from django.urls import path
SECRET_KEY, ROOT_URLCONF = "made-up", "shop"
DEBUG, ALLOWED_HOSTS = "DEBUG" in os.environ, os.environ.get("HOSTS", "").split()
MIDDLEWARE = ["django.middleware.common.CommonMiddleware"]
urlpatterns = [path("", lambda request: HttpResponse("shop"))]
"""
FLASK = f"flask --app blog run --no-reload --port {APP}"
BLOG = """
import os, flask
app = flask.Flask("blog")
POST = '''<html><pre>Traceback (most recent call last): EVALEX_TRUSTED
TypeError: x
    at main (/app/a.js:1:2)</pre><p>Never run with <code>DEBUG = True</code></p>'''
app.get("/")(lambda: 1 / 0 if "BROKEN" in os.environ else POST)
app.errorhandler(404)(lambda error: (POST, int(os.environ.get("MISSING", 404))))
"""
EXPRESS = f"""
const app = require("express")();
app.get("/", (request, response) => response.send(process.env.BROKEN ? missing() : "shop"));
if (process.env.GENERATED) app.use((request, response, next) => next(require("http-errors")(404)));
app.listen({APP}, "127.0.0.1");
"""
VITE = f"vite --host 127.0.0.1 --port {APP}"
RAILS = f"rackup --host 127.0.0.1 --port {APP}"
RACK = """
require "rails"
require "action_controller/railtie"
class Shop < Rails::Application
  config.root, config.eager_load, config.secret_key_base = __dir__, false, "made-up"
  config.consider_all_requests_local = Rails.env.development?
  config.hosts << ENV["HOSTS"] if ENV["HOSTS"]
end
Shop.initialize!
run Shop
"""
FILES = {"shop.py": SETTINGS, "blog.py": BLOG, "shop.js": EXPRESS, "config.ru": RACK}
FILES["index.html"] = "<html><head></head><body>shop</body></html>"

# Each row has a command, its variables, the debug page, and whether it filters the host.
PROGRAMS = {
    "Django's defaults": (DJANGO, {"DEBUG": "1"}, "django", True),
    "Django with DEBUG": (DJANGO, {"DEBUG": "1", "HOSTS": HOST}, "django", False),
    "Django for localhost": (DJANGO, {"HOSTS": "localhost"}, None, True),
    "Django for production": (DJANGO, {"HOSTS": HOST}, None, False),
    "Flask's debugger": (f"{FLASK} --debug", {}, "werkzeug", False),
    "a blog that quotes tracebacks": (FLASK, {}, None, False),
    "a page for every path": (FLASK, {"MISSING": "200"}, None, False),
    "an ordinary 500": (FLASK, {"BROKEN": "1"}, None, False),
    "Express": ("node shop.js", {}, None, False),
    "Express with an error": ("node shop.js", {"BROKEN": "1"}, "node", False),
    "Express with a 404 as error": ("node shop.js", {"GENERATED": "1"}, "node", False),
    "Express for production": (
        "node shop.js",
        {"BROKEN": "1", "GENERATED": "1", "NODE_ENV": "production"},
        None,
        False,
    ),
    "Vite's defaults": (VITE, {}, "vite", True),
    "Vite for the name": (VITE, {"__VITE_ADDITIONAL_SERVER_ALLOWED_HOSTS": HOST}, "vite", False),
    "Rails' defaults": (RAILS, {}, "rails", True),
    "Rails for the name": (RAILS, {"HOSTS": HOST}, "rails", False),
    "Rails for production": (RAILS, {"RAILS_ENV": "production"}, None, False),
}


def is_listening():
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", APP)) == 0


@contextmanager
def serving(folder, command, variables):
    words = command.split()
    if not shutil.which(words[0]) or (words[0] == "node" and "NODE_PATH" not in os.environ):
        pytest.skip(f"`{command}` is not installed")
    for name, text in FILES.items():
        (folder / name).write_text(text)
    kept = {name: os.environ[name] for name in ("PATH", "NODE_PATH") if name in os.environ}
    with (
        (folder / "log").open("w") as log,
        subprocess.Popen(words, cwd=folder, env=kept | variables, stdout=log, stderr=log) as server,
    ):
        try:
            wait_for(is_listening, folder / "log")
            yield
        finally:
            server.kill()


@pytest.fixture(scope="module")
def observe(tmp_path_factory):
    folder, here = tmp_path_factory.mktemp("edge"), {"service": "web", "port": APP}
    given = [{**here, "host": HOST}, {**here, "host": PRIVATE, "allow": ["192.0.2.0/24"]}]
    labels = routes.labels_of("shop", given)["web"]
    programs = written(folder, [labels], SHIFT, DIAL_TIMEOUT="1s")
    site = Site(routes_of("shop", "web", labels), [("127.0.0.1", loopback.SECURE + SHIFT)])

    def request(host=HOST):
        observer = Observer(None, None)
        observer.entrance.pid = lambda: 1
        (route,) = (route for route in site.routes if route.host == host)
        return observer.start(site, route).result()

    with pytest.MonkeyPatch.context() as patch, running(folder, programs):
        # The loopback stands for the edge's network.
        patch.setattr(inside, "enter", lambda _pid: None)
        patch.setattr(inside, "resolve", lambda _name: ["127.0.0.1"])
        wait_for(lambda: request().status == 502, folder / "log")
        yield request


@pytest.mark.parametrize(
    ("command", "variables", "page", "filters"), PROGRAMS.values(), ids=PROGRAMS
)
def test_only_a_debug_page_or_a_host_filter_fails_a_first_release(
    tmp_path, observe, command, variables, page, filters
):
    with serving(tmp_path, command, variables):
        result = route_verdict.judged(observe(), worked=False, changed=True)
    assert result.status
    assert (result.debug_page, result.filters_host) == (page, filters)
    assert (result.effect == "fails_release") == bool(page or filters)


def test_a_route_with_an_allow_list_may_have_a_debugger(tmp_path, observe):
    with serving(tmp_path, f"{FLASK} --debug", {"BROKEN": "1"}):
        assert observe().debug_page == "werkzeug"
        private = observe(PRIVATE)
    assert (private.status, private.guarded, private.debug_page) == (500, True, None)
