# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Get a token that MidoNet's API accepts: from the operator, from MidoNet's own login, or from Keystone as OpenStack's clients do."""

from __future__ import annotations

import contextlib
import logging
import os
import queue
import threading
from collections.abc import Callable, Iterator, Mapping
from datetime import date
from http import HTTPStatus
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import yaml
from msgspec import Struct

from .client import ApiError, ApiUnavailable, Client, Credentials, Refused

# Older releases of openstacksdk raise the first, newer ones the second.
_NOT_IN_CATALOG = ("EndpointNotFound", "ServiceDisabledException")
_CLOUDS_FILES = ("clouds.yaml", "~/.config/openstack/clouds.yaml", "/etc/openstack/clouds.yaml")
_LOGIN_ADVICE = (
    "Source an administrator's openrc file (OS_*), or set OS_CLOUD to an entry of clouds.yaml, OS_TOKEN to a Keystone token, or "
    "MIDO_USER, MIDO_PASSWORD and MIDO_PROJECT_ID"
)
_WHY_REFUSED = "its user needs the admin role in its project, or it has expired, or the API cannot reach Keystone"


class Settings(Struct, frozen=True):
    """The operator's login settings. An empty string means "not set", and `cloud` names an entry of clouds.yaml."""

    token: str
    credentials: Credentials
    cloud: str
    timeout_s: int

    def __repr__(self) -> str:
        """Leave the token out, so that it reaches no traceback or log."""
        return f"Settings(credentials={self.credentials!r}, cloud={self.cloud!r}, timeout_s={self.timeout_s})"


class _KeystoneDown(ApiUnavailable):
    """Keystone does not respond to the controller, or returns a server error."""


class _Login(Struct, frozen=True):
    """One way of getting a token."""

    name: str  # as used in error messages, such as "the token from Keystone"
    get_token: Callable[[], str]  # raises ApiError


def read_as_administrator[T](client: Client, settings: Settings, read: Callable[[], T]) -> T:
    """Call `read` with each configured login until the API accepts one, and return its result.

    The last attempt uses no token, because the API may not require one. The accepted token is left in `client.token`.

    Args:
        read: Makes requests through `client`, and raises Refused if the API rejects the token.

    Raises:
        ApiUnavailable: The API or Keystone is down. The message reports only the outage.
        ApiError: A request failed, or every login was refused, in which case the message gives each reason and what to set.
    """
    refusals = []
    keystone_outage = None
    for login in _logins(client, settings):
        try:
            client.token = login.get_token()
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
        if keystone_outage:
            raise keystone_outage from None
        reasons = refusals or [f"{client.url} needs a login"]
        raise ApiError(". ".join([*reasons, _LOGIN_ADVICE])) from None


def _logins(client: Client, settings: Settings) -> Iterator[_Login]:
    """Yield the configured logins in the order in which to try them: an explicit token, MidoNet's own login, then Keystone."""
    if settings.token:
        yield _Login("the token", lambda: _validate_token(settings.token))
    if settings.credentials.username:
        yield _Login(f"the token of {settings.credentials.username}", lambda: client.log_in(settings.credentials))
    if has_openstack_settings(settings.cloud):
        yield _Login("the token from Keystone", lambda: _keystone_token(settings))


def _validate_token(token: str) -> str:
    """Return the token unchanged, or raise Refused if it cannot be sent in an HTTP header.

    The HTTP library's own error would reveal the token.
    """
    if not (token.isascii() and token.isprintable()):
        raise Refused("the token has characters that no Keystone token has")
    return token


def has_openstack_settings(cloud: str) -> bool:
    """Return whether a Keystone login is configured, through a cloud name, OS_AUTH_URL or a clouds.yaml file."""
    files = (os.environ.get("OS_CLIENT_CONFIG_FILE", ""), *_CLOUDS_FILES)
    return bool(cloud) or "OS_AUTH_URL" in os.environ or any(Path(file).expanduser().is_file() for file in files)


