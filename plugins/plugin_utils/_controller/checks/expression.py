# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The small expression language of the checks: compare and name, with missing evidence as a value of its own.

An expression such as ``delta.error_ratio >= limit('underlay_link_error_ratio')`` is read with Python's own grammar, of which
only the forms below are accepted, and compiled to closures. Every path is looked up in the facts' schema when the check is
loaded, so that a misspelt one is refused and does not pass for ever.

Values are three-valued. A field without evidence is null, and null stays null through comparison and arithmetic;
``and`` and ``or`` decide when one side suffices; ``known(path)`` is the only way to ask about null itself.
"""

from __future__ import annotations

import ast
import operator
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from itertools import pairwise
from typing import Any

from msgspec import Struct, field

from ..schema import did_you_mean
from ..three_valued import all_of, any_of
from .errors import ExpressionError
from .schema import ValueShape


def field_of(record: Any, name: str) -> Any:
    """A field of a host's facts, which are dictionaries, or of a view of the fleet. None if it has no such field."""
    return record.get(name) if isinstance(record, dict) else getattr(record, name, None)


class Frame(Struct):
    """The context of one evaluation: variable bindings, and the values that were read.

    entry    the record whose fields are meant by all names that `names` lacks
    reads    every path that was looked at, with its value (null if there is no evidence for it)
    guarded  the paths that were looked at only to ask whether they are known
    """

    names: Mapping[str, Any]
    thresholds: Mapping[str, Any]
    entry: Any = None
    reads: dict[str, Any] = field(default_factory=dict)
    guarded: tuple[str, ...] = ()

    def missing(self) -> list[str]:
        """Paths whose null may have made a result null, in the order in which they were read."""
        return [path for path, value in self.reads.items() if value is None and path not in self.guarded]


Closure = Callable[[Frame], Any]


class Scope(Struct, frozen=True):
    """The names that an expression may use, and the thresholds with their default values."""

    names: Mapping[str, ValueShape]
    thresholds: Mapping[str, Any]
    loop_variable: str = ""  # of the enclosing loop
    paths: set[str] = field(default_factory=set)  # collects every path that is compiled in this scope


class Expression(Struct, frozen=True):
    """A compiled expression, or a part of one: what it computes and what is known about the result. Empty types means: anything."""

    run: Closure
    types: frozenset[str]
    shape: ValueShape | None = None
    literals: tuple[Any, ...] | None = None


_MAX_LENGTH = 2000  # characters
_NUMBER = frozenset({"number"})
_STRING = frozenset({"string"})
_BOOLEAN = frozenset({"boolean"})
_ARRAY = frozenset({"array"})
_ANYTHING: frozenset[str] = frozenset()
_COMPARISONS: dict[type[ast.cmpop], Callable[[Any, Any], Any]] = {
    ast.Eq: operator.eq,
    ast.NotEq: operator.ne,
    ast.In: lambda element, collection: element in collection,
    ast.NotIn: lambda element, collection: element not in collection,
    ast.Lt: operator.lt,
    ast.LtE: operator.le,
    ast.Gt: operator.gt,
    ast.GtE: operator.ge,
}
_ARITHMETIC: dict[type[ast.operator], Callable[[Any, Any], Any]] = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: lambda left, right: +left * +right,  # the signs raise TypeError for text and lists, which would be repeated
    ast.Div: lambda left, right: left / right if right else None,
}
_NAMES_OF_TYPES = {"number": "a number", "string": "text", "boolean": "true or false", "array": "a list", "object": "a group of fields"}


def compile_condition(text: str, scope: Scope) -> Expression:
    """An expression that must come out as true, false or null. Raises ExpressionError."""
    compiled = compile_value(text, scope)
    if compiled.types and "boolean" not in compiled.types:
        raise ExpressionError(f"is {_describe_types(compiled.types)}, not a condition", 1)
    return compiled


