# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make up for commands that did not finish in the first collection, with the output of a confirmation round."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from functools import cache

from msgspec import Struct, field

from .....module_utils._host.evidence import FINISHED, with_finished_samples_first
from .....module_utils._host.facts import build_subsystem
from ...model import Finding, Subject
from ...record.record import Record
from ..facts import Facts

_DATAPATH = "overlay.datapath"
_MAX_HOSTS = 100
_MAX_CHANCE_LOSSES = 2  # a host that has lost more samples may hang, and would only be waited for again


class LostSamples(Struct):
    """The hosts on which a command that runs twice has finished only once, so that its counters show no rate.

    Attributes:
        groups: For each such host, the hosts that must be sampled together to make up for it: itself and its tunnel peers, whose
            counters are compared with its own.
        by_chance: Those of the hosts that show no sign of hanging.
    """

    groups: dict[str, set[str]] = field(default_factory=dict)
    by_chance: list[str] = field(default_factory=list)

    @classmethod
    def of(cls, facts: Facts) -> LostSamples:
        """List the samples that the first collection has lost."""
        hosts = [host for host in facts.hosts if host.lost_samples]
        if not hosts:
            return cls()
        name_of = facts.build_fleet_index().name_by_address
        groups = {host.name: {host.name, *map(name_of, _tunnel_peers(facts.record, host.name))} - {""} for host in hosts}
        return cls(groups, [host.name for host in hosts if len(_unfinished(facts.record, host.name)) <= _MAX_CHANCE_LOSSES])

    def hosts_to_sample(self, available: Collection[str]) -> set[str]:
        """Return the hosts from which a round must take both samples. A host is left out if its peers do not fit into the round."""
        hosts: set[str] = set()
        for name in self.by_chance:
            group = self.groups[name]
            if group.issubset(available) and len(hosts | group) <= _MAX_HOSTS:
                hosts |= group
        return hosts


def with_new_evidence(unchecked: Sequence[Finding], lost_samples: LostSamples, later: Facts) -> list[Finding]:
    """Select the findings for which a confirmation round has run again every command that did not finish on their host or peer.

    If their check has no finding there in that round, it has had its evidence.

    Args:
        later: The facts of that round.
    """

    @cache
    def was_tried_again(host: str) -> bool:
        lost = _unfinished(later.initial_record, host) if host in later.refreshed_hosts else set()
        has_run_all = bool(lost) and lost <= later.record.outputs(host).keys()
        return has_run_all and all(_has_both_samples(later, member) for member in lost_samples.groups.get(host, ()))

    def is_peers_loss_made_up(subject: Subject) -> bool:
        return subject.host in lost_samples.groups.get(subject.peer, ()) and was_tried_again(subject.peer)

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
