# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A delegated job connects with the variables of the host that it goes to. tests/live/transports tests passwords with a real sshd."""

from __future__ import annotations

import pytest

from tests.support.runs.runner import AnsibleRunner

PORTS = {"zk1": 2201, "zk2": 2202, "zk3": 2203}

# The name of this copy of the script, and its arguments, go into the file "calls" beside it.
FAKE_SSH = '#!/bin/sh\necho "${0##*/} $*" >>"${0%/*}/calls"\nexit 255\n'

# The templates use the host's name, a table that has only the fleet's hosts, a host variable, and a lookup.
CONNECTION_VARIABLES = {
    "ansible_connection": "{{ 'ssh' if inventory_hostname in ports else 'local' }}",
    "ansible_host": "{{ inventory_hostname }}.example.net",
    "ansible_port": "{{ ports[inventory_hostname] }}",
    "ansible_user": "{{ lookup('file', inventory_dir ~ '/user-of-' ~ inventory_hostname) }}",
    "ansible_ssh_executable": "{{ inventory_dir }}/ssh-of-{{ inventory_hostname }}",
    "ansible_ssh_private_key_file": "/key-of-{{ inventory_hostname }}",
    "ansible_ssh_args": "-o HostKeyAlias=alias-of-{{ inventory_hostname }}",
    "ansible_ssh_common_args": "-J jump-of-{{ inventory_hostname }}",
    "ansible_ssh_extra_args": "-F config-of-{{ own_name }}",
    "ansible_shell_executable": "/shell-of-{{ own_name }}",
    "ansible_become": "{{ inventory_hostname in ports }}",
    "ansible_become_exe": "sudo-of-{{ inventory_hostname }}",
    "ansible_become_flags": "-g group-of-{{ inventory_hostname }}",
    "ansible_become_user": "admin-of-{{ inventory_hostname }}",
}
SETTINGS = ("user", "ssh", "key", "alias", "jump", "config", "shell", "sudo", "group", "admin")


@pytest.fixture
def servers(ansible: AnsibleRunner) -> AnsibleRunner:
    """Return a runner whose fleet has three ZooKeeper servers, each with its own value for every connection variable."""
    for host in PORTS:
        ansible.write(f"user-of-{host}", f"user-of-{host}")
        ansible.write(f"ssh-of-{host}", FAKE_SSH)
        (ansible.path / f"ssh-of-{host}").chmod(0o755)
    hosts = {host: {"own_name": host} for host in PORTS}
    ansible.write("fleet.yml", {"zookeeper": {"hosts": hosts, "vars": {**CONNECTION_VARIABLES, "ports": PORTS}}})
    ansible.write("calls", "")
    return ansible


def assert_each_host_got_only_its_own_settings(servers: AnsibleRunner, output: str) -> None:
    calls = (servers.path / "calls").read_text().splitlines()
    called_hosts = [call.split()[0].removeprefix("ssh-of-") for call in calls]
    assert set(called_hosts) == set(PORTS), output
    for host, call in zip(called_hosts, calls, strict=True):
        expected = [f"{host}.example.net", f"Port={PORTS[host]}", *(f"{setting}-of-{host}" for setting in SETTINGS)]
        assert [text for text in expected if text not in call] == [], call
        assert [other for other in PORTS if other in call] == [host], call


def test_the_topology_is_read_with_each_readers_own_connection_variables(servers: AnsibleRunner) -> None:
    """This run has only delegated jobs, and localhost delegates them."""
    ended = servers.play("compare", "-e", "midonet_since=1h")
    assert_each_host_got_only_its_own_settings(servers, ended.output)


def test_a_role_reaches_hosts_outside_its_play_with_their_own_connection_variables(servers: AnsibleRunner) -> None:
    """The role's condition is still about the host of the play."""
    role = {"role": "midonet.diagnostics.zookeeper", "when": "inventory_hostname == 'zk1'"}
    ended = servers.own_playbook([{"hosts": "zk1", "roles": [role]}], "-i", "fleet.yml")
    assert_each_host_got_only_its_own_settings(servers, ended.output)
