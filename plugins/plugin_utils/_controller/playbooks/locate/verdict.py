# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gather the stages of all ports of a VM, and derive the verdict: whether the VM works, and who has to act."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain
from typing import Any, Literal

from msgspec import Struct
from msgspec.structs import asdict, replace

from .....module_utils._host.facts import HostFacts
from ...grouping import group_by
from ...network.service import Service
from ...record.diagnosis import Diagnosis
from ...texts import sentence
from ...texts.plain import with_commands
from ...topology.endpoints.resolve import ResolvedEndpoint
from ...topology.endpoints.vm_prerequisites import simulate_prerequisites
from ...topology.model import Topology
from ...topology.traceroute import DropExplainer
from ...topology.vm_state import ActionOwner, VmState
from ..trace.observe.probes import VmProbe
from .attachment import HostedPort, nova_stage
from .faults import Faults
from .liveness import address_stages, with_late_binding_hint
from .network import Network
from .replies import reply_stage
from .services import service_stages, vip_stages
from .vm_stage import OWNER_NAMES, Stage, Status

VmOutcome = Literal["healthy", "faults", "incomplete"]

_FAILED = (Status.BROKEN, Status.SUSPECT, Status.PROVISIONAL)
_WORKS_OR_SKIPPED = (Status.WORKS, Status.SKIPPED)
# A LIMITED stage (key) does not matter if another stage (value) works on any port of the VM. For example, a VM with a static address
# needs no DHCP.
_COMPENSATED_BY = {
    "dhcp": "address",
    "gateway": "egress",
    "egress": "egress",
    "ingress": "ingress",
    "metadata": "metadata",
    "replies": "replies",
}


class PortEvidence(Struct, frozen=True):
    """The evidence that was collected from hosts about one VM port.

    Attributes:
        host: The inventory name of the port's host, if known.
        gateways: The inventory names of the hosts whose uplinks the port uses.
        facts: The facts of the port's host, or None if it did not respond.
        vm_state: The VM's state in libvirt, or None if libvirt shows no VM on this port.
        probes: The results of the probes on the port's tap.
    """

    vm: ResolvedEndpoint
    host: str | None
    gateways: Sequence[str]
    facts: HostFacts | None
    vm_state: VmState | None
    probes: Sequence[VmProbe]


class VmVerdict(Struct, frozen=True):
    """The overall result for a VM.

    Attributes:
        owner: Who has to act next. None if nobody has to, or if it is not known who.
        action: The same in words, for the screen.
        deciding: The stages that justify the verdict, most important first.
    """

    outcome: VmOutcome
    owner: ActionOwner | None
    action: str
    deciding: list[Stage]

    @property
    def summary(self) -> str:
        """The verdict in one line: who has to act, and the main reason."""
        reason = self.deciding[0].text if self.deciding else ""
        return sentence(t"{self.action}. Reason: {reason}", t"{self.action}")

    def with_unconfirmed_undo(self, hosts: str) -> VmVerdict:
        """Return a copy with the further reason that opt-in tools may be left on these hosts. Such a verdict is never "healthy"."""
        text = f"an opt-in tool may still be in place on {hosts}, because its undo was not confirmed"
        undo = Stage("", Status.UNKNOWN, text, owner="operator")
        if self.outcome == "healthy":
            return _verdict("incomplete", "certain", [undo, *self.deciding])
        return replace(self, deciding=[*self.deciding, undo])

    def as_dict(self) -> dict[str, Any]:
        """Return the fields as a dict that can be serialised as JSON."""
        return {**asdict(self), "deciding": [stage.as_dict() for stage in self.deciding]}


class VmStatus(Struct, frozen=True):
    """A VM's stages, as one list for each port, and the verdict derived from them."""

    stages: list[list[Stage]]
    verdict: VmVerdict

    @property
    def has_warning(self) -> bool:
        return any(stage.status is Status.WARNING for stage in chain.from_iterable(self.stages))


