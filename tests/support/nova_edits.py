# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Edits to the real record nova-healthy, for states that no record has captured. Most concern the VM acme/web1 on compute1."""

from __future__ import annotations

from typing import Any

from msgspec import convert
from simulator.output_edits import NodeEdit

from tests.support.edits import ChangeOutput, Edit, NovaStates, VmInNova, replaced

READER = "192.0.2.10"  # the host that reads NSDB and Neutron
PORT = "ea60cddb-3f65-48ee-88a0-77fe7e407cdc"  # web1's port
VM_ID = "93a69c96-95e1-4694-b2df-8776033e6f4e"
TAP = "tapea60cddb-3f"
GW1 = "23beae8b-1de1-42f1-81ff-51001d85cead"  # the host's ID in NSDB
_READ_AT_S = 1798685523
_BY_BINDING = 0x201  # the ZooKeeper session that binds ports


def nodes(*changes: dict[str, Any]) -> Edit:
    """Return an edit that changes objects in NSDB. Each change has the keys of NodeEdit."""
    return ChangeOutput(hosts=[READER], command="topology.nsdb", nodes=convert(changes, list[NodeEdit]))


def written(age_s: int, uuid: str = PORT, writer: int = _BY_BINDING) -> Edit:
    """Return an edit after which an object, by default web1's port, was last written so long before NSDB was read."""
    return nodes({"kind": "changes", "id": uuid, "set": {"mtime": _READ_AT_S - age_s, "owner": writer}})


def in_libvirt(fields: str) -> Edit:
    """Return an edit that overrides fields of the VM's libvirt domain with this JSON fragment."""
    return replaced("compute1", "vm.libvirt", '"name":"web1"', f'{fields},"name":"web1"')


def no_tap(*rounds: int) -> Edit:
    """Return an edit that removes web1's tap in these rounds, by default in both."""
    return replaced("compute1", "underlay.ip_link", rf"\d+: {TAP}:.*\n( .*\n)*", "", rounds)


def in_nova(status: str, task: str = "", fault: str = "", unchanged_s: int = 5, vm_id: str = VM_ID, host: str = "compute1") -> Edit:
    """Return an edit that sets Nova's answer about a VM, by default web1."""
    return NovaStates({vm_id: VmInNova(status, task, fault, host, unchanged_s)})


def metadata_down_on(host: str) -> Edit:
    """Return an edit that shuts down the interface on which a host serves metadata."""
    return replaced(host, "underlay.ip_link", "metadata: <[^>]*>", "metadata: <BROADCAST,MULTICAST>")


# ---- web1's port in NSDB and Neutron
INACTIVE = nodes({"kind": "PortActive", "id": PORT, "remove": True})
UNBOUND = nodes({"kind": "Port", "id": PORT, "set": {"host_id": None, "interface_name": None}})
ON_GW1 = nodes({"kind": "Port", "id": PORT, "set": {"host_id": GW1}})
OTHER_MAC_IN_NEUTRON = replaced(READER, "topology.neutron", "fa:16:3e:46:92:64", "fa:16:3e:46:92:65")

# ---- web1 on its host
NO_DOMAIN = replaced("compute1", "vm.libvirt", f".*{VM_ID}.*\n", "")
NO_CARRIER = replaced("compute1", "underlay.ip_link", f"{TAP}: <[^>]*>", f"{TAP}: <NO-CARRIER,BROADCAST,MULTICAST,UP>")
OUT_OF_DATAPATH = replaced("compute1", "overlay.datapath", f".*{TAP}.*\n", "")
ARRIVING = in_libvirt('"status":"paused","reason":"migration"')
STOPPED = in_libvirt('"status":null,"process":"none","ended":"shutdown"')
CRASHED = in_libvirt('"status":null,"process":"none","ended":"crashed"')
NOT_BOOTED_YET = [no_tap(), NO_DOMAIN]

# ---- the rest of the topology
WRONG_NAT_RULE = replaced(READER, "topology.nsdb", r'"nw_(start|end)":"10.0.1.11"', r'"nw_\1":"10.0.1.99"')  # of web1's floating IP
# NSDB was written while it was read, so a fault in the snapshot may never have existed.
TORN_SNAPSHOT = replaced(READER, "topology.nsdb", '"changing":', '"overlaps_writes": true, "changing":')
