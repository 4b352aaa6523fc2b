# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Get a token that MidoNet's API accepts: from the operator, from MidoNet's own login, or from Keystone as OpenStack's clients do."""

from __future__ import annotations

import logging
import os
import queue
import threading
from collections.abc import Callable, Iterator
from http import HTTPStatus
from pathlib import Path
from typing import Any, TypeVar
from urllib.parse import urlsplit

from msgspec import Struct

from .client import ApiError, ApiUnavailable, Client, Credentials, Refused

T = TypeVar("T")

# Older releases of openstacksdk raise the first, newer ones the second.
_NOT_IN_CATALOG = ("EndpointNotFound", "ServiceDisabledException")
_CLOUDS_FILES = ("clouds.yaml", "~/.config/openstack/clouds.yaml", "/etc/openstack/clouds.yaml")
_WHAT_TO_SET = (
    "Source an administrator's openrc file (OS_*), or set OS_CLOUD to an entry of clouds.yaml, OS_TOKEN to a Keystone token, or "
    "MIDO_USER, MIDO_PASSWORD and MIDO_PROJECT_ID"
)
_WHY_REFUSED = "its user needs the admin role in its project, or it has expired, or the API cannot reach Keystone"


class Settings(Struct, frozen=True):
    """What the operator has given. Empty: not given."""

    token: str
    credentials: Credentials
    cloud: str
    timeout_s: int

    def __repr__(self) -> str:
        """Leave the token out, so that it reaches no traceback or log."""
        return f"Settings(credentials={self.credentials!r}, cloud={self.cloud!r}, timeout_s={self.timeout_s})"


class _KeystoneDown(ApiUnavailable):
    """Keystone does not answer the controller, or returns a server error."""


class _Login(Struct, frozen=True):
    name: str  # in a sentence
    token: Callable[[], str]  # raises ApiError


def read_as_administrator(client: Client, settings: Settings, read: Callable[[], T]) -> T:
    """The result of `read` with the first login that the API accepts, or with none if it needs none.

    Raises ApiError. If all logins are refused, it says why for each, and what to set; but an Outage gives only its own reason.
    """
    refusals = []
    keystone_outage = None
    for login in _logins(client, settings):
        try:
            client.token = login.token()
        except _KeystoneDown as outage:  # the API may need no login
            keystone_outage = outage
            continue
        except Refused as refusal:
            refusals.append(str(refusal))
            continue
        try:
            return read()
        except Refused:
            refusals.append(f"{client.url} refused {login.name}: {_WHY_REFUSED}")
    client.token = ""
    try:
        return read()
    except Refused:
        raise keystone_outage or ApiError(". ".join([*(refusals or [f"{client.url} needs a login"]), _WHAT_TO_SET])) from None


def _logins(client: Client, settings: Settings) -> Iterator[_Login]:
    if settings.token:
        yield _Login("the token", lambda: _valid_header(settings.token))
    if settings.credentials.username:
        yield _Login(f"the token of {settings.credentials.username}", lambda: client.log_in(settings.credentials))
    if has_openstack_settings(settings.cloud):
        yield _Login("the token from Keystone", lambda: _keystone_token(settings))


def _valid_header(token: str) -> str:
    # The HTTP library would quote it in its error.
    if not (token.isascii() and token.isprintable()):
        raise Refused("the token has characters that no Keystone token has")
    return token


def has_openstack_settings(cloud: str) -> bool:
    """Whether there is anything to log in to Keystone with."""
    files = (os.environ.get("OS_CLIENT_CONFIG_FILE", ""), *_CLOUDS_FILES)
    return bool(cloud) or "OS_AUTH_URL" in os.environ or any(Path(file).expanduser().is_file() for file in files)


def _keystone_token(settings: Settings) -> str:
    """A token directly from Keystone. This works for an administrator of any domain; MidoNet's own login knows only one."""
    _region, token = log_in_to_keystone(settings.cloud, settings.timeout_s)
    return token


