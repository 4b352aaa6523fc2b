# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compile the small expression language in which checks are written.

An expression such as ``delta.error_ratio >= limit('underlay_link_error_ratio')`` is parsed as Python, restricted to the syntax in
_COMPILERS, and compiled to closures. Every path is validated against the facts' schema when the check is loaded, so a misspelt path is an
error rather than a check that always passes.

The logic is three-valued. A field without evidence is null (None), and null propagates through comparisons and arithmetic. ``and`` and
``or`` still give a result if one operand decides it. ``known(path)`` is the only way to test for null.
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
    """Return a field of a dict (host facts) or of an object (fleet facts), or None if there is no such field."""
    return record.get(name) if isinstance(record, dict) else getattr(record, name, None)


class Frame(Struct):
    """The state of one evaluation: the variables, and the values that were read.

    Attributes:
        variables: The variables, such as "facts", "fleet" and "host".
        thresholds: The thresholds that override the defaults.
        entry: The subject's entry in the facts. Any name that is not a variable refers to one of its fields.
        values_read: Every path that was read, with its value, which is None if there is no evidence for it.
        optional_paths: The paths that were first read by known(), and are therefore allowed to be missing.
    """

    variables: Mapping[str, Any]
    thresholds: Mapping[str, Any]
    entry: Any = None
    values_read: dict[str, Any] = field(default_factory=dict)
    optional_paths: tuple[str, ...] = ()

    def missing_paths(self) -> list[str]:
        """Return the paths that had no value and were not guarded by known(), in the order in which they were read."""
        return [path for path, value in self.values_read.items() if value is None and path not in self.optional_paths]


Closure = Callable[[Frame], Any]


class Scope(Struct, frozen=True):
    """The names that an expression may use, and the thresholds with their default values."""

    names: Mapping[str, ValueShape]
    thresholds: Mapping[str, Any]
    loop_variable: str = ""  # the variable of the enclosing loop; empty outside a loop
    paths: set[str] = field(default_factory=set)  # collects every path that is compiled in this scope


class Expression(Struct, frozen=True):
    """A compiled expression or subexpression.

    Attributes:
        run: The function that evaluates it in a Frame.
        types: The JSON types that the result can have. Empty means any type.
        shape: The field's schema, if the expression is a path.
        literals: The values, if the expression is a literal or a list of literals.
    """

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
    ast.Mult: lambda left, right: +left * +right,  # unary + raises TypeError for strings and lists, which * would repeat
    ast.Div: lambda left, right: left / right if right else None,
}
_NAMES_OF_TYPES = {"number": "a number", "string": "text", "boolean": "true or false", "array": "a list", "object": "a group of fields"}


def compile_condition(text: str, scope: Scope) -> Expression:
    """Compile an expression that evaluates to True, False or None (unknown).

    Raises:
        ExpressionError: If the expression is invalid, or its result cannot be a boolean.
    """
    compiled = compile_value(text, scope)
    if compiled.types and "boolean" not in compiled.types:
        raise ExpressionError(f"is {_describe_types(compiled.types)}, not a condition", 1)
    return compiled


def compile_value(text: str, scope: Scope) -> Expression:
    """Compile an expression of any type, and add the paths that it uses to scope.paths.

    Raises:
        ExpressionError: If the expression is invalid. The error has the column of the offending word.
    """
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
    """Compile one AST node. Raise ExpressionError if the check language does not allow its syntax."""
    compiler = _COMPILERS.get(type(node))
    if compiler is None:
        raise _unsupported(node, node)
    return compiler(node, scope)


def _error(node: ast.AST, message: str) -> ExpressionError:
    """Return an ExpressionError that points at the node's column."""
    return ExpressionError(message, getattr(node, "col_offset", 0) + 1)


def _unsupported(node: ast.AST, syntax: ast.AST) -> ExpressionError:
    """Return the error for Python syntax that the check language lacks. `node` gives the column, because operators have none."""
    return _error(node, f"{type(syntax).__name__} is not part of the check language")


