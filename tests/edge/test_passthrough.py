"""curl sends the same requests to an application directly and through the edge and a relay."""

import http.client
import json
import re
import ssl
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass, replace
from urllib.parse import urlencode

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import relay, routes
from tests.edge import application, loopback
from tests.edge.application import BODY
from tests.edge.loopback import HOST, running, wait_for, written

STICKY, UNRELAYED = f"sticky.{HOST}", f"unrelayed.{HOST}"
OFF = 15185  # nothing listens on this port
PAGE = b"We will be right back"
SECURITY = {
    "x-content-type-options": "nosniff",
    "x-frame-options": "SAMEORIGIN",
    "referrer-policy": "strict-origin-when-cross-origin",
    "strict-transport-security": "max-age=60",
}
WIDGET = {"x-frame-options": "", "Server": "", "Referrer-Policy": "origin, same-origin"}
# docs/edge.md lists these differences.
FRAMING = ("connection", "transfer-encoding")
FORWARDED = ("x-forwarded-", "x-real-ip")


@dataclass(frozen=True)
class Response:
    status: int
    headers: list[tuple[str, str]]
    body: bytes
    trailers: list[tuple[str, str]]
    complete: bool


def ordered(headers, without=()):
    """Sort headers by name. Repeated ones keep their order."""
    return sorted((one for one in headers if not one[0].startswith(without)), key=lambda h: h[0])


def fields(text):
    return [(name.lower(), value) for name, value in re.findall(r"(?m)^([\w-]+): ([^\r]*)", text)]


def curl(url, *options, host=HOST, body=None):
    words = ["curl", "-qsgk", "--noproxy", "*", "--path-as-is", "-m", "90", "-D", "/dev/stderr"]
    words += ["-H", f"Host: {host}", "-H", "Accept-Encoding: br", *options, url]
    words += [] if body is None else ["--data-binary", "@-"]
    done = subprocess.run(words, input=body, capture_output=True, check=False)
    head, _gap, trailers = re.split(r"(?m)^HTTP/", done.stderr.decode())[-1].partition("\r\n\r\n")
    status = int(head.split()[1]) if head else 0
    headers = ordered(fields(head), (*FRAMING, "date"))
    return Response(status, headers, done.stdout, fields(trailers), done.returncode == 0)


def asking(path="/", **query):
    return f"{path}?{urlencode(query, doseq=True)}"


@dataclass
class Edge:
    app: application.ThreadingHTTPServer
    port: int
    cookie: str = ""

    def ask(self, target, *options, **more):
        self.app.calls.clear()
        if more.get("host") == STICKY:
            options = (*options, "-H", f"Cookie: {self.cookie}")
        return curl(f"https://127.0.0.1:{self.port}{target}", *options, **more)

    def assert_same(self, target, *options, body=None, hosts=(HOST, STICKY, UNRELAYED)):
        """Compare what the client and the application get, with HTTP/1.1 and HTTP/2."""
        self.app.calls.clear()
        direct = curl(f"http://127.0.0.1:{self.app.server_port}{target}", *options, body=body)
        assert direct.complete
        (call,) = self._calls()
        added = [one for one in SECURITY.items() if one[0] not in dict(direct.headers)]
        wanted = replace(direct, headers=ordered([*direct.headers, *added]))
        for host, version in [(HOST, "--http2"), *((host, "--http1.1") for host in hosts)]:
            found = self.ask(target, version, *options, host=host, body=body)
            assert (found, self._calls()) == (wanted, [call]), (host, version)

    def _calls(self):
        without = (*FRAMING, *FORWARDED, "host", "content-length", "expect")
        return [replace(one, headers=ordered(one.headers, without)) for one in self.app.calls]


def relayed(app_port, first_port):
    """Return the services' labels and the relay's configuration, with loopback addresses."""
    here = {"host": HOST, "service": "web", "port": app_port}
    sticky = {**here, "host": STICKY, "service": "cart", "sticky": True}
    off = {"path": "/off", "port": OFF}
    given = [here, sticky, here | off, sticky | off, {**here, "path": "/widget", "headers": WIDGET}]
    services = {
        name: {"networks": {"edge": None}, "deploy": {"labels": labels}}
        for name, labels in routes.labels_of("shop", given).items()
    }
    document = {"services": services, "networks": {"edge": {"external": True}}}
    wanted = {one for some in relay.listeners("shop", document).values() for one in some.values()}
    ports = {one: port for port, one in enumerate(sorted(wanted), first_port)}
    text = relay.configuration(ports, relay.Edge("", "", 5, 10, 65536, encrypted=False))
    text = re.sub(r"(?<=vip )shop_web|(?<=bind )", "127.0.0.1", text)
    text = text.replace(f"{relay.MOST_TASKS} tasks.shop_cart", "1 127.0.0.1")
    labels = [
        {k: v.replace("shop_edge-relay", "127.0.0.1") for k, v in relay.labels_of(body).items()}
        for body in relay.relabelled("shop", document, ports).values()
    ]
    labels += routes.labels_of("blog", [{**here, "host": UNRELAYED}]).values()
    # The fewer retries save the second that HAProxy waits before each.
    return labels, re.sub(r"maxconn \d+", "maxconn 200", text).replace("retries 6", "retries 0")


