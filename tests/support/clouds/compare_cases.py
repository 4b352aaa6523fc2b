# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load the clouds in compare/, and test whether the description of a change or of the matrix covers a connection."""

from __future__ import annotations

import json
import lzma
import re
from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.ip import contains
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PROTOCOL_NAMES, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology

from tests.support import TESTS
from tests.support.clouds import recorded_cloud

FOLDER = TESTS / "cases/compare"
CASES = {file.stem: json.loads(file.read_text()) for file in sorted(FOLDER.glob("*.json"))}


def cloud(*edits: Mapping[str, Any]) -> Topology:
    """Return the base topology with these edits applied."""
    _start, _name, header, *pieces = re.split(r"(?m)^### (\w+)\n", lzma.decompress((FOLDER / "base.nsdb.txt.xz").read_bytes()).decode())
    sections = zip(pieces[::2], pieces[1::2], strict=True)
    nodes = {kind: [node for line in text.splitlines() for node in json.loads(line)] for kind, text in sections}
    for edit in edits:
        for kind, key in edit["remove"]:
            nodes[kind] = [node for node in nodes[kind] if not key.items() <= node.items()]
        for kind, node in edit["add"]:
            nodes[kind].append(node)
    summary = json.loads(header)
    summary["listed"] = {kind: len(nodes[kind]) for kind in summary["listed"]}
    text = "".join(f"### {kind}\n{json.dumps(body)}\n" for kind, body in {"reading": summary, **nodes}.items())
    return recorded_cloud.from_outputs([Output("topology.nsdb", state="ok", exit_code=0, stdout=text)])


def has_address(prefixes: Iterable[str], excepted: Iterable[str], address: str) -> bool:
    is_listed = any(prefix == "all" or contains(prefix, address) for prefix in prefixes)
    return is_listed and not any(contains(prefix, address) for prefix in excepted)


def has_service(words: Iterable[str], service: Service) -> bool:
    lead = "fragments of " if service.fragment else ""
    words = [word.removeprefix(f"{service.fragment} ") for word in words]
    return any(_word_has(word.removeprefix(lead), service) for word in words if word.startswith(lead))


def _word_has(word: str, service: Service) -> bool:
    if word in ("all", f"protocol {service.protocol}"):
        return True
    if service.protocol == 1:
        return word == str(service)
    if word.startswith("other protocols"):
        return service.protocol not in (6, 17) and str(Service(service.protocol)) not in word.split()
    match = re.fullmatch(rf"{PROTOCOL_NAMES.get(service.protocol)}(?:/(\S+))?(?: from port (.+))?", word)
    return match is not None and _has_port(match[1], service.port) and _has_port(match[2], service.client_port or 49152)


def _has_port(spans: str | None, port: int) -> bool:
    return spans is None or any(int(span.split("-")[0]) <= port <= int(span.split("-")[-1]) for span in spans.split(" or "))
