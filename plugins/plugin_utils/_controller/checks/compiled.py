# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Translate a check into one Python function that settles the subjects that plainly pass, or are plainly skipped.

99 of 100 subjects pass. Whenever a value is null or a condition holds, the function leaves the subject to checks/evaluate.py, which is
the reference.

The function's source is given to exec(). It is written here from the syntax tree of expressions that checks/expression.py has accepted:
literals and field names go through repr(), and only the language's own functions can be called. No evidence is ever part of it.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Mapping, Sequence
from functools import lru_cache
from typing import Any, NamedTuple

from ..model import QuietRow
from .check import Check
from .evaluate import Facts
from .expression import Expression

# (entries, the names around them, thresholds, where to add a row for each quiet entry) → the entries that are left for the evaluator
Sieve = Callable[[Sequence[Facts], Mapping[str, Any], Mapping[str, Any], Callable[[QuietRow], None]], list[Facts]]

_SIEVE_SOURCE = """
def sieve(entries, around, limits, add):
    left = []
    for entry in entries:
        values = {new_values}
        try:
            if not {where}:
                continue
            if {skip_when}:
                add(("skipped", {skip_reason}, {subject}, values))
            elif {any_verdict}:
                left.append(entry)
            else:
                add(("pass", "", {subject}, values))
        except (Null, KeyError, TypeError, AttributeError, ZeroDivisionError):
            left.append(entry)
    return left
"""
_HOST_SOURCE = "(entry if 'host' in entry else around).get('host') or ''"

_NAMES_AROUND = ("fleet", "facts", "host")
_OPERATORS = {
    ast.Eq: "==",
    ast.NotEq: "!=",
    ast.Lt: "<",
    ast.LtE: "<=",
    ast.Gt: ">",
    ast.GtE: ">=",
    ast.In: "in",
    ast.NotIn: "not in",
    ast.Add: "+",
    ast.Sub: "-",
    ast.Mult: "*",
    ast.Div: "/",
    ast.And: "and",
    ast.Or: "or",
    ast.Not: "not",
    ast.USub: "-",
}


class _Scope(NamedTuple):
    """Where an expression stands.

    kept_paths      the paths whose values are remembered when they are read
    loop_variables  of the enclosing loops
    in_loop         it is part of a loop, which includes the list that the loop runs over
    """

    kept_paths: frozenset[str] = frozenset()
    loop_variables: frozenset[str] = frozenset()
    in_loop: bool = False


class _Null(Exception):
    """A value is missing from the evidence."""


def compile_sieve(check: Check, kept_paths: frozenset[str]) -> Sieve:
    """kept_paths: the values to keep in the rows of quiet subjects."""
    scope = _Scope(kept_paths)
    naming = check.naming
    subject = [_HOST_SOURCE, *map(_subject_part, (naming.name, naming.peer, naming.key))]
    verdicts = [_condition(condition, scope) for _status, condition in check.verdicts]
    conditions = {
        "where": _condition(check.where, scope) if check.where else "True",
        "skip_when": _condition(check.skip_when, scope) if check.skip_when else "False",
        "any_verdict": " or ".join(verdicts) or "False",
    }
    keeps_values = any("values.setdefault" in source for source in conditions.values())
    source = _SIEVE_SOURCE.format(
        new_values="{}" if keeps_values else "None",
        skip_reason=repr(check.skip_reason),
        subject=", ".join(subject),
        **conditions,
    )
    return _define(source)


@lru_cache(maxsize=1024)
def _define(source: str) -> Sieve:
    namespace: dict[str, Any] = {"known": _known, "Null": _Null, "nothing": {}}
    exec(source, namespace)
    sieve: Sieve = namespace["sieve"]
    return sieve


def _known(value: Any) -> Any:
    if value is None:
        raise _Null
    return value


@lru_cache(maxsize=4096)
def _python_of(text: str, scope: _Scope) -> str:
    return _translate(_parse(text), scope)


def _parse(text: str) -> ast.expr:
    return ast.parse(text, mode="eval").body


def _condition(expression: Expression, scope: _Scope) -> str:
    return _python_of(expression.text, scope)


