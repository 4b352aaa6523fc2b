# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Record types of diagnosis.json (Diagnosis) and of the connections in comparison.json."""

from __future__ import annotations

from typing import Annotated, Any, Literal, TypedDict

from ..model import FindingState, Function, Layer, Status, Threshold

# Raise this when a field is renamed or removed or changes its meaning, and when there is a new outcome.
FORMAT = 6

DiagnosisOutcome = Literal["faults", "incomplete", "degraded", "partial", "unexplained", "healthy"]
EvidenceSource = Literal["live", "replay"]
FixOutcome = Literal["unchecked", "replaced", "improved", "passed_once", "suppressed", "unseen", "fixed", "gone"]
VmState = Literal["fine", "not_tested", "transitional", "not_running", "affected", "waived", "unknown"]
FunctionState = Literal["seen_working", "not_tested", "degraded", "broken", "unknown", "not_offered", "left_out"]


class Source(TypedDict):
    """A reference to one command's output in the record."""

    host: Annotated[str, "Inventory name of the host."]
    command_id: Annotated[str, "ID of the command."]


class Waiver(TypedDict):
    """The reason and expiry date of a waiver."""

    reason: Annotated[str, "The reason."]
    until: Annotated[str, "The last day it applies, YYYY-MM-DD."]


class Tool(TypedDict):
    """The tool that wrote the diagnosis."""

    name: Annotated[str, "Name of the collection."]
    version: Annotated[str, "Version of the collection."]


class Times(TypedDict, total=False):
    """When the run took place. Runs with the same findings differ only here."""

    started: Annotated[str | None, "ISO 8601."]
    finished: Annotated[str | None, "ISO 8601; null when the run was interrupted."]
    seconds: Annotated[float | None, "Duration in seconds."]
    collected: Annotated[str | None, "When collection of the evidence began, in ISO 8601. In a replay, that of the replayed record."]


class TimelineRow(TypedDict):
    """Something that had an outage during a watch."""

    kind: Annotated[str, "host, path, link, process, zookeeper, quorum, session or bgp."]
    host: Annotated[str, "The host that it is on, or that sent the pings."]
    label: Annotated[str, "What it is, in words."]
    pattern: Annotated[str, "How often, how long and when it was down, in words."]
    period_s: Annotated[int, "Seconds from one outage to the next; 0 unless they are regular."]
    start_s: Annotated[float, "When the watch of it began, in seconds since 1970."]
    watched_s: Annotated[int, "How long it was watched, in seconds."]
    outages: Annotated[list[list[float]], "The start and end of each outage, in seconds since 1970."]


class RecentChange(TypedDict):
    """A change to a port, network, router or group of the virtual topology, or to a part of it; or the end of agents' sessions."""

    kind: Annotated[str, "The kind of object, such as port or security group."]
    id: Annotated[str, "Its UUID."]
    name: Annotated[str, "Its name, or else its UUID."]
    age_s: Annotated[int, "Seconds from the write until the topology was read."]
    writer: Annotated[str | None, "api, neutron, containers, binding or health_monitor; null if NSDB does not record it."]
    text: Annotated[str, "What was written, when and by whom, in words."]
    time: Annotated[str | None, "When ZooKeeper logged it, in ISO 8601; null if only the object's last write is known."]
    previous_value: Annotated[str, "The previous value in ZooKeeper's log, in words; empty if there was nothing, or that is not known."]


class IncompleteHost(TypedDict):
    """A host whose output is partial or missing."""

    host: Annotated[str, "Inventory name."]
    groups: Annotated[list[str], "Its groups."]
    state: Annotated[str, "partial: something is missing; not_reached: no connection; failed: no usable output."]
    reason: Annotated[str, "The reason, in one line."]
    missing: Annotated[list[str], "IDs of the commands that did not complete."]
    reached_by: Annotated[list[str], "Hosts that can reach it over the network, although we could not."]
    not_reached_by: Annotated[list[str], "Hosts that cannot reach it either."]


