# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Edits to the real records in nova/, for states that no record has captured. They concern the VM acme/web1 on compute1."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.nova_vms import NovaState
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.manifest import Lookup
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import CONFIRMATION_DIR, Record
from real_records import real_records
from simulator import nsdb_edits

Edit = Callable[[Record], None]

READER = "192.0.2.10"
PORT = "ea60cddb-3f65-48ee-88a0-77fe7e407cdc"
VM_ID = "93a69c96-95e1-4694-b2df-8776033e6f4e"
TAP = "tapea60cddb-3f"
GW1 = "23beae8b-1de1-42f1-81ff-51001d85cead"
_READ_AT_S = 1798685523
_BY_BINDING = 0x201


def record_with(directory: Path, first: list[Edit], *confirmation_rounds: list[Edit], name: str = "nova-healthy") -> Record:
    """Return an edited real record, with a confirmation round on all hosts for each additional list of edits."""
    real = real_records()[name]
    path = directory / "record"
    for number, edits in enumerate([first, *confirmation_rounds]):
        target = path / CONFIRMATION_DIR / str(number) if number else path
        target.parent.mkdir(exist_ok=True)
        real.unpack(directory).rename(target)
        for edit in edits:
            edit(Record.open(target))
    return Record.open(path)


def rewritten(host: str, command: str, rewrite: Callable[[str], str], rounds: tuple[int, ...] = (1, 2)) -> Edit:
    def edit(record: Record) -> None:
        outputs = [output for output in record.outputs(host).values() if output.command_id == command]
        edited = [replace(output, stdout=rewrite(output.stdout)) if output.round in rounds else output for output in outputs]
        assert edited != outputs
        record.forget_outputs(host, [command])
        record.add_evidence(host, edited)

    return edit


def replaced(host: str, command: str, pattern: str, new: str, rounds: tuple[int, ...] = (1, 2)) -> Edit:
    return rewritten(host, command, lambda text: re.sub(pattern, new, text), rounds)


def timed_out(host: str, command: str, rounds: tuple[int, ...] = (1, 2)) -> Edit:
    def edit(record: Record) -> None:
        outputs = [output for output in record.outputs(host).values() if output.command_id == command]
        lost = {"state": "timeout", "exit_code": 143, "stdout": "", "reason": "still running after 5 s"}
        edited = [replace(output, **lost) if output.round in rounds else output for output in outputs]
        assert edited != outputs
        record.forget_outputs(host, [command])
        record.add_evidence(host, edited)
        mark_partial(record, host)

    return edit


def mark_partial(record: Record, host: str) -> None:
    """Give a host the state that it has after a command did not finish."""
    file = f"hosts/{record.directory(host)}/host.json"
    record.write_json(file, record.read_json(file) | {"state": "partial", "reason": "a command timed out"})


def nodes(*changes: dict[str, Any]) -> Edit:
    return rewritten(READER, "topology.nsdb", lambda text: nsdb_edits.edited(text, changes))


def written(age_s: int, uuid: str = PORT, writer: int = _BY_BINDING) -> Edit:
    return nodes({"kind": "changes", "id": uuid, "set": {"mtime": _READ_AT_S - age_s, "owner": writer}})


def in_libvirt(fields: str) -> Edit:
    """Return an edit that overrides fields of the VM's libvirt domain with this JSON fragment."""
    return replaced("compute1", "vm.libvirt", '"name":"web1"', f'{fields},"name":"web1"')


def no_tap(*rounds: int) -> Edit:
    return replaced("compute1", "underlay.ip_link", rf"\d+: {TAP}:.*\n( .*\n)*", "", rounds or (1, 2))


def in_nova(status: str, task: str = "", fault: str = "", unchanged_s: int = 5, vm_id: str = VM_ID, host: str = "compute1") -> Edit:
    lookup = Lookup(states={vm_id: NovaState(status, task, fault, host, unchanged_s)})
    return lambda record: record.update_manifest({"lookup": lookup})


def unresponsive(host: str) -> Edit:
    def edit(record: Record) -> None:
        record.forget_host_output(host)
        record.write_host_output(host, record.planned(host).groups, 1, "not_reached", "timed out", ())

    return edit


INACTIVE = nodes({"kind": "PortActive", "id": PORT, "remove": True})
UNBOUND = nodes({"kind": "Port", "id": PORT, "set": {"host_id": None, "interface_name": None}})
ON_GW1 = nodes({"kind": "Port", "id": PORT, "set": {"host_id": GW1}})
NO_DOMAIN = replaced("compute1", "vm.libvirt", f".*{VM_ID}.*\n", "")
NO_CARRIER = replaced("compute1", "underlay.ip_link", f"{TAP}: <[^>]*>", f"{TAP}: <NO-CARRIER,BROADCAST,MULTICAST,UP>")
OUT_OF_DATAPATH = replaced("compute1", "overlay.datapath", f".*{TAP}.*\n", "")
ARRIVING = in_libvirt('"status":"paused","reason":"migration"')
STOPPED = in_libvirt('"status":null,"process":"none","ended":"shutdown"')
CRASHED = in_libvirt('"status":null,"process":"none","ended":"crashed"')