def log_in_to_keystone(cloud: str, timeout_s: float) -> tuple[Any, str]:
    """openstacksdk's CloudRegion, and its token. cloud: an entry of clouds.yaml, or empty. Raises Refused or Outage."""
    # Imported late, because that is slow and most runs never log in.
    from keystoneauth1.exceptions import ConnectionError as NoConnection  # noqa: PLC0415
    from keystoneauth1.exceptions import DiscoveryFailure, HttpError, MissingRequiredOptions, SSLError  # noqa: PLC0415
    from openstack.config import OpenStackConfig  # noqa: PLC0415

    # Without a handler its warnings go to standard error, which Ansible reports as a bug of ours.
    logging.getLogger("keystoneauth").addHandler(logging.NullHandler())
    try:
        config = OpenStackConfig()
        region = config.get_one(_choose_cloud(cloud, list(config.get_cloud_names())), api_timeout=timeout_s)
        return region, str(region.get_session().get_token())
    except Refused:
        raise
    except MissingRequiredOptions as error:
        missing = ", ".join(f"OS_{option.dest.upper()}" for option in error.options)
        raise Refused(f"the OpenStack settings lack {missing}") from None
    except SSLError:
        raise Refused("TLS with Keystone failed: check its certificate, and OS_CACERT") from None
    except (NoConnection, DiscoveryFailure):
        raise _KeystoneDown(f"Keystone at {_address_of(region)} does not respond") from None
    except HttpError as error:
        if error.http_status >= HTTPStatus.INTERNAL_SERVER_ERROR:
            raise _KeystoneDown(f"Keystone at {_address_of(region)} returned {error.http_status}") from None
        raise Refused(f"Keystone returned {error.http_status}: check the user, password and project, and the domains of both") from None
    except Exception as error:  # the text of an error may quote a password, so only its type is shown
        raise Refused(f"the login at Keystone failed ({type(error).__name__}): check its URL, and that user and project are set") from None


def query_openstack(cloud: str, deadline_s: float, doing: str, query: Callable[[Any], T]) -> T:
    """Log in, and return what `ask` makes of openstacksdk's Connection. Raises ApiError, whose text has no secret.

    cloud  an entry of clouds.yaml, or empty
    doing  what `ask` does, as the subject of a sentence
    """
    outcomes: queue.SimpleQueue[T | ApiError] = queue.SimpleQueue()

    def log_in_and_query() -> None:
        try:
            # A login takes two requests. If Keystone hangs, both must end in time for it to be named.
            region, _token = log_in_to_keystone(cloud, deadline_s / 3)
            from openstack.connection import Connection  # noqa: PLC0415

            region.get_session().timeout = deadline_s
            outcomes.put(query(Connection(config=region)))
        except ApiError as error:
            outcomes.put(error)
        except Exception as error:  # its text may quote a token
            outcomes.put(_failure(doing, type(error).__name__))

    # The library's timeout is for one read from a socket, and not for all requests together.
    threading.Thread(target=log_in_and_query, daemon=True).start()
    try:
        outcome = outcomes.get(timeout=deadline_s)
    except queue.Empty:
        raise ApiError(f"{doing} got no response within {deadline_s:g} s") from None
    if isinstance(outcome, ApiError):
        raise outcome
    return outcome


def _failure(doing: str, error_type: str) -> ApiError:
    if error_type in _NOT_IN_CATALOG:
        return ApiError(f"{doing} failed: Keystone's catalog has no endpoint for it; check OS_REGION_NAME and OS_INTERFACE")
    return ApiError(f"{doing} failed with {error_type}")


def _address_of(region: Any) -> str:
    """Keystone's host and port. Its URL may hold a password."""
    return urlsplit(str(region.auth.get("auth_url"))).netloc.rpartition("@")[2]


def _choose_cloud(wanted: str, known: list[str]) -> str:
    """The cloud to log in to: `wanted`, else "envvars" (openstacksdk's name for OS_*), else the only entry of clouds.yaml."""
    if wanted and wanted not in known:
        raise Refused(f"clouds.yaml has no cloud {wanted}")
    if wanted or "OS_AUTH_URL" in os.environ:
        return wanted or "envvars"
    in_file = [name for name in known if name != "envvars"]
    if len(in_file) > 1:
        raise Refused(f"clouds.yaml has several clouds ({', '.join(sorted(in_file))}), and OS_CLOUD names none")
    return in_file[0]
