# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate how a VM answers probes written into its tap, which tests the routes, firewall and services of its guest OS."""

from __future__ import annotations

from collections.abc import Sequence

from ...network.service import ANY
from ...texts import sentence
from ..trace.observe.probes import VmProbe
from .network import Network
from .vm_stage import Stage, Status

_SUCCESSFUL_ANSWERS = ("accepted", "forwarded")
_ANSWERS = (*_SUCCESSFUL_ANSWERS, "refused", "rejected", None)
# A single unanswered ARP request proves nothing: the answer may have arrived after the probe ended.
_MIN_ARP_REQUESTS = 2


def reply_stage(network: Network, probes: Sequence[VmProbe]) -> Stage | None:
    """Return the "replies" stage, which shows whether the VM answers requests from outside, or None if no such probe was sent.

    If it answers none of them, two explanations are tried before its services are blamed. The gateway may not answer the VM's ARP requests.
    Or the VM may only answer probes from the gateway's address, which suggests that its default route is missing or wrong.

    Args:
        probes: The results of the probes on the port's tap.
    """
    requests = [probe for probe in probes if probe.service != "arp" and probe.answer in _ANSWERS]
    from_outside = [probe for probe in requests if probe.source != network.prerequisites.gateway]
    if not from_outside:
        return None
    if any(probe.answer for probe in from_outside):
        return _services_stage(network, from_outside)
    arp_targets = _unanswered_neighbours(network, probes)
    if network.prerequisites.gateway in arp_targets:
        text = f"the VM asks for its gateway {network.prerequisites.gateway} by ARP, and MidoNet does not answer"
        return Stage("replies", Status.SUSPECT, text, owner="operator", fix="Run troubleshoot, which queries all hosts.")
    if any(probe.answer for probe in requests):
        # A port without a public address may be the VM's secondary port, which is not supposed to have a default route.
        has_public_address = bool(network.prerequisites.ingress)
        status = Status.SUSPECT if has_public_address else Status.LIMITED
        text = sentence(
            (
                t"the VM answers its gateway but no outside address, and gets no ARP reply for {', '.join(arp_targets[:2])}: "
                t"its default route looks wrong"
            ),
            t"the VM answers its gateway but no outside address: it has no default route on this port, or its firewall admits only some",
        )
        return Stage(
            "replies",
            status,
            text,
            owner="guest",
            fix=f"Its owner should check that the VM's default route leads to {network.prerequisites.gateway}, and then its firewall.",
        )
    return _services_stage(network, from_outside)


def _unanswered_neighbours(network: Network, probes: Sequence[VmProbe]) -> list[str]:
    """Return the addresses for which the VM sent repeated ARP requests without getting an answer.

    The VM's own ARP requests only appear in `probes` if they went unanswered.
    """
    vm_requests = (probe for probe in probes if probe.service == "arp" and probe.source in network.vm["addresses"])
    return [probe.destination for probe in vm_requests if probe.sent >= _MIN_ARP_REQUESTS]


def _services_stage(network: Network, probes: Sequence[VmProbe]) -> Stage:
    """Return the "replies" stage for the VM's answers to probes from outside.

    Only the services that its security groups open to the outside are expected to answer. The stage is skipped if no probe was
    expected to get an answer and none did.
    """
    results = "; ".join(map(_describe_answer, probes))
    text = f"probed on its tap, the VM {results}"
    published = {(address, str(service)) for address, service in network.prerequisites.published}
    expected = [probe for probe in probes if (probe.destination, probe.service) in published]
    # Many VMs ignore pings, so ping only counts if no TCP port is open to the outside.
    expected = [probe for probe in expected if probe.service != "icmp"] or expected
    failing = [probe for probe in expected if probe.answer not in _SUCCESSFUL_ANSWERS]
    if not failing:
        return Stage("replies", Status.WORKS if any(probe.answer for probe in probes) else Status.SKIPPED, text)
    return Stage(
        "replies",
        _failure_status(network, failing, expected),
        text,
        owner="guest",
        fix="Its owner should check that the service runs and listens on this address, and that the VM's firewall lets it in.",
    )


def _failure_status(network: Network, failing: Sequence[VmProbe], expected: Sequence[VmProbe]) -> Status:
    """Return the status for a VM on which the `failing` probes, out of those `expected` to succeed, were not accepted.

    If only some fail, it is WARNING, because security groups often open unused ports. If all fail, it is SUSPECT, or LIMITED if that is
    only ping and the user named no service. It is never BROKEN, because the VM's firewall may admit other clients.
    """
    if failing != expected:
        return Status.WARNING
    is_only_ping = network.service == ANY and failing[0].service == "icmp"
    return Status.LIMITED if is_only_ping else Status.SUSPECT


def _describe_answer(probe: VmProbe) -> str:
    match probe.answer:
        case "accepted":
            return f"answers {probe.service}"
        case "forwarded":
            return f"passes {probe.service} on"
        case "refused":
            return f"refuses {probe.service} (nothing listens there)"
        case "rejected":
            return f"rejects {probe.service} (its firewall)"
        case _:
            return f"does not answer {probe.service} (usually its firewall)"