def mostly_dead(app_port):
    """Return a route on which seven of eight connections are refused."""
    weights = {OFF: 7, app_port: 1}
    servers = [{"url": f"http://127.0.0.1:{port}", "weight": weights[port]} for port in weights]
    service = {"loadBalancer": {"servers": servers}}
    router = {"rule": f"Host(`{HOST}`) && Path(`/mostly-dead`)", "service": "dead"}
    return json.dumps({"http": {"routers": {"dead": router}, "services": {"dead": service}}})


@contextmanager
def started(folder, shift, plugin=True, **env):
    with application.serving() as app:
        labels, configuration = relayed(app.server_port, 15200 + shift)
        programs = written(folder, labels, shift, DIAL_TIMEOUT="10s", **env)  # for a busy machine
        if not plugin:
            new = ("EDGE_PLUGIN", "--experimental")
            programs = replace(programs, proxy=[w for w in programs.proxy if not w.startswith(new)])
        (folder / "relay.cfg").write_text(f"{configuration}\n")
        (folder / "files/mostly-dead.yml").write_text(mostly_dead(app.server_port))
        edge = Edge(app, (loopback.FRONT if programs.forwarder else loopback.SECURE) + shift)
        with running(folder, programs, ["haproxy", "-db", "-f", str(folder / "relay.cfg")]):
            wait_for(
                lambda: edge.ask("/").body == BODY and PAGE in edge.ask("/off").body, folder / "log"
            )
            edge.cookie = dict(edge.ask("/", host=STICKY).headers)["set-cookie"].split(";")[0]
            yield edge


@pytest.fixture(scope="module", params=["", "127.0.1.0/24"], ids=["alone", "trusted-proxies"])
def edge(request, tmp_path_factory):
    env = {"TRUSTED_PROXIES": request.param, "FORWARDER_SUBNET": "127.0.0.0/27"}
    with started(tmp_path_factory.mktemp("edge"), 2000, HSTS_SECONDS="60", **env) as found:
        yield found


@pytest.mark.parametrize("status", [200, 204, 302, 304, 401, 404, 429, 500, 502, 503, 504, 599])
@pytest.mark.extended
def test_a_status_arrives_after_one_call(edge, status):
    for framing in ("sized", "chunked", "closed"):
        edge.assert_same(asking(status=status, framing=framing))


@pytest.mark.parametrize("method", ["POST", "PUT", "PATCH", "DELETE", "OPTIONS", "PROPFIND"])
def test_a_method_and_its_body_arrive_once(edge, method):
    target = asking(status=502, framing="chunked", header="Content-Type: application/json")
    edge.assert_same(target, "-X", method, body=b"x=1")
    edge.assert_same(target, "-X", method, "-H", "Transfer-Encoding: chunked", body=BODY * 2000)


COOKIES = ["Set-Cookie: b=2; Expires=Fri, 01 Jan 2038 00:00:00 GMT", "Set-Cookie: a=1"]
STRICT = ["X-Frame-Options: DENY", "Referrer-Policy: no-referrer"]
REQUESTS = {
    "head": [asking(status=502), "-I", "-o", "/dev/null"],
    "range": ["/", "-r", "3-9"],
    "empty-error": [asking(status=502, repeat=0)],
    "large-error": [asking(status=504, repeat=50_000, framing="chunked")],
    "repeated-cookies": [asking(status=502, header=COOKIES), "-H", "Cookie: b=2; a=1"],
    "repeated-headers": [asking(header=["Vary: B", "Vary: A"]), "-H", "X-A: 2", "-H", "X-A: 1"],
    "security-headers": [asking(header=[*STRICT, "Strict-Transport-Security: max-age=0"])],
    "encoded-body": [asking(header=["Content-Encoding: gzip", 'ETag: "1"'])],
    "encoded-path": ["/a%2Fb/%C3%BC%20%25%3F%23%3B%5C;v=1/?q=%2F+%26&&z"],
    "trailer": [asking(status=502, framing="chunked", header="Trailer: X-Sum", trailer="X-Sum: 1")],
    "unannounced-trailer": [asking(framing="chunked", trailer="X-Sum: 1")],
    "error-after-hints": [asking(status=502, hint=1)],
    "error-after-continue": [asking(status=502), "-XPUT", "-dx", "-H", "Expect: 100-continue"],
}


