# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the interactive HTML page of the reachability matrix, embedding the data from which matrix.js builds its views."""

from __future__ import annotations

import base64
import json
import zlib
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, TypedDict

from msgspec import to_builtins

from ..diagnosis.check_details import CheckDetails
from ..diagnosis.commands import trace_options
from ..grouping import group_by
from ..report.pages import render
from ..report.project_drawing import KIND_NAMES, Drawing, Drawings, Mark, Node
from ..texts import count
from ..texts.plain import natural, plain, with_short_ids
from ..topology.model import Topology
from ..topology.model.gaps import gaps
from ..topology.symbolic import OUTSIDE
from ..topology.symbolic.receivers import EXTERNAL_HOSTS
from . import Matrix
from .exposure import exposure_of, vm_list

_TEMPLATE = Path(__file__).with_name("page.html.j2")

_SOURCES = ("from_outside", "from_vms", "from_transits")


class _Project(TypedDict):
    """An entry in the page's list of projects."""

    id: str
    name: str
    title: str
    label: str  # the name, or else a short ID
    size: str
    broken: int  # how many of the project's own nodes are marked as broken


class _Endpoint(TypedDict):
    """An object that can be searched for, or be the source or destination of a connection. Unknown values are empty."""

    id: str
    name: str
    project: str | None
    vm_id: str
    is_port: bool  # ports have their own view on the page
    addresses: list[str]  # a port's fixed and floating IPs
    also: list[str]  # other addresses that a search matches, such as a VIP
    marks: list[Mark]


class _Member(TypedDict):
    """A VM or the internet, as a source and destination in the page's grid."""

    name: str
    project: str
    ports: list[str]
    is_simulated: bool  # false if a port is unbound or has no known address, or the cloud has no uplink
    has_unknown: bool  # it may reach more than the matrix lists


def matrix_html(topology: Topology, matrix: Matrix, date: str, run_options: Mapping[str, Any]) -> str:
    """Render the reachability matrix and a network drawing of each project as a complete HTML document.

    Two blocks of data are embedded for the page's scripts: "index" (projects and searchable endpoints) and "matrix" (all two-way
    connections).

    Args:
        date: When the topology was read, in ISO 8601.
        run_options: The run's command-line options, for the trace commands that the page suggests.
    """
    builder = Drawings(topology, _unloadable_devices(topology))
    drawings = list(map(builder.draw_project, builder.projects()))
    projects = [_project_summary(topology, drawing) for drawing in drawings]
    projects.sort(key=lambda project: (not project["broken"], not project["name"], natural(project["title"])))
    endpoints = _endpoints(topology, matrix, drawings)
    blocks = {
        "index": {"projects": projects, "ends": endpoints, "traceOptions": trace_options(run_options)},
        "matrix": {
            **matrix,
            "destinations": _destinations(matrix),
            "members": _members(topology, matrix, endpoints),
            "transits": [{**transit, "senders": _two_way(transit["senders"])} for transit in matrix["transits"]],
        },
    }
    values = {"d": matrix, "date": date, "drawings": drawings, "blocks": blocks, "packed": _packed}
    return render(
        _TEMPLATE, CheckDetails(), ("connections.js", "grid.js", "matrix.js"), exposure=exposure_of(matrix), vm_list=vm_list, **values
    )


def _packed(data: object) -> str:
    """Encode data as zlib-compressed JSON in base64, for embedding in the page.

    The result is about a tenth of the size, and no name in it can close the HTML element.
    """
    return base64.b64encode(zlib.compress(json.dumps(data, default=to_builtins, separators=(",", ":")).encode())).decode()


def _unloadable_devices(topology: Topology) -> dict[str, str]:
    """Return an error label, by UUID, for each router or bridge that agents cannot load because a chain or group is missing."""
    devices = (*topology.routers, *topology.bridges)
    return {
        device: "a chain or group that it needs is missing"
        for device in devices
        if topology.missing_chains(device) or topology.missing_groups(device)
    }


def _members(topology: Topology, matrix: Matrix, endpoints: Sequence[_Endpoint]) -> list[_Member]:
    """List the internet and then every VM, those of the largest project first."""
    senders = {vm["port"] for vm in matrix["vms"]}
    unknown_sources = {name for entry in matrix["not_simulated"] for name in entry["sources"]}
    unknown_ports = {vm["port"] for vm in matrix["vms"] if vm["name"] in unknown_sources}
    # An object that could not be read might let anything pass.
    has_gaps = any(gaps(topology)) or any(topology.all_broken())
    vms = []
    for ports in _ports_of_each_vm(matrix, endpoints):
        port_ids = [port["id"] for port in ports]
        vms.append(
            _Member(
                name=ports[0]["name"],
                project=ports[0]["project"] or "",
                ports=port_ids,
                is_simulated=senders.issuperset(port_ids),
                has_unknown=has_gaps or not unknown_ports.isdisjoint(port_ids),
            )
        )
    sizes = Counter(vm["project"] for vm in vms)
    vms.sort(key=lambda vm: (-sizes[vm["project"]], vm["project"], natural(vm["name"])))
    internet = _Member(
        name="", project="", ports=[OUTSIDE], is_simulated=bool(topology.uplinks), has_unknown=has_gaps or EXTERNAL_HOSTS in unknown_sources
    )
    return [internet, *vms]