def _describe_types(types: frozenset[str]) -> str:
    """Describe JSON types for an error message, such as "a number or text"."""
    return " or ".join(_NAMES_OF_TYPES.get(name, name) for name in sorted(types))


def _require_type(part: Expression, allowed_types: frozenset[str], node: ast.expr) -> None:
    """Raise ExpressionError at `node` if the compiled part cannot have an allowed type. A part of unknown type is accepted."""
    if part.types and part.types.isdisjoint(allowed_types):
        raise _error(node, f"{ast.unparse(node)} is {_describe_types(part.types)}, not {_describe_types(allowed_types)}")


def _compile_operands(nodes: Sequence[ast.expr], allowed_types: frozenset[str], scope: Scope) -> list[Closure]:
    """Compile operands to closures. Raise ExpressionError if one cannot have an allowed type."""
    parts = [_compile(node, scope) for node in nodes]
    for part, node in zip(parts, nodes, strict=True):
        _require_type(part, allowed_types, node)
    return [part.run for part in parts]


def _types_of_value(value: object) -> frozenset[str]:
    """Return the JSON type of a Python value as a one-element set, or the empty set if it is not a boolean, number, string or list."""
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


def _compile_constant(node: ast.Constant, _scope: Scope) -> Expression:
    """Compile a number, string or boolean literal. Other literals, such as None, are rejected."""
    value = node.value
    types = _types_of_value(value)
    if not types:
        raise _error(node, f"{value!r} is not part of the check language; use known(…) to test for missing values")
    return Expression(lambda _frame: value, types, literals=(value,))


def _compile_sequence(node: ast.List | ast.Tuple, scope: Scope) -> Expression:
    """Compile a list or tuple of literals, such as ``['up', 'unknown']``."""
    parts = [_compile(element, scope) for element in node.elts]
    values: tuple[Any, ...] = ()
    for part in parts:
        if part.literals is None:
            raise _error(node, "lists can only contain literals")
        values += part.literals
    as_in_facts = list(values)  # a tuple would equal no list
    return Expression(lambda _frame: as_in_facts, _ARRAY, literals=values)


def _compile_path(node: ast.Name | ast.Attribute, scope: Scope) -> Expression:
    """Compile a field reference such as ``delta.error_ratio``, and add it to scope.paths.

    Raises:
        ExpressionError: If a component of the path is not in the facts' schema.
    """
    root, attributes = _split_path(node)
    shape = scope.names.get(root.id)
    if shape is None:
        raise _error(root, f'no field "{root.id}"{_hint_for(root.id, scope)}')

    names = [root.id]
    for attribute in attributes:
        name = attribute.attr
        field_shape = shape.field(name)
        if field_shape is None:
            column = (attribute.end_col_offset or 0) - len(name) + 1
            raise ExpressionError(f'no field "{name}" in {".".join(names)}{did_you_mean(name, shape.fields())}', column)
        shape = field_shape
        names.append(name)
    scope.paths.add(".".join(names))
    return Expression(_path_reader(names), shape.types(), shape)


def _hint_for(unknown_name: str, scope: Scope) -> str:
    """Return a "did you mean" hint for an unknown name.

    A field one level down is preferred ("interface.mtu" for "mtu"), because entries of fleet facts nest the objects that they are built
    from.
    """
    for parent, shape in scope.names.items():
        if unknown_name in shape.fields():
            return f' (did you mean "{parent}.{unknown_name}"?)'
    return did_you_mean(unknown_name, scope.names)


def _split_path(node: ast.expr) -> tuple[ast.Name, list[ast.Attribute]]:
    """Split a path such as ``a.b.c`` into the node for ``a`` and the nodes for ``b`` and ``c``."""
    attributes: list[ast.Attribute] = []
    while isinstance(node, ast.Attribute):
        attributes.insert(0, node)
        node = node.value
    if not isinstance(node, ast.Name):
        raise _error(node, "fields are named by words joined with dots")
    return node, attributes


