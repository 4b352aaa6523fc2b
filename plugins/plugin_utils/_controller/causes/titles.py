# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compose the title and the remedy of a cause from its group of root findings."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence

from ..check_files import ByCheck
from ..check_files.definition import OutageTexts, Traits
from ..grouping import group_by
from ..host_access import REFUSALS
from ..model import Finding
from ..texts import and_more, sentence
from ..texts.clauses import mentions, split_details, without_names
from .groups import FindingGroup, hosts_of, pairs_of

# The number of names in a title before the rest are counted.
_MAX_NAMES = 4
_MAX_REPAIRS = 8

_Witnesses = Mapping[str, Mapping[str, Iterable[str]]]  # check that needs confirmation → host → the hosts that cannot reach it


def description(group: FindingGroup, traits: ByCheck[Traits], witnesses_by_check: _Witnesses) -> str:
    """Return the description of a cause: a title for the whole group, plus the first finding's details if the title quotes it.

    Args:
        witnesses_by_check: For each check that needs confirmation, {unresponsive host: hosts that cannot reach it}.
    """
    if group.grouped_by == "rack" and (rack_texts := traits[group.findings[0].check].in_whole_rack):
        return rack_texts.title.format(rack=group.in_common, n=len(group.hosts))
    if group.grouped_by == "decision":
        return _description_of_expectations(group)
    statement = _title(group, traits, witnesses_by_check)
    quoted, *details = split_details(group.findings[0].message.rstrip("."))
    return "; ".join([statement, *details]) if quoted in statement else statement


def _description_of_expectations(group: FindingGroup) -> str:
    """Describe the expectations that one rule or setting breaks, with the first one's example."""
    values = group.findings[0].values
    names = join_names([f'"{finding.subject.name}"' for finding in group.findings])
    title = f"{len(group.findings):,} expectations failed (simulated) at {group.in_common}"
    return "; ".join(filter(None, (title, f"they are {names}", f"for example, {values['text']}", values.get("changed"))))


def _message_without_details(finding: Finding) -> str:
    """Return the main statement of a finding's message, without the details that follow it or a final full stop."""
    return split_details(finding.message.rstrip("."))[0]


def _title(group: FindingGroup, traits: ByCheck[Traits], witnesses_by_check: _Witnesses) -> str:
    """Return the title of a cause, worded according to the rule that grouped its findings (see grouping.py).

    A host that refused the controller access is evidently up, so its title says that it is cut off.

    Args:
        witnesses_by_check: For each check that needs confirmation, {unresponsive host: hosts that cannot reach it}.
    """
    first = group.findings[0]
    message = _message_without_details(first)
    other_message_count = len({finding.message for finding in group.findings}) - 1
    match group.grouped_by:
        case "" if confirmation := traits[first.check].needs_confirmation:  # a single finding
            witnesses = sorted(witnesses_by_check.get(first.check, {}).get(first.subject.host, ()))
            if first.values.get("problem") in REFUSALS:
                return f"{first.subject.host} is up, but {join_names(witnesses)} cannot reach it, and this run has no access to it"
            return confirmation.title.format(host=first.subject.host, witnesses=join_names(witnesses))
        case "":  # a single finding
            return _message_with_host(first)
        case "set" if outage_texts := traits[group.in_common].outage:  # the outage of a set of servers
            return _title_of_outage(group, outage_texts)
        case "suspect":  # one unevaluated check could explain them all
            return and_more(_message_with_host(first), len(group.findings) - 1)
        case "all" | "configured_value" | "isolated" | "multipath" | "partition" | "route":
            return _title_of_pattern(group)
        case "server":
            clients = join_names(sorted(hosts_of(group.findings)))
            return f"{group.in_common} is unreachable from {clients}; {message}"
        case "path":
            return _title_of_path(group) or and_more(f"{group.in_common}: {message}", other_message_count)
        case "host":
            return _title_of_host(group, other_message_count)
        case "fleet":
            example = and_more(message, other_message_count)
            return f"{group.in_common}: {example}; it affects {join_names(group.hosts)}, so look for a common cause or a false alarm"
        case "object" | "message":
            return _title_of_object(group, message)
        case _:
            return and_more(f"{_hosts_and_shared(group)}: {message}", other_message_count)


