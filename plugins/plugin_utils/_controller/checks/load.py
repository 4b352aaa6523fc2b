# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load check files and threshold files, and compile the checks."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from pathlib import Path
from typing import Any

from msgspec import to_builtins
from msgspec.structs import replace

from ....module_utils._host.facts import HostFacts
from .. import COLLECTION
from ..check_files import parse_check_file, role_files
from ..check_files.definition import Definition, Sentences, SentencesByStatus, Threshold
from ..check_files.needed_values import Need, needs_of
from ..fleet import schema as fleet_schema
from ..model import PLACEHOLDER, Layer, Status
from ..schema import Schema, convert, did_you_mean, schema_of
from ..yaml_file import read_yaml
from .check import Check, SampleCounts
from .errors import CheckError, ExpressionError
from .expression import Expression, Scope, compile_condition, compile_value
from .schema import ValueShape
from .template import Template, compile_template

# Checks about the run itself are evaluated by the report role.
_ROLE_BY_ID_PREFIX = {"meta": "report"}
# The layers of MidoNet's Troubleshooting Guide, where the agent and all that it needs are "simulation". Other roles are "underlay".
_LAYER_OF_ROLE: dict[str, Layer] = {
    "connectivity": "overlay",
    "overlay": "overlay",
    **dict.fromkeys(("zookeeper", "cassandra", "nsdb", "agent", "api"), "simulation"),
    **dict.fromkeys(("bgp", "topology", "vm"), "topology"),
}
_CONDITIONS: tuple[tuple[Status, str], ...] = (
    ("fail", "fails_when"),
    ("warn", "warns_when"),
    ("unknown", "unknown_when"),
    ("info", "info_when"),
)
_TEXT = ValueShape({"type": "string"})
_TRUTH_WORDS = {"true": True, "yes": True, "false": False, "no": False}
_KINDS_OF_THRESHOLDS = {bool: "true or false", int: "a number", float: "a number", str: "a text", list: "a list"}
_RANGE_BY_SUFFIX = {
    "ratio": (0, 1, "a ratio from 0 to 1, such as 0.9 for 90 %"),
    "significance": (0, 1, "a probability from 0 to 1"),
    "mtu": (68, 65535, "an MTU from 68 to 65535"),
}


@lru_cache(maxsize=1)
def known_schemas() -> dict[str, Schema]:
    """Return the JSON Schemas of the data that checks can read: "facts" for one host, and "fleet" for the fleet facts."""
    return {"facts": schema_of(HostFacts), "fleet": fleet_schema()}


def load_thresholds(paths: Iterable[Path | str]) -> dict[str, Any]:
    """Read the default thresholds, by name, from roles' defaults/main.yml files. Raise CheckError if a file is invalid."""
    thresholds: dict[str, Any] = {}
    for path in paths:
        data = read_yaml(Path(path), CheckError) or {}
        thresholds |= convert(data, dict[str, Threshold], str(path), CheckError)
    return thresholds


@lru_cache(maxsize=1)
def default_thresholds() -> Mapping[str, Any]:
    """Return the default thresholds of all roles, by name."""
    return load_thresholds(sorted(COLLECTION.glob("roles/*/defaults/main.yml")))


def refuse_out_of_range(thresholds: Mapping[str, Any]) -> None:
    """Raise CheckError for a number that is outside the range of its kind, with which its check would never fail, or always.

    A record's own thresholds are not held to this, so that it keeps its diagnosis.
    """
    for name, value in thresholds.items():
        low, high, kind = _RANGE_BY_SUFFIX.get(name.rpartition("_")[2], (0, math.inf, "a number of 0 or more"))
        if isinstance(value, int | float) and not low <= value <= high:
            raise CheckError(f"threshold {name}: {value} is not {kind}")


def override_thresholds(defaults: Mapping[str, Any], overrides: Mapping[str, Any]) -> dict[str, Any]:
    """Return the default thresholds with the operator's overrides applied.

    Each override is converted to the type of its default, so "0.5" from a command line becomes a number. Unknown names are ignored.

    Raises:
        CheckError: If a value cannot be converted.
    """
    thresholds = dict(defaults)
    for name, default in defaults.items():
        if name in overrides:
            thresholds[name] = _convert_threshold(name, default, overrides[name])
    return thresholds