def private_cas(cloud: str) -> list[str]:
    """Return the CA files that the OpenStack settings name: OS_CACERT, and `cacert` of the chosen entry of clouds.yaml."""
    files = [os.environ.get("OS_CACERT")]
    if has_openstack_settings(cloud):
        from openstack.config import OpenStackConfig  # noqa: PLC0415 (slow)

        with contextlib.suppress(Exception):  # the login reports invalid settings
            config = OpenStackConfig()
            region = config.get_one(_choose_cloud(cloud, list(config.get_cloud_names())), validate=False)
            files.append(region.config.get("cacert"))
    return [os.path.expanduser(str(file)) for file in dict.fromkeys(files) if file]  # noqa: PTH111 (Path raises for an unknown user)


def _keystone_token(settings: Settings) -> str:
    """Get a token directly from Keystone.

    This works for an administrator in any domain, whereas MidoNet's own login only supports one domain.
    """
    _region, token = log_in_to_keystone(settings.cloud, settings.timeout_s)
    return token


def misread_secret(settings: Mapping[str, Any]) -> str:
    """Return an error message if YAML has not read a secret as text, or else "". It makes 83 of 0123, and True of yes."""
    names = [name for name in ("password", "token", "application_credential_secret") if isinstance(settings.get(name), int | float | date)]
    return f"YAML reads the {names[0]} as a number, a date or a truth value, which may change it: put it in quotes" if names else ""


def _raise_if_skipped(loaded_file: str | None) -> None:
    """Raise PyYAML's error for an invalid clouds.yaml, which openstacksdk passes over for the next one, or for none."""
    from openstack.config.loader import CONFIG_FILES  # noqa: PLC0415

    first = next((file for file in (os.environ.get("OS_CLIENT_CONFIG_FILE", ""), *CONFIG_FILES) if os.access(file, os.R_OK)), None)
    if first and first != loaded_file:
        with Path(first).open(encoding="utf-8") as stream:
            yaml.safe_load(stream)


def log_in_to_keystone(cloud: str, timeout_s: float) -> tuple[Any, str]:
    """Log in to Keystone with the operator's OpenStack settings.

    Args:
        cloud: An entry of clouds.yaml, or "" to use the OS_* variables or the file's only entry.

    Returns:
        The CloudRegion from openstacksdk, and its token.

    Raises:
        Refused: The settings are incomplete or were rejected.
        ApiUnavailable: Keystone does not respond, or returns a server error.
    """
    # Imported late, because that is slow and most runs never log in.
    from keystoneauth1.exceptions import ConnectionError as NoConnection  # noqa: PLC0415
    from keystoneauth1.exceptions import DiscoveryFailure, HttpError, MissingRequiredOptions, SSLError  # noqa: PLC0415
    from openstack.config import OpenStackConfig  # noqa: PLC0415

    # Without a handler, keystoneauth's warnings go to standard error, which Ansible reports as a bug of ours.
    logging.getLogger("keystoneauth").addHandler(logging.NullHandler())
    try:
        config = OpenStackConfig()
        _raise_if_skipped(config.config_filename)
        name = _choose_cloud(cloud, list(config.get_cloud_names()))
        written = config.cloud_config["clouds"][name]
        if reason := misread_secret({**written, **written.get("auth", {})}):
            raise Refused(f"clouds.yaml, cloud {name}: {reason}")
        region = config.get_one(name, api_timeout=timeout_s)
        return region, str(region.get_session().get_token())
    except Refused:
        raise
    except yaml.MarkedYAMLError as error:  # its text quotes the line, which may hold the password
        place = f"{error.problem_mark.name}:{error.problem_mark.line + 1}" if error.problem_mark else "clouds.yaml"
        raise Refused(f"{place}: invalid YAML: indent with spaces, and put values in quotes") from None
    except UnicodeError, yaml.YAMLError:
        raise Refused("clouds.yaml has a character that is not text in UTF-8: save it as UTF-8") from None
    except MissingRequiredOptions as error:
        missing = ", ".join(f"OS_{option.dest.upper()}" for option in error.options)
        raise Refused(f"the OpenStack settings lack {missing}") from None
    except (NoConnection, DiscoveryFailure) as error:
        # The discovery of Keystone's version hides a TLS error behind an error of its own.
        if isinstance(error, SSLError) or isinstance(error.__context__, SSLError):
            raise Refused("TLS with Keystone failed: check its certificate, and OS_CACERT") from None
        raise _KeystoneDown(f"Keystone at {_keystone_address(region)} does not respond") from None
    except HttpError as error:
        if error.http_status >= HTTPStatus.INTERNAL_SERVER_ERROR:
            raise _KeystoneDown(f"Keystone at {_keystone_address(region)} returned {error.http_status}") from None
        raise Refused(f"Keystone returned {error.http_status}: check the user, password and project, and the domains of both") from None
    except Exception as error:  # the text of an error may quote a password, so only its type is shown
        raise Refused(f"the login at Keystone failed ({type(error).__name__}): check its URL, and that user and project are set") from None


