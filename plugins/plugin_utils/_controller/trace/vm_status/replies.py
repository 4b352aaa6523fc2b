# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether a guest that has its address answers requests: its routes, its firewall and its services, as seen on its tap."""

from __future__ import annotations

from collections.abc import Sequence

from ...network.service import ANY
from ...texts import t
from ..observe.probes import VmProbe
from .network import Network
from .stage import Stage, Status

_SERVED = ("accepted", "forwarded")
_ANSWERS = (*_SERVED, "refused", "rejected", None)
# The answer to a single ARP request may have been on its way.
_MIN_REQUESTS = 2


def reply_stage(network: Network, probes: Sequence[VmProbe]) -> Stage | None:
    """The stage "replies". probes: those on the port's tap. None if no request from outside was made."""
    requests = [probe for probe in probes if probe.service != "arp" and probe.answer in _ANSWERS]
    from_outside = [probe for probe in requests if probe.source != network.needs.gateway]
    if not from_outside:
        return None
    if any(probe.answer for probe in from_outside):
        return _services(network, from_outside)
    arp_targets = _unanswered_neighbours(network, probes)
    if network.needs.gateway in arp_targets:
        text = t("stage_text.gateway_silent", address=network.needs.gateway)
        return Stage("replies", Status.SUSPECT, text, "operator", t("stage_fix.troubleshoot"))
    if any(probe.answer for probe in requests):
        # A port without a public address may be a second one, which rightly has no default route.
        status = Status.SUSPECT if network.needs.ingress else Status.LIMITED
        text = t("stage_text.only_local", arp_targets=", ".join(arp_targets[:2]))
        return Stage("replies", status, text, "guest", t("stage_fix.only_local", gateway=network.needs.gateway))
    return _services(network, from_outside)


def _unanswered_neighbours(network: Network, probes: Sequence[VmProbe]) -> list[str]:
    """The addresses that the guest itself asked for by ARP, repeatedly and without an answer."""
    own = (probe for probe in probes if probe.service == "arp" and probe.source in network.vm["addresses"])
    return [probe.destination for probe in own if probe.sent >= _MIN_REQUESTS]


def _services(network: Network, probes: Sequence[VmProbe]) -> Stage:
    """The stage for the guest's answers to probes from outside. Only services that its security groups publish must answer."""
    text = t("stage_text.replies", results="; ".join(t(f"vm_answer.{probe.answer or 'none'}", service=probe.service) for probe in probes))
    published = {(address, str(service)) for address, service in network.needs.published}
    expected = [probe for probe in probes if (probe.destination, probe.service) in published]
    # Many guests ignore pings, so these count only where no port is published.
    expected = [probe for probe in expected if probe.service != "icmp"] or expected
    failing = [probe for probe in expected if probe.answer not in _SERVED]
    if not failing:
        return Stage("replies", Status.WORKS if any(probe.answer for probe in probes) else Status.SKIPPED, text)
    return Stage("replies", _grade(network, failing, expected), text, "guest", t("stage_fix.replies"))


def _grade(network: Network, failing: Sequence[VmProbe], should_answer: Sequence[VmProbe]) -> Status:
    """WARNING if only some services fail, as groups often open unused ports. If all do, SUSPECT, or LIMITED where that is just ping.

    Never BROKEN: a guest's firewall may admit other clients.
    """
    if failing != should_answer:
        return Status.WARNING
    is_only_ping = network.service == ANY and failing[0].service == "icmp"
    return Status.LIMITED if is_only_ping else Status.SUSPECT
