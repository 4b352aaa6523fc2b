# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The fast way to evaluate checks: a finding for each subject that did not pass, and only a short row for the rest.

99 of 100 subjects pass. Each check is therefore translated into one Python function that settles the plain cases. Whenever a value is
null or a condition holds, it leaves the subject to evaluate.py, which is the reference. PRIVATE to the collection.
"""

from __future__ import annotations

import ast
import datetime
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache, lru_cache
from itertools import count, repeat
from sys import intern
from typing import Any, NamedTuple

from ..model import QUIET, Finding, Quiet, QuietRow, Status, Subject
from ..packed import LARGE_FLEET, PackedList, chunks, from_columns, to_columns
from .check import Check
from .evaluate import Context, Facts, Places, aside, evaluated, subjects_of, with_waivers
from .waivers import WaiverRule

# (entries, names around them, thresholds, where to add a row for each quiet one) → the entries that are left for the evaluator
_Sorter = Callable[[Sequence[Facts], Mapping[str, Any], Mapping[str, Any], Callable[[QuietRow], None]], list[Facts]]

_IN_FULL = 100  # findings per check. No report shows the evidence of further unknown ones.
_AROUND = ("fleet", "facts", "host")
_SIGNS = {ast.Eq: "==", ast.NotEq: "!=", ast.Lt: "<", ast.LtE: "<=", ast.Gt: ">", ast.GtE: ">=", ast.In: "in", ast.NotIn: "not in"}
_SIGNS_OF_NUMBERS = {ast.Add: "+", ast.Sub: "-", ast.Mult: "*", ast.Div: "/"}


class Wanted(NamedTuple):
    """What to report of quiet subjects. roles: by host, to count them by; values: by check ID, the values to keep."""

    roles: Mapping[str, str]
    values: Callable[[str], frozenset[str]]


def judged_in_short(
    checks: Sequence[Check],
    hosts: Sequence[Facts],
    lists: Iterable[tuple[str, Any, Facts]],
    limits: Mapping[str, Any],
    waivers: Sequence[WaiverRule],
    today: datetime.date,
    wanted: Wanted,
) -> Iterator[Finding | Quiet]:
    """Like judged(), but for each check it yields the findings that are not quiet, and after them one Quiet.

    lists  the facts of the fleet as (name, value, about). Each is read once and then dropped, unless other checks refer to it.
    """
    by_source: dict[tuple[str, ...], list[_Evaluation]] = {}
    seen: dict[str, set[str]] = {check.role: set() for check in checks}
    for check in checks:
        by_source.setdefault(check.subjects[:2], []).append(_Evaluation(check, {**check.limits, **limits}, wanted, seen[check.role]))
    referred_to = {name for check in checks for name in check.lists}
    fleet: dict[str, Any] = {"about": {}}

    def findings() -> Iterator[Finding | Quiet]:
        for name, value, about in lists:
            fleet["about"][name] = about
            if name not in referred_to and ("fleet", name) not in by_source:
                continue
            is_long = isinstance(value, (list, Iterator, PackedList))
            if name in referred_to or not is_long or any(one.check.lists - fleet.keys() for one in by_source["fleet", name]):
                fleet[name] = list(value) if is_long else value
            else:
                yield from _of_fleet(by_source.pop(("fleet", name)), ({**fleet, name: chunk} for chunk in chunks(value)))
        rest = [one for some in by_source.values() for one in some]
        yield from _of_fleet([one for one in rest if one.check.of_fleet], [fleet])
        yield from _of_hosts([one for one in rest if not one.check.of_fleet], hosts, fleet)

    return with_waivers(findings(), waivers, today)


def _of_fleet(evaluations: Sequence[_Evaluation], pieces: Iterable[Facts]) -> Iterator[Finding | Quiet]:
    for fleet in pieces:
        places: Places = {}
        for one in evaluations:
            context = Context(one.check, None, fleet, one.limits, places)
            yield from one.judge(context, context.around)
            one.flush()
    for one in evaluations:
        one.end_of("")
        yield one.result()


def _of_hosts(evaluations: Sequence[_Evaluation], hosts: Sequence[Facts], fleet: Facts) -> Iterator[Finding | Quiet]:
    @cache
    def applying(*groups: str) -> list[_Evaluation]:
        return [one for one in evaluations if not one.groups or not one.groups.isdisjoint(groups)]

    for start in range(0, len(hosts), 100):
        for facts in hosts[start : start + 100]:
            host = facts["host"] or {}
            around = {"fleet": fleet, "facts": facts, "host": host.get("name", "")}
            places: Places = {}
            for one in applying(*host.get("groups") or ()):
                if not one.settles(facts, around):
                    yield from one.judge(Context(one.check, facts, fleet, one.limits, places), around)
                    one.end_of(around["host"])
        for one in evaluations:
            one.flush()
    yield from (one.result() for one in evaluations)


class _Evaluation:
    """One check, and its quiet subjects so far. hosts: where to note their hosts; shared by the checks of a role."""

    def __init__(self, check: Check, limits: Mapping[str, Any], wanted: Wanted, hosts: set[str]) -> None:
        self.check, self.limits, self.groups = check, limits, frozenset(check.groups)
        self._roles, self._values = wanted.roles, wanted.values(check.id)
        said = (check.where, check.skip_when, check.naming.name, check.naming.peer, check.naming.key, *dict(check.verdicts).values())
        self._sort = _sorter(tuple(one.text if one else "" for one in said), check.skip_reason, self._values)
        self._inputs = {"reason", *re.findall(r"\w+", " ".join(one.text for one in said if one))}
        self._unknown: tuple[list[Any], Finding] | None = None
        self._new: list[QuietRow] = []
        self._tables: PackedList[list[Any]] = PackedList(compress=len(wanted.roles) > LARGE_FLEET, chunk=2)
        self._counts: Counter[tuple[str, Status, str]] = Counter()
        self._hosts, self._evaluated = hosts, count()
        self._subsystem = check.subjects[1] if len(check.subjects) == 2 and not check.generations else ""
        self._had_subjects = False

    def settles(self, facts: Facts, around: Mapping[str, Any]) -> bool:
        """Take the most common case, if this is one: the subject is a whole subsystem of a host, and it is quiet."""
        entry, before = self._subsystem and facts.get(self._subsystem), len(self._new)
        return isinstance(entry, dict) and not self._sort((entry,), around, self.limits, self._new.append) and len(self._new) > before

    def judge(self, context: Context, around: Mapping[str, Any]) -> list[Finding]:
        """The findings that are not quiet."""
        entries, before = subjects_of(context) or [], len(self._new)
        if isinstance(entries, tuple):
            found = [aside(context, *entries)]
        else:
            # Where a whole host is the entry, names mean something else.
            left = self._sort(entries, around, self.limits, self._new.append) if len(self.check.subjects) > 1 else entries
            found = [finding for entry in left if (finding := self._evaluate(context, entry))]
        if found or len(self._new) > before:
            self._had_subjects = True
        for one in found:
            if one.status in QUIET:
                values = {name: value for name, value in one.values.items() if name in self._values}
                self._new.append((one.status, one.reason, *one.subject[1:], values))
        return found and [one for one in found if one.status not in QUIET]

    def _evaluate(self, context: Context, entry: Facts) -> Finding | None:
        """evaluated(), with a shortcut for a check that is unknown on every host for one reason, such as a stopped API."""
        if next(self._evaluated) < _IN_FULL:
            return evaluated(context, entry)
        inputs, last = list(map(entry.get, self._inputs)), self._unknown
        if last and inputs == last[0]:
            same = last[1]
            subject = Subject(same.subject.kind, entry.get("host") or "", *same.subject[2:])
            return Finding(same.check, subject, "unknown", same.layer, same.message, "", same.reason, same.values)
        found = evaluated(context, entry, brief=True)
        if found and found.status == "unknown" and self.check.of_fleet and "unknown" not in self.check.messages:
            self._unknown = inputs, found
        return found

    def end_of(self, host: str) -> None:
        """All entries of a host, or of the fleet, were judged."""
        if not self._had_subjects:
            self._new.append(("skipped", self.check.none_reason or "there is nothing to check", host, "", "", "", None))
        self._had_subjects = False

    def flush(self) -> None:
        if not self._new:
            return
        table = to_columns(self._new)
        statuses, reasons, hosts = from_columns(table[:4])
        self._counts.update(zip(map(self._roles.get, hosts, repeat("fleet")), statuses, reasons, strict=True))
        if not self._hosts.issuperset(hosts):
            self._hosts.update(map(intern, hosts))
        self._tables.extend([table])
        self._new = []

    def result(self) -> Quiet:
        self.flush()
        return Quiet(self.check.id, self.check.naming.kind, self.check.layer, self._counts, self._hosts, self._tables)


class _Null(Exception):
    """A value that no evidence tells."""


def _known(value: Any) -> Any:
    if value is None:
        raise _Null
    return value


@lru_cache(maxsize=1024)
def _sorter(expressions: tuple[str, ...], skip_reason: str, values: frozenset[str]) -> _Sorter:
    """Compile a check from its expressions: where, skip_when, the subject's name, peer and key, then the verdicts."""
    where, skip_when, name, peer, key, *verdicts = (ast.parse(text, mode="eval").body if text else None for text in expressions)
    scope, naming = _Scope(frozenset(), values), _Scope(frozenset(), frozenset())

    def text(node: ast.expr | None) -> str:
        if isinstance(node, (ast.Name, ast.Attribute)):
            return f"('' if (part := {_path(node, naming, whole=False)}) is None else str(part))"
        return f"str({_written(node, naming)})" if node else "''"

    row = f"(entry if 'host' in entry else around).get('host') or '', {text(name)}, {text(peer)}, {text(key)}, values"
    tests = [
        *([f"if not {_written(where, scope)}: continue"] if where else []),
        *([f"if {_written(skip_when, scope)}: add(('skipped', {skip_reason!r}, {row})); continue"] if skip_when else []),
        f"if {' or '.join(_written(one, scope) for one in verdicts if one) or 'False'}: left.append(entry)",
        f"else: add(('pass', '', {row}))",
    ]
    source = "\n".join(
        [
            "def sort(entries, around, limits, add):",
            " left, values = [], None",
            " for entry in entries:",
            *(["  values = {}"] if any("values.setdefault" in line for line in tests) else []),
            "  try:",
            *(f"   {line}" for line in tests),
            "  except (Null, KeyError, TypeError, AttributeError, ZeroDivisionError): left.append(entry)",
            " return left",
        ]
    )
    names: dict[str, Any] = {"known": _known, "Null": _Null, "nothing": {}}
    exec(source, names)
    sort: _Sorter = names["sort"]
    return sort