def _path_reader(names: Sequence[str]) -> Closure:
    """Return a closure that reads the path with these components and records the value in frame.values_read.

    The first component is a variable or else a field of the frame's entry. The value is None if any component is missing.
    """
    dotted = ".".join(names)
    first, *rest = names

    def read(frame: Frame) -> Any:
        value = frame.variables[first] if first in frame.variables else field_of(frame.entry, first)
        for name in rest:
            value = field_of(value, name)
        frame.values_read[dotted] = value
        return value

    return read


# --- operators


def _compile_and_or(node: ast.BoolOp, scope: Scope) -> Expression:
    """Compile ``a and b`` or ``a or b``. One true operand decides an ``or``, and one false operand decides an ``and``."""
    operands = _compile_operands(node.values, _BOOLEAN, scope)
    return Expression(_short_circuit(operands, decisive=isinstance(node.op, ast.Or)), _BOOLEAN)


def _short_circuit(operands: list[Closure], decisive: bool) -> Closure:
    """Return a closure for a three-valued ``and`` or ``or``. Its result is None if no operand decides it and one is None.

    Args:
        decisive: The operand value that decides the result at once: True for ``or``, False for ``and``.
    """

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


def _compile_unary(node: ast.UnaryOp, scope: Scope) -> Expression:
    """Compile ``not x`` or ``-x``. The result is None if the operand is None."""
    operand = _compile(node.operand, scope)
    if isinstance(node.op, ast.Not):
        _require_type(operand, _BOOLEAN, node.operand)
        return Expression(_unless_null(operator.not_, operand.run), _BOOLEAN)
    if isinstance(node.op, ast.USub):
        _require_type(operand, _NUMBER, node.operand)
        return Expression(_unless_null(operator.neg, operand.run), _NUMBER)
    raise _unsupported(node, node.op)


def _compile_arithmetic(node: ast.BinOp, scope: Scope) -> Expression:
    """Compile +, -, * or / on two numbers. The result is None if an operand is None, and for a division by zero."""
    compute = _ARITHMETIC.get(type(node.op))
    if compute is None:
        raise _unsupported(node, node.op)
    left, right = _compile_operands([node.left, node.right], _NUMBER, scope)
    return Expression(_unless_either_null(compute, left, right), _NUMBER)


def _unless_null(compute: Callable[[Any], Any], operand: Closure) -> Closure:
    """Return a closure that applies `compute` to the operand's value, or gives None if that value is None."""

    def run(frame: Frame) -> Any:
        value = operand(frame)
        return None if value is None else compute(value)

    return run


def _unless_either_null(compute: Callable[[Any, Any], Any], left: Closure, right: Closure) -> Closure:
    """Return a closure that applies `compute` to the values of both operands, or gives None if either is None."""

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


def _compile_comparison_chain(node: ast.Compare, scope: Scope) -> Expression:
    """Compile a comparison. As in Python, ``a < b < c`` means ``a < b and b < c``."""
    sides = [_Side(operand, _compile(operand, scope)) for operand in (node.left, *node.comparators)]
    # A middle operand is evaluated twice, so each level of nesting would double the time.
    if any(map(_contains_chained_comparison, node.comparators[:-1])):
        raise _error(node, "chained comparisons cannot be nested")
    comparisons = [_compile_comparison(kind, left, right) for kind, (left, right) in zip(node.ops, pairwise(sides), strict=True)]
    if len(comparisons) == 1:
        return Expression(comparisons[0], _BOOLEAN)
    return Expression(_short_circuit(comparisons, decisive=False), _BOOLEAN)


def _contains_chained_comparison(node: ast.expr) -> bool:
    return any(isinstance(inner, ast.Compare) and len(inner.ops) > 1 for inner in ast.walk(node))


