# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""All stages of a server's ports, and the one that decides whose move it is."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from itertools import chain
from typing import Any, Literal

from msgspec import Struct
from msgspec.structs import asdict, replace

from .....module_utils._host.facts import HostFacts
from ...diagnosis.types import Diagnosis
from ...network.service import Service
from ...texts import t
from ...topology.model import Topology, group_by
from ...topology.traceroute import DropExplainer
from ...topology.vm_state import ActionOwner, VmState
from ..endpoints.resolve import ResolvedEndpoint
from ..observe.probes import VmProbe
from ..vm_prerequisites import simulate_prerequisites
from .attachment import HostedPort, nova_stage
from .faults import Faults
from .liveness import address_stages, with_late_binding
from .network import Network
from .replies import reply_stage
from .stage import Stage, Status

Outcome = Literal["healthy", "faults", "incomplete"]

_FAILED = (Status.BROKEN, Status.SUSPECT, Status.PROVISIONAL)
_WORKS_OR_SKIPPED = (Status.WORKS, Status.SKIPPED)
# A limit does not matter if this stage works: on another port of the server, or with a static address.
_MADE_UP_BY = {
    "dhcp": "address",
    "gateway": "egress",
    "egress": "egress",
    "ingress": "ingress",
    "metadata": "metadata",
    "replies": "replies",
}


class PortEvidence(Struct, frozen=True):
    """What the hosts have told about one port. Hosts have their inventory names; facts is None if its own did not answer."""

    vm: ResolvedEndpoint
    host: str | None
    gateways: Sequence[str]
    facts: HostFacts | None
    vm_state: VmState | None
    probes: Sequence[VmProbe]


class Verdict(Struct, frozen=True):
    """action: who must act next, in words. deciding: the stages that give the reason, the main one first."""

    outcome: Outcome
    owner: ActionOwner | None
    action: str
    deciding: list[Stage]

    @property
    def summary(self) -> str:
        """The last line of a run. It only names the stage, whose text stands just above."""
        name = self.deciding[0].name if self.deciding else ""
        return t("action.summary", action=self.action, stage=name and t(f"stage_name.{name}"))

    def as_dict(self) -> dict[str, Any]:
        return {**asdict(self), "deciding": [stage.as_dict() for stage in self.deciding]}


class VmStatus(Struct, frozen=True):
    """stages: a list for each port."""

    stages: list[list[Stage]]
    verdict: Verdict

    @property
    def has_warning(self) -> bool:
        return any(stage.status is Status.WARNING for stage in chain.from_iterable(self.stages))


def evaluate_vm_status(topology: Topology, diagnosis: Diagnosis, ports: Sequence[PortEvidence], service: Service) -> VmStatus:
    """Whether the server with these ports works. service: what should get in, or ANY. Never raises."""
    if ports[0].vm["kind"] != "vm":
        return _not_a_vm(ports[0].vm)
    if not ports[0].vm["port"]:
        return _portless(topology, ports[0].vm)
    explainer = DropExplainer(topology)
    by_port = []
    for port in ports:
        faults = Faults(topology, diagnosis, port.vm, port.host, port.gateways)
        hosted = HostedPort(topology, port.vm, faults, port.facts, port.vm_state)
        network = Network(topology, port.vm, faults, simulate_prerequisites(topology, port.vm, service, explainer), service)
        by_port.append(_without_repeats(_stages(hosted, network, port.probes)))
    return VmStatus(by_port, decide(list(chain.from_iterable(by_port))))


def _not_a_vm(end: ResolvedEndpoint) -> VmStatus:
    endpoint_problems = [Stage("address", Status.BROKEN, problem) for problem in end["troubles"]]
    return VmStatus(
        [[]], Verdict("faults" if endpoint_problems else "healthy", None, t("action.not_a_vm", role=end["role"]), endpoint_problems)
    )


def _portless(topology: Topology, vm: ResolvedEndpoint) -> VmStatus:
    stage = nova_stage(topology, vm)
    if stage is None or stage.status is Status.WORKS:
        stage = Stage("server", Status.BROKEN, vm["troubles"][0])
    return VmStatus([[stage]], decide([stage]))


