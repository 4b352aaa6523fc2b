# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load the cases in tests/cases/hand-built. The README there describes a case, and testbed/formats/hand_built.py its topology."""

from __future__ import annotations

from pathlib import Path
from typing import Any, Literal

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import Strict
from formats import hand_built
from msgspec import defstruct, field, to_builtins

from tests.support import TESTS, strict
from tests.support.clouds import recorded_cloud

FOLDER = TESTS / "cases/hand-built"
NAMES = sorted(file.stem for file in FOLDER.glob("*.json"))

_WRITTEN_MS = hand_built.NOW_MS - 86_400_000  # the snapshot is taken a day after the last write

# ---- the topology. A key that is left out gets its meaning from the builder.

_Condition = defstruct(
    "_Condition",
    [*((name, Any, None) for name in hand_built.CONDITIONS), ("inverted", list[str], []), ("fragments", str, "")],
    bases=(Strict,),
    rename={"inverted": "not"},
)


class _Rule(_Condition, kw_only=True):
    do: str
    then: str = ""
    to: list[list[str | int]] = []
    chain: str = ""
    port: str = ""


class _Filtered(Strict, kw_only=True):
    up: bool = True
    in_chain: str = field(default="", name="in")
    out: str = ""
    mirror_in: list[str] = []
    mirror_out: list[str] = []
    mirror_after_in: list[str] = []
    mirror_before_out: list[str] = []


class _Subnet(Strict):
    net: str
    gateway: str = ""
    enabled: bool = True
    routes: list[tuple[str, str]] = []


class _Bridge(_Filtered, kw_only=True):
    arp: dict[str, str] = {}
    macs: dict[str, str] = {}
    dhcp: list[_Subnet] = []


class _Route(Strict):
    to: str
    source: str = field(default="", name="from")
    port: str = ""
    via: str = ""
    weight: int | None = None
    type: str = ""


class _Router(_Filtered, kw_only=True):
    redirect: str = ""
    balancer: str = ""
    arp: dict[str, str] = {}
    routes: list[_Route] = []


class _Vm(Strict):
    mac: str
    address: str
    idle: bool = False
    unresolved: bool = False


class _Port(_Filtered, kw_only=True):
    on: str
    link: str = ""
    host: str = ""
    address: str = ""
    mac: str = ""
    active: bool = True
    container: bool = False
    vlan: int | None = None
    vni: int | None = None
    dscp: int | None = None
    vm: _Vm | None = None


class _PortGroup(Strict):
    ports: list[str]
    stateful: bool = False


class _Vip(Strict):
    at: str
    up: bool = True
    sticky: bool = False


class _Member(Strict):
    at: str
    up: bool = True
    status: str = ""
    weight: int | None = None


class _Pool(Strict):
    members: list[_Member]
    vips: list[_Vip]
    up: bool = True


class _Balancer(Strict):
    pools: dict[str, _Pool]
    up: bool = True


class _Mirror(Strict):
    to: str
    when: list[_Condition]


class _Insertion(Strict):
    port: str
    service: str
    fail_open: bool = False


class _Topology(Strict):
    bridges: dict[str, _Bridge]
    routers: dict[str, _Router]
    ports: dict[str, _Port]
    chains: dict[str, list[_Rule]] = {}
    address_groups: dict[str, list[str]] = {}
    port_groups: dict[str, _PortGroup] = {}
    balancers: dict[str, _Balancer] = {}
    mirrors: dict[str, _Mirror] = {}
    insertions: dict[str, _Insertion] = {}
    known: Literal["dhcp", "static", "seeded"] = "dhcp"
    learned: bool = True


# ---- what must come out


class Question(Strict, kw_only=True):
    """A connection, and the answers that are right for it."""

    source: str = field(name="from")
    destination: str = field(name="to")
    service: str
    verdict: list[Literal["reaches", "blocked", "depends", "unknown"]]
    matrix: list[Literal["open", "closed", "unknown"]] = []
    says: str = ""
    never_says: str = ""


class ExpectedFindings(Strict):
    """What the checks of the topology must report."""

    quiet: bool = False
    says: str = ""
    or_unknown: bool = False
    never_says: str = ""

    def __post_init__(self) -> None:
        if self.quiet == bool(self.says):
            raise ValueError("a diagnosis needs either quiet or says")


class HandBuiltCase(Strict, kw_only=True):
    about: str = ""
    release: Literal["5.4", "2015.06"]
    topology: _Topology
    questions: list[Question] = []
    diagnosis: ExpectedFindings | None = None

    def __post_init__(self) -> None:
        if not (self.questions or self.diagnosis):
            raise ValueError("a case needs questions or a diagnosis")

    def write_record(self, path: Path) -> Record:
        """Write the record of a run that has read only this topology."""
        nodes = hand_built.tree_of(to_builtins(self.topology), self.release)
        tree = {node: {"text": text, "ctime": _WRITTEN_MS, "mtime": _WRITTEN_MS, "version": 0} for node, text in nodes.items()}
        record = Record.create(path, {"kind": "troubleshoot", "roles": ["topology"], "hosts": {"site": {"groups": ["api"]}}})
        record.write_host_output("site", ["api"], 1, "complete", "", recorded_cloud.snapshot_of(tree))
        return record


def load(name: str) -> HandBuiltCase:
    """Load a case, or raise ValueError if it has an unknown key."""
    return strict.load(FOLDER / f"{name}.json", HandBuiltCase)