def _convert_threshold(name: str, default: Any, value: Any) -> Any:
    """Convert the operator's value for a threshold to the type of its default. Raise CheckError if that is impossible."""
    converted: Any
    if isinstance(default, bool):
        converted = _TRUTH_WORDS.get(str(value).lower())
    elif isinstance(default, (int, float)):
        converted = _as_number(value)
    elif type(value) is type(default):
        return value
    else:
        converted = None

    if converted is None:
        kind = _KINDS_OF_THRESHOLDS.get(type(default), "like its default")
        raise CheckError(f'threshold {name}: "{value}" is not {kind} (its default is {json.dumps(default)})')
    return converted


def _as_number(value: Any) -> float | None:
    """Return a number as it is, and parse anything else as a finite number. Return None if that fails, as for a boolean or NaN."""
    if isinstance(value, (int, float)) and not isinstance(value, bool):
        return None if math.isnan(value) else value
    try:
        number = float(str(value))
    except ValueError:
        return None
    if not math.isfinite(number):
        return None
    return int(number) if number.is_integer() else number


def load_checks(paths: Iterable[Path], schemas: Mapping[str, Schema] | None = None, loaded: Iterable[Check] = ()) -> list[Check]:
    """Read check files, and compile them with compile_checks()."""
    return compile_checks([(path, role_files().get(path) or read_yaml(path, CheckError)) for path in paths], schemas, loaded)


def compile_checks(
    files: Iterable[tuple[Path, Any]], schemas: Mapping[str, Schema] | None = None, loaded: Iterable[Check] = ()
) -> list[Check]:
    """Compile the checks in these files, each given by its path and content, and return them after the checks in `loaded`.

    A check can use the thresholds in the roles' defaults, in its own file and in earlier files.

    Args:
        schemas: The JSON Schemas for "facts" and "fleet". The default is known_schemas().
        loaded: Checks that are already compiled. Their IDs must not be used again.

    Raises:
        CheckError: For any mistake, such as an unknown key, a misspelt path, threshold or enum value, a duplicate ID, or a
            value that a reader needs and a subject lacks.
    """
    shapes = {name: ValueShape(schema) for name, schema in (schemas or known_schemas()).items()}
    thresholds = default_thresholds()
    checks = {check.id: check for check in loaded}
    new_checks = []
    for path, document in files:
        content = parse_check_file(path, document, CheckError)
        thresholds = {**thresholds, **content.thresholds}
        for place, definition in content.checks:
            check = _Compiler(definition, place, shapes, thresholds).compile()
            if check.id in checks:
                raise CheckError(f"{check.place}: {check.id}: this id is already used by {checks[check.id].place}")
            checks[check.id] = check
            new_checks.append(check)
    return _with_needed_values(checks, new_checks, shapes)


def _with_needed_values(checks: Mapping[str, Check], declaring_checks: Iterable[Check], shapes: Mapping[str, ValueShape]) -> list[Check]:
    """Return all `checks`, changed to store the values that the definitions of `declaring_checks` need from them.

    Raises:
        CheckError: If a subject lacks a required value. The error names the check that declares the need.
    """
    needs_by_check: dict[str, list[tuple[Need, Check]]] = {check_id: [] for check_id in checks}
    for declaring_check in declaring_checks:
        for need in needs_of(declaring_check.definition):
            if need.check in checks:  # the causes package reports an unknown ID
                needs_by_check[need.check].append((need, declaring_check))
    return [_storing(check, needs_by_check[check.id], shapes) for check in checks.values()]


def _storing(check: Check, needs: Sequence[tuple[Need, Check]], shapes: Mapping[str, ValueShape]) -> Check:
    """Return a copy of the check that meets these needs, each of which comes with the check that declares it."""
    if not needs:
        return check
    scope = _Compiler(check.definition, check.place, shapes, check.thresholds).scope
    needed_fields = dict(check.needed_fields)
    for need, declaring_check in needs:
        if need.storage not in ("required", "if present") or need.name in needed_fields:
            continue
        try:
            needed_fields[need.name] = compile_value(need.name, scope)
        except ExpressionError as error:
            if need.storage == "required":
                place = f"{declaring_check.place}: {declaring_check.id}: {need.key}"
                raise CheckError(f'{place}: needs the value "{need.name}" from {check.id}, but its subject has {error}') from None
    reserved_names = check.reserved_names.union(need.name for need, _declaring_check in needs if need.storage != "if quoted")
    return replace(check, needed_fields=needed_fields, reserved_names=reserved_names, paths=check.paths | scope.paths)


