# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reach MidoNet's API from the controller, with the options of the inventory plugin."""

from __future__ import annotations

import configparser
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

from ansible.module_utils.urls import ConnectionError as TlsError
from ansible.module_utils.urls import open_url
from ansible.plugins.loader import inventory_loader

from ..inventory.client import ApiError, Client, Credentials
from ..inventory.login import Settings, private_cas, read_as_administrator
from ..topology import progress
from .current_run import chosen_cloud

GetOption = Callable[[str], Any]

# Maps options of the inventory plugin to their names in .midonetrc.
_RC_NAMES = {"api_url": "api_url", "username": "username", "password": "password", "project": "project_id"}


def open_api(get_option: GetOption, cloud: str) -> tuple[Client, Settings]:
    """Return a MidoNet API client that has not logged in yet, and the settings to log in with.

    Args:
        get_option: Returns the value of an option of the inventory plugin.
        cloud: The entry of clouds.yaml, or "" for the default.

    Raises:
        ApiError: No API URL is configured, or .midonetrc is invalid.
    """
    settings = _read_api_settings(get_option)
    if not settings["api_url"]:
        raise ApiError(f"set MIDO_API_URL (http://controller:8181/midonet-api): {get_option('midonetrc')} has no URL")
    login_settings = Settings(
        token=str(get_option("token") or ""),
        credentials=Credentials(settings["username"], settings["password"], settings["project"]),
        cloud=cloud,
        timeout_s=get_option("timeout"),
    )
    return Client(settings["api_url"], partial(_send, get_option), partial(private_cas, cloud)), login_settings


def log_in() -> Client:
    """Return a MidoNet API client that is logged in as an administrator, with the credentials on the controller.

    The tunnel zones are listed only to test the login.

    Raises:
        ApiError: The API is not configured, cannot be reached, or rejects the credentials.
    """
    plugin = inventory_loader.get("midonet.diagnostics.midonet")
    plugin.set_options(direct={"plugin": plugin.NAME})
    client, login_settings = open_api(plugin.get_option, chosen_cloud())
    read_as_administrator(client, login_settings, lambda: client.objects("/tunnel_zones", "TunnelZone-v1"))
    return client


def _read_api_settings(get_option: GetOption) -> dict[str, str]:
    """Return api_url, username, password and project from the plugin's options, falling back to .midonetrc and then to ""."""
    path = get_option("midonetrc")
    rc = configparser.ConfigParser(interpolation=None, strict=False)
    # The errors' own texts would quote the line, which may hold the password.
    try:
        rc.read(path, encoding="utf-8-sig")
    except UnicodeError:
        raise ApiError(f"{path} has a character that is not text in UTF-8: save it as UTF-8") from None
    except configparser.ParsingError as error:
        line = error.lineno if isinstance(error, configparser.MissingSectionHeaderError) else error.errors[0][0]
        raise ApiError(f"{path}:{line}: write each setting as NAME = VALUE, below a line [cli]") from None
    return {option: str(get_option(option) or rc.get("cli", name, fallback="")) for option, name in _RC_NAMES.items()}


def _send(get_option: GetOption, method: str, url: str, headers: Mapping[str, str], body: bytes | None, ca_file: str) -> bytes:
    """Send one HTTP request with the inventory plugin's timeout and TLS options, and return the response body."""
    progress.expect_wait(get_option("timeout"))
    try:
        # A redirect would take the token to another server.
        response = open_url(
            url,
            data=body,
            method=method,
            headers=dict(headers),
            timeout=get_option("timeout"),
            validate_certs=get_option("validate_certs"),
            ca_path=ca_file or None,
            follow_redirects="none",
            use_netrc=False,
        )
    except TlsError as error:
        raise ApiError(f"TLS with {url} failed: {error}") from None
    return bytes(response.read())
