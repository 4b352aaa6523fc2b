# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A client for MidoNet's REST API of either generation, with Keystone or without."""

from __future__ import annotations

import base64
import json
import re
import ssl
from collections.abc import Callable, Iterable, Mapping
from http import HTTPStatus
from http.client import HTTPException
from typing import Any
from urllib.error import HTTPError, URLError
from urllib.parse import urlsplit

from msgspec import Struct

from ....module_utils._host.api.server import KEYSTONE_UNREACHABLE

# Sends a request (method, URL, headers, body, CA file or "" for the system's CAs) and returns the response body.
# Raises HTTPError for an error status, and OSError if there is no response.
Send = Callable[[str, str, Mapping[str, str], bytes | None, str], bytes]

_AUTH_FAILURE_STATUSES = (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN)
_HINTS: dict[int, str] = {
    HTTPStatus.NOT_FOUND: ": api_url usually ends in /midonet-api",
    HTTPStatus.SERVICE_UNAVAILABLE: ": it cannot reach ZooKeeper or Keystone",
}
_MAX_REFUSAL_LENGTH = 4096  # bytes
# A load balancer without a working server closes the connection during the handshake.
_CONNECTION_CLOSED = (ssl.SSLEOFError, ssl.SSLZeroReturnError, ssl.SSLSyscallError)
_CERTIFICATE_ADVICE = "Check its name and dates, and set OS_CACERT, or cacert in clouds.yaml, to the file of its CA"


class ApiError(Exception):
    """A failed request, with a one-line message that explains what to check.

    The message never contains the password, the token or any of the response body.

    Attributes:
        status: The HTTP error status, if one was recorded.
    """

    def __init__(self, message: str, status: int | None = None) -> None:
        super().__init__(message)
        self.status = status


class Refused(ApiError):
    """A login failed, or the API does not accept its token. Another login may work."""


class ApiUnavailable(ApiError):
    """The API or Keystone is down, so no other settings would help."""


class _Untrusted(ApiError):
    """The API's certificate cannot be verified. Another CA may work."""


class Credentials(Struct, frozen=True):
    """The user, password and project name for MidoNet's own login."""

    username: str
    password: str
    project: str = ""

    def __repr__(self) -> str:
        """Leave the password out, so that it reaches no traceback or log."""
        return f"Credentials(username={self.username!r}, project={self.project!r})"


