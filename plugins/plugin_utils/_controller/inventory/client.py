# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A client for MidoNet's REST API of either generation, with Keystone or without."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Callable, Mapping
from http import HTTPStatus
from http.client import HTTPException
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urlsplit

from msgspec import Struct

from ....module_utils._host.api.server import KEYSTONE_UNREACHABLE

# Sends a request (method, URL, headers, body) and returns the answer. Raises HTTPError for an error status, and OSError without an answer.
Send = Callable[[str, str, Mapping[str, str], bytes | None], bytes]

_REFUSED = (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN)
_HINTS: dict[int, str] = {
    HTTPStatus.NOT_FOUND: ": api_url usually ends in /midonet-api",
    HTTPStatus.SERVICE_UNAVAILABLE: ": it cannot reach ZooKeeper or Keystone",
}
_MAX_REFUSAL_LENGTH = 4096  # bytes


class ApiError(Exception):
    """One line that says what to check. It never contains the password, the token, or anything that the API said."""

    def __init__(self, message: str, status: int | None = None) -> None:
        super().__init__(message)
        self.status = status


class Refused(ApiError):
    """A login failed, or the API does not accept its token. Another login may work."""


class ApiUnavailable(ApiError):
    """The API or Keystone is down, so no other settings would help."""


class Credentials(Struct, frozen=True):
    username: str
    password: str
    project: str = ""

    def __repr__(self) -> str:
        """Leave the password out, so that it reaches no traceback or log."""
        return f"Credentials(username={self.username!r}, project={self.project!r})"


class Client:
    """Raises ApiError."""

    def __init__(self, url: str, send: Send) -> None:
        if not re.fullmatch(r"https?://[^/@\s]+(/\S*)?", url):
            raise ApiError("api_url must look like http://controller:8181/midonet-api, without a user or password in it")
        self.url = url.rstrip("/")
        self._send = send
        self.token = ""

    @property
    def server(self) -> str:
        """The name or address in the URL."""
        return urlsplit(self.url).hostname or ""

    def log_in(self, credentials: Credentials) -> str:
        """A token from MidoNet's own login."""
        basic = base64.b64encode(f"{credentials.username}:{credentials.password}".encode()).decode()
        headers = {"Authorization": f"Basic {basic}", "X-Auth-Project": credentials.project, "Accept": "*/*"}
        try:
            response = self._decoded("/login", self._request("POST", "/login", headers, b""))
        except Refused:
            advice = "check password and project. It takes the project's name, not its ID, and only users of the API's own domain"
            raise Refused(f"{self.url} refused the login of {credentials.username}: {advice}") from None
        token = response.get("key") if isinstance(response, dict) else None
        if not isinstance(token, str) or not token.isprintable():
            raise ApiError(f"{self.url}/login returned no token")
        return token

    def objects(self, path: str, *media_types: str) -> list[dict[str, Any]]:
        """GET a list of objects. Media types are tried newest first and one at a time, because 5.x rejects a list of them."""
        for media_type in media_types:
            try:
                listed = self._decoded(path, self.text(path, f"application/vnd.org.midonet.collection.{media_type}+json"))
            except ApiError as error:
                if error.status == HTTPStatus.NOT_ACCEPTABLE:
                    continue
                raise
            if isinstance(listed, list) and all(isinstance(entry, dict) for entry in listed):
                return listed
        raise ApiError(f"{self.url}{path} is not a list of a known MidoNet release")

    def text(self, path: str, accept: str) -> str:
        """The body at a path."""
        return self._request("GET", path, {"X-Auth-Token": self.token, "Accept": accept})

    def write(self, method: str, path: str, media_type: str, body: object) -> None:
        """Change something. Only a repair does."""
        headers = {"X-Auth-Token": self.token, "Accept": "*/*", "Content-Type": f"application/vnd.org.midonet.{media_type}+json"}
        self._request(method, path, headers, None if body is None else json.dumps(body).encode())

    def _request(self, method: str, path: str, headers: Mapping[str, str], body: bytes | None = None) -> str:
        try:
            return self._send(method, self.url + path, headers, body).decode(errors="replace")
        except HTTPError as error:
            raise self._error_for(path, error) from None
        except (OSError, HTTPException) as error:
            raise ApiUnavailable(
                f"MidoNet's API at {self.url} does not respond ({getattr(error, 'reason', type(error).__name__)})"
            ) from None

    def _error_for(self, path: str, response: HTTPError) -> ApiError:
        status = response.code
        message = f"{self.url}{path} returned {status}{_HINTS.get(status, '')}"
        if status >= HTTPStatus.INTERNAL_SERVER_ERROR:
            return ApiUnavailable(message, status)
        if status not in _REFUSED:
            return ApiError(message, status)
        if _blames_keystone(response):
            return ApiUnavailable(f"MidoNet's API at {self.url} cannot reach Keystone", status)
        return Refused(message, status)

    def _decoded(self, path: str, body: str) -> Any:
        try:
            return json.loads(body)
        except (ValueError, RecursionError):
            raise ApiError(f"{self.url}{path} did not return JSON: is this MidoNet's API?") from None


def _blames_keystone(refusal: HTTPError) -> bool:
    """Whether the response body says that Keystone is unreachable. The status is 401, the same as for a wrong password."""
    try:
        body = refusal.read(_MAX_REFUSAL_LENGTH).decode(errors="replace")
    except (OSError, HTTPException):
        return False
    return any(words in body for words in KEYSTONE_UNREACHABLE)