class _Compiler:
    """The compiler for one check's definition. Its methods raise CheckError with the file, the check and the YAML key at fault."""

    def __init__(self, definition: Definition, place: str, shapes: Mapping[str, ValueShape], thresholds: Mapping[str, Any]) -> None:
        self.definition = definition
        self.place = place
        self.subjects_path = tuple(definition.subjects.split("."))
        self.scope = Scope(self._names_in_scope(shapes), thresholds)

    def compile(self) -> Check:
        """Compile all conditions and texts of the definition into a Check. Raise CheckError if the definition is invalid."""
        definition = self.definition
        status_conditions: list[tuple[Status, Expression]] = []
        for status, key in _CONDITIONS:
            condition = self._compile_condition(key, getattr(definition, key))
            if condition:
                status_conditions.append((status, condition))
        if not status_conditions:
            raise self._error("fails_when", "is missing, and so are warns_when and info_when")
        if bool(definition.skip_when) != bool(definition.skip_reason):
            raise self._error("skip_when", "must be used with skip_reason")
        self._validate_proof_patterns()
        statuses = [status for status, _unused in status_conditions]
        id_prefix = definition.id.partition(".")[0]
        role = definition.role or _ROLE_BY_ID_PREFIX.get(id_prefix, id_prefix)
        return Check(
            id=definition.id,
            role=role,
            assertion=" ".join(definition.asserts.split()),
            layer=definition.layer or _LAYER_OF_ROLE.get(role, "underlay"),
            subjects_path=self.subjects_path,
            subject_expressions=tuple(map(self._compile_subject_part, ("name", "peer", "key"))),
            generations=tuple(definition.generations),
            where=self._compile_condition("where", definition.where),
            skip_when=self._compile_condition("skip_when", definition.skip_when),
            status_conditions=tuple(status_conditions),
            messages=self._compile_templates("message", definition.message, statuses),
            remedies=self._compile_templates("remedy", definition.remedy, statuses),
            escalates_when=self._compile_escalates_when(),
            sample=self._compile_sample(),
            kept_fields=self._compile_kept_fields(),
            paths=frozenset(self.scope.paths),
            thresholds=self.scope.thresholds,
            place=self.place,
            definition=definition,
        )

    def _compile_sample(self) -> SampleCounts | None:
        """Compile the counts under `sample`, or return None if the check has none."""
        sample = self.definition.sample
        if sample is None:
            return None
        if not self.definition.fails_when:
            raise self._error("sample", "must be used with fails_when")
        return SampleCounts(
            lost=self._compile_value("sample.lost", sample.lost),
            minimum=self._compile_value("sample.minimum", sample.minimum),
            total=self._compile_value("sample.total", sample.total) if sample.total else None,
        )

    def _compile_kept_fields(self) -> tuple[Expression, ...]:
        """Compile the fields that the check itself keeps among a finding's values: those of `keeps` and `rests_on`."""
        yaml_key_by_field = dict.fromkeys(self.definition.keeps, "keeps") | dict.fromkeys(self.definition.rests_on or (), "rests_on")
        return tuple(self._compile_value(key, name) for name, key in yaml_key_by_field.items())

    def _error(self, key: str, problem: str, column: int = 0, text: str = "") -> CheckError:
        """Return a CheckError about one YAML key of the check. It quotes the faulty expression `text` and the column, if given."""
        message = f"{self.place}: {self.definition.id}: {key}: {problem}"
        if not text:
            return CheckError(message)
        if column:
            return CheckError(f"{message}, column {column} of: {text}")
        return CheckError(f"{message}, in: {text}")

    def _names_in_scope(self, shapes: Mapping[str, ValueShape]) -> dict[str, ValueShape]:
        """Return the schema of each name that the check's expressions may use: "fleet", "facts", "host" and the subject's fields.

        If the subject is the whole host or fleet, it has no fields of its own.
        """
        entry = self._entry_shape(shapes)
        names = {"fleet": shapes["fleet"]}
        if self.subjects_path[0] == "facts":  # a fleet check has no single host whose facts it could name
            names.update(facts=shapes["facts"], host=_TEXT)
        if len(self.subjects_path) == 1:
            return names
        for name in entry.fields():
            shape = entry.field(name)
            if shape:
                names[name] = shape
        return names

    def _entry_shape(self, shapes: Mapping[str, ValueShape]) -> ValueShape:
        """Return the schema of one subject, by following the check's `subjects` path (such as facts.links) through `shapes`.

        Raises:
            CheckError: If the path does not lead to an object or a list of objects.
        """
        path, *names = self.subjects_path
        shape = shapes[path]
        for name in names:
            field_shape = shape.field(name)
            if field_shape is None:
                raise self._error("subjects", f'no field "{name}" in {path}{did_you_mean(name, shape.fields())}')
            shape = field_shape
            path = f"{path}.{name}"
        entry = shape.items() or shape
        if "object" not in entry.types():
            raise self._error("subjects", f"{path} is neither a list of objects nor an object")
        return entry

    def _validate_proof_patterns(self) -> None:
        """Raise CheckError if one of the regular expressions in the check's proof is invalid."""
        proof = self.definition.report.proof
        for key, pattern in (("line", proof.line), ("section", proof.section)):
            try:
                re.compile(PLACEHOLDER.sub("(?:value)", pattern))
            except (re.error, OverflowError, RecursionError) as error:
                raise self._error(f"report.proof.{key}", f"invalid regular expression: {getattr(error, 'msg', error)}") from None

    def _compile_escalates_when(self) -> Expression | None:
        """Compile the extra condition (`and`) of the check's `fails_when_all` rule, or return None if there is none."""
        rule = self.definition.fails_when_all
        if rule is None:
            return None
        if not (self.definition.warns_when or self.definition.fails_when):
            raise self._error("fails_when_all", "must be used with warns_when or fails_when")
        return self._compile_condition("fails_when_all.and", rule.condition)

    def _compile_condition(self, key: str, text: str) -> Expression | None:
        """Compile the condition under a YAML key, or return None if it is empty. `key` is only used in the error message."""
        try:
            return compile_condition(text, self.scope) if text else None
        except ExpressionError as error:
            raise self._error(key, str(error), error.column, " ".join(text.split())) from None

    def _compile_subject_part(self, part: str) -> Expression | None:
        """Compile the expression for the subject's "name", "peer" or "key", or return None if there is none.

        "peer" and "key" default to the entry's field of the same name, if it has one.
        """
        has_default = part != "name" and part in self.scope.names
        default = part if has_default else ""
        text = getattr(self.definition.subject, part) or default
        return self._compile_value(f"subject.{part}", text) if text else None

    def _compile_value(self, key: str, text: str) -> Expression:
        """Compile the expression under a YAML key. `key` is only used in the error message."""
        try:
            return compile_value(text, self.scope)
        except ExpressionError as error:
            raise self._error(key, str(error), error.column, text) from None

    def _compile_templates(self, key: str, texts: Sentences | SentencesByStatus, statuses: list[Status]) -> dict[str, Template]:
        """Compile the check's message or remedy for each status.

        Args:
            key: "message" or "remedy". Every status needs a message, but remedies are optional.
            texts: One text for all statuses, or a mapping from status to text.
            statuses: The statuses for which the check has a condition.
        """
        if not isinstance(texts, dict):
            return dict.fromkeys(statuses, self._compile_template(key, texts))
        for status in texts:
            if status not in statuses:
                raise self._error(f"{key}.{status}", "no condition leads to it")
        missing = [status for status in statuses if status not in texts]
        if missing and key == "message":
            raise self._error(key, f'"{missing[0]}" is missing')
        return {status: self._compile_template(key, text) for status, text in texts.items()}

    def _compile_template(self, key: str, text: Sentences) -> Template:
        """Compile one text under the YAML key "message" or "remedy". Only a remedy can contain commands to paste."""
        try:
            return compile_template(text, self.scope, has_commands=key == "remedy")
        except ExpressionError as error:
            raise self._error(key, str(error), text=" ".join(str(to_builtins(text)).split())) from None