def compile_value(text: str, scope: Scope) -> Expression:
    """An expression of any type. Raises ExpressionError with the column of the offending word."""
    source = " ".join(text.split())
    if len(source) > _MAX_LENGTH:
        raise ExpressionError(f"cannot be read: longer than {_MAX_LENGTH} characters", 1)
    try:
        tree = ast.parse(source, mode="eval")
        return _compile(tree.body, scope)
    except SyntaxError as error:
        raise ExpressionError(f"cannot be read: {error.msg}", error.offset or 1) from None
    except ExpressionError:
        raise
    except (RecursionError, MemoryError, ValueError):
        raise ExpressionError("cannot be read: too deep or not text", 1) from None


def _compile(node: ast.expr, scope: Scope) -> Expression:
    compiler = _COMPILERS.get(type(node))
    if compiler is None:
        raise _unsupported(node, node)
    return compiler(node, scope)


def _error(node: ast.AST, what: str) -> ExpressionError:
    return ExpressionError(what, getattr(node, "col_offset", 0) + 1)


def _unsupported(node: ast.AST, syntax: ast.AST) -> ExpressionError:
    return _error(node, f"{type(syntax).__name__} is not part of the check language")


def _describe_types(types: frozenset[str]) -> str:
    return " or ".join(_NAMES_OF_TYPES.get(name, name) for name in sorted(types))


def _require(part: Expression, wanted: frozenset[str], node: ast.expr) -> None:
    if part.types and part.types.isdisjoint(wanted):
        raise _error(node, f"{ast.unparse(node)} is {_describe_types(part.types)}, not {_describe_types(wanted)}")


def _operands(nodes: Sequence[ast.expr], wanted: frozenset[str], scope: Scope) -> list[Closure]:
    """Compile operands that must have one of the wanted types."""
    parts = [_compile(node, scope) for node in nodes]
    for part, node in zip(parts, nodes, strict=True):
        _require(part, wanted, node)
    return [part.run for part in parts]


def _types_of_value(value: object) -> frozenset[str]:
    if isinstance(value, bool):
        return _BOOLEAN
    if isinstance(value, (int, float)):
        return _NUMBER
    if isinstance(value, str):
        return _STRING
    if isinstance(value, list):
        return _ARRAY
    return _ANYTHING


# --- literals and paths


def _constant(node: ast.Constant, _scope: Scope) -> Expression:
    value = node.value
    types = _types_of_value(value)
    if not types:
        raise _error(node, f"{value!r} is not part of the check language; use known(…) to test for missing values")
    return Expression(lambda _frame: value, types, literals=(value,))


def _sequence(node: ast.List | ast.Tuple, scope: Scope) -> Expression:
    parts = [_compile(element, scope) for element in node.elts]
    values: tuple[Any, ...] = ()
    for part in parts:
        if part.literals is None:
            raise _error(node, "lists can only contain literals")
        values += part.literals
    return Expression(lambda _frame: values, _ARRAY, literals=values)


def _path(node: ast.Name | ast.Attribute, scope: Scope) -> Expression:
    root, attributes = _split_path(node)
    shape = scope.names.get(root.id)
    if shape is None:
        raise _error(root, f'no field "{root.id}"{_hint_for(root.id, scope)}')

    names = [root.id]
    for attribute in attributes:
        name = attribute.attr
        inner = shape.field(name)
        if inner is None:
            column = (attribute.end_col_offset or 0) - len(name) + 1
            raise ExpressionError(f'no field "{name}" in {".".join(names)}{did_you_mean(name, shape.fields())}', column)
        shape = inner
        names.append(name)
    scope.paths.add(".".join(names))
    return Expression(_reader(names), shape.types(), shape)


def _hint_for(unknown_name: str, scope: Scope) -> str:
    """A "did you mean" hint. It prefers a field one level down ("interface.mtu" for "mtu"), because fleet entries nest their sources."""
    for holder, shape in scope.names.items():
        if unknown_name in shape.fields():
            return f' (did you mean "{holder}.{unknown_name}"?)'
    return did_you_mean(unknown_name, scope.names)