def _title_of_object(group: FindingGroup, message: str) -> str:
    """Return the title for an object, or for log messages, that several hosts have in common, such as "a and b: <message>".

    For an object, the hosts are omitted if the message already names them all.
    """
    if group.grouped_by == "message":
        other_message_count = len({finding.subject.name for finding in group.findings}) - 1
        title = f"{join_names(group.hosts)}: {message}"
        return and_more(title, other_message_count)
    if all(mentions(message, host) for host in group.hosts):
        return message
    return f"{_hosts_and_shared(group)}: {message}"


def _title_of_pattern(group: FindingGroup) -> str:
    """Return the title of findings that were grouped by which pairs of hosts fail. Most of these titles quote the first finding."""
    shared, example = group.in_common, _message_with_host(group.findings[0])
    match group.grouped_by:
        case "configured_value":
            return f"{shared} fails on all {len(group.hosts):,} hosts that tried it, so suspect it rather than them; {example}"
        case "isolated":
            return f"{shared} is cut off: it reaches no other host, and none reaches it; {example}"
        case "multipath":
            pairs = pairs_of(finding for finding in group.findings if finding.subject.peer)
            return sentence(t"one of several paths {shared} is bad: {len(pairs):host pair} affected, while other traffic passes; {example}")
        case "partition":
            return f"nothing passes {shared}"
        case "route":
            return f"the route {shared} is lost, while both reach other hosts; {example}"
        case _:
            return sentence(t"{shared}; {example} (and {len(group.findings) - 1} more)", t"{shared}; {example}")


def _title_of_host(group: FindingGroup, other_message_count: int) -> str:
    """Return the title for several findings that blame one host (group.in_common), quoting the first as an example.

    If the host fails with several peers but the example does not start with its name, the title begins "between <host> and N other hosts".
    Otherwise it ends with the other subjects' names, or with the number of other distinct messages.
    """
    example = _message_with_host(group.findings[0], group.in_common)
    pairs = [(finding.subject.host, finding.subject.peer) for finding in group.findings if finding.subject.kind == "pair"]
    far_ends = set().union(*pairs) - {group.in_common}
    hides_the_common_end = len(far_ends) > 1 and not example.startswith(group.in_common)
    if hides_the_common_end:
        return f"between {group.in_common} and {len(far_ends):,} other hosts: {example}"
    if other_message_count:
        names = _other_names(group.findings)
        if names:
            return f"{example} (also {names})"
    return and_more(example, other_message_count)


def _hosts_and_shared(group: FindingGroup) -> str:
    """Format a group's hosts and what they have in common, such as "a and b (rack1)"."""
    hosts = join_names(group.hosts)
    if group.in_common in ("", hosts):
        return hosts
    return f"{hosts} ({group.in_common})"


def remedy(group: FindingGroup, traits: ByCheck[Traits]) -> str:
    """Return the remedy text for a cause, or "" if it has none.

    Network faults and a wrong configured value have texts of their own. Otherwise the findings' remedies are listed.
    Remedies that differ only in names are merged, and if several remain, they are prefixed with their hosts.
    """
    if fix := _remedy_for_network(group):
        return fix
    if group.grouped_by == "rack" and (rack_texts := traits[group.findings[0].check].in_whole_rack):
        return rack_texts.remedy.format(rack=group.in_common, n=len(group.hosts))
    is_wrong_configured_value = group.grouped_by == "configured_value"
    if is_wrong_configured_value:
        first = group.findings[0]
        return f"Check first that {group.in_common} is right in {traits[first.check].configured_in}. If it is: {first.remedy}"
    if group.grouped_by == "path":  # one pair is enough to find the fault
        return _remedy_for_path(group) or group.findings[0].remedy
    if group.grouped_by == "decision":
        return _remedy_for_expectations(group.findings)
    with_remedy = (finding for finding in group.findings if finding.remedy)
    by_remedy = group_by(with_remedy, lambda finding: _without_names(finding, finding.remedy))
    is_one_of_several = len(by_remedy) > 1
    sentences = [_shared_remedy(findings, is_one_of_several) for findings in list(by_remedy.values())[:_MAX_NAMES]]
    if len(by_remedy) > _MAX_NAMES:
        sentences.append(f"diagnosis.json lists {len(by_remedy) - _MAX_NAMES:,} more.")
    return " ".join(sentences)


