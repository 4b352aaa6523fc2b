# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Get a token that MidoNet's API accepts: from the operator, from MidoNet's own login, or from Keystone as OpenStack's clients do."""

from __future__ import annotations

import logging
import os
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple, TypeVar

from .client import ApiError, Client, Credentials, Refused

T = TypeVar("T")

_CLOUDS_FILES = ("clouds.yaml", "~/.config/openstack/clouds.yaml", "/etc/openstack/clouds.yaml")
_WHAT_TO_SET = (
    "Source an administrator's openrc file (OS_*), or set OS_CLOUD to an entry of clouds.yaml, OS_TOKEN to a Keystone token, or "
    "MIDO_USER, MIDO_PASSWORD and MIDO_PROJECT_ID"
)
_WHY_REFUSED = "its user needs the admin role in its project, or it has expired, or the API cannot reach Keystone"


@dataclass(frozen=True)
class Settings:
    """What the operator has given. Empty: not given."""

    token: str = field(repr=False)
    credentials: Credentials
    cloud: str
    timeout_s: int


class _Login(NamedTuple):
    name: str  # in a sentence
    token: Callable[[], str]  # raises Refused


def read_as_administrator(client: Client, settings: Settings, read: Callable[[], T]) -> T:
    """The result of `read` with the first login that the API accepts, or with none if it needs none.

    Raises ApiError. If all logins are refused, it says why for each, and what to set.
    """
    refusals = []
    for login in _logins(client, settings):
        try:
            client.token = login.token()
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
        raise ApiError(". ".join([*(refusals or [f"{client.url} needs a login"]), _WHAT_TO_SET])) from None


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
    """MidoNet's own login knows only one domain. The API accepts the token of an administrator of any domain."""
    _region, token = log_in_to_keystone(settings.cloud, settings.timeout_s)
    return token


def log_in_to_keystone(cloud: str, timeout_s: float) -> tuple[Any, str]:
    """openstacksdk's CloudRegion, and its token. cloud: an entry of clouds.yaml, or empty. Raises Refused."""
    try:
        from keystoneauth1.exceptions import HttpError, MissingRequiredOptions  # noqa: PLC0415
        from openstack.config import OpenStackConfig  # noqa: PLC0415
    except ImportError:
        raise Refused("a login with OS_* or clouds.yaml needs the Python package openstacksdk: pip install openstacksdk") from None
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
    except HttpError as error:
        raise Refused(f"Keystone answered {error.http_status}: check the user, password and project, and the domains of both") from None
    except Exception as error:  # the text of an error may quote a password, so only its type is shown
        raise Refused(f"the login at Keystone failed ({type(error).__name__}): check its URL, and that user and project are set") from None


def _choose_cloud(wanted: str, known: list[str]) -> str:
    """openstacksdk calls the settings in OS_* "envvars"."""
    if wanted and wanted not in known:
        raise Refused(f"clouds.yaml has no cloud {wanted}")
    if wanted or "OS_AUTH_URL" in os.environ:
        return wanted or "envvars"
    in_file = [name for name in known if name != "envvars"]
    if len(in_file) > 1:
        raise Refused(f"clouds.yaml has several clouds ({', '.join(sorted(in_file))}), and OS_CLOUD names none")
    return in_file[0]
