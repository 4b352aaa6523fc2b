# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Titles and remedies of causes. PRIVATE to the collection."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence

from ..model import Finding
from ..texts import catalogue, t
from .edges import Rules
from .grouping import FindingGroup

# The number of names in a title before the rest are counted.
NAMES = 4


def title(one: FindingGroup, rules: Rules, seen: Mapping[str, Mapping[str, Iterable[str]]]) -> str:
    """One sentence for an operator.

    seen  check that is a gate → host → the hosts that cannot reach it
    """
    first = one.findings[0]
    message = first.message.rstrip(".")
    more = len({finding.message for finding in one.findings}) - 1
    if one.rule == "set":
        return _title_of_set(one, rules)
    if first.check in rules.gates and not one.rule:
        witnesses = sorted(seen.get(first.check, {}).get(first.subject.host, ()))
        return rules.gates[first.check].title.format(host=first.subject.host, witnesses=listed(witnesses))
    if one.rule == "":
        return placed(first)
    if one.rule == "suspect":
        return t("title.more", title=placed(first), n=len(one.findings) - 1)
    if one.rule == "partition":
        return t("title.partition", where=one.group)
    if one.rule == "server":
        return t("title.server", server=one.group, clients=_clients(one), message=message)
    if one.rule == "path":
        return _of_path("path_title", one) or t("title.more", title=f"{one.group}: {message}", n=more)
    if one.rule == "host":
        if more and (names := _other_names(one.findings)):
            return t("title.also", title=placed(first, one.group), names=names)
        return t("title.more", title=placed(first, one.group), n=more)
    if one.rule == "fleet":
        return t("title.fleet", share=one.group, hosts=listed(one.hosts), message=t("title.more", title=message, n=more))
    if one.rule == "object" and all(mentions(message, host) for host in one.hosts):
        return message
    shared = f" ({one.group})" if one.group not in ("", listed(one.hosts)) else ""
    return t("title.more", title=f"{listed(one.hosts)}{shared}: {message}", n=0 if one.rule == "object" else more)


def remedy(one: FindingGroup) -> str:
    """The cause's remedies. Those that differ only in names are merged, and several are prefixed with their hosts."""
    if one.rule == "partition":
        return t("title.fix_partition", where=one.group)
    if one.rule == "path":  # one pair is enough to find the fault
        return _of_path("path_fix", one) or one.findings[0].remedy
    alike: dict[str, list[Finding]] = {}
    for finding in one.findings:
        if finding.remedy:
            alike.setdefault(_without_names(finding, finding.remedy), []).append(finding)
    several = len(alike) > 1
    parts = [_remedy(same, several) for same in list(alike.values())[:NAMES]]
    if len(alike) > NAMES:
        parts.append(t("title.fix_more", n=len(alike) - NAMES))
    return " ".join(parts)


def _of_path(section: str, one: FindingGroup) -> str:
    """The sentence for a failure of a whole path, if its check has one."""
    first = one.findings[0]
    if first.status != "fail" or first.check not in catalogue()[section]:
        return ""
    sizes = {name: str(first.values.get(name) or "") for name in ("path_mtu", "full_size_bytes")}
    pairs = {frozenset((finding.subject.host, finding.subject.peer)) for finding in one.findings}
    return t(f"{section}.{first.check}", where=one.group, n=len(pairs), **sizes)


def _remedy(same: Sequence[Finding], several: bool) -> str:
    """The first finding's remedy, followed by the other hosts or names it applies to."""
    first = same[0]
    texts = {finding.remedy for finding in same}
    text = re.sub(r"(?<=[\w`)])$", ".", first.remedy.rstrip()) if several or len(same) > 1 else first.remedy.rstrip()
    hosts = sorted({finding.subject.host for finding in same} - {""})
    if len(texts) > 1:
        others = [host for host in hosts if host != first.subject.host and not mentions(text, host)]
        if len(hosts) > 1 and not others:  # "Change it on either a or b" already covers b
            return text
        return t("title.fix_likewise", fix=text, hosts=listed(others), names=_other_names(same), n=len(same) - 1)
    where = listed([host for host in hosts if not mentions(text, host)])
    return t("title.fix_on", hosts=where if several else "", fix=text)


def _other_names(findings: Sequence[Finding]) -> str:
    """The names of all subjects but the first, if they are few and their messages differ only in names."""
    names = list(dict.fromkeys(one.subject.name for one in findings))
    alike = len({_without_names(one, one.message) for one in findings}) == 1
    return listed(names[1:]) if alike and all(names) and len(names) <= NAMES else ""


def _without_names(finding: Finding, text: str) -> str:
    """`text` without the names of the finding's subject."""
    subject = finding.subject
    others = finding.values.get("others")
    names = {subject.host, subject.peer, subject.name, subject.key, *(others if isinstance(others, list) else ())}
    for own in sorted((name for name in names if isinstance(name, str) and name), key=lambda name: (-len(name), name)):
        text = re.sub(rf"(?<![\w.-]){re.escape(own)}(?![\w-]|\.\w)", "…", text)
    return text


def listed(names: Sequence[str]) -> str:
    """ "a", "a and b", "a, b and c", "a, b, c, d and 5 more"."""
    shown = list(names[:NAMES]) if len(names) > NAMES + 1 else list(names)
    if len(names) > len(shown):
        return t("title.names", names=", ".join(shown), n=len(names) - len(shown))
    return t("word.and", first=", ".join(shown[:-1]), last=shown[-1]) if len(shown) > 1 else "".join(shown)


def mentions(text: str, word: str) -> bool:
    """Whether `text` contains `word` as a whole word (compute10 does not contain compute1)."""
    return re.search(rf"(?<![\w.-]){re.escape(word)}(?![\w-]|\.\w)", text) is not None


def placed(finding: Finding, host: str = "") -> str:
    """A finding's message, prefixed with its host unless it already names it."""
    subject, message = finding.subject, finding.message.rstrip(".")
    where = host or subject.host
    if not where or mentions(message, where):
        return message
    if subject.peer not in ("", where) and not host and not mentions(message, subject.peer):
        return t("title.pair", host=where, peer=subject.peer, message=message)
    return f"{where}: {message}"


def _title_of_set(one: FindingGroup, rules: Rules) -> str:
    of = rules.sets[one.group]
    if len(one.findings) == 1:
        return placed(one.findings[0])
    if not one.hosts:
        return t("title.more", title=f"{of.title}: {placed(one.findings[0])}", n=len(one.findings) - 1)
    return f"{of.title}: {listed(one.hosts)} {of.member if len(one.hosts) == 1 else of.members}"


def _clients(one: FindingGroup) -> str:
    return listed(sorted({finding.subject.host for finding in one.findings}))
