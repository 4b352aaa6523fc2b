# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make up for commands that did not finish in the first collection, with the output of a confirmation round."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cache

from msgspec.structs import replace

from .....module_utils._host.evidence import FINISHED, with_finished_samples_first
from .....module_utils._host.facts import build_subsystem
from ...diagnosis.entries import FindingKey, finding_key
from ...model import Finding, Subject
from ...record.record import Record
from ..facts import Facts
from .first_collection import FirstCollection
from .mechanism import Mechanism, RoundPlan, SoFar, with_replacements
from .rounds import ConfirmationRound
from .unconfirmed import needs_watch

_DATAPATH = "overlay.datapath"
_MAX_HOSTS = 100
_MAX_CHANCE_LOSSES = 2  # a host that has lost more samples may hang, and would only be waited for again


class LostSamples(Mechanism):
    """The commands that did not finish in the first collection, and the findings that lack evidence because of them.

    A host has lost a sample if a command that runs twice has finished only once, so that its counters show no rate.
    """

    def __init__(self, first: FirstCollection) -> None:
        self._first = first
        self._groups = _groups_to_sample(first.facts)
        self._lost_by_chance = [host for host in self._groups if len(_unfinished(first.record, host)) <= _MAX_CHANCE_LOSSES]
        self._withdrawn: dict[FindingKey, Finding] = {}

    def needs(self, available: set[str], so_far: SoFar) -> RoundPlan:
        """Ask for both samples of the hosts that show no sign of hanging. A host is left out if its peers do not fit into the round."""
        hosts: set[str] = set()
        for name in self._lost_by_chance:
            group = self._groups[name]
            if group <= available and len(hosts | group) <= _MAX_HOSTS:
                hosts |= group
        return RoundPlan.to_sample(len(self._lost_by_chance), hosts)

    def read(self, this_round: ConfirmationRound, so_far: SoFar) -> None:
        """Withdraw the first collection's findings that lacked evidence, if this round has that evidence and finds nothing."""
        self._lost_by_chance = []  # only the first round makes up for them
        if this_round.has_partial_snapshot:
            return
        unchecked = [finding for finding in self._first.findings if finding.state == "no_evidence" and finding.check in this_round.checks]
        not_passed = (finding for finding in this_round.findings if finding.status != "info" or needs_watch(finding))
        found = {(finding.check, finding.subject.host) for finding in not_passed}
        for finding in _with_new_evidence(unchecked, self._groups, this_round.facts):
            if (finding.check, finding.subject.host) not in found:
                withdrawn = replace(
                    finding,
                    status="skipped",
                    state="definite",
                    reason="its evidence was lost at first, and showed nothing wrong when it was collected again",
                )
                self._withdrawn.setdefault(finding_key(finding), withdrawn)

    def revise(self, findings: list[Finding], is_final: bool) -> list[Finding]:
        """Mark the withdrawn findings as skipped."""
        return with_replacements(findings, self._withdrawn)


def _groups_to_sample(facts: Facts) -> dict[str, set[str]]:
    """Return, for each host that has lost a sample, the hosts that must be sampled together to make up for it.

    These are the host and its tunnel peers, whose counters are compared with its own.
    """
    hosts = [host.name for host in facts.hosts if host.lost_samples]
    if not hosts:
        return {}
    name_of = facts.build_fleet_index().name_by_address
    return {host: {host, *map(name_of, _tunnel_peers(facts.record, host))} - {""} for host in hosts}


def _with_new_evidence(unchecked: Sequence[Finding], groups: Mapping[str, set[str]], later: Facts) -> list[Finding]:
    """Select the findings for which a confirmation round has run again every command that did not finish on their host or peer.

    If their check has no finding there in that round, it has had its evidence.

    Args:
        groups: The result of _groups_to_sample().
        later: The facts of that round.
    """

    @cache
    def was_tried_again(host: str) -> bool:
        lost = _unfinished(later.initial_record, host) if host in later.refreshed_hosts else set()
        has_run_all = bool(lost) and lost <= later.record.outputs(host).keys()
        return has_run_all and all(_has_both_samples(later, member) for member in groups.get(host, ()))

    def is_peers_loss_made_up(subject: Subject) -> bool:
        return subject.host in groups.get(subject.peer, ()) and was_tried_again(subject.peer)

    return [finding for finding in unchecked if was_tried_again(finding.subject.host) or is_peers_loss_made_up(finding.subject)]


def _has_both_samples(later: Facts, host: str) -> bool:
    """Return whether a confirmation round has sampled a host twice, and has lost neither sample of its datapath."""
    if host not in later.refreshed_hosts or 2 not in later.record.host(host).rounds:
        return False
    return all(command != _DATAPATH for command, _number in _unfinished(later.record, host))


def _tunnel_peers(record: Record, host: str) -> list[str]:
    """Return the addresses of a host's tunnel peers in its first usable sample. Its facts have none unless both samples are usable."""
    outputs = with_finished_samples_first(record.outputs(host))
    tunnels, _status = build_subsystem("tunnels", {key: output for key, output in outputs.items() if key[1] == 1}, {})
    return [peer["address"] for peer in tunnels["peers"]] if tunnels else []


def _unfinished(record: Record, host: str) -> set[tuple[str, int]]:
    """Return (command ID, collection round) of a host's unfinished outputs, except the topology's, which another host reads instead."""
    outputs = record.outputs(host).items()
    return {key for key, output in outputs if output.state not in FINISHED and not output.command_id.startswith("topology.")}