class _Scope(NamedTuple):
    """bound: the variables of enclosing loops; values: the paths to remember when they are read."""

    bound: frozenset[str]
    values: frozenset[str]


def _written(node: ast.expr, scope: _Scope) -> str:
    """An expression of the check language as Python that raises where a value is null."""

    def value(part: ast.expr) -> str:
        return _written(part, scope)

    match node:
        case ast.Constant():
            return repr(node.value)
        case ast.List() | ast.Tuple():
            return "(" + "".join(f"{value(one)}, " for one in node.elts) + ")"
        case ast.Name() | ast.Attribute():
            return _not_null(_path(node, scope), scope)
        case ast.BoolOp():
            return "(" + (" and " if isinstance(node.op, ast.And) else " or ").join(map(value, node.values)) + ")"
        case ast.UnaryOp():
            return f"({'not ' if isinstance(node.op, ast.Not) else '-'}{value(node.operand)})"
        case ast.BinOp():
            return f"({value(node.left)} {_SIGNS_OF_NUMBERS[type(node.op)]} {value(node.right)})"
        case ast.Compare():
            rest = (f" {_SIGNS[type(sign)]} {value(right)}" for sign, right in zip(node.ops, node.comparators, strict=True))
            return f"({value(node.left)}{''.join(rest)})"
        case ast.IfExp():
            return f"({value(node.body)} if {value(node.test)} else {value(node.orelse)})"
        case ast.Call(func=ast.Name(id=name), args=[first, *others]):
            return _call(name, first, others, scope)
    raise TypeError(ast.dump(node))