def _compile_comparison(kind: ast.cmpop, left: _Side, right: _Side) -> Closure:
    """Compile one comparison operator. Raise ExpressionError if it is unsupported or the types of its operands don't match it."""
    compute = _COMPARISONS.get(type(kind))
    if compute is None:
        raise _unsupported(right.node, kind)
    if isinstance(kind, (ast.Eq, ast.NotEq)):
        _validate_equality(left, right)
    elif isinstance(kind, (ast.In, ast.NotIn)):
        _validate_membership(left, right)
    else:
        _require_type(left.compiled, _NUMBER, left.node)
        _require_type(right.compiled, _NUMBER, right.node)
    return _unless_either_null(compute, left.compiled.run, right.compiled.run)


def _validate_equality(left: _Side, right: _Side) -> None:
    """Raise ExpressionError if the types or the enum values of the two sides of == or != show that they can never be equal."""
    left_types = left.compiled.types
    right_types = right.compiled.types
    if left_types and right_types and left_types.isdisjoint(right_types):
        raise _error(right.node, f"{_describe_types(left_types)} is compared with {_describe_types(right_types)}")
    _validate_literals(left.compiled.shape, right)
    _validate_literals(right.compiled.shape, left)


def _validate_membership(element: _Side, collection: _Side) -> None:
    """Raise ExpressionError if the right side of ``in`` is not a list, or if one side has a literal that the other's enum lacks."""
    _require_type(collection.compiled, _ARRAY, collection.node)
    _validate_literals(element.compiled.shape, collection)
    if collection.compiled.shape:
        _validate_literals(collection.compiled.shape.items(), element)


def _validate_literals(field_shape: ValueShape | None, other: _Side) -> None:
    """Raise ExpressionError if an enum field is compared with a literal that it can never hold.

    A check with such a typo would always pass. `field_shape` is the field's schema, or None if that side is not a field.
    """
    allowed = field_shape.enum() if field_shape else None
    if allowed is None:
        return
    for value in other.compiled.literals or ():
        if value not in allowed:
            raise _error(other.node, f'"{value}" is never a value of this field{did_you_mean(str(value), map(str, allowed))}')


def _compile_conditional(node: ast.IfExp, scope: Scope) -> Expression:
    """Compile ``a if condition else b``. The result is None if the condition is None."""
    test = _compile(node.test, scope)
    if_true = _compile(node.body, scope)
    if_false = _compile(node.orelse, scope)
    _require_type(test, _BOOLEAN, node.test)

    def run(frame: Frame) -> Any:
        holds = test.run(frame)
        if holds is None:
            return None
        return if_true.run(frame) if holds else if_false.run(frame)

    if if_true.types and if_false.types:
        return Expression(run, if_true.types | if_false.types)
    return Expression(run, _ANYTHING)


# --- functions


def _compile_call(node: ast.Call, scope: Scope) -> Expression:
    """Compile a call to one of the check language's functions, after validating its name and number of arguments."""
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


def _compile_known(node: ast.Call, scope: Scope) -> Expression:
    """Compile ``known(path)``, which tests whether a field has a value.

    Unless it was read before, the path is marked as optional, so that it is not reported as the reason for an unknown result.
    """
    [argument] = node.args
    if not isinstance(argument, (ast.Name, ast.Attribute)):
        raise _error(argument, "this function takes a field")
    read = _compile_path(argument, scope).run
    dotted = ast.unparse(argument)

    def known(frame: Frame) -> bool:
        if dotted not in frame.values_read:
            frame.optional_paths += (dotted,)
        return read(frame) is not None

    return Expression(known, _BOOLEAN)


def _compile_limit(node: ast.Call, scope: Scope) -> Expression:
    """Compile ``limit('name')``, which gives the operator's value for a threshold, or else the default.

    The value is recorded as "limit.<name>", so that the finding shows which threshold applied.
    """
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
        frame.values_read[path] = value
        return value

    return Expression(run, _types_of_value(default))


