# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An inventory plugin that discovers a cloud's hosts through the MidoNet REST API."""

from __future__ import annotations

DOCUMENTATION = r"""
name: midonet
short_description: The hosts of a MidoNet cloud, from its REST API
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Fills the groups that the collection's playbooks use. A host with an uplink is in C(gateway). One with VMs, or without an uplink, is in
    C(compute). The host in O(api_url) is in C(api).
  - The groups C(zookeeper) and C(cassandra) come from the agents' central configuration, which only MidoNet 5.x serves. Add whatever is
    missing with a second inventory.
  - Each host gets the variables C(nsdb_host_id), C(nsdb_alive) and C(nsdb_addresses). The first two are null for a server
    without an agent.
  - It logs in with the first of these that the API accepts. O(token); O(username) and O(password); the OpenStack settings in C(OS_*) or
    C(clouds.yaml); no login.
  - The file's name must end in C(midonet.yml) or C(midonet.yaml).
  - The hosts are saved in C(~/.local/state/midonet/inventory), or below E(XDG_STATE_HOME). While the API or Keystone is down, those are
    used, with a warning that gives their age, and C(nsdb_alive) is null. A refused login or a certificate error is not an outage.
options:
  plugin:
    description: The name of this plugin.
    type: str
    required: true
    choices: [midonet.diagnostics.midonet]
  api_url:
    description: The API's URL, such as C(http://controller:8181/midonet-api). Defaults to the one in O(midonetrc).
    type: str
    env: [{name: MIDO_API_URL}]
  username:
    description: An administrator's name, in the Keystone domain that the API itself uses.
    type: str
    env: [{name: MIDO_USER}]
  password:
    description: The password. It is never stored in the cache or in variables.
    type: str
    env: [{name: MIDO_PASSWORD}]
  project:
    description: The name, not the ID, of the Keystone project to log in to.
    type: str
    env: [{name: MIDO_PROJECT_ID}]
  token:
    description: An administrator's Keystone token, as C(openstack token issue) prints it. It is never stored in the cache or in variables.
    type: str
    env: [{name: OS_AUTH_TOKEN}, {name: OS_TOKEN}]
  cloud:
    description: The entry of C(clouds.yaml) to log in with. Defaults to the settings in C(OS_*), or else to the file's only entry.
    type: str
    env: [{name: OS_CLOUD}]
  midonetrc:
    description: The settings file of C(midonet-cli) on the controller. It supplies the URL, user, password and project if not set.
    type: path
    default: ~/.midonetrc
  connect_by:
    description:
      - With V(address), C(ansible_host) is the host's address that is most like that of the API, which is usually the one on the management
        network. With V(name) it is not set, so that DNS and your SSH configuration apply.
    type: str
    choices: [address, name]
    default: address
  validate_certs:
    description:
      - Whether to verify the API's TLS certificate. The system's CAs are trusted, and so are E(OS_CACERT) and the C(cacert) of O(cloud).
    type: bool
    default: true
  timeout:
    description: Seconds to wait for each API response.
    type: int
    default: 20
extends_documentation_fragment:
  - ansible.builtin.constructed
  - ansible.builtin.inventory_cache
"""

EXAMPLES = r"""
# cloud.midonet.yml, with the URL and the credentials from ~/.midonetrc
plugin: midonet.diagnostics.midonet

---
# The password comes from MIDO_PASSWORD.
plugin: midonet.diagnostics.midonet
api_url: http://controller:8181/midonet-api
username: admin
project: admin
compose:
  ansible_user: "'operator'"
groups:
  dead_agents: nsdb_alive is false
"""

import socket
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NoReturn

from ansible import constants
from ansible.errors import AnsibleParserError
from ansible.plugins.inventory import BaseInventoryPlugin, Cacheable, Constructable
from ansible.utils.display import Display

from ..plugin_utils._controller import RUN_FAILED
from ..plugin_utils._controller.actions.internals.bytecode import cached_bytecode
from ..plugin_utils._controller.actions.requirements import exit_if_requirements_are_missing, missing_requirements

if not missing_requirements():
    with cached_bytecode():
        from ..plugin_utils._controller.actions.api_access import open_api
        from ..plugin_utils._controller.actions.current_run import choose_cloud, forget_latest, save_inventory_error
        from ..plugin_utils._controller.inventory import host_cache
        from ..plugin_utils._controller.inventory.client import ApiError, ApiUnavailable
        from ..plugin_utils._controller.inventory.hosts import Host, discover
        from ..plugin_utils._controller.inventory.login import misread_secret, read_as_administrator
        from ..plugin_utils._controller.model import duration