class HostCoverage(TypedDict):
    """Hosts by collection status."""

    total: Annotated[int, "Hosts in the run."]
    complete: Annotated[int, "Hosts that returned all data."]
    partial: Annotated[int, "Hosts with partial output."]
    not_reached: Annotated[int, "Unreachable hosts."]
    failed: Annotated[int, "Hosts that gave no usable output."]
    incomplete: Annotated[list[IncompleteHost], "Every host that is not complete."]


class CheckCoverage(TypedDict):
    """Checks by completeness."""

    total: Annotated[int, "Checks in the run."]
    checked: Annotated[int, "Checks with at least one verdict."]
    partly_checked: Annotated[int, "Checks with a verdict on only some of their subjects."]
    not_checked: Annotated[int, "Checks without any verdict."]
    not_applicable: Annotated[int, "Checks that do not apply to this fleet."]


class Scope(TypedDict):
    """The part of the cloud that a run was asked to check. Every field is empty or 0 if that is the whole cloud."""

    layers: Annotated[list[str], "The only layers that were evaluated, because of tags, midonet_layers, or a role that is used alone."]
    checks: Annotated[list[str], "The IDs and patterns in midonet_checks."]
    skipped_commands: Annotated[list[str], "IDs of the commands that midonet_skip_evidence excludes on at least one host."]
    hosts_left_out: Annotated[int, "Hosts of the inventory that the run did not collect from, for example because of --limit."]


class Coverage(TypedDict):
    """What the run was asked to check, and how much of that it could."""

    scope: Annotated[Scope, "The part of the cloud that the run was asked to check."]
    hosts: Annotated[HostCoverage, "Hosts by collection status."]
    checks: Annotated[CheckCoverage, "Checks by completeness."]
    unread: Annotated[list[str], "Parts of the record that could not be read, one line each."]


class Counts(TypedDict):
    """How many findings have each status."""

    by_layer: Annotated[dict[str, dict[str, int]], "By layer."]
    by_check: Annotated[dict[str, dict[str, int]], "By check ID."]


class PossibleCause(TypedDict):
    """A check that could not be evaluated, with the reason."""

    check: Annotated[str, "ID of the check; empty for those that midonet_checks leaves out, which `because` names."]
    hosts: Annotated[list[str], "Where it could not be checked."]
    reason: Annotated[str, "Why it was not checked, or its message if it failed."]
    checked: Annotated[bool, "True if the check failed but could not be linked to this cause."]
    because: Annotated[str, "How it would explain the cause if it had failed."]


class SubjectEntry(TypedDict):
    """The subject of the finding."""

    kind: Annotated[str, "The type of subject: host, link, pair, port, peer, ensemble, …"]
    host: Annotated[str, "Inventory name of the host on which it was observed; empty for the whole fleet."]
    name: Annotated[str, "Its name on that host; empty for the host itself."]
    peer: Annotated[str, "Inventory name of the other host, where there is one."]
    key: Annotated[str, "Identifies the same object across hosts, such as a UUID or an address."]
    text: Annotated[str, "The subject as text."]


class FindingEntry(TypedDict):
    """The outcome of one check on one subject."""

    check: Annotated[str, "ID of the check."]
    subject: Annotated[SubjectEntry, "The subject of the finding."]
    status: Annotated[Status, "fail: broken; warn: will break or is suspicious; unknown: evidence is missing; error: the check crashed."]
    state: Annotated[
        FindingState,
        "definite: the status needs no qualification; transitional: its VM is changing; thin: too few lost packets to rule out chance. "
        "If unknown: no_evidence; no_output: the same, for a check that could show a broken function; doubtful: the evidence does not "
        "decide it; inconclusive: traffic suggests a fault; unsettled: a suspected fault was not confirmed. "
        "If info: gone in a confirmation round, or overtaken by a change.",
    ]
    layer: Annotated[Layer, "The layer that the check belongs to."]
    message: Annotated[str, "The result in one sentence."]
    remedy: Annotated[str, "What to do about it; may be empty."]
    reason: Annotated[str, "Why it is unknown, skipped or an error; empty otherwise."]
    values: Annotated[dict[str, Any], "Every value that the verdict used, by its name in the check; units are in the names."]
    evidence: Annotated[list[Source], "Where the values were read."]
    waiver: Annotated[Waiver | None, "The waiver that covers it."]


