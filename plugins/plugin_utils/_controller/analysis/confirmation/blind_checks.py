# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Mark the checks that could have shown a broken function and lack their evidence, whatever the reason (docs/tasks/when-a-run-fails.md)."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import chain

from msgspec.structs import replace

from .....module_utils._host.collector.command import DEADLINE_PASSED, NO_MEMORY_FOR_JVM, Output
from .....module_utils._host.evidence import Gap, missing_program, was_stopped_silently
from .....module_utils._host.redaction.outputs import REDACTION_TIMED_OUT
from ...diagnosis.entries import FindingKey, finding_key
from ...model import Evidence, Finding
from ...record.record import Record
from ...texts import sentence
from ..facts import Facts
from .first_collection import FirstCollection
from .mechanism import Mechanism, RoundPlan, SoFar
from .rounds import ConfirmationRound

# A fault of a host without an agent can break only these.
_FUNCTIONS_OF_SERVERS = frozenset({"connections", "changes"})
# The packages whose name is not their program's.
_PACKAGES = {
    "tc": "iproute2, or iproute-tc on Red Hat",
    "ip": "iproute2, or iproute on Red Hat",
    "ss": "iproute2, or iproute on Red Hat",
    "ping": "iputils-ping, or iputils on Red Hat",
    "ps": "procps, or procps-ng on Red Hat",
    "nc": "netcat-openbsd, or nmap-ncat on Red Hat",
    "vtysh": "quagga or frr",
    "awk": "gawk",
    "nft": "nftables",
    "nodetool": "cassandra",
    **dict.fromkeys(("iptables-save", "iptables-legacy-save"), "iptables"),
    **dict.fromkeys(("dmesg", "nsenter", "setpriv"), "util-linux"),
    **dict.fromkeys(("mm-dpctl", "mm-ctl", "mn-conf"), "midolman"),
}


class BlindChecks(Mechanism):
    """The findings that lack evidence in every collection, and the commands that have failed to give it.

    A fault is often the reason: a listing waits for storage that hangs, or a probe for packets that are lost.
    """

    def __init__(self, first: FirstCollection) -> None:
        self._first = first
        self._gaps = _gaps_by_host(first.facts)
        unchecked = [finding for finding in first.findings if finding.state == "no_evidence"]
        sources = set(chain.from_iterable(finding.evidence for finding in unchecked))
        important = list(filter(self._could_show_outage, unchecked))
        blamed = set(chain.from_iterable(map(self._blamed, important)))
        outputs = _outputs_of((sources - _complete_sources(first.facts)) | blamed, first.record)
        # A command that has given one of its two samples has worked. LostSamples asks for the other.
        sampled_once = {Evidence(host.name, command) for host in first.facts.hosts for command in host.lost_samples}
        self._excused = sampled_once.union(source for source in blamed if not outputs.get(source))
        self._with_flawed_output = {source for source, attempts in outputs.items() if attempts}
        # Healthy hosts print good output and exit with an error. So that only counts if a check's reason for being unknown is that command.
        self._with_useless_output = {source for source in blamed if any(map(_printed_and_failed, outputs.get(source, ())))}
        self._failures = {source: attempts[0] for source, attempts in outputs.items() if attempts and self._all_failed(source, attempts)}
        self._gaps_of_hosts = self._find_gaps_of_hosts(important)

    def _find_gaps_of_hosts(self, findings: list[Finding]) -> dict[FindingKey, Finding]:
        # locate and trace read only what their question needs.
        gaps = filter(self._is_gap_of_host, findings) if self._first.record.run.playbook.collects_from_fleet else ()
        return {finding_key(gap): gap for gap in gaps}

    def needs(self, available: set[str], so_far: SoFar) -> RoundPlan:
        """Ask for nothing, because the collection has already retried a command that timed out."""
        return RoundPlan()

    def read(self, this_round: ConfirmationRound, so_far: SoFar) -> None:
        """Forget the commands that have worked in this round, and the gaps that it has filled."""
        tried_again = _outputs_of(set(self._failures), this_round.facts.record)
        repaired = {source for source, attempts in tried_again.items() if not self._all_failed(source, attempts)}
        still_unknown = {(finding.check, finding.subject.host) for finding in this_round.findings if finding.state == "no_evidence"}

        def is_filled(gap: Finding) -> bool:
            was_checked = gap.check in this_round.checks and gap.subject.host in this_round.facts.refreshed_hosts
            return (gap.check, gap.subject.host) not in still_unknown if was_checked else not repaired.isdisjoint(gap.evidence)

        self._gaps_of_hosts = {key: gap for key, gap in self._gaps_of_hosts.items() if not is_filled(gap)}
        self._failures = {source: output for source, output in self._failures.items() if source not in repaired}

    def revise(self, findings: list[Finding], is_final: bool) -> list[Finding]:
        """Give the findings that lack evidence a remedy, and mark those that could have shown a broken function."""
        return list(map(self._marked, findings)) if is_final and (self._failures or self._gaps_of_hosts) else findings

    def _marked(self, finding: Finding) -> Finding:
        if finding.state != "no_evidence":
            return finding
        sources = self._blamed(finding) or finding.evidence
        if outputs := [self._failures[source] for source in sources if source in self._failures]:
            return replace(finding, state="no_output" if self._could_show_outage(finding) else finding.state, remedy=_fix(outputs))
        if finding_key(finding) in self._gaps_of_hosts:
            commands = self._commands_to_skip(finding)
            remedy = sentence(
                t"correct that on the host, or leave it unchecked with -e midonet_skip_evidence={commands}", t"correct that on the host"
            )
            return replace(finding, state="no_output", remedy=remedy)
        return finding

    def _blamed(self, finding: Finding) -> list[Evidence]:
        """Return the commands whose gaps are the reason why a finding is unknown."""
        # The fleet's facts pass a gap on as its text, and that of the topology as a summary.
        origin = self._first.facts.topology.origin
        hosts = {finding.subject.peer, *(source.host for source in finding.evidence)}
        gaps = [gap for host in hosts for gap in self._gaps.get(host, ()) if gap["text"] in finding.reason]
        if origin.reason and origin.reason in finding.reason:
            gaps += chain.from_iterable(status["gaps"] for status in origin.readers.values())
        commands = {finding.failed_command, *(gap["command_id"] for gap in gaps)}
        return [source for source in finding.evidence if source.command_id in commands]

    def _commands_to_skip(self, finding: Finding) -> str:
        """Return the value of midonet_skip_evidence that declares a finding's gap."""
        own = [source.command_id for source in self._blamed(finding) or finding.evidence if source.host == finding.subject.host]
        quoted = self._first.check_config.details[finding.check].proof.output
        return quoted if quoted in own and not self._blamed(finding) else ",".join(own)

    def _could_show_outage(self, finding: Finding) -> bool:
        functions = self._first.check_config.details[finding.check].broken_functions
        host = finding.subject.host
        has_no_agent = bool(host) and {"compute", "gateway"}.isdisjoint(self._first.record.planned(host).groups)
        return not _FUNCTIONS_OF_SERVERS.isdisjoint(functions) if has_no_agent else bool(functions)

    def _is_gap_of_host(self, finding: Finding) -> bool:
        """Return whether a host that responded was asked for a finding's evidence, and gave none that could be used.

        For a pair of hosts or the whole fleet, a command must have failed. A large fleet always has pairs whose traffic was too little,
        too much or badly timed, and credentials for OpenStack are optional.
        """
        host = finding.subject.host
        if not host or finding.subject.peer or host not in self._first.facts.overview.responsive:
            return False
        if named := self._blamed(finding):
            return not self._excused.issuperset(named)
        if self._first.record.run.is_limited and self._with_flawed_output.isdisjoint(finding.evidence):
            return False  # it waits for a host that was left out
        entry = self._first.record.host(host)
        return {*entry.excluded, *entry.skipped}.isdisjoint(source.command_id for source in finding.evidence)

    def _all_failed(self, source: Evidence, attempts: list[Output]) -> bool:
        """Return whether none of a command's attempts gave a result."""
        may_have_worked = source not in self._with_useless_output and any(map(_printed_and_failed, attempts))
        return not may_have_worked and all(map(_has_failed, attempts))