class InventoryModule(BaseInventoryPlugin, Constructable, Cacheable):  # type: ignore[misc]  # Ansible has no types
    """The inventory plugin midonet.diagnostics.midonet."""

    NAME = "midonet.diagnostics.midonet"

    def verify_file(self, path: str) -> bool:
        """Return whether the file is readable and is named like a configuration of this plugin."""
        return bool(super().verify_file(path)) and path.endswith(("midonet.yml", "midonet.yaml"))

    def parse(self, inventory: Any, loader: Any, path: str, cache: bool = True) -> None:
        """Add the cloud's hosts to the inventory, from Ansible's inventory cache or from the API.

        Raises:
            AnsibleParserError: The hosts cannot be obtained.
            SystemExit: The same, if Ansible is configured to treat an unparsed inventory as fatal.
        """
        exit_if_requirements_are_missing()
        super().parse(inventory, loader, path, cache)
        written = self._read_config_data(path)
        if reason := misread_secret(written):
            _fail_inventory(f"{path}: {reason}", self._vars)
        if self.get_option("cloud"):
            # The rest of the run logs in with the same entry of clouds.yaml.
            choose_cloud(str(self.get_option("cloud")))
        key = self.get_cache_key(path)
        cached = self._cache.get(key) if self.get_option("cache") and cache else None
        try:
            hosts = cached or self._query_api(key)
        except ApiError as error:
            _fail_inventory(str(error), self._vars)
        for host in hosts:
            self._add_host(host)

    def _query_api(self, cache_key: str) -> list[Host]:
        """Fetch the hosts from the API, and save them for use during an outage.

        While the API or Keystone is down, the hosts that an earlier run saved are returned instead.

        Args:
            cache_key: The key of this inventory in Ansible's inventory cache, which is also updated if it is enabled.

        Raises:
            ApiError: The query failed, and saved hosts cannot be used instead.
        """
        client, logins = open_api(self.get_option, str(self.get_option("cloud") or ""))
        try:
            hosts = read_as_administrator(client, logins, lambda: discover(client, _resolve))
        except ApiUnavailable as outage:
            return _load_saved_hosts(client.url, outage)
        if self.get_option("cache"):
            self._cache[cache_key] = hosts
        try:
            host_cache.save(client.url, hosts)
        except OSError as error:
            _warn(f"the hosts cannot be saved for an outage in {host_cache.state_directory()}: {error.strerror}")
        return hosts

    def _add_host(self, host: Host) -> None:
        """Add a host with its groups and variables, then apply the options compose, groups and keyed_groups to it."""
        name = host["name"]
        for group in host["groups"]:
            self.inventory.add_host(name, self.inventory.add_group(group))
        variables: dict[str, Any] = {"nsdb_host_id": host["id"], "nsdb_alive": host["alive"], "nsdb_addresses": host["addresses"]}
        if host["address"] and self.get_option("connect_by") == "address":
            variables["ansible_host"] = host["address"]
        for variable, value in variables.items():
            self.inventory.set_variable(name, variable, value)
        strict = self.get_option("strict")
        self._set_composite_vars(self.get_option("compose"), variables, name, strict=strict)
        self._add_host_to_composed_groups(self.get_option("groups"), variables, name, strict=strict)
        self._add_host_to_keyed_groups(self.get_option("keyed_groups"), variables, name, strict=strict)


def _load_saved_hosts(api_url: str, outage: ApiUnavailable) -> list[Host]:
    """Return the hosts that an earlier run saved for this API, and warn about the outage and their age.

    Raises:
        ApiError: No hosts were saved.
    """
    saved = host_cache.load(api_url)
    if saved is None:
        raise ApiError(f"{outage}, and no earlier run has saved the hosts: list them in an inventory of your own")
    _warn(f"{outage}: using the hosts that were last seen {duration(saved.age_s)} ago")
    return saved.hosts


def _fail_inventory(reason: str, extra_vars: Mapping[str, Any]) -> NoReturn:
    """Fail the inventory with the given reason.

    If Ansible is configured to treat that as fatal, exit here: it would bury the reason under every other inventory plugin's errors.
    """
    if not constants.INVENTORY_ANY_UNPARSED_IS_FAILED:
        save_inventory_error(reason)
        raise AnsibleParserError(reason) from None
    _warn(reason)
    if Path(sys.argv[0]).name == "ansible-playbook":
        forget_latest(extra_vars, template=lambda value: value)
    raise SystemExit(RUN_FAILED)


def _warn(line: str) -> None:
    """Print a warning to standard error, because standard output may be the JSON of ansible-inventory."""
    Display().display(f"inventory: {line}", color=constants.COLOR_WARN, stderr=True)


def _resolve(name: str) -> list[str]:
    """Return the IPv4 addresses of a host name, or an empty list if it cannot be resolved."""
    try:
        _canonical_name, _aliases, addresses = socket.gethostbyname_ex(name)
    except (OSError, UnicodeError):
        return []
    return addresses