def _subject_part(expression: Expression | None) -> str:
    """Python for a subject's name, peer or key, which is empty if its field is null."""
    if expression is None:
        return "''"
    node = _parse(expression.text)
    if isinstance(node, (ast.Name, ast.Attribute)):
        return f"('' if (part := {_field(node, _Scope(), optional=True)}) is None else str(part))"
    return f"str({_translate(node, _Scope())})"


def _translate(node: ast.expr, scope: _Scope) -> str:
    """An expression of the check language as Python that raises where a value is null."""

    def python(part: ast.expr) -> str:
        return _translate(part, scope)

    match node:
        case ast.Constant():
            return repr(node.value)
        case ast.List() | ast.Tuple():
            elements = "".join(f"{python(element)}, " for element in node.elts)
            return f"({elements})"
        case ast.Name() | ast.Attribute():
            return _not_null(_field(node, scope), scope)
        case ast.BoolOp():
            operands = f" {_OPERATORS[type(node.op)]} ".join(map(python, node.values))
            return f"({operands})"
        case ast.UnaryOp():
            return f"({_OPERATORS[type(node.op)]} {python(node.operand)})"
        case ast.BinOp():
            return f"({python(node.left)} {_OPERATORS[type(node.op)]} {python(node.right)})"
        case ast.Compare():
            chained = python(node.left)
            for operator, right in zip(node.ops, node.comparators, strict=True):
                chained += f" {_OPERATORS[type(operator)]} {python(right)}"
            return f"({chained})"
        case ast.IfExp():
            return f"({python(node.body)} if {python(node.test)} else {python(node.orelse)})"
        case ast.Call(func=ast.Name(id=function)):
            return _call(function, node.args, scope)
    raise TypeError(ast.dump(node))


def _not_null(source: str, scope: _Scope) -> str:
    if scope.in_loop:  # := is not allowed in what a loop runs over
        return f"known({source})"
    # A call for every value would take a third of the time.
    return f"(it if (it := {source}) is not None else known(it))"


def _call(function: str, arguments: Sequence[ast.expr], scope: _Scope) -> str:
    match function, arguments:
        case "known", [path]:
            return f"({_field(path, scope, optional=True)} is not None)"
        case "limit", [name]:
            return _not_null(f"limits[{ast.literal_eval(name)!r}]", scope)
        case "startswith", [text, prefix]:
            return f"{_translate(text, scope)}.startswith({_translate(prefix, scope)})"
        case "count", [ast.GeneratorExp() as generator]:
            return f"sum({_loop(generator, scope)})"
        case "any" | "all", [ast.GeneratorExp() as generator]:
            return f"{function}({_loop(generator, scope)})"
    translated = ", ".join(_translate(argument, scope) for argument in arguments)
    return f"{function}({translated})"


def _loop(generator: ast.GeneratorExp, scope: _Scope) -> str:
    """A list and not a generator, so that a null in any entry leaves the subject to the evaluator."""
    [loop] = generator.generators
    variable = ast.unparse(loop.target)
    outer = scope._replace(in_loop=True)
    inner = outer._replace(loop_variables=scope.loop_variables | {variable})
    filters = "".join(f" if {_translate(condition, inner)}" for condition in loop.ifs)
    return f"[{_translate(generator.elt, inner)} for _{variable} in {_translate(loop.iter, outer)}{filters}]"


def _field(node: ast.expr, scope: _Scope, optional: bool = False) -> str:
    """Python that reads a field by its path. optional: give None, and do not raise, if something on the way to it is null."""
    path = ast.unparse(node)
    root, *names = path.split(".")
    if root in scope.loop_variables:
        source = f"_{root}"
    elif root in _NAMES_AROUND:
        source = f"(entry if {root!r} in entry else around)[{root!r}]"
    elif optional:
        source = f"entry.get({root!r})"
    else:
        source = f"entry[{root!r}]"

    for name in names:
        source = f"({source} or nothing).get({name!r})" if optional else f"{source}[{name!r}]"
    if path in scope.kept_paths:
        return f"values.setdefault({path!r}, {source})"
    return source
