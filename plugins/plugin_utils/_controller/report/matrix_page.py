# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The page of the matrix: its data, from which templates/matrix.js makes the views."""

from __future__ import annotations

import base64
import json
import zlib
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, TypedDict

from msgspec import to_builtins

from ..diagnosis.check_details import CheckDetails
from ..diagnosis.commands import trace_options
from ..texts import count, t
from ..texts.plain import natural, plain
from ..topology.matrix import Matrix
from ..topology.model import Topology
from .html import render
from .project_drawing import Drawing, Drawings, Mark, Node

_SOURCES = ("from_outside", "from_vms", "from_transits")


class _Project(TypedDict):
    id: str
    name: str
    title: str
    size: str
    broken: int  # nodes of its drawing


class _End(TypedDict):
    """What can be searched for, or be the end of a connection. What is not known is empty."""

    id: str
    name: str
    project: str | None
    vm_id: str
    is_port: bool  # it has a view of its own
    addresses: list[str]  # a port's fixed and floating ones
    also: list[str]  # other addresses by which it is found, such as a VIP
    marks: list[Mark]


def matrix_html(topology: Topology, matrix: Matrix, date: str, given: Mapping[str, Any]) -> str:
    """A complete HTML document. date: when the topology was read, in ISO 8601. given: the command line's options, for its commands."""
    cloud = Drawings(topology, _unloadable_devices(topology))
    drawings = list(map(cloud.of, cloud.projects()))
    projects = [_project(topology, drawing) for drawing in drawings]
    projects.sort(key=lambda project: (not project["broken"], natural(project["title"])))
    blocks = {
        "index": {"projects": projects, "ends": _ends(topology, matrix, drawings), "traceOptions": trace_options(given)},
        "open": {
            "destinations": _destinations(matrix, ["from_outside"]),
            "not_outside": matrix["not_outside"],
            "private_networks": matrix["private_networks"],
        },
        "matrix": {
            **matrix,
            "destinations": _destinations(matrix, _SOURCES),
            "transits": [{**transit, "senders": _two_way(transit["senders"])} for transit in matrix["transits"]],
        },
    }
    values = {"d": matrix, "date": date, "drawings": drawings, "blocks": blocks, "packed": _packed}
    return render("matrix", CheckDetails(), ("connections.js", "matrix.js"), **values)


def _packed(data: object) -> str:
    """The data as compressed JSON in base64. That is about a tenth of the size, and no name in it can close the HTML element."""
    return base64.b64encode(zlib.compress(json.dumps(data, default=to_builtins, separators=(",", ":")).encode())).decode()


def _unloadable_devices(topology: Topology) -> dict[str, str]:
    devices = (*topology.routers, *topology.bridges)
    return {device: t("drawing.unloadable") for device in devices if topology.missing_chains(device) or topology.missing_groups(device)}


def _destinations(matrix: Mapping[str, Any], sources: Sequence[str]) -> list[dict[str, Any]]:
    """The destinations that these kinds of source (of _SOURCES) reach, with the fields that connections.js reads."""
    reached = []
    for destination in matrix["destinations"]:
        entries = {source: _two_way(destination[source]) for source in sources}
        if any(entries.values()):
            reached.append({field: destination[field] for field in ("id", "addresses", "excepted", "routers")} | entries)
    return reached


def _two_way(entries: Iterable[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Drop the one-way entries, such as fragments and ICMP errors. The data files list them, but the page does not."""
    return [entry for entry in entries if entry["result"] != "one_way"]


def _project(topology: Topology, drawing: Drawing) -> _Project:
    own = [node for node in drawing.nodes() if not node.is_foreign]
    vms = {topology.owner(node.id).server or node.id for node in own if node.kind == "vm"}
    return _Project(
        id=drawing.project,
        name=plain(topology.directory.owner(None, drawing.project).project_name or ""),
        title=plain(drawing.title),
        size=count(len(vms), "VM"),
        broken=sum(node.is_broken for node in own),
    )


def _ends(topology: Topology, matrix: Matrix, drawings: Sequence[Drawing]) -> list[_End]:
    """What is drawn, and the other senders and receivers, such as DHCP ports and the outside."""
    own_nodes = ((drawing.project, node) for drawing in drawings for node in drawing.nodes() if not node.is_foreign)
    ends = {node.id: _drawn_end(topology, project, node) for project, node in own_nodes}
    for vm in matrix["vms"]:
        ends.setdefault(vm["port"], _other_end(topology, vm["port"], vm["name"]))
    for destination in matrix["destinations"]:
        end = ends.setdefault(destination["id"], _other_end(topology, destination["id"], destination["name"]))
        end["also"] += [address for address in destination["addresses"] if address not in end["addresses"] + end["also"]]
    return list(ends.values())


def _drawn_end(topology: Topology, project: str, node: Node) -> _End:
    is_port = node.kind in ("vm", "port")
    addresses = list(map(plain, (*node.addresses, *node.floating)))
    return _End(
        id=node.id,
        name=plain(node.name if is_port else f"{t('drawing.' + node.kind)} {node.name}"),
        project=project,
        vm_id=plain(topology.owner(node.id).server or ""),
        is_port=is_port,
        addresses=addresses if is_port else [],
        also=[] if is_port else addresses,
        marks=[Mark(mark.status, plain(mark.text)) for mark in node.marks],
    )


def _other_end(topology: Topology, uuid: str, name: str) -> _End:
    return _End(id=uuid, name=plain(name), project=topology.owner(uuid).project, vm_id="", is_port=False, addresses=[], also=[], marks=[])
