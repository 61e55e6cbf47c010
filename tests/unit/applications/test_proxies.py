"""init and the lint read the configuration of the application's own nginx or Caddy."""

import http.client
import http.server
import re
import shutil
import socket
import subprocess
import threading
import time
from contextlib import closing, contextmanager
from pathlib import Path

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.dialect import notes_of
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import proxies
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.model import (
    Application,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold import forwarded_hint
from tests.unit.applications.test_exposure import init
from tests.unit.applications.test_init_for_servers import Site, compose
from tests.unit.dialect.test_compose_cases import command as run_command
from tests.unit.scaffold.test_port_choices import asked
from tests.unit.stackfile.test_stack_folders import write

APP = {"image": "app:1", "ports": ["8000:8000"], "container_name": "shop-app"}
PASS = "proxy_pass http://app:8000;"
SERVER = f"server {{ location / {{ {PASS} }} }}"
SCHEME = "proxy_set_header X-Forwarded-Proto $scheme;"
MOUNTED = {"image": "nginx:1.29", "volumes": ["./site.conf:/etc/nginx/conf.d/default.conf:ro"]}
CADDY = {"image": "caddy:2", "volumes": ["./Caddyfile:/etc/caddy/Caddyfile"]}
BUILT = {"build": "ui"}


def project(front, files, ports=("80:80",)):
    return {"compose.yml": compose(app=APP, front={"ports": ports, **front}), **files}


def built(lines, **files):
    recipe = f"FROM node:26 AS build\nWORKDIR /src\nCOPY . .\nFROM nginx:1.29\n{lines}\n"
    return BUILT, {"ui/Dockerfile": recipe, "ui/site.conf": SERVER, **files}


def mounted(text):
    return MOUNTED, {"site.conf": text}


def caddyfile(text, **files):
    return CADDY, {"Caddyfile": text, **files}


FOLDER = {"image": "nginx", "volumes": ["./conf:/etc/nginx"]}
TEMPLATES = {"image": "nginx", "volumes": ["./t:/etc/nginx/templates"]}
UPSTREAMS = {
    "mounted": (mounted(SERVER), "app:8000"),
    "with CRLF and a BOM": (mounted("\ufeff" + SERVER.replace(" ", "\r\n")), "app:8000"),
    "copied in the last stage": (built("COPY site.conf /etc/nginx/conf.d/a.conf"), "app:8000"),
    "copied into a folder": (built("COPY *.conf /etc/nginx/conf.d/"), "app:8000"),
    "from a stage": (built("COPY --from=build /src/site.conf /etc/nginx/conf.d"), "app:8000"),
    "copied to the root": (
        built("COPY root/ /", **{"ui/root/etc/nginx/conf.d/a.conf": SERVER}),
        "app:8000",
    ),
    "only in the build's stage": (built(""), ""),
    "not included": (built("COPY site.conf /etc/nginx/conf.d/a.conf.off"), ""),
    "hidden by a mount": (
        (
            {**BUILT, "volumes": ["./other:/etc/nginx/conf.d"]},
            built("COPY site.conf /etc/nginx/conf.d/")[1] | {"other/a.conf": "server {}"},
        ),
        "",
    ),
    "includes": (
        (
            FOLDER,
            {
                "conf/nginx.conf": "http { include mime.types; include on/*; include nginx.conf; }",
                "conf/on/a": "server { location / { include /etc/nginx/pass; } }",
                "conf/pass": PASS,
                "conf/off/b": SERVER.replace("8000", "9"),
            },
        ),
        "app:8000",
    ),
    "a template": (
        (
            {**TEMPLATES, "environment": {"TO": "app:81"}},
            {"t/a.conf.template": SERVER.replace("app:8000", "${TO}")},
        ),
        "app:81",
    ),
    "envsubst in the command": (
        (
            {
                "image": "nginx",
                "volumes": ["./in:/in"],
                "command": "sh -c 'envsubst < /in > /etc/nginx/conf.d/default.conf && nginx'",
            },
            {"in": SERVER},
        ),
        "app:8000",
    ),
    "the command's file": (
        (
            {"image": "nginx", "volumes": ["./a:/a"], "command": "nginx -g 'daemon off;' -c /a"},
            {"a": f"http {{ {SERVER} }}"},
        ),
        "app:8000",
    ),
    "a group and a container's name": (
        mounted(
            "upstream g { server shop-app:81; server app:9 down; }"
            "server { location / { uwsgi_pass g; } }"
        ),
        "app:81",
    ),
    "FastCGI": (mounted(r"server { location ~ \.php$ { fastcgi_pass app:9000; } }"), "app:9000"),
    "a variable": (
        mounted("server { set $to app; location / { proxy_pass http://$to:81; } }"),
        "app:81",
    ),
    "the root first": (
        mounted(
            f"server {{ location /ws {{ proxy_pass http://app:9; }} location / {{ {PASS} }} }}"
        ),
        "app:8000 app:9",
    ),
    "a comment": (mounted(f"server {{ root /a; # {PASS}\n}}"), ""),
    "a stream": ((FOLDER, {"conf/nginx.conf": "stream { server { proxy_pass app:1; } }"}), ""),
    "another host": (mounted(SERVER.replace("app", "example.com")), ""),
    "broken": (mounted("} server { ; location { proxy_pass; set; listen; if {"), ""),
    "Caddy's import": (
        caddyfile(":80 {\n import more/*\n}", **{"more/a": "reverse_proxy app:1"}),
        "",
    ),
    "Caddy's snippet": (
        caddyfile("(to) {\n php_fastcgi {$TO:app:9000}\n}\n:80 {\n import to\n}"),
        "app:9000",
    ),
    "Caddy's matcher": (caddyfile(":80\nreverse_proxy /api/* app:1\nfile_server"), "app:1"),
}


@pytest.mark.parametrize(("given", "expected"), UPSTREAMS.values(), ids=UPSTREAMS)
def test_the_upstreams_are_those_that_the_container_reads(tmp_path, given, expected):
    write(tmp_path, project(*given))
    proxy = proxies.proxies_of(Application([tmp_path / "compose.yml"]))["front"]
    assert " ".join(map(str, proxy.upstreams)) == expected


def test_a_front_ends_proxy_is_the_default_site_and_its_upstream_needs_no_question(tmp_path):
    files = project(*built("COPY site.conf /etc/nginx/conf.d/"), ports=["8080:80"])
    site, (question,) = asked(tmp_path, files)
    assert question.startswith("1. front:80 (localhost:8080)\n2. app:8000")
    assert (site.target, site.public_ports()) == ("front:80", [])


def test_the_file_that_the_command_renders_has_the_upstreams(tmp_path):
    done = init(tmp_path, project(*built("COPY site.conf /etc/nginx/conf.d/")))
    assert done.returncode == 0, done.stdout
    run_command(tmp_path, "lint", "--offline", "--render", "artifacts/r.yml")
    document = yaml.safe_load((tmp_path / "artifacts/r.yml").read_text())
    assert notes_of(document)["front"].upstreams == {"app": 8000}


def tls(more="", inner=""):
    return mounted(
        "server { listen 80; location /.well-known/acme-challenge/ { root /acme; }\n"
        "location / { return 301 https://$host$request_uri; } }\n"
        f"server {{ listen 443 ssl; ssl_certificate /c; {more}\n"
        f"location / {{ {PASS} {SCHEME} {inner} }} }}"
    )


def command(line):
    return {"image": "caddy:2", "command": f"caddy {line}"}, {}


ONLY_TLS = {
    "nginx": tls("add_header Strict-Transport-Security max-age=9;"),
    "a Caddyfile": caddyfile(
        "{\n email a@b.c\n}\na.test {\n encode gzip\n reverse_proxy app:8000\n}"
    ),
    "a command": command("reverse-proxy --from=a.test --to app:8000"),
}
DOES_MORE = {
    "a login": tls(inner="auth_basic x;"),
    "a login for all servers": mounted("auth_request /a;" + tls()[1]["site.conf"]),
    "client certificates": tls("ssl_verify_client on;"),
    "an allow list": tls("allow 10.0.0.0/8; deny all;"),
    "a closed path": tls("location /admin { return 403; }"),
    "a redirected path": tls("location /admin { return 302 https://sso.test$request_uri; }"),
    "a condition": tls("if ($http_token != a) { return 302 https://sso.test$request_uri; }"),
    "files": tls("location /media/ { alias /m/; }"),
    "the default root": tls("location /media/ { }"),
    "an unknown include": tls("include /etc/nginx/login.conf;"),
    "a header for the application": tls(inner="proxy_set_header X-User '';"),
    "one path": mounted(f"server {{ listen 443 ssl; location /api {{ {PASS} }} }}"),
    "a volume with more": (
        {**MOUNTED, "volumes": [*MOUNTED["volumes"], "/srv/more:/etc/nginx/conf.d"]},
        tls()[1],
    ),
    "an edit in the build": built(
        "COPY site.conf /etc/nginx/conf.d/\nRUN echo 'deny all;' >/etc/nginx/conf.d/b.conf"
    ),
    "Caddy's login": caddyfile("a.test {\n basic_auth {\n a b\n }\n reverse_proxy app:8000\n}"),
    "Caddy's files": caddyfile("a.test {\n reverse_proxy app:8000\n}\nb.test {\n file_server\n}"),
    "Caddy's unknown import": caddyfile("a.test {\n import login\n reverse_proxy app:8000\n}"),
    "Caddy's client certificates": caddyfile(
        "a.test\ntls {\n client_auth {\n }\n}\nreverse_proxy app:8000"
    ),
    "Caddy's header": command("reverse-proxy --to app:8000 --header-up 'X-User: a'"),
}


@pytest.mark.parametrize("given", ONLY_TLS.values(), ids=ONLY_TLS)
def test_a_proxy_that_only_ends_tls_is_left_out(tmp_path, given):
    site, questions = asked(tmp_path, project(*given, ports=["80:80", "443:443"]))
    assert (site.target, list(site.services()), questions) == ("app:8000", ["app"], [])
    assert site.warnings() == []


@pytest.mark.parametrize("ports", [["80:80", "443:443"], ["443:443"]], ids=["both", "only TLS"])
@pytest.mark.parametrize("given", DOES_MORE.values(), ids=DOES_MORE)
def test_no_route_leads_past_a_proxy_that_does_more(tmp_path, given, ports):
    assert Site(tmp_path, project(*given, ports=ports)).target == "front:80"


def test_the_variable_of_a_proxy_that_is_left_out_needs_no_value(tmp_path):
    site = Site(tmp_path, "own-proxy-ends-tls")
    assert site.target == "forms:4000"
    assert "SITE_NAME" not in str(site.stack().remarks)


LOST = {
    "inherited": (mounted(f"server {{\n{SCHEME}\nlocation / {{ {PASS} }} }}"), ["site.conf:2"]),
    "replaced by a location's own headers": (
        mounted(f"server {{ {SCHEME} location / {{ {PASS} proxy_set_header Host $host; }} }}"),
        [],
    ),
    "copied": (
        built("COPY site.conf /etc/nginx/conf.d/", **{"ui/site.conf": f"\n\n{SCHEME} {SERVER}"}),
        ["ui/site.conf:3"],
    ),
    "in a server for TLS": (
        mounted(f"{SERVER} server {{ listen 443 ssl; location / {{ {PASS} {SCHEME} }} }}"),
        [],
    ),
    "Caddy's default": (caddyfile(":80 {\n reverse_proxy app:8000\n}"), ["Caddyfile:2"]),
    "Caddy's global trust": (
        caddyfile("{\n servers {\n trusted_proxies static a\n }\n}\n:80\nreverse_proxy app:8000"),
        [],
    ),
}


@pytest.mark.parametrize(("given", "places"), LOST.values(), ids=LOST)
def test_the_lint_names_the_line_that_replaces_the_scheme(tmp_path, given, places):
    assert Site(tmp_path, project(*given)).warnings() == [("route-scheme", one) for one in places]


def test_a_config_in_the_compose_file_is_reported_at_its_line(tmp_path):
    text = (
        "services:\n  app: {image: app}\n  front:\n    image: nginx\n    ports: ['80:80']\n"
        "    configs: [{source: site, target: /etc/nginx/conf.d/a.conf}]\n"
        f"configs:\n  site:\n    content: |\n      {SERVER}\n      {SCHEME.replace('$', '$$')}\n"
    )
    assert Site(tmp_path, {"compose.yml": text}).warnings() == [("route-scheme", "compose.yml:11")]


@pytest.mark.parametrize(("server", "is_printed"), [("gunicorn app", False), ("node .", True)])
def test_the_general_hint_is_for_servers_that_init_cannot_set_up(tmp_path, server, is_printed):
    front = {**MOUNTED, "ports": ["80:80"]}
    files = {"compose.yml": compose(app={**APP, "command": server}, front=front)}
    lines = Site(tmp_path, files | {"site.conf": SERVER}).plan.lines
    assert (forwarded_hint.HINT in lines) is is_printed


class Echo(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(self.headers.get("X-Forwarded-Proto", "").encode())


@contextmanager
def application():
    with http.server.HTTPServer(("127.0.0.1", 0), Echo) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"127.0.0.1:{server.server_port}"
        server.shutdown()


def scheme_behind(program, text, folder):
    """Return what an application sees of the edge's header behind the real proxy.

    If the proxy responds with another status than 200, return that.
    """
    with (
        socket.create_server(("127.0.0.1", 0)) as free,
        socket.create_server(("127.0.0.1", 0)) as b,
    ):
        port, secure = free.getsockname()[1], b.getsockname()[1]
    with application() as address:
        text, file = text.replace("app:8000", address), folder / "real.conf"
        if program == "nginx":
            kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
            paths = "".join(f"{kind}_temp_path {folder}/{kind};" for kind in kinds)
            text = re.sub(r"listen (?:8000|80)\b", f"listen 127.0.0.1:{port}", text)
            text = text.replace("listen 443", f"listen 127.0.0.1:{secure}")
            head = f"daemon off; master_process off; pid {folder}/pid; events {{}}"
            file.write_text(f"{head} http {{ access_log off; {paths} {text} }}")
            words = ["-e", "stderr", "-c", file]
        else:
            text = re.sub(r":80\b", f":{port}", text)
            # Caddy then listens on the loopback interface, and asks nobody for a certificate.
            options = "admin off\ndefault_bind 127.0.0.1\nlocal_certs\nskip_install_trust"
            file.write_text(f"{{\n{options}\nhttp_port {port}\nhttps_port {secure}\n}}\n{text}")
            words = ["run", "--adapter", "caddyfile", "--config", file]
        headers = {"X-Forwarded-Proto": "https", "Host": "blog.test"}
        variables = {"HOME": str(folder), "DOMAIN": "blog.test"}
        with subprocess.Popen([shutil.which(program), *words], env=variables) as proxy:
            try:
                for _attempt in range(200):
                    with socket.socket() as probe:
                        if not probe.connect_ex(("127.0.0.1", port)):
                            break
                    time.sleep(0.1)
                with closing(http.client.HTTPConnection("127.0.0.1", port, 10)) as connection:
                    connection.request("GET", "/", headers=headers)
                    response = connection.getresponse()
                    return response.read().decode() if response.status == 200 else response.status
            finally:
                proxy.terminate()


REAL = [
    ("nginx", mounted(f"server {{ listen 80; location / {{ {PASS}\n{SCHEME}\n}} }}")),
    (
        "caddy",
        caddyfile(":80 {\nreverse_proxy app:8000 {\nheader_up X-Forwarded-Proto {scheme}\n}\n}"),
    ),
]


@pytest.mark.parametrize(("program", "given"), REAL, ids=["nginx", "caddy"])
def test_the_corrected_line_passes_the_scheme_through_the_real_proxy(tmp_path, program, given):
    if not shutil.which(program):
        pytest.skip(f"{program} is not installed")
    site = Site(tmp_path, project(*given))
    (finding,) = site.of_rule("route-scheme")
    name, _colon, number = finding.where.rpartition(":")
    lines = Path(name).read_text().splitlines()
    assert scheme_behind(program, "\n".join(lines), tmp_path) == "http"
    lines[int(number) - 1] = re.search("`(.*)`", finding.remedy)[1]
    Path(name).write_text("\n".join(lines))
    assert scheme_behind(program, "\n".join(lines), tmp_path) == "https"
    assert site.of_rule("route-scheme") == []