def query_openstack[T](cloud: str, deadline_s: float, activity: str, query: Callable[[Any], T]) -> T:
    """Log in to OpenStack, call `query` with an openstacksdk Connection, and return its result.

    Args:
        cloud: An entry of clouds.yaml, or "" for the default.
        deadline_s: The seconds allowed for the login and the query together.
        activity: What `query` does, for error messages, such as "querying the state of VMs".

    Raises:
        ApiError: The login or the query failed or timed out. The message contains no secrets.
    """
    outcomes: queue.SimpleQueue[T | ApiError] = queue.SimpleQueue()

    def log_in_and_query() -> None:
        """Log in and run the query in the worker thread, and put the result or an ApiError on the queue."""
        try:
            # A login takes two requests. If Keystone hangs, both must time out before the deadline, so that the error names Keystone.
            region, _token = log_in_to_keystone(cloud, deadline_s / 3)
            from openstack.connection import Connection  # noqa: PLC0415

            region.get_session().timeout = deadline_s
            outcomes.put(query(Connection(config=region)))
        except ApiError as error:
            outcomes.put(error)
        except Exception as error:  # its text may quote a token
            outcomes.put(ApiError(f"{activity} failed: {why_failed(error)}"))

    # A thread enforces the overall deadline, because the library's timeout only applies to each read from a socket.
    threading.Thread(target=log_in_and_query, daemon=True).start()
    try:
        outcome = outcomes.get(timeout=deadline_s)
    except queue.Empty:
        raise ApiError(f"{activity} got no response within {deadline_s:g} s") from None
    if isinstance(outcome, ApiError):
        raise outcome
    return outcome


def why_failed(error: Exception) -> str:
    """Describe why a request through openstacksdk failed, as a clause. The error's own text is not used, because it may quote a token."""
    from keystoneauth1.exceptions import ConnectionError as NoConnection  # noqa: PLC0415
    from keystoneauth1.exceptions import DiscoveryFailure, SSLError  # noqa: PLC0415

    if type(error).__name__ in _NOT_IN_CATALOG:
        return "Keystone's catalog has no endpoint for it; check OS_REGION_NAME and OS_INTERFACE"
    if status := getattr(getattr(error, "response", None), "status_code", None):
        return f"the server returned HTTP {status}"
    if isinstance(error, SSLError):
        return "TLS failed; check the server's certificate, and OS_CACERT"
    if isinstance(error, NoConnection | DiscoveryFailure):
        return "the server does not respond"
    if isinstance(error, ImportError):
        return "the installed openstacksdk does not run on this Python; upgrade it"
    return "the response does not have the expected form"


def _keystone_address(region: Any) -> str:
    """Return Keystone's "host:port" from a CloudRegion, without any user or password that its URL contains."""
    return urlsplit(str(region.auth.get("auth_url"))).netloc.rpartition("@")[2]


def _choose_cloud(requested: str, available: list[str]) -> str:
    """Choose the cloud to log in to: the requested one, else the OS_* variables, else the only entry of clouds.yaml.

    "envvars" is openstacksdk's name for the cloud that the OS_* variables define.

    Raises:
        Refused: The requested cloud does not exist, or none was requested and there are several.
    """
    if requested and requested not in available:
        raise Refused(f"clouds.yaml has no cloud {requested}")
    if requested:
        return requested
    if "OS_AUTH_URL" in os.environ:
        return "envvars"
    in_file = [name for name in available if name != "envvars"]
    if len(in_file) > 1:
        raise Refused(f"clouds.yaml has several clouds ({', '.join(sorted(in_file))}), and OS_CLOUD names none")
    return in_file[0]