class Client:
    """A client for one MidoNet API server; every failure raises ApiError or a subclass.

    Attributes:
        url: The base URL, such as "http://controller:8181/midonet-api".
        token: The token to send with each request, which the caller sets. Empty if there is none.
        ca_file: The private CA that has verified the API's certificate. Empty if none was needed.
    """

    def __init__(self, url: str, send: Send, private_cas: Callable[[], Iterable[str]]) -> None:
        """Set up the client. `private_cas` returns the CA files to try if the system's CAs do not verify the API's certificate."""
        if not re.fullmatch(r"https?://[^/@\s]+(/\S*)?", url):
            raise ApiError("api_url must look like http://controller:8181/midonet-api, without a user or password in it")
        self.url = url.rstrip("/")
        self._send = send
        self._private_cas = private_cas
        self.token = ""
        self.ca_file = ""

    @property
    def server(self) -> str:
        """The host name or address of the API server."""
        return urlsplit(self.url).hostname or ""

    def log_in(self, credentials: Credentials) -> str:
        """Log in through MidoNet's own /login resource, and return the token without storing it.

        Raises:
            Refused: The credentials were rejected.
            ApiError: The request failed for another reason, or the response has no token.
        """
        basic_auth = base64.b64encode(f"{credentials.username}:{credentials.password}".encode()).decode()
        headers = {"Authorization": f"Basic {basic_auth}", "X-Auth-Project": credentials.project, "Accept": "*/*"}
        try:
            response = self._parse_json("/login", self._request("POST", "/login", headers, b""))
        except Refused:
            advice = "check password and project. It takes the project's name, not its ID, and only users of the API's own domain"
            raise Refused(f"{self.url} refused the login of {credentials.username}: {advice}") from None
        token = response.get("key") if isinstance(response, dict) else None
        if not isinstance(token, str) or not token.isprintable():
            raise ApiError(f"{self.url}/login returned no token")
        return token

    def objects(self, path: str, *media_types: str) -> list[dict[str, Any]]:
        """Fetch a collection, such as "/hosts", and return its JSON objects.

        Args:
            *media_types: The versions to accept, newest first, such as "Host-v3". They are tried one at a time, because MidoNet 5.x rejects
                a list of media types.

        Raises:
            ApiError: The request failed, or none of the media types produced a list of objects.
        """
        for media_type in media_types:
            try:
                response = self._parse_json(path, self.text(path, f"application/vnd.org.midonet.collection.{media_type}+json"))
            except ApiError as error:
                if error.status == HTTPStatus.NOT_ACCEPTABLE:
                    continue
                raise
            if isinstance(response, list) and all(isinstance(entry, dict) for entry in response):
                return response
        raise ApiError(f"{self.url}{path} is not a list of a known MidoNet release")

    def text(self, path: str, accept: str) -> str:
        """Fetch a path with the given Accept header, and return the response body."""
        return self._request("GET", path, {"X-Auth-Token": self.token, "Accept": accept})

    def write(self, method: str, path: str, media_type: str, body: object) -> None:
        """Send a request that changes the topology; only repairs do this.

        Args:
            media_type: The type and version of the body, such as "Port-v3".
            body: The data to send as JSON, or None to send no body.
        """
        headers = {"X-Auth-Token": self.token, "Accept": "*/*", "Content-Type": f"application/vnd.org.midonet.{media_type}+json"}
        self._request(method, path, headers, None if body is None else json.dumps(body).encode())

    def _request(self, method: str, path: str, headers: Mapping[str, str], body: bytes | None = None) -> str:
        """Send a request and return the response body. If the certificate is not trusted, try the private CAs and keep the right one.

        Trying again is safe even for a change, because nothing is sent before the certificate has been verified.
        """
        try:
            return self._request_once(method, path, headers, body)
        except _Untrusted as error:
            untrusted = error
        for ca_file in self._private_cas():
            _validate_ca_file(ca_file)
            self.ca_file = ca_file
            try:
                return self._request_once(method, path, headers, body)
            except _Untrusted as error:
                untrusted = error
        raise untrusted

    def _request_once(self, method: str, path: str, headers: Mapping[str, str], body: bytes | None) -> str:
        """Send a request and return the response body, converting HTTP and connection errors to ApiError."""
        try:
            return self._send(method, self.url + path, headers, body, self.ca_file).decode(errors="replace")
        except HTTPError as error:
            raise self._error_for(path, error) from None
        except (OSError, HTTPException) as error:
            raise self._error_without_response(error) from None

    def _error_without_response(self, error: Exception) -> ApiError:
        """Choose the exception for a failed connection. A TLS error is a wrong setting or an impostor, and not an outage."""
        cause = error.reason if isinstance(error, URLError) else error
        if isinstance(cause, ssl.SSLCertVerificationError):
            reason = cause.verify_message.rstrip(".")
            return _Untrusted(f"the certificate of MidoNet's API at {self.url} is not trusted: {reason}. {_CERTIFICATE_ADVICE}")
        if isinstance(cause, ssl.SSLError) and not isinstance(cause, _CONNECTION_CLOSED):
            return ApiError(f"TLS with MidoNet's API at {self.url} failed ({cause.reason}): check the URL and the server's TLS settings")
        reason = getattr(error, "reason", type(error).__name__)
        return ApiUnavailable(f"MidoNet's API at {self.url} does not respond: {reason}")

    def _error_for(self, path: str, response: HTTPError) -> ApiError:
        """Choose the exception for an HTTP error: ApiUnavailable for an outage, Refused for a rejected login, or else ApiError."""
        status = response.code
        message = f"{self.url}{path} returned {status}{_HINTS.get(status, '')}"
        if status >= HTTPStatus.INTERNAL_SERVER_ERROR:
            return ApiUnavailable(message, status)
        if status not in _AUTH_FAILURE_STATUSES:
            return ApiError(message, status)
        if _blames_keystone(response):
            return ApiUnavailable(f"MidoNet's API at {self.url} cannot reach Keystone", status)
        return Refused(message, status)

    def _parse_json(self, path: str, body: str) -> Any:
        """Parse the response body that was fetched from `path`, raising ApiError if it is not JSON."""
        try:
            return json.loads(body)
        except (ValueError, RecursionError):
            raise ApiError(f"{self.url}{path} did not return JSON: is this MidoNet's API?") from None


def _validate_ca_file(ca_file: str) -> None:
    """Raise ApiError if the file cannot be used as a CA. A request would report that like a failed connection."""
    try:
        ssl.create_default_context(cafile=ca_file)
    except OSError as error:
        reason = "it holds no PEM certificate" if isinstance(error, ssl.SSLError) else error.strerror
        raise ApiError(f"the CA file {ca_file} cannot be used: {reason}. Check OS_CACERT, and cacert in clouds.yaml") from None


def _blames_keystone(refusal: HTTPError) -> bool:
    """Return whether the API refused a request because it cannot reach Keystone.

    Only the response body shows this. The status is 401, the same as for a wrong password.
    """
    try:
        body = refusal.read(_MAX_REFUSAL_LENGTH).decode(errors="replace")
    except (OSError, HTTPException):
        return False
    return any(phrase in body for phrase in KEYSTONE_UNREACHABLE)