def _split_path(node: ast.expr) -> tuple[ast.Name, list[ast.Attribute]]:
    """The first name of a path such as ``a.b.c``, and the further ones from left to right."""
    attributes: list[ast.Attribute] = []
    while isinstance(node, ast.Attribute):
        attributes.insert(0, node)
        node = node.value
    if not isinstance(node, ast.Name):
        raise _error(node, "fields are named by words joined with dots")
    return node, attributes


def _reader(names: Sequence[str]) -> Closure:
    dotted = ".".join(names)
    first, *rest = names

    def read(frame: Frame) -> Any:
        value = frame.names[first] if first in frame.names else field_of(frame.entry, first)
        for name in rest:
            value = field_of(value, name)
        frame.reads[dotted] = value
        return value

    return read


# --- operators


def _bool_op(node: ast.BoolOp, scope: Scope) -> Expression:
    operands = _operands(node.values, _BOOLEAN, scope)
    return Expression(_short_circuit(operands, decisive=isinstance(node.op, ast.Or)), _BOOLEAN)


def _short_circuit(operands: list[Closure], decisive: bool) -> Closure:
    """``or`` and ``and`` with null. decisive: the value of one operand that settles the whole."""

    def run(frame: Frame) -> Any:
        undecided = False
        for operand in operands:
            value = operand(frame)
            if value is decisive:
                return decisive
            if value is None:
                undecided = True
        return None if undecided else not decisive

    return run


def _unary(node: ast.UnaryOp, scope: Scope) -> Expression:
    operand = _compile(node.operand, scope)
    if isinstance(node.op, ast.Not):
        _require(operand, _BOOLEAN, node.operand)
        return Expression(_unless_null(operator.not_, operand.run), _BOOLEAN)
    if isinstance(node.op, ast.USub):
        _require(operand, _NUMBER, node.operand)
        return Expression(_unless_null(operator.neg, operand.run), _NUMBER)
    raise _unsupported(node, node.op)


def _binary(node: ast.BinOp, scope: Scope) -> Expression:
    compute = _ARITHMETIC.get(type(node.op))
    if compute is None:
        raise _unsupported(node, node.op)
    left, right = _operands([node.left, node.right], _NUMBER, scope)
    return Expression(_unless_either_null(compute, left, right), _NUMBER)


def _unless_null(compute: Callable[[Any], Any], operand: Closure) -> Closure:
    """A function of one value that is null when the value is."""

    def run(frame: Frame) -> Any:
        value = operand(frame)
        return None if value is None else compute(value)

    return run


def _unless_either_null(compute: Callable[[Any, Any], Any], left: Closure, right: Closure) -> Closure:
    """A function of two values that is null when one of them is."""

    def run(frame: Frame) -> Any:
        first = left(frame)
        second = right(frame)
        if first is None or second is None:
            return None
        return compute(first, second)

    return run


class _Side(Struct, frozen=True):
    """One side of a comparison."""

    node: ast.expr
    compiled: Expression


def _compare(node: ast.Compare, scope: Scope) -> Expression:
    sides = [_Side(operand, _compile(operand, scope)) for operand in (node.left, *node.comparators)]
    # A middle operand is evaluated twice, so each level of nesting would double the time.
    if any(map(_contains_chained_comparison, node.comparators[:-1])):
        raise _error(node, "chained comparisons cannot be nested")
    comparisons = [_comparison(kind, left, right) for kind, (left, right) in zip(node.ops, pairwise(sides), strict=True)]
    if len(comparisons) == 1:
        return Expression(comparisons[0], _BOOLEAN)
    return Expression(_short_circuit(comparisons, decisive=False), _BOOLEAN)


def _contains_chained_comparison(node: ast.expr) -> bool:
    return any(isinstance(inner, ast.Compare) and len(inner.ops) > 1 for inner in ast.walk(node))