def _compile_plain_function(
    compute: Callable[..., Any], argument_types: frozenset[str], result_types: frozenset[str], node: ast.Call, scope: Scope
) -> Expression:
    """Compile a call with one or two arguments, such as ``len(x)`` or ``max(a, b)``. The result is None if an argument is None."""
    operands = _compile_operands(node.args, argument_types, scope)
    if len(operands) == 1:
        return Expression(_unless_null(compute, *operands), result_types)
    return Expression(_unless_either_null(compute, *operands), result_types)


def _compile_aggregate(summarise: Callable[[list[Any]], Any], result_types: frozenset[str], node: ast.Call, scope: Scope) -> Expression:
    """Compile a call to any, all or count, such as ``any(peer.up for peer in ring if peer.state == 'normal')``.

    Args:
        summarise: Reduces the elements' results (True, False or None) to the result of the call.
    """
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
    if scope.loop_variable and root.id != scope.loop_variable:  # nesting unrelated lists would multiply the run time
        raise _error(loop.iter, f"a nested loop must use a list that belongs to {scope.loop_variable}")

    loop_scope = Scope({**scope.names, variable: element_shape}, scope.thresholds, variable, scope.paths)
    *filters, test = _compile_operands([*loop.ifs, generator.elt], _BOOLEAN, loop_scope)
    return Expression(_unless_null(summarise, _loop(source.run, variable, filters, test)), result_types)


def _loop(source: Closure, variable: str, filters: list[Closure], test: Closure) -> Closure:
    """Return a closure that evaluates ``[test for variable in source if filters]`` with three-valued logic.

    An element is left out if a filter is False, and otherwise gives None if a filter is None. A missing list gives None as a whole.
    """

    def run(frame: Frame) -> list[Any] | None:
        elements = source(frame)
        if elements is None:
            return None
        results: list[Any] = []
        for element in elements:
            # A new frame keeps the reads of each element out of the finding's values. Only the list itself is recorded.
            loop_frame = Frame({**frame.variables, variable: element}, frame.thresholds, frame.entry)
            accepted = [condition(loop_frame) for condition in filters]
            if False in accepted:
                continue
            results.append(None if None in accepted else test(loop_frame))
        return results

    return run


def _count(results: list[Any]) -> int | None:
    """Count the true results, or return None if any result is unknown."""
    return None if None in results else results.count(True)


# The functions of the check language, each with its number of arguments and its compiler.
_FUNCTIONS: dict[str, tuple[int, Callable[[ast.Call, Scope], Expression]]] = {
    "known": (1, _compile_known),
    "limit": (1, _compile_limit),
    "len": (1, partial(_compile_plain_function, len, _ARRAY | _STRING, _NUMBER)),
    "abs": (1, partial(_compile_plain_function, abs, _NUMBER, _NUMBER)),
    "min": (2, partial(_compile_plain_function, min, _NUMBER, _NUMBER)),
    "max": (2, partial(_compile_plain_function, max, _NUMBER, _NUMBER)),
    "startswith": (2, partial(_compile_plain_function, lambda text, prefix: text.startswith(prefix), _STRING, _BOOLEAN)),
    "any": (1, partial(_compile_aggregate, any_of, _BOOLEAN)),
    "all": (1, partial(_compile_aggregate, all_of, _BOOLEAN)),
    "count": (1, partial(_compile_aggregate, _count, _NUMBER)),
}

_COMPILERS: dict[type[ast.expr], Callable[[Any, Scope], Expression]] = {
    ast.Constant: _compile_constant,
    ast.List: _compile_sequence,
    ast.Tuple: _compile_sequence,
    ast.Name: _compile_path,
    ast.Attribute: _compile_path,
    ast.BoolOp: _compile_and_or,
    ast.UnaryOp: _compile_unary,
    ast.BinOp: _compile_arithmetic,
    ast.Compare: _compile_comparison_chain,
    ast.IfExp: _compile_conditional,
    ast.Call: _compile_call,
}