class Explains(TypedDict):
    """The extent of a cause's symptoms."""

    findings: Annotated[int, "Number of findings that it explains."]
    hosts: Annotated[list[str], "The hosts on which those were observed."]


class SymptomGroup(TypedDict):
    """The symptoms of a cause that come from the same check."""

    check: Annotated[str, "ID of the check."]
    layer: Annotated[Layer, "The layer of the check."]
    count: Annotated[int, "Number of findings."]
    hosts: Annotated[list[str], "The hosts on which they were observed."]
    explained_by: Annotated[list[str], "IDs of the checks that explain them directly."]
    because: Annotated[list[str], "How the cause leads to them."]
    findings: Annotated[list[FindingEntry], "The findings in full. Only the first 300 list their evidence."]


class DifferenceEntry(TypedDict):
    """A way in which a suspected host differs from its peers."""

    host: Annotated[str, "The suspected host."]
    text: Annotated[str, "The firewall rule that its peers lack."]
    weight: Annotated[Literal["remark"], "It is a hint, and does not decide the title."]


class MessageEntry(TypedDict):
    """A log message, and the hosts that log it."""

    check: Annotated[str, "ID of the check that read the log."]
    title: Annotated[str, "The hosts, and the rate, text and innermost exception on the first of them."]
    hosts: Annotated[list[str], "The hosts that log it."]
    remedy: Annotated[str, "What to do about it; empty unless the message is known."]
    findings: Annotated[list[FindingEntry], "One for each host."]


class UnexplainedMessage(MessageEntry):
    """A recurring log message whose effect is unknown."""

    waiver: Annotated[str, "The line that accepts it for 90 days, for the file in midonet_waivers."]


class CauseEntry(TypedDict):
    """A root cause and its symptoms."""

    title: Annotated[str, "What is wrong and where, with names or short IDs."]
    details: Annotated[list[str], "What the title leaves out: a reason, a log's message, the last change, the VMs."]
    description: Annotated[str, "Title and details as one sentence, with whole IDs."]
    certainty: Annotated[
        Literal["direct evidence", "inferred", "possible"],
        "direct evidence: observed directly, or simulated from the configuration; inferred: deduced from other findings; "
        "possible: seen, but it may itself follow from what could not be checked (may_follow_from).",
    ]
    may_follow_from: Annotated[list[PossibleCause], "Inconclusive checks that might explain this cause."]
    layer: Annotated[Layer, "The lowest layer of its findings."]
    findings: Annotated[list[FindingEntry], "The findings that make up the cause."]
    explains: Annotated[Explains, "The extent of its symptoms."]
    symptoms: Annotated[list[SymptomGroup], "Its symptoms by check, most frequent first."]
    remedy: Annotated[str, "What to do; may be empty."]
    quotes: Annotated[list[MessageEntry], "Messages that only the failing hosts log, most relevant first."]
    differences: Annotated[list[DifferenceEntry], "How the hosts differ from their peers. Only set if the findings show just an effect."]
    grouped_by: Annotated[str, "The rule that grouped the findings, such as host, path or server; empty for a single finding."]
    group: Annotated[str, "What the grouped findings share: a rack, a server or a setting; may be empty."]


class AffectedVm(TypedDict):
    """A VM port that a cause affects."""

    name: Annotated[str, "Display name: the VM's name, or else the port's name, address or interface."]
    port: Annotated[str, "UUID of its port."]
    vm_id: Annotated[str | None, "UUID of its VM."]
    vm_name: Annotated[str | None, "The VM's name, as its host knows it."]
    project: Annotated[str | None, "ID of its project."]
    host: Annotated[str, "Inventory name of its host; empty if that is not in the inventory."]
    network: Annotated[str, "The name of its network."]
    floating_ips: Annotated[list[str], "Its floating IPs."]


