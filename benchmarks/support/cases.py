# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The command lines that benchmarks/commands.py times. A name in braces is one of a cloud's `values`."""

from __future__ import annotations

from dataclasses import dataclass, replace

_NAME = "midonet.diagnostics"
GUARD = """
- hosts: "{hosts}"
  serial: 1
  gather_facts: false
  roles: [midonet.diagnostics.{role}]
"""
FILTER = """
- hosts: localhost
  gather_facts: false
  tasks: [ansible.builtin.set_fact: {{parsed: "{{{{ lookup('file', '{file}') | midonet.diagnostics.{name} | length }}}}"}}]
"""


@dataclass(frozen=True)
class Case:
    """One command, and what it asks about.

    Attributes:
        hosts: The pattern of the hosts that it runs on, for its floor.
        about: The cloud's value with the only hosts, or the only port, whose causes must be the same in all runs. Empty for all.
        is_new: Older commits lack it, so only this tree runs it.
    """

    line: str
    hosts: str = "all"
    about: str = ""
    is_new: bool = False


def _playbook(name: str, options: str = "", hosts: str = "all", about: str = "") -> Case:
    return Case(f"ansible-playbook {_NAME}.{name} {options}", hosts, about)


def _module(name: str, hosts: str, arguments: str = "") -> Case:
    return Case(f"ansible {hosts} --tree results -m {_NAME}.{name} -a '{arguments}'", hosts)


DEMO = {
    "troubleshoot": _playbook("troubleshoot"),
    "smoke": _playbook("smoke"),
    "locate": _playbook("locate", "-e midonet_vm=db2"),
    "trace": _playbook("trace", "-e 'midonet_from=web1 midonet_to=db1 midonet_service=tcp/22'"),
    "compare": _playbook("compare", "-e 'midonet_before={records}/before midonet_after={records}/after'"),
}

_COMPARE = _playbook("compare", "-e midonet_since={since}")
_PLAYBOOKS = {
    "troubleshoot": _playbook("troubleshoot"),
    "smoke": _playbook("smoke"),
    "locate": _playbook("locate", "-e midonet_vm={unplugged}", about="unplugged"),
    "locate-nat": _playbook("locate", "-e midonet_vm={without_nat}", about="without_nat"),
    "locate-working": _playbook("locate", "-e midonet_vm={port}", about="port"),
    "trace": _playbook("trace", "-e 'midonet_from={unplugged} midonet_to=external'", about="unplugged"),
    "trace-working": _playbook("trace", "-e 'midonet_from={port} midonet_to=external'", about="port"),
    "compare": _COMPARE,
    "troubleshoot-expecting": _playbook("troubleshoot", "{expectations}"),
    "troubleshoot-slow": _playbook("troubleshoot"),
    "troubleshoot-limit": _playbook("troubleshoot", "--limit {host}", "{host}", about="host"),
    "troubleshoot-limit-broken": _playbook("troubleshoot", "--limit {broken_host}", "{broken_host}", about="broken_host"),
    "troubleshoot-bgp": _playbook("troubleshoot", "--tags midonet_bgp", "gateway", about="gateway"),
    "watch": _playbook("watch", "-e midonet_minutes=1"),
    "gather": _playbook("gather"),
    "analyse": _playbook("analyse", "-e midonet_record={record}", "localhost"),
    "analyse-anonymise": _playbook("analyse", "-e 'midonet_record={record} midonet_anonymise=true'", "localhost", about="nothing"),
    "what_if": replace(_playbook("what_if", "-e 'midonet_record={record} midonet_down={host}'", "localhost", about="nothing"), is_new=True),
    "what_if-list": replace(_playbook("what_if", "-e midonet_record={record}", "localhost", about="nothing"), is_new=True),
    "incidents": _playbook("incidents", "-e midonet_record_dir={record}/..", "localhost", about="nothing"),
    "list_checks": _playbook("list_checks", hosts="localhost"),
}

# The cloud's value with the hosts that each role guards: three compute hosts, or a whole group.
GUARDED = dict.fromkeys(("underlay", "nsdb", "overlay", "agent", "vm", "layers"), "three_hosts") | {
    "zookeeper": "zookeeper",
    "cassandra": "cassandra",
    "bgp": "gateway",
    "api": "api",
    "topology": "api",
}
_GUARDS = {
    f"guard-{role}": Case(f"ansible-playbook {{directory}}/guard-{role}.yml", f"{{{hosts}}}", hosts, is_new=role == "layers")
    for role, hosts in GUARDED.items()
}

_MODULES = {
    "midonet_facts": _module("midonet_facts", "compute"),
    "bgp_info": _module("bgp_info", "gateway"),
    "cassandra_info": _module("cassandra_info", "cassandra"),
    "datapath_info": _module("datapath_info", "compute"),
    "firewall_info": _module("firewall_info", "compute"),
    "host_bindings_info": _module("host_bindings_info", "{five_hosts}"),
    "nsdb_info": _module("nsdb_info", "compute"),
    "ping_info": _module("ping_info", "{host}", "peers=192.0.2.1"),
    "zookeeper_info": _module("zookeeper_info", "zookeeper"),
    "tunnel_zone_info": _module("tunnel_zone_info", "api[0]"),
    "topology_info": _module("topology_info", "api[0]"),
    "topology_info-five": _module("topology_info", "{five_hosts}", "query=topology.broken"),
    "reachability_info": _module("reachability_info", "api[0]", "dest=matrix query=about"),
    "reachability_info-project": _module("reachability_info", "api[0]", "dest=draft project={project} query=about"),
}

# The forms of topology_info that checks print as proof.
_PROOFS = {
    f"proof-{name}": _module("topology_info", "api[0]", arguments)
    for name, arguments in {
        "hosts": "query=topology.hosts[?alive].id",
        "zones": "query=topology.zones",
        "address-groups": "query=topology.address_groups",
        "test-chains": "query=topology.test_chains",
        "broken": "query=topology.broken",
        "port": "port={port}",
        "id-network": "id={network}",
        "id-router": "id={router}",
        "id-port": "id={port}",
        "id-group": "id={group}",
        "id-floating-ip": "id={floating_ip}",
    }.items()
}

# The file under tests/ whose text each filter gets.
FILTERED = {
    "parse_datapath": "golden/data/2015.06/show-04.txt",
    "parse_flows": "golden/data/2015.06/dump-04.txt",
    "parse_hosts": "fixtures/mm_ctl/2015.03.txt",
    "parse_bgp_summary": "fixtures/vtysh/frr_10_summary.txt",
    "parse_bgp_table": "fixtures/vtysh_rib/frr_8.4_two_gateways.txt",
    "parse_zookeeper": "fixtures/zookeeper_cons/3.8_leader.txt",
    "parse_nodetool_status": "fixtures/nodetool_status/nodetool_5.0.txt",
}
_FILTERS = {name: Case(f"ansible-playbook {{directory}}/{name}.yml", "localhost", is_new=True) for name in FILTERED}

# These change the cloud, so they come last.
_CHANGING = {
    "compare-one": _COMPARE,
    "compare-twenty": _COMPARE,
    "compare-unbounded": _COMPARE,
    "troubleshoot-in-use": _playbook("troubleshoot"),
}

GENERATED = _PLAYBOOKS | _GUARDS | _MODULES | _PROOFS | _FILTERS | _CHANGING