def _comparison(kind: ast.cmpop, left: _Side, right: _Side) -> Closure:
    compute = _COMPARISONS.get(type(kind))
    if compute is None:
        raise _unsupported(right.node, kind)
    if isinstance(kind, (ast.Eq, ast.NotEq)):
        _validate_equality(left, right)
    elif isinstance(kind, (ast.In, ast.NotIn)):
        _validate_membership(left, right)
    else:
        _require(left.compiled, _NUMBER, left.node)
        _require(right.compiled, _NUMBER, right.node)
    return _unless_either_null(compute, left.compiled.run, right.compiled.run)


def _validate_equality(left: _Side, right: _Side) -> None:
    left_types = left.compiled.types
    right_types = right.compiled.types
    if left_types and right_types and left_types.isdisjoint(right_types):
        raise _error(right.node, f"{_describe_types(left_types)} is compared with {_describe_types(right_types)}")
    _validate_literals(left.compiled.shape, right)
    _validate_literals(right.compiled.shape, left)


def _validate_membership(element: _Side, collection: _Side) -> None:
    _require(collection.compiled, _ARRAY, collection.node)
    _validate_literals(element.compiled.shape, collection)
    if collection.compiled.shape:
        _validate_literals(collection.compiled.shape.items(), element)


def _validate_literals(field_shape: ValueShape | None, other: _Side) -> None:
    """Refuse to compare a field with a word that the field never holds: such a check would pass for ever."""
    allowed = field_shape.enum() if field_shape else None
    if allowed is None:
        return
    for value in other.compiled.literals or ():
        if value not in allowed:
            raise _error(other.node, f'"{value}" is never a value of this field{did_you_mean(str(value), map(str, allowed))}')


def _choice(node: ast.IfExp, scope: Scope) -> Expression:
    test = _compile(node.test, scope)
    if_true = _compile(node.body, scope)
    if_false = _compile(node.orelse, scope)
    _require(test, _BOOLEAN, node.test)

    def run(frame: Frame) -> Any:
        holds = test.run(frame)
        if holds is None:
            return None
        return if_true.run(frame) if holds else if_false.run(frame)

    if if_true.types and if_false.types:
        return Expression(run, if_true.types | if_false.types)
    return Expression(run, _ANYTHING)


# --- functions


def _call(node: ast.Call, scope: Scope) -> Expression:
    if not isinstance(node.func, ast.Name) or node.keywords:
        raise _error(node, "only plain function calls are part of the check language")
    name = node.func.id
    if name not in _FUNCTIONS:
        raise _error(node, f'no function "{name}"{did_you_mean(name, _FUNCTIONS)}')
    arity, build = _FUNCTIONS[name]
    if len(node.args) != arity:
        arguments = "arguments" if arity > 1 else "argument"
        raise _error(node, f"{name} takes {arity} {arguments}")
    return build(node, scope)


def _known(node: ast.Call, scope: Scope) -> Expression:
    [argument] = node.args
    if not isinstance(argument, (ast.Name, ast.Attribute)):
        raise _error(argument, "this function takes a field")
    read = _path(argument, scope).run
    dotted = ast.unparse(argument)

    def known(frame: Frame) -> bool:
        if dotted not in frame.reads:
            frame.guarded += (dotted,)
        return read(frame) is not None

    return Expression(known, _BOOLEAN)


def _limit(node: ast.Call, scope: Scope) -> Expression:
    [argument] = node.args
    if not isinstance(argument, ast.Constant) or not isinstance(argument.value, str):
        raise _error(argument, "limit takes the name of a threshold in quotes")
    name = argument.value
    if name not in scope.thresholds:
        raise _error(argument, f'no threshold "{name}"{did_you_mean(name, scope.thresholds)}')

    path = f"limit.{name}"
    default = scope.thresholds[name]

    def run(frame: Frame) -> Any:
        value = frame.thresholds.get(name, default)
        frame.reads[path] = value
        return value

    return Expression(run, _types_of_value(default))