def _gaps_by_host(facts: Facts) -> dict[str, list[Gap]]:
    readers = facts.topology.origin.readers
    statuses = {host.name: filter(None, (*host.about.values(), readers.get(host.name))) for host in facts.hosts}
    return {name: [gap for status in of_host for gap in status["gaps"]] for name, of_host in statuses.items()}


def _fix(outputs: Sequence[Output]) -> str:
    """Say how to get the output of these failed commands, or how to do without."""
    commands = ",".join(sorted({output.command_id for output in outputs}))
    if program := next(filter(None, map(missing_program, outputs)), ""):
        return (
            f"install {program} (package {_PACKAGES.get(program, program)}) on the host, "
            f"or leave this unchecked with -e midonet_skip_evidence={commands}"
        )
    if any(map(_ran_out_of_time, outputs)):
        return (
            "look for what hangs on the host, or give each command more time with a larger midonet_host_deadline (30 s by default); "
            f"as a last resort, leave it unchecked with -e midonet_skip_evidence={commands}"
        )
    last_resort = f"as a last resort, leave it unchecked with -e midonet_skip_evidence={commands}"
    if any(map(_lacked_memory, outputs)):
        return f"free some memory on the host and run again; {last_resort}"
    return f"run the command on the host to see why it fails; {last_resort}"


def _complete_sources(facts: Facts) -> set[Evidence]:
    """Return the commands whose output has given complete facts, so that it need not be read again. A snapshot is very large."""
    sources: set[Evidence] = set()
    for host in facts.hosts:
        statuses = filter(None, (*host.about.values(), facts.topology.origin.readers.get(host.name)))
        commands = {command for status in statuses if status["state"] == "known" for command in status["evidence"]}
        sources.update(Evidence(host.name, command) for command in commands.difference(host.info["missing"]))
    return sources


def _outputs_of(sources: set[Evidence], record: Record) -> dict[Evidence, list[Output]]:
    """Return the outputs that one collection has of each of these commands."""
    hosts = set(record.hosts())

    def attempts(source: Evidence) -> list[Output]:
        in_file = record.outputs_in_file_of(source.host, source.command_id).values()
        return [output for output in in_file if output.command_id == source.command_id]

    return {source: attempts(source) for source in sources if source.host in hosts}


def _has_failed(output: Output) -> bool:
    """Return whether a command gave no result.

    For the readers of the topology only time and memory count, because they also fail if the run has no credentials.
    """
    if output.command_id.startswith("topology."):
        return _ran_out_of_time(output) or _lacked_memory(output)
    return output.state != "ok" or was_stopped_silently(output) or bool(missing_program(output))


def _printed_and_failed(output: Output) -> bool:
    """Return whether a command failed after printing something. Its exit code is that of its last part, and says nothing about the rest."""
    return output.state == "failed" and bool(output.stdout.strip())


def _lacked_memory(output: Output) -> bool:
    return output.reason.startswith(NO_MEMORY_FOR_JVM)


def _ran_out_of_time(output: Output) -> bool:
    return output.state in ("timeout", "abandoned") or output.reason.startswith((DEADLINE_PASSED, REDACTION_TIMED_OUT))
