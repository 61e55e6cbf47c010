"""A kept proxy that expects TLS or another name is reported, and the printed edits correct it."""

import re
import shutil
import subprocess

import pytest

from tests.unit.applications.test_init_for_servers import Site
from tests.unit.applications.test_proxies import (
    CADDY,
    PASS,
    SCHEME,
    caddyfile,
    command,
    mounted,
    project,
    scheme_behind,
)

TO_APP = "header X-A b\nreverse_proxy app:8000 {\ntrusted_proxies private_ranges\n}"
CERTIFICATE = "ssl_certificate tls.pem;\nssl_certificate_key tls.key;"
PAGES = f"location /media {{ root /a; }}\nlocation / {{ {PASS}\n{SCHEME}\n}}"
REDIRECT = "return 301 https://$host$request_uri;"


def site_of(address, more=""):
    front = {**CADDY, "environment": {"DOMAIN": "localhost"}}
    return front, {"Caddyfile": f"{address} {{\n{TO_APP}\n{more}\n}}\n"}


def secure(listen="listen 443 ssl http2;", more=""):
    return f"server {{\n{listen}\nserver_name docs.test;\n{CERTIFICATE}\n{more}\n{PAGES}\n}}\n"


def before(text):
    return mounted(f"server {{\nlisten 80;\n{text}\n}}\n{secure()}")


# Each row has the proxy, its ports, and what the edge gets before the edits. None is no response.
CASES = {
    "caddy with a variable": (site_of("{$DOMAIN}"), 80, 308),
    "caddy with a certificate": (site_of("blog.test", "tls internal"), 80, 308),
    "caddy with two lines of names": (site_of("www.blog.test,\nhttps://blog.test:443"), 80, None),
    "caddy with another name": (site_of("http://docs.test"), 80, ""),
    "caddy with another name and TLS": (site_of("docs.test"), 80, 308),
    "caddy with its own redirect": (
        caddyfile(
            f"http://blog.test {{\nredir https://{{host}}{{uri}}\n}}\nblog.test {{\n{TO_APP}\n}}"
        ),
        80,
        302,
    ),
    "nginx with TLS on the port": (mounted(secure("listen 8000 ssl;")), 8000, 400),
    "nginx with only 443": (mounted(secure()), 80, None),
    "nginx with a server that redirects": (before(f"location / {{ {REDIRECT} }}"), 80, 301),
    "nginx with a rewrite": (before("rewrite ^ https://docs.test$uri permanent;"), 80, 301),
    "nginx after Certbot": (
        before(f"if ($host = docs.test) {{ {REDIRECT} }}\nreturn 404;"),
        80,
        404,
    ),
    "nginx with a condition": (
        mounted(secure("listen 80;\nlisten 443 ssl;", f"if ($scheme != https) {{\n{REDIRECT}\n}}")),
        80,
        301,
    ),
}


def edited(text, findings):
    """Return a file after the edits that the findings print."""
    lines = text.splitlines()
    for found in findings:
        first, *others = re.split(r" In \S+:(\d+), ", found.remedy)
        numbers = [found.where.rpartition(":")[2], *others[::2]]
        for number, step in zip(numbers, [first, *others[1::2]], strict=True):
            index = int(number) - 1
            if written := re.fullmatch(r"[Ww]rite `(.*)`\.", step):
                lines[index] = written[1]
                continue
            assert step.lower().startswith("delete this")
            depth = 0
            while True:
                depth += lines[index].count("{") - lines[index].count("}")
                lines[index], index = "", index + 1
                if not depth:
                    break
    return "\n".join(lines)


@pytest.mark.parametrize("name", CASES)
def test_the_printed_edits_lead_through_the_real_proxy(tmp_path, name):
    program, ((front, files), port, response) = name.split()[0], CASES[name]
    if not (shutil.which(program) and shutil.which("openssl")):
        pytest.skip(f"{program} or openssl is not installed")
    ((file, text),) = files.items()
    ports = [f"{port}:{port}", "443:443"]
    site = Site(tmp_path, project(front, files, ports))
    assert site.target == f"front:{port}"
    findings = site.of_rule("route-scheme")
    assert findings[0] in site.plan.predicted
    if response is not None:
        words = "req -x509 -newkey ed25519 -nodes -subj /CN=a -keyout tls.key -out tls.pem"
        subprocess.run(["openssl", *words.split()], cwd=tmp_path, check=True, capture_output=True)
        assert scheme_behind(program, text, tmp_path) == response
    (tmp_path / file).write_text(text := edited(text, findings))
    assert scheme_behind(program, text, tmp_path) == "https"
    assert site.of_rule("route-scheme") == []


@pytest.mark.parametrize("end", ["\n", "\r\n"])
def test_the_corrected_line_keeps_its_variable(tmp_path, end):
    front, files = site_of("# The site\n{$DOMAIN}")
    files = {"Caddyfile": files["Caddyfile"].replace("\n", end)}
    (found,) = Site(tmp_path, project(front, files)).of_rule("route-scheme")
    assert (found.where, found.remedy) == (f"{tmp_path}/Caddyfile:2", "Write `http://{$DOMAIN} {`.")


def test_caddys_command_gets_another_address(tmp_path):
    given = command("reverse-proxy --from blog.test --to app:8000 --header-up 'X-A: b'")
    (found,) = Site(tmp_path, project(*given)).of_rule("route-scheme")
    assert found.remedy == "Give the command `--from :80`."


PLAIN = f"server {{ listen 80; server_name blog.test; location / {{ {PASS} }} MORE }}"
SOUND = {
    "any name": site_of(":80"),
    "both schemes": site_of("http://blog.test, https://blog.test"),
    "a wildcard": site_of("http://*.test"),
    "a file outside the project": caddyfile(f"import /sites/a\ndocs.test {{\n{TO_APP}\n}}"),
    "both ports": mounted(PLAIN.replace("MORE", "listen 443 ssl; root /a;")),
    "a redirect by the edge's header": mounted(
        PLAIN.replace("MORE", f"if ($http_x_forwarded_proto = http) {{ {REDIRECT} }}")
    ),
    "a redirect of one path": mounted(PLAIN.replace("MORE", f"location /a {{ {REDIRECT} }}")),
    "a redirect of another name": mounted(
        f"server {{ server_name www.blog.test; {REDIRECT} }} {PLAIN.replace('MORE', 'root /a;')}"
    ),
}


@pytest.mark.parametrize("given", SOUND.values(), ids=SOUND)
def test_a_proxy_that_serves_plain_http_gets_no_warning(tmp_path, given):
    site = Site(tmp_path, project(*given))
    assert (site.target, site.warnings()) == ("front:80", [])