def evaluate_vm_status(topology: Topology, diagnosis: Diagnosis, ports: Sequence[PortEvidence], service: Service) -> VmStatus:
    """Evaluate whether a VM's networking works, and who has to act if it does not.

    Problems and missing evidence are reported as stages, never raised.

    Args:
        ports: The evidence for each of the VM's ports. A VM without ports, or an endpoint that is not a VM, still has an entry.
        service: The service that the user expects to be reachable on the VM, or ANY.
    """
    if ports[0].vm["kind"] != "vm":
        return _non_vm_status(topology, ports[0].vm)
    if not ports[0].vm["port"]:
        return _portless_vm_status(topology, ports[0].vm)
    explainer = DropExplainer(topology)
    stages_by_port = []
    for port in ports:
        faults = Faults(topology, diagnosis, port.vm, port.host, port.gateways)
        hosted_port = HostedPort(topology, port.vm, faults, port.facts, port.vm_state)
        network = Network(topology, port.vm, faults, simulate_prerequisites(topology, port.vm, service, explainer), service)
        stages = _port_stages(hosted_port, network, port.probes)
        stages_by_port.append(_without_repeats(map(faults.after_confirmation, stages)))
    return VmStatus(stages_by_port, decide(list(chain.from_iterable(stages_by_port))))


def _non_vm_status(topology: Topology, endpoint: ResolvedEndpoint) -> VmStatus:
    """Return the status of an endpoint that is not a VM. Unless it is a VIP, only problems found while looking it up count."""
    endpoint_problems = [Stage("address", Status.BROKEN, problem) for problem in endpoint["troubles"]]
    services = vip_stages(topology, endpoint)
    if any(stage.status is not Status.WORKS for stage in services):
        return VmStatus([services], decide([*endpoint_problems, *services]))
    outcome: VmOutcome = "faults" if endpoint_problems else "healthy"
    verdict = VmVerdict(outcome, None, sentence(t"It is not a VM, but {endpoint['role']}", t"It is outside the cloud"), endpoint_problems)
    return VmStatus([services], verdict)


def _portless_vm_status(topology: Topology, vm: ResolvedEndpoint) -> VmStatus:
    """Return the status of a VM without a port, explained by its state in Nova or else by the problem found while looking it up."""
    stage = nova_stage(topology, vm)
    if stage is None or stage.status is Status.WORKS:
        stage = Stage("server", Status.BROKEN, vm["troubles"][0])
    return VmStatus([[stage]], decide([stage]))


def _port_stages(hosted_port: HostedPort, network: Network, probes: Sequence[VmProbe]) -> list[Stage]:
    """Return all stages of one port, in the order in which decide() should consider them.

    A stage comes before the stages that depend on it, and those that cut the VM off come before those that only impair it. If a stage on
    the host has failed, only the security groups are evaluated in addition.
    """
    on_host = hosted_port.stages()
    if any(stage.status in _FAILED for stage in on_host):
        return [*on_host, *network.security_group_stages()]
    dhcp = network.dhcp_stages()
    address = [_attribute_to_dhcp(with_late_binding_hint(hosted_port, stage), dhcp) for stage in address_stages(hosted_port, probes)]
    gateway = network.gateway_stages()
    paths = [
        *gateway,
        *hosted_port.tunnel_stages(),
        *network.egress_stages(),
        *network.ingress_stages(),
        *network.security_group_stages(),
        *network.metadata_stages(),
        *service_stages(network.topology, network.vm),
    ]
    # Do not report a virtual object again if a broken stage already blames it.
    blamed_ids = {stage.subject for stage in (*dhcp, *paths) if stage.status is Status.BROKEN and stage.subject}
    object_stages = [stage for stage in network.faults.port_problem_stages("topology") if stage.subject not in blamed_ids]
    # Without its address or a router, a VM cannot reply, whatever services it runs.
    can_reply = all(stage.status in (Status.WORKS, Status.WARNING) for stage in (*address, *gateway))
    replies = reply_stage(network, probes) if can_reply else None
    return [*on_host, *dhcp, *address, *paths, *filter(None, [replies]), *object_stages, *network.faults.host_problem_stages()]


def _attribute_to_dhcp(address: Stage, dhcp: Sequence[Stage]) -> Stage:
    """Return the "address" stage, with the owner and fix of the DHCP stage if both have a problem.

    The guest OS is not to blame for lacking an address that DHCP could not give it.
    """
    if address.status not in _FAILED or not dhcp or dhcp[0].status in _WORKS_OR_SKIPPED:
        return address
    return replace(address, text=f"{address.text}; {dhcp[0].text}", owner=dhcp[0].owner, fix=dhcp[0].fix)


def _first_of_each(stages: Iterable[Stage], key: Callable[[Stage], str | None]) -> list[Stage]:
    """Return the first stage for each distinct value of `key`."""
    return [group[0] for group in group_by(stages, key).values()]


