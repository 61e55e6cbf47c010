# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Send requests to a registry that has its own CA and takes a password, such as the cluster's.

The engine opens new connections for each look-up, and asks for every layer again in each push. The
requests here are those of the OCI Distribution Specification, over one connection. They are only
a shortcut: whenever one fails, the caller lets the engine do the work.
"""

from __future__ import annotations

import base64
import http.client
import json
import ssl
import threading
from collections.abc import Mapping
from dataclasses import dataclass
from http import HTTPStatus
from pathlib import Path
from urllib.parse import urlencode

TIMEOUT = 10  # seconds
OCI_MANIFEST = "application/vnd.oci.image.manifest.v1+json"
MANIFEST_TYPES = (
    "application/vnd.docker.distribution.manifest.v2+json",
    "application/vnd.docker.distribution.manifest.list.v2+json",
    OCI_MANIFEST,
    "application/vnd.oci.image.index.v1+json",
)


@dataclass(frozen=True)
class Response:
    """The status is 0 if the registry has not responded."""

    status: int = 0
    digest: str = ""
    content_type: str = ""
    body: bytes = b""


class RegistryApi:
    """`authority` is the CA's file. Without it, or without a password, no request is sent."""

    def __init__(self, registry: str, authority: Path, login: Mapping[str, str] | None) -> None:
        self._registry, self._authority, self._login = registry, authority, login or {}
        self._is_usable = "password" in self._login and authority.is_file()
        self._connection: http.client.HTTPSConnection | None = None
        self._lock = threading.Lock()
        self._manifests: dict[str, Response] = {}  # by digest

    def digest(self, name: str, tag: str) -> str | None:
        """Return a tag's digest, "" if the tag does not exist, or None if that is unknown."""
        response = self._send("HEAD", name, f"manifests/{tag}")
        if response.status == HTTPStatus.NOT_FOUND:
            return ""
        return response.digest if response.status == HTTPStatus.OK and response.digest else None

    def copy(self, source: str, digest: str, name: str, tag: str) -> bool:
        """Store an image of the repository `source` as `name:tag`, without sending a layer."""
        manifest = self._manifests.get(digest) or self._send("GET", source, f"manifests/{digest}")
        if manifest.status != HTTPStatus.OK:
            return False
        self._manifests[digest] = manifest
        # A rejection lists the blobs that the repository lacks. After an edit these are few.
        response = self._send("PUT", name, f"manifests/{tag}", manifest)
        if blobs := _unknown_blobs(response):
            for blob in blobs:
                query = urlencode({"mount": blob, "from": self._repository(source)})
                if self._send("POST", name, f"blobs/uploads/?{query}").status != HTTPStatus.CREATED:
                    return False
            response = self._send("PUT", name, f"manifests/{tag}", manifest)
        return response.status == HTTPStatus.CREATED and response.digest == digest

    def _repository(self, name: str) -> str:
        return name.removeprefix(f"{self._registry}/")

    def _send(self, method: str, name: str, path: str, content: Response | None = None) -> Response:
        with self._lock:
            if not self._is_usable:
                return Response()
            try:
                response = self._request(method, f"/v2/{self._repository(name)}/{path}", content)
            except (OSError, http.client.HTTPException):
                response = Response()
            # A registry that wants a token, or that does not respond, is not asked again.
            self._is_usable = response.status not in (0, HTTPStatus.UNAUTHORIZED)
            return response

    def _request(self, method: str, path: str, content: Response | None) -> Response:
        if not self._connection:
            trust = ssl.create_default_context(cafile=self._authority)
            self._connection = http.client.HTTPSConnection(
                self._registry, timeout=TIMEOUT, context=trust
            )
        login = f"{self._login['username']}:{self._login['password']}"
        headers = {
            "Authorization": f"Basic {base64.b64encode(login.encode()).decode()}",
            "Accept": ", ".join(MANIFEST_TYPES),
        }
        if content:
            headers["Content-Type"] = content.content_type
        self._connection.request(method, path, content.body if content else None, headers)
        response = self._connection.getresponse()
        return Response(
            status=response.status,
            digest=response.getheader("Docker-Content-Digest", ""),
            content_type=response.getheader("Content-Type", ""),
            body=response.read(),
        )

    def __del__(self) -> None:
        if self._connection:
            self._connection.close()


def _unknown_blobs(response: Response) -> list[str]:
    """Return the digests for whose lack a registry has rejected a manifest."""
    try:
        errors = json.loads(response.body)["errors"]
        details = [error["detail"] for error in errors if error["code"] == "MANIFEST_BLOB_UNKNOWN"]
    except (ValueError, KeyError, TypeError):
        return []
    return list(dict.fromkeys(detail for detail in details if isinstance(detail, str)))