def _remedy_for_expectations(findings: Sequence[Finding]) -> str:
    """Return the first expectation's remedy, after the repairs that only the others need. Repairs that wider ones include are left out."""
    names = {finding.subject.name for finding in findings}
    first, *others = (finding for finding in findings if finding.values["repaired_with"] not in names)
    repairs = dict.fromkeys(repair for finding in others for repair in finding.values["repairs"])
    further = [repair for repair in repairs if repair not in first.values["repairs"]]
    omitted = sentence(t"diagnosis.json has {len(further[_MAX_REPAIRS:]):more step}, with each expectation.", t"")
    return " ".join(filter(None, (*further[:_MAX_REPAIRS], first.remedy, omitted)))


def _remedy_for_network(group: FindingGroup) -> str:
    """Return the remedy for a fault in the network between hosts, or "" if the group shows none."""
    shared = group.in_common
    match group.grouped_by:
        case "isolated":
            return f"Check the switch port of {shared} (VLAN, port security, port channel), then its cable, addresses and firewall."
        case "multipath":
            return (
                f"Look for one bad member of a bond, port channel or ECMP group {shared}: "
                "it has a link, but loses the flows that are hashed to it. Take the members out of service one at a time, and run again."
            )
        case "partition":
            return f"Check the switches, links, routes and firewalls {shared}."
        case "route":
            return f"Look for a missing or discarding route, or a filter, on the routers {shared}."
    return ""


def _title_of_path(group: FindingGroup) -> str:
    """Return the title for a path that loses large packets, or "" for any other group."""
    first, where, pairs = group.findings[0], group.in_common, len(pairs_of(group.findings))
    if first.status != "fail":
        return ""
    if first.check == "underlay.mtu.path":
        path_mtu, full_size_bytes = (str(first.values.get(name) or "") for name in ("path_mtu", "full_size_bytes"))
        return sentence(
            t"traffic {where} is limited to {path_mtu} bytes; tunnels need {full_size_bytes} ({pairs:host pair})",
            t"full-size packets {where} are lost, while small ones get through ({pairs:host pair})",
        )
    return sentence(t"large tunnel packets {where} are lost ({pairs:host pair})") if first.check == "overlay.tunnel.large" else ""


def _remedy_for_path(group: FindingGroup) -> str:
    """Return the remedy for a path that loses large packets, or "" for any other group."""
    first, where = group.findings[0], group.in_common
    match first.check, first.status:
        case "underlay.mtu.path", "fail":
            return f"Raise the MTU on the switches and routers {where} until full-size packets pass."
        case "overlay.tunnel.large", "fail":
            return f"Check the MTU and any size limits for tunnel packets on the switches, routers and firewalls {where}."
    return ""


