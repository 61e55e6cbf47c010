"""A private site in the real edge: only its link and its listed addresses let a client in."""

import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import private_links
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.secure import Ways
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import passwords
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.route_targets import (
    routes_of,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import gate, routes
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.completion import (
    completed,
)
from tests.edge.loopback import HOST, SECURE, running, wait_for, written

SHIFT, APP, KEY = 7300, 22510, "5e" * 24
HERE = {"host": HOST, "service": "web", "port": APP}
SHOP = [
    HERE,
    {**HERE, "path": "/api", "strip_path": True},
    {**HERE, "path": "/slow", "answer_within": "5s"},
    {**HERE, "path": "/office", "allow": ["192.0.2.0/24"]},
    {**HERE, "host": f"*.{HOST}"},
    {**HERE, "host": "www.example.com", "redirect": HOST},
]
LISTED = "listed.example.com"


class Application(BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"installer")

    def do_POST(self):
        self.do_GET()

    def log_message(self, *_arguments):
        pass


def private(stack, listed_routes, allow=()):
    labels = routes.labels_of(stack, listed_routes, allow)
    document = completed({"services": {"web": {}}}, {}, {}, {}, {}, labels)
    wanted = gate.Gate(gate.Privacy.PRIVATE, gate.Gate.of_file(document).allow)
    gated = gate.applied(stack, document, wanted)["services"]["web"]["deploy"]["labels"]
    return {name: text.replace(passwords.LINK_KEY, KEY) for name, text in gated.items()}


@pytest.fixture(scope="module")
def ask(tmp_path_factory):
    folder = tmp_path_factory.mktemp("edge")
    services = [
        private("shop", SHOP, ["198.51.100.7"]),
        private("listed", [{**HERE, "host": LISTED}], ["203.0.113.9", "127.0.0.0/8"]),
        routes.labels_of("blog", [{**HERE, "path": "/blog"}])["web"],
    ]
    programs = written(folder, services, SHIFT)
    server = ThreadingHTTPServer(("127.0.0.1", APP), Application)
    threading.Thread(target=server.serve_forever, daemon=True).start()

    def request(path, method="GET", **headers):
        ways = Ways(0, {"host": HOST, "ca": programs.ca})
        connection = ways.connect(f"https://127.0.0.1:{SECURE + SHIFT}", 10)
        connection.request(method, path, headers={"Host": HOST, **headers})
        response = connection.getresponse()
        response.text = response.read().decode()
        connection.close()
        return response

    with running(folder, programs):
        wait_for(lambda: gate.MESSAGE in request("/").text, folder / "log")
        yield request
    server.shutdown()
    server.server_close()


@pytest.mark.parametrize("method", ["GET", "POST"])
@pytest.mark.parametrize(
    ("path", "headers"),
    [
        ("/", {}),
        ("/api/users", {}),
        ("/slow/page", {}),
        ("//wp-admin/install.php", {}),
        ("/blog/../wp-admin/", {}),
        ("/", {"Host": f"tenant.{HOST}"}),
        ("/", {"Host": HOST.upper()}),
        ("/", {"Host": "www.example.com"}),
        ("/?monsterstack-key=", {}),
        (f"/?monsterstack-key={KEY[:-1]}", {}),
        ("/", {"Cookie": f"monsterstack-private-shop={KEY[:-1]}"}),
        ("/", {"Cookie": f"monsterstack-private-listed={KEY}"}),
        ("/", {"X-Forwarded-For": "198.51.100.7"}),
    ],
)
def test_a_stranger_gets_the_page(ask, method, path, headers):
    response = ask(path, method, **headers)
    assert (response.status, gate.MESSAGE in response.text) == (503, True)
    assert KEY not in f"{response.headers}{response.text}"


def test_the_link_sets_a_cookie_that_opens_every_route(ask):
    link = urlsplit(private_links.links(routes_of("shop", "web", private("shop", SHOP[:2])))[0])
    response = ask(f"{link.path}?{link.query}")
    assert (response.status, response.headers["Location"]) == (302, f"https://{HOST}/")
    cookie, *attributes = response.headers["Set-Cookie"].split("; ")
    assert {"Secure", "HttpOnly", "Path=/"} <= set(attributes)
    for path in ("/", "/api/users", "/slow/page"):
        assert ask(path, "POST", Cookie=f"theme=dark; {cookie}").text == "installer"


def test_the_cookie_lifts_no_rule_of_a_route(ask):
    assert ask("/office", Cookie=f"monsterstack-private-shop={KEY}").status == 403


def test_a_listed_address_needs_no_link(ask):
    assert ask("/", Host=LISTED).text == "installer"


def test_another_stack_on_the_host_stays_open(ask):
    assert ask("/blog/1").text == "installer"


def test_a_smoke_test_gets_in(ask):
    cookie = routes_of("shop", "web", private("shop", SHOP))[0].cookie
    headers = Ways(0, {"host": HOST, "cookie": cookie}).headers("https://127.0.0.1")
    assert ask("/", **headers).status == 200
