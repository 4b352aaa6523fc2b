# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load the clouds in compare/, and test whether the description of a change or of the matrix covers a connection."""

from __future__ import annotations

import lzma
import re
from collections.abc import Iterable
from typing import Literal

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.ip import contains
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PROTOCOL_NAMES, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import Strict
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from simulator.output_edits import NodeEdit, with_nodes

from tests.support import TESTS, strict
from tests.support.clouds import recorded_cloud

FOLDER = TESTS / "cases/compare"


class CompareCase(Strict, frozen=True, kw_only=True):
    """One file of tests/cases/compare. The README there describes the keys."""

    story: str
    witness: str
    simulated: tuple[str, str]
    expect: Literal["lost", "gained", "opened", "unknown", "no change"]
    never_named: str | None = None
    before: list[NodeEdit]
    after: list[NodeEdit]

    def earlier(self) -> Topology:
        return cloud(self.before)

    def later(self) -> Topology:
        return cloud(self.before, self.after)


CASES = {file.stem: strict.load(file, CompareCase) for file in sorted(FOLDER.glob("*.json"))}


def cloud(*edit_lists: Iterable[NodeEdit]) -> Topology:
    """Return the base topology with these edits applied."""
    base = lzma.decompress((FOLDER / "base.nsdb.txt.xz").read_bytes()).decode()
    text = with_nodes(base, [edit for edits in edit_lists for edit in edits])
    return recorded_cloud.from_outputs([Output("topology.nsdb", state="ok", exit_code=0, stdout=text)])


def has_address(prefixes: Iterable[str], excepted: Iterable[str], address: str) -> bool:
    """Return whether an address lies in one of the prefixes, and in none of the exceptions."""
    is_listed = any(prefix == "all" or contains(prefix, address) for prefix in prefixes)
    return is_listed and not any(contains(prefix, address) for prefix in excepted)


def has_service(words: Iterable[str], service: Service) -> bool:
    """Return whether one of the printed services, such as "tcp/80-90" or "fragments of udp", includes this one."""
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