def _ports_of_each_vm(matrix: Matrix, endpoints: Sequence[_Endpoint]) -> Iterable[list[_Endpoint]]:
    """Group the VMs' ports by VM. A port in the matrix whose owner is unknown counts as a VM of its own."""
    in_matrix = {vm["port"] for vm in matrix["vms"]}
    in_matrix.update(destination["id"] for destination in matrix["destinations"] if destination["kind"] == "vm")
    vm_ports = (endpoint for endpoint in endpoints if endpoint["vm_id"] or endpoint["id"] in in_matrix)
    return group_by(vm_ports, lambda port: port["vm_id"] or port["id"]).values()


def _destinations(matrix: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return the destinations that have two-way traffic, with only the fields that connections.js reads."""
    reached = []
    for destination in matrix["destinations"]:
        entries = {source: _two_way(destination[source]) for source in _SOURCES}
        if any(entries.values()):
            reached.append({field: destination[field] for field in ("id", "addresses", "excepted", "routers")} | entries)
    return reached


def _two_way(entries: Iterable[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Filter out one-way traffic, such as fragments and ICMP errors, which the data files list but the page does not."""
    return [entry for entry in entries if entry["result"] != "one_way"]


def _project_summary(topology: Topology, drawing: Drawing) -> _Project:
    """Summarise a project's drawing for the project list, counting a VM with several ports once and ignoring other projects' nodes."""
    project_nodes = [node for node in drawing.nodes() if not node.is_foreign]
    vms = {topology.owner(node.id).server or node.id for node in project_nodes if node.kind == "vm"}
    name = plain(topology.directory.owner(None, drawing.project).project_name or "")
    return _Project(
        id=drawing.project,
        name=name,
        label=name or with_short_ids(plain(drawing.project or drawing.title)),
        title=plain(drawing.title),
        size=count(len(vms), "VM"),
        broken=sum(node.is_broken for node in project_nodes),
    )


def _endpoints(topology: Topology, matrix: Matrix, drawings: Sequence[Drawing]) -> list[_Endpoint]:
    """Build the page's search index: every drawn node, plus the other senders and receivers, such as DHCP ports and the outside."""
    endpoints = {}
    for drawing in drawings:
        for node in drawing.nodes():
            if not node.is_foreign:
                endpoints[node.id] = _drawn_endpoint(topology, drawing.project, node)
    for vm in matrix["vms"]:
        endpoints.setdefault(vm["port"], _undrawn_endpoint(topology, vm["port"], vm["name"]))
    for destination in matrix["destinations"]:
        endpoint = endpoints.setdefault(destination["id"], _undrawn_endpoint(topology, destination["id"], destination["name"]))
        searchable = endpoint["addresses"] + endpoint["also"]  # "also" holds further addresses that a search matches, such as a VIP
        endpoint["also"] += [address for address in destination["addresses"] if address not in searchable]
    return list(endpoints.values())


def _drawn_endpoint(topology: Topology, project: str, node: Node) -> _Endpoint:
    """Build the search entry for a node in a project's drawing.

    A device's name is prefixed with its kind, and its addresses serve only as search terms ("also").
    """
    is_port = node.kind in ("vm", "port")
    addresses = list(map(plain, (*node.addresses, *node.floating)))
    return _Endpoint(
        id=node.id,
        name=plain(node.name if is_port else f"{KIND_NAMES[node.kind]} {node.name}"),
        project=project,
        vm_id=plain(topology.owner(node.id).server or ""),
        is_port=is_port,
        addresses=addresses if is_port else [],
        also=[] if is_port else addresses,
        marks=[Mark(mark.status, plain(mark.text)) for mark in node.marks],
    )


def _undrawn_endpoint(topology: Topology, uuid: str, name: str) -> _Endpoint:
    """Build a minimal search entry for a sender or receiver that is in no drawing, such as a DHCP port."""
    return _Endpoint(
        id=uuid, name=plain(name), project=topology.owner(uuid).project, vm_id="", is_port=False, addresses=[], also=[], marks=[]
    )
