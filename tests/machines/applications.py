"""A client for a site behind the edge, and one that logs in to WordPress as a browser does.

`store` keeps a text in WordPress. `read` logs in anew, and returns the edition that its
settings name, and the stored texts.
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
