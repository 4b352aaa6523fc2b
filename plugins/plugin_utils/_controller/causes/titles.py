# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Titles and remedies of causes."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence

from ..check_files import ByCheck
from ..check_files.definition import OutageTexts, Traits
from ..host_access import REFUSALS
from ..model import Finding
from ..texts import catalogue, t
from ..texts.clauses import mentions, split_details, without_names
from .groups import FindingGroup, group_by, hosts_of, pairs_of

# The number of names in a title before the rest are counted.
_MAX_NAMES = 4

_Observers = Mapping[str, Mapping[str, Iterable[str]]]  # check that needs confirmation → host → the hosts that cannot reach it


def description(group: FindingGroup, traits: ByCheck[Traits], observers: _Observers) -> str:
    """A statement about the whole group. If that quotes the first finding, that finding's details follow."""
    statement = _statement(group, traits, observers)
    quoted, *details = split_details(group.findings[0].message.rstrip("."))
    return "; ".join([statement, *details]) if quoted in statement else statement


def _statement_of(finding: Finding) -> str:
    return split_details(finding.message.rstrip("."))[0]


def _statement(group: FindingGroup, traits: ByCheck[Traits], observers: _Observers) -> str:
    """Worded for the rule that made the group (grouping.py). "" is a single root, "set" a failed group of servers."""
    first = group.findings[0]
    message = _statement_of(first)
    other_messages = len({finding.message for finding in group.findings}) - 1
    match group.rule:
        case "" if rule := traits[first.check].needs_confirmation:
            witnesses = sorted(observers.get(first.check, {}).get(first.subject.host, ()))
            if first.values.get("problem") in REFUSALS:
                return t("title.up_but_cut_off", host=first.subject.host, witnesses=listed(witnesses))
            return rule.title.format(host=first.subject.host, witnesses=listed(witnesses))
        case "":
            return _with_host(first)
        case "set" if wording := traits[group.shared].outage:
            return _title_of_set(group, wording)
        case "suspect":
            return t("title.more", title=_with_host(first), n=len(group.findings) - 1)
        case "all" | "datum" | "isolated" | "multipath" | "partition":
            return _title_of_pattern(group)
        case "server":
            return t("title.server", server=group.shared, clients=listed(sorted(hosts_of(group.findings))), message=message)
        case "path":
            return _path_sentence("path_title", group) or t("title.more", title=f"{group.shared}: {message}", n=other_messages)
        case "host":
            return _title_of_host(group, other_messages)
        case "fleet":
            example = t("title.more", title=message, n=other_messages)
            return t("title.fleet", share=group.shared, hosts=listed(group.hosts), message=example)
        case "object" | "message":
            return _title_of_object(group, message)
        case _:
            return t("title.more", title=f"{_hosts_and_shared(group)}: {message}", n=other_messages)


def _title_of_object(group: FindingGroup, message: str) -> str:
    """The title of an object, or of log messages, that several hosts have in common."""
    if group.rule == "message":
        other_names = len({finding.subject.name for finding in group.findings}) - 1
        return t("title.more", title=f"{listed(group.hosts)}: {message}", n=other_names)
    if all(mentions(message, host) for host in group.hosts):
        return message
    return f"{_hosts_and_shared(group)}: {message}"


def _title_of_pattern(group: FindingGroup) -> str:
    """The text title.<rule> for the rule that grouped the findings. Most of these texts quote the first finding."""
    pairs = pairs_of(finding for finding in group.findings if finding.subject.peer)
    counts = {"hosts": len(group.hosts), "pairs": len(pairs), "n": len(group.findings) - 1}
    return t(f"title.{group.rule}", shared=group.shared, example=_with_host(group.findings[0]), **counts)


def _title_of_host(group: FindingGroup, other_messages: int) -> str:
    example = _with_host(group.findings[0], group.shared)
    pairs = [(finding.subject.host, finding.subject.peer) for finding in group.findings if finding.subject.kind == "pair"]
    far_ends = set().union(*pairs) - {group.shared}
    hides_the_common_end = len(far_ends) > 1 and not example.startswith(group.shared)
    if hides_the_common_end:
        return t("title.common_end", host=group.shared, n=len(far_ends), example=example)
    if other_messages:
        names = _other_names(group.findings)
        if names:
            return t("title.also", title=example, names=names)
    return t("title.more", title=example, n=other_messages)


def _hosts_and_shared(group: FindingGroup) -> str:
    """The hosts and what they have in common, such as "a and b (rack1)"."""
    hosts = listed(group.hosts)
    if group.shared in ("", hosts):
        return hosts
    return f"{hosts} ({group.shared})"