class AffectedProject(TypedDict):
    """An OpenStack project with affected VMs."""

    id: Annotated[str, "Its ID."]
    name: Annotated[str | None, "Its name, if a compute host knows it."]
    vm_count: Annotated[int, "How many of the VMs it has."]


class LossEntry(TypedDict):
    """VM ports that have lost the same cloud functions."""

    functions: Annotated[list[Function], "The functions that they have lost."]
    ports: Annotated[list[str], "UUIDs of the ports."]


class ImpactEntry(TypedDict):
    """The cloud functions and VMs that a cause affects. The counts are 0 if no ports could be read."""

    functions: Annotated[dict[str, list[str]], "The functions that it breaks, each with the hosts on which it fails."]
    losses: Annotated[list[LossEntry], "All affected ports, grouped by what they have lost."]
    vm_count: Annotated[int, "VMs that have lost a function; for a gateway in use, all with external connectivity."]
    network_count: Annotated[int, "Their networks."]
    floating_ip_count: Annotated[int, "Their floating IPs."]
    hosts: Annotated[list[str], "Their hosts."]
    projects: Annotated[list[AffectedProject], "Their projects, the one with most VMs first."]
    vms: Annotated[list[AffectedVm], "The first 1,000 of their ports."]
    more_ports: Annotated[list[str], "UUIDs of the other ports; affected.csv describes all."]
    only_capacity: Annotated[bool, "It is certain that no VM is affected: only capacity or redundancy is lost."]
    remaining_redundancy: Annotated[list[str], "For each group of servers or gateways that has lost a member, how many are left, in words."]


class NumberedCause(CauseEntry):
    """A root cause with its rank, age, impact and commands."""

    number: Annotated[int, "Its rank, starting at 1. Causes that affect more VMs come first, and then newer ones."]
    is_new: Annotated[bool, "There were earlier runs and it has no open incident, or it has spread since the last run."]
    since: Annotated[str | None, "When its incident began, in ISO 8601; null if it is new."]
    impact: Annotated[ImpactEntry, "What it breaks, and for whom."]
    proof: Annotated[list[str], "Read-only commands that show the fault, ready to paste where the run was started."]
    look_for: Annotated[str, "What the first of these commands shows while the fault lasts; may be empty."]
    confirm: Annotated[list[str], "Commands that show whether it is fixed, ready to paste where the run was started."]


class WarningGroup(TypedDict):
    """The warnings of one check."""

    check: Annotated[str, "ID of the check."]
    layer: Annotated[Layer, "The layer of the check."]
    title: Annotated[str, "A one-line summary."]
    details: Annotated[list[str], "What the title leaves out, such as logs, history and lists of VMs."]
    count: Annotated[int, "Number of findings."]
    hosts: Annotated[list[str], "The affected hosts."]
    remedy: Annotated[str, "What to do; may be empty."]
    findings: Annotated[list[FindingEntry], "The findings in full."]


class UnknownGroup(TypedDict):
    """Checks that could not be evaluated on some hosts for the same reason."""

    reason: Annotated[str, "The reason."]
    checks: Annotated[list[str], "IDs of the checks."]
    hosts: Annotated[list[str], "The hosts; empty for the whole fleet."]
    count: Annotated[int, "Number of findings."]
    unresponsive: Annotated[bool, "Whether the only reason is that these hosts did not respond."]
    missing_fields: Annotated[dict[str, list[str]], "By check ID, the fields that it read and that had no value."]


class Note(TypedDict):
    """Information that is not a fault."""

    check: Annotated[str, "ID of the check."]
    message: Annotated[str, "The text of the note."]
    remedy: Annotated[str, "What to do about it."]


class NotChecked(TypedDict):
    """A reason why the run is incomplete."""

    text: Annotated[str, "What was not checked, and why."]
    hosts: Annotated[list[str], "The affected hosts."]
    fix: Annotated[str, "How to complete the run."]


