"""The look at a new site finds what a browser meets, through the real edge, and nothing else.

A program that is not on the PATH is skipped. The libraries for Vite's build must be on NODE_PATH.
"""

import base64
import json
import os
import re
import shlex
import shutil
import socket
import subprocess
import sys
import threading
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import (
    browser,
    route_site,
    site_check,
    visit,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import inside
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.route_targets import (
    Route,
    routes_of,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import RELEASE_LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import routes
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.compose import WITHHELD
from tests.edge import loopback
from tests.edge.loopback import HOST, running, wait_for, written

SHIFT, APP, BEHIND = 6800, 22010, 22011
CASES = Path(__file__).with_name("sites")
COOKIE = "monsterstack-private-shop=made-up-key"
URL = f"https://{HOST}/"
FILE = {"services": {}, WITHHELD: {"web": [f"3000:{APP}/tcp"], "api": ["7000:7001/tcp"]}}
FORM = '<form method="post"><input type="password" name="p"></form>'


def engine_with(variables):
    """Return a manager whose service `api` has the variables. No task runs on this host."""
    environment = [f"{name}={value}" for name, value in variables.items()]
    templates = {"shop_web": {}, "shop_api": {"ContainerSpec": {"Env": environment}}}
    record = json.dumps({"number": 1, "compose": FILE}).encode()
    task = {"ID": "t", "ServiceID": "shop_web", "Spec": {"ContainerSpec": {}}}
    known = {
        "/services": [
            {"ID": name, "Spec": {"Name": name, "TaskTemplate": template}}
            for name, template in templates.items()
        ],
        "/tasks": [{**task, "Status": {"State": "running"}}],
        "/configs": [{"Spec": {"Labels": {RELEASE_LABEL: "1"}, "Data": base64.b64encode(record)}}],
    }
    return SimpleNamespace(get=lambda path, **_: known.get(path, []), raw=lambda *_, **__: b"")


@pytest.fixture(scope="module")
def edge(tmp_path_factory):
    """Run an edge that serves the site only with its cookie, and yield its CA and its site."""
    folder = tmp_path_factory.mktemp("edge")
    labels = routes.labels_of("shop", [{"service": "web", "port": APP, "host": HOST}])["web"]
    own = [replace(route, cookie=COOKIE) for route in routes_of("shop", "web", labels)]
    gate = f" && HeaderRegexp(`Cookie`, `{COOKIE}`)"
    labels = {name: text + gate * name.endswith(".rule") for name, text in labels.items()}
    programs = written(folder, [labels], SHIFT, DIAL_TIMEOUT="1s")
    site = route_site.Site(own, [("127.0.0.1", loopback.SECURE + SHIFT)])
    with pytest.MonkeyPatch.context() as patch, running(folder, programs):
        # The loopback stands for the edge's network.
        patch.setattr(inside, "enter", lambda _pid: None)
        patch.setattr(inside, "resolve", lambda _name: ["127.0.0.1"])
        patch.setattr(route_site.Entrance, "pid", lambda _self: 1)
        patch.setattr(route_site.Site, "read", lambda _engine: site)
        wait_for(lambda: "clients get 502" in "".join(looked(programs.ca)), folder / "log")
        yield programs.ca, site


def looked(ca, **variables):
    found = [f"{one.level} {one}" for one in site_check.check(engine_with(variables), "shop", ca)]
    assert "made-up-key" not in "".join(found)
    return found


@pytest.fixture
def look(edge):
    return lambda **variables: looked(edge[0], **variables)


def assert_found(found, *wanted):
    assert len(found) == len(wanted), found
    for text, pattern in zip(found, wanted, strict=True):
        assert re.search(pattern, text), text


@contextmanager
def site_of(respond):
    """Serve what `respond` returns for a request: a status and a text. Yields the requests."""
    requests = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            self.body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
            requests.append(self)
            status, text = respond(self)
            self.send_response(status)
            self.send_header("Content-Type", "text/html" if "<" in text else "text/javascript")
            self.send_header("Location", text) if status == 302 else None
            self.send_header("Set-Cookie", "token=1")
            self.send_header("Content-Length", str(len(text.encode())))
            self.end_headers()
            self.wfile.write(text.encode())

        do_POST = do_GET  # noqa: N815

        def log_message(self, *_args):
            pass

    with ThreadingHTTPServer(("127.0.0.1", APP), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield requests
        finally:
            server.shutdown()


def files(pages):
    return lambda request: pages.get(request.path, (404, "<p>no"))


def script(text):
    return {"/": (200, '<script src="main.js"></script>'), "/main.js": (200, text)}


SITES = {
    "a sound site": (script("fetch(`/v1/orders`)"), []),
    "a client calls a closed API": (
        {
            "/": (200, (CASES / "closed-api/index.html").read_text()),
            "/main.js": (200, (CASES / "closed-api/main.js").read_text()),
        },
        [rf"main.js: .*localhost:7000.*{{host: {HOST}, path: /v1, service: api, port: 7001}}"],
    ),
    "a client calls its own laptop port": (
        script('fetch("http://127.0.0.1:3000/a")'),
        [rf"Write https://{HOST} in place of http://127.0.0.1:3000,"],
    ),
    "a client opens a WebSocket to its laptop": (
        script('new WebSocket("ws://localhost:3000")'),
        [rf"Write wss://{HOST} in place of ws://localhost:3000,"],
    ),
    "a client has its laptop without a scheme": (
        script('host = "localhost:3000"'),
        [rf"Write {HOST} in place of localhost:3000, .*use HTTPS"],
    ),
    "an imported chunk has the address": (
        script('import("./a.js");import("./gone.js")') | {"/a.js": (200, '"ws://api:7001"')},
        ["a.js: .*api:7001.*path: /api, service: api, port: 7001, strip_path: true"],
    ),
    "an inline script has the address": (
        {"/": (200, '<script>api = "http://localhost:7000"</script>')},
        ["localhost:7000"],
    ),
    "the text has the address": ({"/": (200, "<p>Open localhost:7000")}, []),
    "a style sheet is missing": (
        {"/": (200, '<link rel="stylesheet" href="/a.css?token=1">')},
        [r"^warning .*the style sheet /a.css \(404\)"],
    ),
    "a fallback sends the page for a script": (script("<!doctype html>"), ["a page in its place"]),
    "no page": ({}, ["^warning .*saw no page"]),
    "a redirect to another site": (
        {"/": (302, "/login"), "/login": (302, "https://docs.acme.example/login?token=1")},
        ["^warning .*saw no page.* a redirect to docs.acme.example. .*`expect: 302`"],
    ),
    "an empty page": ({"/": (200, "")}, ["^warning .*saw no page.* an empty page"]),
    "a link to another site": (
        {"/": (200, '<a href="/a">'), "/a": (302, "https://b.example/")},
        [],
    ),
    "only 400": ({"/": (400, "<p>no")}, ["^error .*responds with 400"]),
    "a linked page has no service behind the proxy": (
        {"/": (200, '<a href="/admin/">'), "/admin/": (502, "<p>nginx")},
        ["/admin/: the service web responds with 502; api is not ready: no task runs"],
    ),
}


@pytest.mark.parametrize(("pages", "wanted"), SITES.values(), ids=SITES)
def test_a_site_gets_exactly_its_findings(look, pages, wanted):
    with site_of(files(pages)):
        assert_found(look(), *wanted)


def by_origin(own, plain, other, without=None):
    responses = {f"https://{HOST}": own, f"http://{HOST}": plain, None: without or other}
    return lambda request, _count: responses.get(request.headers["Origin"], other)


NO, WRONG = (403, "<p>Foreign origin"), "<p>Wrong password"
LOGINS = {
    "no trust in the edge": (by_origin(NO, (200, WRONG), NO), "accepts it with http://"),
    "no trust, and 403 for both": (by_origin(NO, (403, WRONG), NO), "X-Forwarded-Proto"),
    "no trust, and 422 for both": (
        by_origin((422, "<p>Rejected"), (422, FORM), (422, "<p>Rejected")),
        "with 422",
    ),
    "a proxy drops the host": (by_origin(NO, NO, NO, (200, WRONG)), "proxy_set_header Host"),
    **{f"{n} with trust": (by_origin((n, WRONG), NO, NO), None) for n in (200, 401, 403, 422)},
    **{f"always {n}": (lambda *_, n=n: (n, WRONG), None) for n in (400, 401, 403, 422, 500)},
    "a changing 403": (lambda _request, count: (403, f"<p>Attempt {count}"), None),
    "a response breaks off": (lambda _request, count: (422, "" if count == 3 else FORM), None),
    "a lockout": (lambda _request, count: (422, WRONG) if count < 3 else (403, "<p>Wait"), None),
}


@pytest.mark.parametrize(("submitted", "wanted"), LOGINS.values(), ids=LOGINS)
def test_only_a_form_that_refuses_the_sites_origin_is_reported(look, submitted, wanted):
    posts = []

    def respond(request):
        if request.command == "GET":
            return 200, FORM
        posts.append(request)
        return submitted(request, len(posts))

    with site_of(respond):
        assert_found(look(), *filter(None, [wanted]))
    assert 1 <= len(posts) <= 5


def test_a_linked_login_gets_its_hidden_fields_and_cookies_and_nothing_else(look):
    login = """<form method=post action=/send><input type=hidden name=t value="a&amp;b">
        <input name=user value=admin><input type=password name=p value=seeded></form>"""
    pages = {
        "/": (200, '<a href="/delete/7"><a href="https://example.org/"><a href="/admin/">'),
        "/admin/": (302, "login/"),
        "/admin/login/": (200, login),
        "/send": (200, WRONG),
    }
    with site_of(files(pages)) as requests:
        assert look() == []
    (post,) = (request for request in requests if request.command == "POST")
    assert (post.path, post.body) == ("/send", "t=a%26b&user=&p=")
    assert (post.headers["Origin"], post.headers["Referer"]) == (URL[:-1], f"{URL}admin/login/")
    assert "token=1" in post.headers["Cookie"]
    assert "/delete/7" not in [request.path for request in requests]


@pytest.mark.parametrize("is_private", [True, False])
def test_the_doctor_asks_for_a_debug_page_and_submits_only_a_private_sites_form(
    edge, monkeypatch, is_private
):
    monkeypatch.setattr(Route, "is_private", is_private)
    with site_of(lambda _request: (200, FORM)) as requests:
        site_check.observe_all(engine_with({}), edge[0], {"shop_web"})
    assert any("__debugger__" in request.path for request in requests)
    assert any(request.command == "POST" for request in requests) == is_private


def test_the_number_of_files_is_bounded(look):
    page = "".join(f'<script src="/{number}.js"></script>' for number in range(500))
    with site_of(lambda request: (200, page if request.path == "/" else "1")) as requests:
        assert look() == []
    assert sum(one.path.endswith(".js") and "?" not in one.path for one in requests) == (
        visit.MOST_FILES
    )


def test_a_look_that_runs_out_of_time_has_not_passed(look, monkeypatch):
    monkeypatch.setattr(browser, "VISIT_SECONDS", -1)
    with site_of(files(script("1"))):
        assert_found(look(), "not all checked: the site is too slow")


def test_a_debug_check_that_gets_502_has_not_passed(look):
    with site_of(lambda request: (200, "<p>shop") if request.path == "/" else (502, "<p>nginx")):
        assert_found(look(), "^error .*not checked: .*502")


def installed(*programs):
    if missing := [name for name in programs if not shutil.which(name)]:
        pytest.skip(f"{missing[0]} is not installed")


@contextmanager
def serving(folder, port, command, variables):
    def is_listening():
        with socket.socket() as client:
            return client.connect_ex(("127.0.0.1", port)) == 0

    log, environment = folder / f"{port}.log", {"PATH": os.environ["PATH"], **variables}
    with (
        log.open("w") as file,
        subprocess.Popen(command, cwd=folder, env=environment, stdout=file, stderr=file) as server,
    ):
        try:
            wait_for(is_listening, log)
            yield
        finally:
            server.terminate()


def test_a_program_that_does_not_know_of_tls_refuses_its_form(look, tmp_path):
    with serving(tmp_path, APP, [sys.executable, CASES / "login_refused.py", str(APP)], {}):
        assert_found(look(), "^warning .*Origin with 403, and accepts it with http://")


NGINX = """
daemon off; master_process off; pid nginx.pid; events {{}}
http {{
  access_log off; types {{ text/html html; text/javascript js; text/css css; }}
  client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp;
  uwsgi_temp_path tmp; scgi_temp_path tmp;
  proxy_set_header X-Forwarded-Proto $scheme;
  {host}
  server {{ listen 127.0.0.1:{port}; {locations} }}
}}
"""
PASS = f"proxy_pass http://127.0.0.1:{BEHIND};"
SETTINGS = """
import os
from .settings import *
DEBUG = os.environ.get("SHOP_DEBUG") == "1"
ALLOWED_HOSTS, STATIC_ROOT = os.environ["SHOP_NAMES"].split(","), "static"
"""
URLS = """
from django.http import HttpResponse
urlpatterns += [path("", lambda request: HttpResponse('<a href="/admin/">Admin</a>'))]
"""


def nginx(folder, locations, host="proxy_set_header Host $host;"):
    (folder / "nginx.conf").write_text(NGINX.format(port=APP, locations=locations, host=host))
    return serving(folder, APP, ["nginx", "-p", ".", "-e", "stderr", "-c", "nginx.conf"], {})


@pytest.fixture(scope="module")
def project(tmp_path_factory):
    installed("django-admin", "gunicorn", "nginx")
    folder = tmp_path_factory.mktemp("django")
    subprocess.run(["django-admin", "startproject", "shop", folder], check=True)
    with (folder / "shop/urls.py").open("a") as file:
        file.write(URLS)
    (folder / "shop/server.py").write_text(SETTINGS)
    collect = ["django-admin", "collectstatic", "--settings=shop.server", "--pythonpath=."]
    subprocess.run(collect, cwd=folder, env={**os.environ, "SHOP_NAMES": ""}, check=True)
    return folder


@pytest.fixture
def django(project, look):
    """Return a function that looks at the project with Gunicorn behind nginx."""

    def run(
        variables,
        line="",
        locations=f"location /static/ {{ root .; }} location / {{ {PASS} }}",
        **proxy,
    ):
        (project / "shop/server.py").write_text(SETTINGS + line)
        environment = {**variables, "DJANGO_SETTINGS_MODULE": "shop.server"}
        with ExitStack() as servers:
            command = ["gunicorn", "--bind", f"127.0.0.1:{BEHIND}", "shop.wsgi"]
            servers.enter_context(serving(project, BEHIND, command, environment))
            servers.enter_context(nginx(project, locations, **proxy))
            return look(**variables)

    return run


def corrections(found):
    """Return the variables and the line of settings that the findings advise."""
    commands = re.findall(r"env set --stack shop ([^`\n]*)", "\n".join(found))
    variables = dict(word.split("=", 1) for text in commands for word in shlex.split(text))
    return variables, re.search(r"Add to its settings: (.*)", "\n".join(found))[1]


@pytest.mark.parametrize("names", ["pantry.mycompany.org", "localhost,127.0.0.1"])
@pytest.mark.parametrize("debug", ["0", "1"])
@pytest.mark.extended
def test_one_round_of_the_printed_corrections_makes_django_work(django, names, debug):
    variables = {"SHOP_NAMES": names, "SHOP_DEBUG": debug, "DB_HOST": "db.example.org"}
    found = django(variables)
    assert_found(found, "^error .*SHOP_NAMES", f"{URL}admin/login/: .*Origin with 403")
    changed, line = corrections(found)
    assert django(variables | changed, line) == []


@pytest.mark.extended
def test_django_without_its_files_and_the_host_header_gets_both_findings(django):
    found = django({"SHOP_NAMES": "*"}, locations=f"location / {{ {PASS} }}", host="")
    assert_found(found, "style sheet /static/admin.*whitenoise", "accepts a request without one")


@pytest.mark.extended
def test_without_a_variable_the_debug_page_names_the_settings_for_production(django):
    found = django({"SHOP_NAMES": HOST}, "DEBUG = True")
    assert_found(found, "DJANGO_SETTINGS_MODULE=shop.settings.production", "CSRF_TRUSTED_ORIGINS")


@pytest.mark.extended
def test_a_debug_page_and_a_host_filter_are_found_behind_a_front_end(django, project):
    (project / "index.html").write_text('<script>fetch("/api/orders")</script>')
    locations = f"root .; location / {{ try_files $uri /index.html; }} location /api/ {{ {PASS} }}"
    found = django({"SHOP_NAMES": "old.example.org", "SHOP_DEBUG": "1"}, locations=locations)
    assert_found(found, "^error .*debug page.*SHOP_DEBUG=0", f"/api/: .*SHOP_NAMES={HOST}")


CLIENT = """
import axios from "axios";
import { io } from "socket.io-client";
import { createBrowserRouter } from "react-router";
import { signIn } from "next-auth/react";
Object.assign(window, { axios, io, createBrowserRouter, signIn });
import("./orders.js");
"""


@pytest.mark.parametrize("address", ["/v1", "http://localhost:7000/v1"])
def test_a_real_bundle_is_reported_only_for_its_own_address(look, tmp_path, address):
    installed("vite", "nginx")
    if not Path(os.environ.get("NODE_PATH", ""), "next-auth").is_dir():
        pytest.skip("the libraries are not on NODE_PATH")
    (tmp_path / "node_modules").symlink_to(os.environ["NODE_PATH"])
    (tmp_path / "index.html").write_text('<script type="module" src="/main.js"></script>')
    (tmp_path / "main.js").write_text(CLIENT)
    (tmp_path / "orders.js").write_text("fetch(`${import.meta.env.VITE_API}/orders`)")
    subprocess.run(
        ["vite", "build"], cwd=tmp_path, env={**os.environ, "VITE_API": address}, check=True
    )
    bundle = "".join(file.read_text() for file in tmp_path.glob("dist/assets/index*.js"))
    assert "http://localhost:3000" in bundle
    with nginx(tmp_path, "root dist; try_files $uri /index.html;"):
        assert_found(look(), *["/assets/orders.*localhost:7000"] * ("7000" in address))