def remedy(group: FindingGroup, traits: ByCheck[Traits]) -> str:
    """The cause's remedies. Those that differ only in names are merged, and several are prefixed with their hosts."""
    if group.rule in ("isolated", "multipath", "partition"):
        return t(f"title.fix_{group.rule}", shared=group.shared)
    if group.rule == "datum":
        first = group.findings[0]
        return t("title.fix_datum", datum=group.shared, place=traits[first.check].configured_in, fix=first.remedy)
    if group.rule == "path":  # one pair is enough to find the fault
        return _path_sentence("path_fix", group) or group.findings[0].remedy
    with_remedy = (finding for finding in group.findings if finding.remedy)
    by_remedy = group_by(with_remedy, lambda finding: _without_names(finding, finding.remedy))
    is_one_of_several = len(by_remedy) > 1
    sentences = [_shared_remedy(findings, is_one_of_several) for findings in list(by_remedy.values())[:_MAX_NAMES]]
    if len(by_remedy) > _MAX_NAMES:
        sentences.append(t("title.fix_more", n=len(by_remedy) - _MAX_NAMES))
    return " ".join(sentences)


def _path_sentence(section: str, group: FindingGroup) -> str:
    """The check's text for a failed path from a section of en.yml (path_title or path_fix). Empty if it has none, or only warns."""
    first = group.findings[0]
    if first.status != "fail" or first.check not in catalogue()[section]:
        return ""
    sizes = {name: str(first.values.get(name) or "") for name in ("path_mtu", "full_size_bytes")}
    return t(f"{section}.{first.check}", where=group.shared, n=len(pairs_of(group.findings)), **sizes)


def _shared_remedy(findings: Sequence[Finding], is_one_of_several: bool) -> str:
    """The first finding's remedy, followed by the other hosts or names it applies to."""
    first = findings[0]
    text = first.remedy.rstrip()
    if is_one_of_several or len(findings) > 1:
        text = re.sub(r"(?<=[\w`)])$", ".", text)  # another sentence may follow
    hosts = sorted(hosts_of(findings) - {""})
    unmentioned = [host for host in hosts if not mentions(text, host)]
    if all(finding.remedy == first.remedy for finding in findings):
        where = listed(unmentioned) if is_one_of_several else ""
        return t("title.fix_on", hosts=where, fix=text)
    others = [host for host in unmentioned if host != first.subject.host]
    if len(hosts) > 1 and not others:  # "Change it on either a or b" already covers b
        return text
    rest = {"hosts": listed(others), "commands": _other_commands(findings), "names": _other_names(findings), "n": len(findings) - 1}
    return t("title.fix_likewise", fix=text, **rest)


def _other_commands(findings: Sequence[Finding]) -> str:
    """The commands of all remedies but the first, if they are few and each has just one. Several may be alternatives."""
    by_remedy = [re.findall("`[^`]+`", finding.remedy) for finding in findings]
    if len(findings) > _MAX_NAMES or any(len(commands) != 1 for commands in by_remedy):
        return ""
    _first, *others = dict.fromkeys(commands[0] for commands in by_remedy)
    return listed(others)


def _other_names(findings: Sequence[Finding]) -> str:
    """The names of all subjects but the first, if they are few and their messages differ only in names."""
    names = list(dict.fromkeys(finding.subject.name for finding in findings))
    if not all(names) or len(names) > _MAX_NAMES:
        return ""
    messages = {_without_names(finding, finding.message) for finding in findings}
    return listed(names[1:]) if len(messages) == 1 else ""


def _without_names(finding: Finding, text: str) -> str:
    """`text` without the names of the finding's subject."""
    subject = finding.subject
    names = {subject.host, subject.peer, subject.name, subject.key}
    others = finding.values.get("others")
    if isinstance(others, list):
        names.update(name for name in others if isinstance(name, str))
    return without_names(text, names)


def listed(names: Sequence[str]) -> str:
    """ "a", "a and b", "a, b and c", "a, b, c, d and 5 more"."""
    if len(names) > _MAX_NAMES + 1:
        return t("title.names", names=", ".join(names[:_MAX_NAMES]), n=len(names) - _MAX_NAMES)
    if len(names) > 1:
        return t("word.and", first=", ".join(names[:-1]), last=names[-1])
    return "".join(names)


def _with_host(finding: Finding, host: str = "") -> str:
    """A finding's message, prefixed with its host unless it already names it."""
    subject = finding.subject
    message = _statement_of(finding)
    where = host or subject.host
    if not where or mentions(message, where):
        return message
    is_pair = not host and subject.peer not in ("", where)
    if is_pair and not mentions(message, subject.peer):
        return t("title.pair", host=where, peer=subject.peer, message=message)
    return f"{where}: {message}"


def _title_of_set(group: FindingGroup, wording: OutageTexts) -> str:
    example = _with_host(group.findings[0])
    if len(group.findings) == 1:
        return example
    if not group.hosts:
        return t("title.more", title=f"{wording.title}: {example}", n=len(group.findings) - 1)
    predicate = wording.member if len(group.hosts) == 1 else wording.members
    return f"{wording.title}: {listed(group.hosts)} {predicate}"