class FunctionStatus(TypedDict):
    """The state of one cloud function, such as DHCP or external connectivity."""

    name: Annotated[Function, "Tunnels, new connections, external connectivity, DHCP, metadata, making changes, balancers or VPNs."]
    state: Annotated[
        FunctionState,
        "not_tested: all that it needs was checked, but no traffic showed it or another check lacks evidence; "
        "degraded: a cause loses a small share of its packets, or some load balancers or VPNs lose connections; "
        "left_out: by the run's layers, checks or hosts.",
    ]
    detail: Annotated[str, "The evidence that it works, the causes that break it, or why neither is known."]
    fix: Annotated[str, "How to find out whether it works; empty if that is known."]
    hosts: Annotated[list[str], "Where it was seen working, is broken or is unknown."]
    host_count: Annotated[int, "Hosts of this run that provide it."]
    causes: Annotated[list[int], "The numbers of the causes that break it."]
    required: Annotated[bool, "midonet_require names it."]


class Verdict(TypedDict):
    """The overall result, which determines the exit code."""

    outcome: Annotated[
        DiagnosisOutcome,
        "faults: some were found; incomplete: none was found, but a host did not respond, or a function is unknown or "
        "required and not seen working, or an internal error occurred; "
        "degraded: none was found, but a load balancer or VPN loses connections; "
        "partial: none was found, but the run covered less than the whole cloud (coverage.scope); "
        "unexplained: nothing measured has failed, but messages of unknown effect keep coming; healthy: none of these.",
    ]
    source: Annotated[EvidenceSource, "live: the hosts gave the evidence; replay: some or all of it came from another record."]
    tested_pairs: Annotated[int, "Pairs of hosts between which the connectivity test sent real packets."]
    scope: Annotated[str, "What the run left out on purpose, in words; empty when it looked at everything."]
    not_checked: Annotated[list[NotChecked], "Why the run is incomplete."]
    worst: Annotated[Status, "The worst status among the findings that are not waived."]
    threshold: Annotated[Threshold, "The lowest status that makes a run end with exit code 2."]
    exceeded: Annotated[bool, "Whether the run ends with exit code 2."]
    tool_failed: Annotated[bool, "Whether an internal error occurred, which gives exit code 4."]


class OutOfServiceEntry(TypedDict):
    """The hosts in maintenance, or the hosts that are waived as a whole."""

    text: Annotated[str, "One line about them."]
    hosts: Annotated[list[str], "Their inventory names."]
    suppressed: Annotated[list[str], "The hosts whose findings are all suppressed, even if they do not respond."]


class NextStep(TypedDict):
    """A suggested next step."""

    why: Annotated[str, "The purpose of the step."]
    action: Annotated[str, "The command, or what to do."]


class EarlierFinding(TypedDict):
    """A root finding of an earlier run."""

    check: Annotated[str, "ID of the check."]
    subject: Annotated[SubjectEntry, "The subject of the finding."]


class EarlierCause(TypedDict):
    """The cause of an open incident that this run does not name."""

    incident: Annotated[str, "ID of the incident."]
    title: Annotated[str, "Its title in the last run that named it."]
    findings: Annotated[list[EarlierFinding], "Its root findings that no earlier run saw fixed."]
    hosts: Annotated[list[str], "The hosts that are needed to check it again."]
    watch_s: Annotated[int, "Seconds for which it must be watched; 0 unless it is intermittent."]
    last_seen: Annotated[str, "When the last run that found it ended, in ISO 8601."]
    outcome: Annotated[
        FixOutcome,
        "unchecked; replaced: by a new loss; improved: a warning; passed_once: intermittent, and one run did not see it. These keep "
        "the incident open. suppressed: by a waiver, maintenance or a threshold; unseen: intermittent, and a watch or two runs did not "
        "see it; fixed; gone: its subject was removed.",
    ]
    reason: Annotated[str, "Why it does not count as fixed; empty if it does."]