@pytest.mark.parametrize("words", REQUESTS.values(), ids=REQUESTS)
def test_a_request_and_its_response_are_unchanged(edge, words):
    edge.assert_same(*words)


@pytest.mark.extended
def test_uploads_wait_for_an_application_that_reads_late(edge):
    """The body must fill the socket buffers of three hops, each of which can grow to 32 MB."""
    body, url = bytes(120 * 2**20), f"https://127.0.0.1:{edge.port}{asking(pause=20)}"
    edge.app.calls.clear()
    curl(f"http://127.0.0.1:{edge.app.server_port}/", body=body)

    def upload(header):
        return curl(url, "--http1.1", "-H", "Expect:", "-H", header, body=body).status

    with ThreadPoolExecutor() as pool:
        assert list(pool.map(upload, ["X-Sized: 1", "Transfer-Encoding: chunked"])) == [200, 200]
    assert [one.digest for one in edge.app.calls] == [edge.app.calls[0].digest] * 3


def connection_to(edge):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return closing(http.client.HTTPSConnection("127.0.0.1", edge.port, timeout=30, context=context))


def test_each_part_of_a_stream_arrives_before_the_next_is_sent(edge):
    with connection_to(edge) as connection:
        connection.request("GET", asking(framing="stream"), headers={"Host": HOST})
        response = connection.getresponse()
        edge.app.received.release()
        assert response.read(len(BODY)) == BODY


def test_concurrent_requests_keep_their_own_outcomes(edge):
    def outcomes(target):
        found = set()
        with connection_to(edge) as connection:
            for _ in range(40):
                connection.request("GET", target, headers={"Host": HOST})
                response = connection.getresponse()
                found.add((response.status, response.read() == BODY))
        return found

    with ThreadPoolExecutor(12) as pool:
        found = list(pool.map(outcomes, ["/", asking(status=502, framing="chunked"), "/off"] * 4))
    assert found == [{(200, True)}, {(502, True)}, {(502, False)}] * 4


@pytest.mark.parametrize("version", ["--http1.1", "--http2"])
def test_a_response_that_breaks_off_is_not_completed_or_repeated(edge, version):
    found = edge.ask(asking(framing="broken", repeat=20_000), version)
    assert (found.complete, len(edge.app.calls)) == (False, 1)


@pytest.mark.parametrize("host", [HOST, STICKY, UNRELAYED])
def test_an_unanswered_request_is_retried_unless_it_is_a_post(edge, host):
    for method, query in (("GET", {}), ("GET", {"hint": 1}), ("PUT", {}), ("DELETE", {})):
        found = edge.ask(asking(drop=3, **query), "-X", method, host=host, body=b"x=1")
        assert (found.status, found.body, len(edge.app.calls)) == (200, BODY, 4), (method, query)
    found = edge.ask(asking(drop=1), host=host, body=b"x=1")
    assert (found.status, PAGE in found.body, len(edge.app.calls)) == (502, True, 1)


def test_a_request_arrives_once_after_failed_connections(edge):
    for method in ("GET", "PUT", "POST"):
        edge.assert_same("/mostly-dead", "-X", method, body=b"x=1", hosts=[HOST])


@pytest.mark.parametrize("host", [HOST, STICKY])
def test_a_service_without_tasks_gets_the_error_page(edge, host):
    found = edge.ask("/off", host=host)
    assert (found.status, PAGE in found.body) == (502, True)
    assert set(SECURITY.items()) <= set(found.headers)


@pytest.mark.parametrize("sent", [[], [*STRICT, "Server: shop"]], ids=["defaults", "own"])
def test_a_route_sets_and_removes_headers(edge, sent):
    assert edge.ask(asking("/widget", header=sent)).headers == [
        ("content-length", str(len(BODY))),
        ("referrer-policy", "origin, same-origin"),
        ("strict-transport-security", "max-age=60"),
        ("x-content-type-options", "nosniff"),
    ]


@pytest.mark.parametrize(
    ("sent", "received"), [("/a//b/../c", "/a/c"), ("/%7e%2f", "/~%2F"), ("/?a;b", "/?a&b")]
)
def test_a_target_is_normalised_as_documented(edge, sent, received):
    edge.ask(sent)
    assert [one.target for one in edge.app.calls] == [received]


@pytest.mark.parametrize("plugin", [True, False], ids=["updated", "without-the-plugin"])
def test_a_proxy_serves_and_retries_before_and_after_its_update(tmp_path, plugin):
    with started(tmp_path, 3000, plugin, REFERRER_POLICY="") as edge:
        assert edge.ask("/widget").body == BODY
        for host in (HOST, STICKY):
            found = edge.ask(asking(drop=3), host=host)
            assert (found.status, found.body) == (200, BODY)
            added = set(dict(found.headers)) & set(SECURITY)
            assert added == {"x-content-type-options", "x-frame-options"}