def _stages(hosted: HostedPort, network: Network, probes: Sequence[VmProbe]) -> list[Stage]:
    """All stages of one port. Each comes before those that depend on it, and those that cut a server off before those that impair it."""
    on_host = hosted.stages()
    if any(stage.status in _FAILED for stage in on_host):
        return [*on_host, *network.groups()]
    dhcp = network.dhcp()
    address = [_after_dhcp(with_late_binding(hosted, stage), dhcp) for stage in address_stages(hosted, probes)]
    gateway = network.gateway()
    paths = [*gateway, *hosted.tunnels(), *network.egress(), *network.ingress(), *network.groups(), *network.metadata()]
    named = {stage.subject for stage in (*dhcp, *paths) if stage.status is Status.BROKEN}
    objects = [stage for stage in network.faults.of_port("topology") if stage.subject not in named - {""}]
    # Without its address or a router, a guest cannot reply whatever it runs.
    can_reply = all(stage.status in (Status.WORKS, Status.WARNING) for stage in (*address, *gateway))
    replies = reply_stage(network, probes) if can_reply else None
    return [*on_host, *dhcp, *address, *paths, *filter(None, [replies]), *objects, *network.faults.of_host()]


def _after_dhcp(address: Stage, dhcp: Sequence[Stage]) -> Stage:
    """The address stage. If it failed and DHCP has a problem, it takes DHCP's owner and fix, because the guest is not to blame."""
    if address.status not in _FAILED or not dhcp or dhcp[0].status in _WORKS_OR_SKIPPED:
        return address
    return replace(address, text=t("stage_text.after_dhcp", address=address.text, dhcp=dhcp[0].text), owner=dhcp[0].owner, fix=dhcp[0].fix)


def _first_of_each(stages: Iterable[Stage], key: Callable[[Stage], str | None]) -> list[Stage]:
    return [alike[0] for alike in group_by(stages, key).values()]


def _without_repeats(stages: Iterable[Stage]) -> list[Stage]:
    """Keep only the first of the stages with the same text, because one fault often stops several."""
    return _first_of_each(stages, lambda stage: stage.text)


def decide(stages: Sequence[Stage]) -> Verdict:
    """The first of the worst stages decides. A limit is never healthy, because it may be what the ticket is about."""
    by_status = {status: [stage for stage in stages if stage.status is status] for status in Status}
    broken, suspect, unknown = by_status[Status.BROKEN], by_status[Status.SUSPECT], by_status[Status.UNKNOWN]
    limited = _limitations(stages)
    unconfirmed = by_status[Status.UNCONFIRMED]
    warnings = by_status[Status.WARNING]
    if broken:
        # One for each owner, so that a tenant's mistake does not hide an outage.
        return _verdict("faults", "certain", _first_of_each(broken, lambda stage: stage.owner))
    if suspect:
        return _verdict("incomplete", "probable", [suspect[0], *limited])
    if provisional := by_status[Status.PROVISIONAL]:
        return Verdict("incomplete", None, t("action.in_flux"), provisional[:1])
    if unknown:
        return _verdict("incomplete", "certain", [unknown[0], *limited])
    outcome: Outcome = "incomplete" if unconfirmed else "healthy"
    if limited:
        return _verdict("incomplete", "limited", [*limited, *warnings, *unconfirmed])
    if warnings:
        return _verdict(outcome, "possible", [*warnings, *unconfirmed])
    if unconfirmed:
        return Verdict(outcome, None, t("action.unconfirmed"), unconfirmed)
    return Verdict(outcome, None, t("action.nobody"), [Stage("", Status.WORKS, t("stage_text.works"), fix=t("stage_fix.works"))])


def _limitations(stages: Sequence[Stage]) -> list[Stage]:
    """The LIMITED stages that no working stage makes up for. "ingress" comes last, because most servers are not meant to be public."""
    working = {stage.name for stage in stages if stage.status is Status.WORKS}
    limitations = (stage for stage in stages if stage.status is Status.LIMITED and _MADE_UP_BY.get(stage.name) not in working)
    return sorted(_without_repeats(limitations), key=lambda stage: stage.name == "ingress")


def _verdict(outcome: Outcome, wording: str, deciding: list[Stage]) -> Verdict:
    """The verdict that names the first stage's owner as the one to act. wording: a key under "action" in en.yml."""
    owner = deciding[0].owner
    action = t(f"action.{wording}", owner=t(f"action_owner.{owner}")) if owner else t("action.unknown")
    return Verdict(outcome, owner, action, deciding)