class _WithOwnChecks(TypedDict, total=False):
    own_checks: Annotated[
        dict[str, dict[str, Any]], "The `label`, `proof` and other report keys of your own checks, by ID; absent if they have none."
    ]


class _WithEarlierCauses(TypedDict, total=False):
    earlier_causes: Annotated[list[EarlierCause], "What became of earlier causes; absent if there were none, or if all remain."]


class Selection(TypedDict):
    """The checks that midonet_checks selects."""

    checks: Annotated[list[str], "The IDs of the selected checks."]
    without_result: Annotated[list[str], "The selected checks that applied nowhere or could not run."]


class _WithSelection(TypedDict, total=False):
    selection: Annotated[Selection, "Present only in a run with midonet_checks."]


ExpectationState = Literal["met", "broken", "waived", "unknown", "left_out"]


class ExpectationEntry(TypedDict):
    """The result of one entry of midonet_expectations. It was simulated, and is no evidence that packets passed."""

    name: Annotated[str, "Its name in the file."]
    state: Annotated[ExpectationState, "unknown makes the run incomplete; left_out: the run's layers or checks exclude it."]
    message: Annotated[str, "What was simulated, or what breaks it, or why it is unknown."]
    remedy: Annotated[str, "What to do about it."]
    ipv4_only: Annotated[bool, "One of its ends has IPv6, which was not simulated."]


class _WithExpectations(TypedDict, total=False):
    expectations: Annotated[list[ExpectationEntry], "In the order of the file; present only in a run with midonet_expectations."]


class Diagnosis(_WithOwnChecks, _WithEarlierCauses, _WithSelection, _WithExpectations):
    """What is wrong in the fleet and why, what could not be checked, and how much was seen.

    Everything but `times` is the same each time the same record is analysed.
    """

    format: Annotated[int, "Version of this format."]
    tool: Annotated[Tool, "The tool that wrote the diagnosis."]
    kind: Annotated[str, "The playbook of the run: troubleshoot, smoke, …"]
    timeline: Annotated[list[TimelineRow], "The outages during a watch; empty without one."]
    changes: Annotated[list[RecentChange], "The last hour's changes in NSDB: those from the log first, then those through the API."]
    changes_source: Annotated[str, "A sentence on how far back ZooKeeper's log covers the changes; empty if it was not read."]
    times: Annotated[Times, "When the run took place. Runs with the same findings differ only here."]
    coverage: Annotated[Coverage, "What the run was asked to check, and how much of that it could."]
    counts: Annotated[Counts, "Finding counts."]
    assertions: Annotated[dict[str, str], "The assertion of each check, by ID."]
    causes: Annotated[list[NumberedCause], "The root causes, most important first."]
    unconfirmed: Annotated[
        list[FindingEntry], "Failures that are not causes by themselves: a host that merely did not respond, old log lines."
    ]
    warnings: Annotated[list[WarningGroup], "Warnings by check, except those that a cause explains."]
    unexplained: Annotated[list[UnexplainedMessage], "Log messages that keep coming and belong to no cause."]
    waived: Annotated[list[FindingEntry], "Waived findings."]
    waived_causes: Annotated[list[CauseEntry], "Waived causes and their symptoms. They do not affect the verdict."]
    unknown: Annotated[list[UnknownGroup], "What could not be checked, by reason."]
    notes: Annotated[list[Note], "Information about the whole fleet that is not a fault."]
    vms: Annotated[dict[VmState, int], "Ports of VMs by state: fine, not_tested, transitional, not_running, affected, waived and unknown."]
    affected_vm_count: Annotated[int, "VMs that have lost a function. Each counts once, whatever the number of its ports and causes."]
    out_of_service: Annotated[list[OutOfServiceEntry], "The hosts that are in maintenance, and those that are waived as a whole."]
    ignored_waivers: Annotated[list[Note], "The waivers that match a finding and do not apply, with the reason."]
    history: Annotated[list[str], "Lines about what became of the causes of earlier runs."]
    tunnel_zones: Annotated[list[str], "UUIDs of the tunnel zones."]
    provisional: Annotated[list[FindingEntry], "Findings about VMs in a transitional state, and those that were not confirmed."]
    crashed: Annotated[list[FindingEntry], "The findings of checks that crashed."]
    tool_errors: Annotated[list[str], "Internal errors, one line each. If there are any, the diagnosis is incomplete."]
    functions: Annotated[list[FunctionStatus], "What works, what is broken, and what is unknown."]
    verdict: Annotated[Verdict, "The overall result, which determines the exit code."]
    next: Annotated[list[NextStep], "Suggested next steps."]