def _not_null(source: str, scope: _Scope) -> str:
    # := is not allowed in what a loop runs over, and a call for every value would take a third of the time.
    return f"known({source})" if scope.bound else f"(it if (it := {source}) is not None else known(it))"


def _call(name: str, first: ast.expr, others: Sequence[ast.expr], scope: _Scope) -> str:
    if name == "known":
        return f"({_path(first, scope, whole=False)} is not None)"
    if name == "limit":
        return _not_null(f"limits[{ast.literal_eval(first)!r}]", scope)
    if name == "startswith":
        return f"{_written(first, scope)}.startswith({_written(others[0], scope)})"
    if isinstance(first, ast.GeneratorExp):
        [loop] = first.generators
        inner = scope._replace(bound=scope.bound | {ast.unparse(loop.target)})
        tests = "".join(f" if {_written(one, inner)}" for one in loop.ifs)
        over = _written(loop.iter, scope._replace(bound=scope.bound | {""}))
        # A list, because a null behind the entry that settles the matter makes no difference to the evaluator, and one before it may.
        many = f"[{_written(first.elt, inner)} for _{ast.unparse(loop.target)} in {over}{tests}]"
        return f"{'sum' if name == 'count' else name}({many})"
    return f"{name}({', '.join(_written(one, scope) for one in (first, *others))})"


def _path(node: ast.expr, scope: _Scope, whole: bool = True) -> str:
    """A field by its path; whole: nothing on the way to it may be null."""
    path = node.id if isinstance(node, ast.Name) else ast.unparse(node)
    root, *names = path.split(".")
    if root in scope.bound:
        found = f"_{root}"
    elif root in _AROUND:
        found = f"(entry if {root!r} in entry else around)[{root!r}]"
    else:
        found = f"entry[{root!r}]" if whole else f"entry.get({root!r})"
    for name in names:
        found = f"{found}[{name!r}]" if whole else f"({found} or nothing).get({name!r})"
    return f"values.setdefault({path!r}, {found})" if path in scope.values else found
