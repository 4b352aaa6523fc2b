# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Edits to the real records in nova/, for states that no record has captured. They concern the VM acme/web1 on compute1."""

from __future__ import annotations

from typing import Any

from msgspec import convert
from simulator.output_edits import NodeEdit

from tests.support.edits import ChangeOutput, Edit, NovaStates, VmInNova, replaced

READER = "192.0.2.10"
PORT = "ea60cddb-3f65-48ee-88a0-77fe7e407cdc"
VM_ID = "93a69c96-95e1-4694-b2df-8776033e6f4e"
TAP = "tapea60cddb-3f"
GW1 = "23beae8b-1de1-42f1-81ff-51001d85cead"
_READ_AT_S = 1798685523
_BY_BINDING = 0x201


def nodes(*changes: dict[str, Any]) -> Edit:
    return ChangeOutput(hosts=[READER], command="topology.nsdb", nodes=convert(changes, list[NodeEdit]))


def written(age_s: int, uuid: str = PORT, writer: int = _BY_BINDING) -> Edit:
    return nodes({"kind": "changes", "id": uuid, "set": {"mtime": _READ_AT_S - age_s, "owner": writer}})


def in_libvirt(fields: str) -> Edit:
    """Return an edit that overrides fields of the VM's libvirt domain with this JSON fragment."""
    return replaced("compute1", "vm.libvirt", '"name":"web1"', f'{fields},"name":"web1"')


def no_tap(*rounds: int) -> Edit:
    return replaced("compute1", "underlay.ip_link", rf"\d+: {TAP}:.*\n( .*\n)*", "", rounds)


def in_nova(status: str, task: str = "", fault: str = "", unchanged_s: int = 5, vm_id: str = VM_ID, host: str = "compute1") -> Edit:
    return NovaStates({vm_id: VmInNova(status, task, fault, host, unchanged_s)})


INACTIVE = nodes({"kind": "PortActive", "id": PORT, "remove": True})
UNBOUND = nodes({"kind": "Port", "id": PORT, "set": {"host_id": None, "interface_name": None}})
ON_GW1 = nodes({"kind": "Port", "id": PORT, "set": {"host_id": GW1}})
NO_DOMAIN = replaced("compute1", "vm.libvirt", f".*{VM_ID}.*\n", "")
NO_CARRIER = replaced("compute1", "underlay.ip_link", f"{TAP}: <[^>]*>", f"{TAP}: <NO-CARRIER,BROADCAST,MULTICAST,UP>")
OUT_OF_DATAPATH = replaced("compute1", "overlay.datapath", f".*{TAP}.*\n", "")
ARRIVING = in_libvirt('"status":"paused","reason":"migration"')
STOPPED = in_libvirt('"status":null,"process":"none","ended":"shutdown"')
CRASHED = in_libvirt('"status":null,"process":"none","ended":"crashed"')