class ConnectionEnd(TypedDict):
    """A source or destination of changed connections."""

    name: Annotated[str, "The name of a VM's port or else its address, a router, or networks."]
    id: Annotated[str, "UUID of the port or router; empty for networks."]
    addresses: Annotated[list[str], "Addresses, networks in CIDR notation, or all. For a destination, the targeted ones."]
    excepted: Annotated[list[str], "The parts of those networks for which it does not hold."]


class ConnectionDestination(ConnectionEnd):
    """A destination of changed connections, with its services."""

    services: Annotated[list[str], "The changed services that concern this destination."]


class ConnectionBlock(TypedDict):
    """A part of the changed connections, as a row of a report's table."""

    sources: list[str]
    destinations: Annotated[list[str], "Names, with the address unless that is the VM's only fixed one."]
    services: list[str]
    uniform: Annotated[bool, "It holds for each source, each destination but itself, and each service. Otherwise for some of each."]


class ConnectionChange(TypedDict):
    """Connections that changed in the same way between two records."""

    kind: Annotated[
        Literal["lost", "opened", "gained", "unknown"], "opened: gained from external hosts; unknown: it can no longer be simulated."
    ]
    text: Annotated[str, "The change in one sentence."]
    sources: list[ConnectionEnd]
    destinations: list[ConnectionDestination]
    services: Annotated[list[str], "Such as icmp, tcp/22 or udp/5000-5100. Fragments and ICMP's types only if nothing else changed."]
    uniform: Annotated[bool, "It holds for each source, each destination but itself, and each service. Otherwise for some of each."]
    blocks: Annotated[list[ConnectionBlock], "The connections in parts that are uniform where possible, largest first."]
    on_some_paths: Annotated[bool, "They pass in both records, but in one only by some uplinks, routes or pool members."]
    reason: Annotated[str, "What changed, or else what stops the connection on the side where it does not work."]
    object: Annotated[str, "UUID of the object that changed; empty if none was found."]
    by_neutron: Annotated[bool, "Neutron's objects changed accordingly."]
    example: Annotated[str, "One of the connections; empty for a failed host."]
    command: Annotated[str, "The trace of that example; empty for IPv6."]
    waiver: Waiver | None
    accepted: Annotated[bool, "It does not count, because of midonet_accept_neutron_changes."]
    events: Annotated[list[RecentChange], "With midonet_since: the transaction that did it, or the last few to write that object."]


class ConnectionChanges(TypedDict):
    """The changes in simulated connectivity between two records."""

    not_compared: Annotated[str, "Why connections were not compared; empty if they were."]
    gaps: Annotated[list[str], "What should have been compared and was not, such as a missing or cut topology."]
    changes: Annotated[list[ConnectionChange], "Lost ones first."]
    added_vms: Annotated[list[str], "VMs that run only in the later record. Only external access to them counts as a change."]
    removed_vms: Annotated[list[str], "VMs that run only in the earlier record. Those of a failed host are among the changes."]
    is_bounded: Annotated[bool, "Only the connections that a changed object can affect were followed; the others are the same in both."]
    not_simulated: Annotated[int, "Senders (VMs, external hosts) with followed connections that one record or both cannot simulate."]
    unaddressed: Annotated[int, "Running VMs that are left out as senders, because the topology has no IPv4 address for them."]
    has_regression: Annotated[bool, "A change other than gained is neither waived nor accepted."]
    from_log: Annotated[str, "With midonet_since: that hosts were not compared, and how far back ZooKeeper's files reach."]