def _of_values(compute: Callable[..., Any], takes: frozenset[str], gives: frozenset[str], node: ast.Call, scope: Scope) -> Expression:
    """A function of one or two values, such as len or max. takes, gives: the types of its arguments and of its result."""
    operands = _operands(node.args, takes, scope)
    if len(operands) == 1:
        return Expression(_unless_null(compute, *operands), gives)
    return Expression(_unless_either_null(compute, *operands), gives)


def _over_list(summarise: Callable[[list[Any]], Any], types: frozenset[str], node: ast.Call, scope: Scope) -> Expression:
    """any, all and count: ``any(peer.up for peer in ring if peer.state == 'normal')``."""
    [generator] = node.args
    if not isinstance(generator, ast.GeneratorExp) or len(generator.generators) != 1:
        raise _error(node, "this function takes: condition for name in list")
    [loop] = generator.generators
    if not isinstance(loop.target, ast.Name):
        raise _error(node, "a loop has one name")
    variable = loop.target.id

    source = _compile(loop.iter, scope)
    element_shape = source.shape.items() if source.shape else None
    if element_shape is None:
        raise _error(loop.iter, f"{ast.unparse(loop.iter)} is not a list of fields")
    root, _attributes = _split_path(loop.iter)
    if scope.loop_variable and root.id != scope.loop_variable:  # each level would multiply the time
        raise _error(loop.iter, f"a nested loop must use a list that belongs to {scope.loop_variable}")

    inner = Scope({**scope.names, variable: element_shape}, scope.thresholds, variable, scope.paths)
    *filters, test = _operands([*loop.ifs, generator.elt], _BOOLEAN, inner)
    return Expression(_unless_null(summarise, _loop(source.run, variable, filters, test)), types)


def _loop(source: Closure, variable: str, filters: list[Closure], test: Closure) -> Closure:
    """The test's result for each element that no filter rejects. It is null where a filter is."""

    def run(frame: Frame) -> list[Any] | None:
        elements = source(frame)
        if elements is None:
            return None
        results: list[Any] = []
        for element in elements:
            # Reads inside the loop are many and alike: the list itself is what the verdict used.
            inner = Frame({**frame.names, variable: element}, frame.thresholds, frame.entry)
            accepted = [condition(inner) for condition in filters]
            if False in accepted:
                continue
            results.append(None if None in accepted else test(inner))
        return results

    return run


def _count(results: list[Any]) -> int | None:
    return None if None in results else results.count(True)


# By name: the number of arguments, and the compiler.
_FUNCTIONS: dict[str, tuple[int, Callable[[ast.Call, Scope], Expression]]] = {
    "known": (1, _known),
    "limit": (1, _limit),
    "len": (1, partial(_of_values, len, _ARRAY | _STRING, _NUMBER)),
    "abs": (1, partial(_of_values, abs, _NUMBER, _NUMBER)),
    "min": (2, partial(_of_values, min, _NUMBER, _NUMBER)),
    "max": (2, partial(_of_values, max, _NUMBER, _NUMBER)),
    "startswith": (2, partial(_of_values, lambda text, prefix: text.startswith(prefix), _STRING, _BOOLEAN)),
    "any": (1, partial(_over_list, any_of, _BOOLEAN)),
    "all": (1, partial(_over_list, all_of, _BOOLEAN)),
    "count": (1, partial(_over_list, _count, _NUMBER)),
}

_COMPILERS: dict[type[ast.expr], Callable[[Any, Scope], Expression]] = {
    ast.Constant: _constant,
    ast.List: _sequence,
    ast.Tuple: _sequence,
    ast.Name: _path,
    ast.Attribute: _path,
    ast.BoolOp: _bool_op,
    ast.UnaryOp: _unary,
    ast.BinOp: _binary,
    ast.Compare: _compare,
    ast.IfExp: _choice,
    ast.Call: _call,
}