def _shared_remedy(findings: Sequence[Finding], is_one_of_several: bool) -> str:
    """Merge remedies that differ at most in names into one text, such as "<first remedy>. Do the same on b and c.".

    Args:
        is_one_of_several: Whether the cause has other remedies too. Identical remedies are then prefixed with "On <hosts>:".
    """
    first = findings[0]
    text = first.remedy.rstrip()
    if is_one_of_several or len(findings) > 1:
        text = re.sub(r"(?<=[\w`)])$", ".", text)  # add a missing full stop, because another sentence may follow
    hosts = sorted(hosts_of(findings) - {""})
    unmentioned = [host for host in hosts if not mentions(text, host)]
    if all(finding.remedy == first.remedy for finding in findings):
        where = join_names(unmentioned) if is_one_of_several else ""
        return sentence(t"On {where}: {text}", t"{text}")
    other_hosts = [host for host in unmentioned if host != first.subject.host]
    if len(hosts) > 1 and not other_hosts:  # "Change it on either a or b" already covers b
        return text
    others = len(findings) - 1
    return sentence(
        t"{text} Do the same on {join_names(other_hosts)}.",
        t"{text} Do the same for {others:other}: {_other_commands(findings)}.",
        t"{text} Do the same for {_other_names(findings)}.",
        t"{text} Do the same for {others:other}.",
        t"{text}",
    )


def _other_commands(findings: Sequence[Finding]) -> str:
    """Join the commands (in backticks) of the findings' remedies, except for the first remedy's command.

    The result is empty if there are too many findings, or unless each remedy has exactly one command, since several may be alternatives.
    """
    commands_per_remedy = [re.findall("`[^`]+`", finding.remedy) for finding in findings]
    if len(findings) > _MAX_NAMES or any(len(commands) != 1 for commands in commands_per_remedy):
        return ""
    _first, *others = dict.fromkeys(commands[0] for commands in commands_per_remedy)
    return join_names(others)


def _other_names(findings: Sequence[Finding]) -> str:
    """Join the names of all subjects but the first, such as "eth1 and eth2".

    The result is empty if a subject has no name, if there are too many, or if the messages differ in more than names.
    """
    names = list(dict.fromkeys(finding.subject.name for finding in findings))
    if not all(names) or len(names) > _MAX_NAMES:
        return ""
    messages = {_without_names(finding, finding.message) for finding in findings}
    return join_names(names[1:]) if len(messages) == 1 else ""


def _without_names(finding: Finding, text: str) -> str:
    """Mask the finding's host, peer and object names in a text, so that texts about different subjects can be compared."""
    subject = finding.subject
    names = {subject.host, subject.peer, subject.name, subject.key}
    names.update(str(finding.values[name]) for name in ("server_id", "domain") if finding.values.get(name))  # those of a port's VM
    others = finding.values.get("others")  # further names that the finding lists
    if isinstance(others, list):
        names.update(name for name in others if isinstance(name, str))
    return without_names(text, names)


def join_names(names: Sequence[str]) -> str:
    """Join names for a sentence: "a", "a and b", "a, b and c" or "a, b, c, d and 5 more"."""
    if len(names) > _MAX_NAMES + 1:
        return f"{', '.join(names[:_MAX_NAMES])} and {len(names) - _MAX_NAMES:,} more"
    if len(names) > 1:
        return f"{', '.join(names[:-1])} and {names[-1]}"
    return "".join(names)


def _message_with_host(finding: Finding, host: str = "") -> str:
    """Return a finding's main statement, prefixed with "host: " or "host to peer: " unless it already names the host.

    Args:
        host: A host to name instead of the finding's own host and peer.
    """
    subject = finding.subject
    message = _message_without_details(finding)
    where = host or subject.host
    if not where or mentions(message, where):
        return message
    is_pair = not host and subject.peer not in ("", where)
    if is_pair and not mentions(message, subject.peer):
        return f"{where} to {subject.peer}: {message}"
    return f"{where}: {message}"


def _title_of_outage(group: FindingGroup, outage_texts: OutageTexts) -> str:
    """Return the title for the outage of a set of servers, such as a lost quorum, naming the members that failed.

    A single finding is quoted as it is. If the faults are not on any member, the first finding is quoted as an example.
    """
    example = _message_with_host(group.findings[0])
    if len(group.findings) == 1:
        return example
    if not group.hosts:
        title = f"{outage_texts.title}: {example}"
        return and_more(title, len(group.findings) - 1)
    predicate = outage_texts.member if len(group.hosts) == 1 else outage_texts.members
    return f"{outage_texts.title}: {join_names(group.hosts)} {predicate}"