def _without_repeats(stages: Iterable[Stage]) -> list[Stage]:
    """Remove stages that repeat the text of an earlier stage, because one fault often breaks several stages."""
    return _first_of_each(stages, lambda stage: stage.text)


def decide(stages: Sequence[Stage]) -> VmVerdict:
    """Derive a VM's verdict from the stages of all its ports. The first stage with the worst status determines who has to act.

    A VM with a limitation, such as a closed security group, is never reported as healthy, because that may be the very problem that the
    user is investigating. A verdict that finds nothing broken ends with what was not tested.
    """
    by_status = {status: [stage for stage in stages if stage.status is status] for status in Status}
    broken = by_status[Status.BROKEN]
    suspect = by_status[Status.SUSPECT]
    unknown = by_status[Status.UNKNOWN]
    limited = _limitations(stages)
    unconfirmed = by_status[Status.UNCONFIRMED]
    warnings = by_status[Status.WARNING]
    if broken:
        # Keep one stage for each owner, so that a tenant's mistake does not hide an outage.
        return _verdict("faults", "certain", _first_of_each(broken, lambda stage: stage.owner))
    if suspect:
        return _verdict("incomplete", "probable", [suspect[0], *limited])
    if provisional := by_status[Status.PROVISIONAL]:
        return VmVerdict("incomplete", None, "Action: none yet; the VM is in a transitional state", provisional[:1])
    if unknown:
        return _verdict("incomplete", "certain", [unknown[0], *limited])
    outcome: VmOutcome = "incomplete" if unconfirmed else "healthy"
    text = "locate does not probe each path between hosts, so it can miss a link or switch that loses some of the VM's packets"
    untested = Stage(
        "tunnels",
        Status.SKIPPED,
        text,
        fix="If connections are slow or only some fail, run troubleshoot, which checks the paths between hosts.",
    )
    if limited:
        return _verdict("incomplete", "limited", [*limited, *warnings, *unconfirmed, untested])
    if warnings:
        return _verdict(outcome, "possible", [*warnings, *unconfirmed, untested])
    if unconfirmed:
        return VmVerdict(outcome, None, "Action: not known yet; no fault was found in what was tested", [*unconfirmed, untested])
    works = Stage(
        "",
        Status.WORKS,
        "the VM has its address, and no fault was found between it and the uplinks",
        fix=(
            'If the service that fails is not listed under "groups", the tenant must allow it. '
            "If it is, look inside the VM or beyond the uplinks. "
            "To find out which, run trace with -e midonet_capture=true while the client connects."
        ),
    )
    return VmVerdict(outcome, None, "Action: none; no fault was found in what was tested", [works, untested])


def _limitations(stages: Sequence[Stage]) -> list[Stage]:
    """Return the LIMITED stages that no working stage compensates for.

    "ingress" comes last, because most VMs are not meant to be public.
    """
    working = {stage.name for stage in stages if stage.status is Status.WORKS}
    limitations = (stage for stage in stages if stage.status is Status.LIMITED and _COMPENSATED_BY.get(stage.name) not in working)
    return sorted(_without_repeats(limitations), key=lambda stage: stage.name == "ingress")


def _verdict(outcome: VmOutcome, certainty: Literal["certain", "probable", "possible", "limited"], deciding: list[Stage]) -> VmVerdict:
    """Build a verdict that asks the owner of the first deciding stage to act."""
    owner = deciding[0].owner
    who = OWNER_NAMES[owner] if owner else ""
    actions = {
        "certain": f"Action: {who}",
        "probable": f"Action: probably {who}",
        "possible": f"Action: not known yet, but possibly {who}",
        "limited": f"Action: {who}, unless this is intended",
    }
    action = actions[certainty] if owner else "Action: not known yet"
    return VmVerdict(outcome, owner, action, list(_without_repeated_fixes(deciding)))


def _without_repeated_fixes(stages: Iterable[Stage]) -> Iterator[Stage]:
    """Yield the stages, leaving out a fix if earlier fixes have given all of its commands."""
    given: set[str] = set()
    for stage in stages:
        commands = {piece for piece, is_command in with_commands(stage.fix) if is_command}
        is_repeated = bool(commands) and commands <= given
        yield replace(stage, fix="") if is_repeated else stage
        given |= commands
