"""Clients that log in to WordPress, Miniflux and Gitea with their forms, as a browser does.

`store` keeps a text in the application. `read` logs in anew, and returns the edition that the
application's settings name, and the stored texts.
"""

import html
import http.client
import json
import re
import socket
import ssl
import urllib.request
import uuid
from urllib.parse import urlencode, urljoin

USER, PASSWORD = "owner", "the-password-of-the-tests"
TIMEOUT = 180  # WordPress installs itself in one request


def first(pattern, text):
    found = re.search(pattern, text)
    assert found, f"{pattern} is not in: {text[-2000:]}"
    return html.unescape(found[1])


class Browser(urllib.request.HTTPSHandler):
    """Requests one domain at an address, without DNS, and verifies its certificate."""

    def __init__(self, domain, address, ca):
        self.trust = ssl.create_default_context(cafile=ca)
        super().__init__(context=self.trust)
        self.domain, self.address, self.url = domain, address, f"https://{domain}/"
        self.headers = {}
        handlers = (urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor())
        self.opener = urllib.request.build_opener(self, *handlers)

    def default_open(self, request):
        assert request.full_url.startswith(self.url), f"{request.full_url} leaves {self.url}"
        return self.do_open(self._connect, request)

    def _connect(self, host, timeout):
        connection = http.client.HTTPSConnection(host, context=self.trust)
        plain = socket.create_connection((self.address, 443), timeout)
        connection.sock = self.trust.wrap_socket(plain, server_hostname=self.domain)
        return connection

    def request(self, path, body=None, headers=()):
        request = urllib.request.Request(urljoin(self.url, path), body, dict(headers))
        with self.opener.open(request, timeout=TIMEOUT) as response:
            self.headers = response.headers
            return response.read().decode()

    def post(self, path, **fields):
        return self.request(path, urlencode(fields).encode())

    def upload(self, path, text, headers):
        """Send the text as a file in a form, and return the response's JSON."""
        boundary = uuid.uuid4().hex
        body = (
            f'--{boundary}\r\nContent-Disposition: form-data; name="file"; '
            f'filename="{uuid.uuid4().hex}.txt"\r\nContent-Type: text/plain\r\n\r\n'
            f"{text}\r\n--{boundary}--\r\n"
        )
        kind = {"Content-Type": f"multipart/form-data; boundary={boundary}"}
        return json.loads(self.request(path, body.encode(), kind | headers))


class WordPress(Browser):
    """The media library's list is in MariaDB, and its files are in the image's VOLUME."""

    READY = "/wp-login.php"
    MEDIA = "/?rest_route=/wp/v2/media"

    def set_up(self):
        self.post(
            "/wp-admin/install.php?step=2",
            weblog_title="Blog",
            user_name=USER,
            admin_password=PASSWORD,
            admin_password2=PASSWORD,
            admin_email="owner@example.com",
        )

    def _log_in(self):
        target = f"{self.url}wp-admin/admin-ajax.php?action=rest-nonce"
        nonce = self.post("/wp-login.php", log=USER, pwd=PASSWORD, redirect_to=target)
        return {"X-WP-Nonce": first(r"^(\w+)$", nonce)}

    def store(self, text):
        self.upload(self.MEDIA, text, self._log_in())

    def titles(self):
        """Return the uploads' titles, which are in the database."""
        files = json.loads(self.request(f"{self.MEDIA}&per_page=100", headers=self._log_in()))
        return {file["title"]["rendered"] for file in files}

    def read(self):
        listing = f"{self.MEDIA}&context=edit&per_page=100"
        files = json.loads(self.request(listing, headers=self._log_in()))
        return self.headers["X-Edition"], {self.request(file["source_url"]) for file in files}


class Miniflux(Browser):
    """It keeps no files, so the text becomes a category in PostgreSQL."""

    READY = "/healthcheck"

    def set_up(self):
        """The Compose file creates the user."""

    def _submit(self, page, action, **fields):
        self.post(action, csrf=first(r'name="csrf" value="(.*?)"', self.request(page)), **fields)

    def _log_in(self):
        self._submit("/", "/login", username=USER, password=PASSWORD)

    def store(self, text):
        self._log_in()
        self._submit("/category/create", "/category/save", title=text)

    def read(self):
        self._log_in()
        titles = re.findall(r'/category/\d+/entries">\s*([\w-]+)', self.request("/categories"))
        return first(r"(edition-\d+)", self.request("/about")), set(titles) - {"All"}


class Gitea(Browser):
    """The file is committed to a private repository. The user is in SQLite."""

    READY = "/api/healthz"
    REPOSITORY = f"/{USER}/notes"

    def _token(self):
        return first(r"csrfToken: '(.*?)'", self.request("/user/settings"))

    def set_up(self):
        account = {"user_name": USER, "password": PASSWORD, "retype": PASSWORD}
        self.post("/user/sign_up", email="owner@example.com", **account)
        options = {"private": "on", "auto_init": "on", "readme": "Default"}
        self.post("/repo/create", _csrf=self._token(), uid=1, repo_name="notes", **options)

    def _log_in(self):
        self.post("/user/login", user_name=USER, password=PASSWORD)

    def store(self, text):
        self._log_in()
        token = self._token()
        file = self.upload(f"{self.REPOSITORY}/upload-file", text, {"X-Csrf-Token": token})
        commit = f"{self.REPOSITORY}/_upload/main/"
        self.post(commit, _csrf=token, files=file["uuid"], commit_choice="direct")

    def read(self):
        self._log_in()
        page = self.request(self.REPOSITORY)
        names = set(re.findall(r"/src/branch/main/(\w+\.txt)", page))
        texts = {self.request(f"{self.REPOSITORY}/raw/branch/main/{name}") for name in names}
        return first(r"(edition-\d+)", page), texts
