# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check files and threshold files, read and compiled."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Iterable, Mapping
from functools import lru_cache
from pathlib import Path
from typing import Any

from msgspec import to_builtins

from ....module_utils._host.facts import HostFacts
from .. import COLLECTION
from ..check_files import read_check_file, read_yaml
from ..check_files.definition import Definition, Sentences, SentencesByStatus, Threshold
from ..fleet import schema as fleet_schema
from ..model import EARLIER_GENERATIONS, PLACEHOLDER, Layer, Status
from ..schema import Schema, convert, did_you_mean, schema_of
from .check import Check
from .errors import CheckError, ExpressionError
from .expression import Expression, Scope, compile_condition, compile_value
from .schema import ValueShape
from .template import Template, compile_template

# Checks about the run itself are evaluated by the role that reports.
_ROLE_OF_WORD = {"meta": "report"}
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


@lru_cache(maxsize=1)
def known_schemas() -> dict[str, Schema]:
    """The schemas of what a check can name: "facts" of one host, and those of the "fleet"."""
    return {"facts": schema_of(HostFacts), "fleet": fleet_schema()}


def load_thresholds(paths: Iterable[Path | str]) -> dict[str, Any]:
    """Thresholds with their default values from the roles' defaults/main.yml. Raises CheckError."""
    thresholds: dict[str, Any] = {}
    for path in paths:
        data = read_yaml(Path(path), CheckError) or {}
        thresholds |= convert(data, dict[str, Threshold], str(path), CheckError)
    return thresholds


def with_given(defaults: Mapping[str, Any], given: Mapping[str, Any]) -> dict[str, Any]:
    """The thresholds as set by the operator, in the type of the default ("0.5" from a command line is a number here).

    Names that are no thresholds are left out. Raises CheckError for a value that cannot be such a threshold.
    """
    thresholds = dict(defaults)
    for name, default in defaults.items():
        if name in given:
            thresholds[name] = _convert_threshold(name, default, given[name])
    return thresholds


def _convert_threshold(name: str, default: Any, value: Any) -> Any:
    """The value in the type of the default. Raises CheckError."""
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
    if isinstance(value, (int, float)) and not isinstance(value, bool):
        return value
    try:
        number = float(str(value))
    except ValueError:
        return None
    if not math.isfinite(number):
        return None
    return int(number) if number.is_integer() else number


def load_checks(paths: Iterable[Path | str], schemas: Mapping[str, Schema] | None = None, loaded: Iterable[Check] = ()) -> list[Check]:
    """The checks that are already loaded, and every check of the files, in their order, compiled.

    schemas: of the "facts" of one host and of the "fleet"; those of the collection by default.
    Thresholds are those of the roles' defaults beside a file, of the file itself, and of the files read before.
    Raises CheckError, one line, for anything wrong: a file that is not YAML, an unknown key, a misspelt path or threshold,
    a word that a field never holds, an id that is taken.
    """
    files = [Path(path) for path in paths]
    shapes = {name: ValueShape(schema) for name, schema in (schemas or known_schemas()).items()}
    thresholds = _default_thresholds(files)
    checks = list(loaded)
    places = {check.id: check.place for check in checks}
    for path in files:
        content = read_check_file(path, CheckError)
        thresholds = {**thresholds, **content.thresholds}
        for place, definition in content.checks:
            check = _Compiler(definition, place, shapes, thresholds).check()
            if check.id in places:
                raise CheckError(f"{check.place}: {check.id}: this id is already used by {places[check.id]}")
            places[check.id] = check.place
            checks.append(check)
    return checks


def _default_thresholds(check_files: Iterable[Path]) -> dict[str, Any]:
    """The thresholds of the files' roles. An operator's own file has no role, and may use those of every role."""
    defaults_files = [path.parent / "defaults" / "main.yml" for path in check_files]
    existing = [path for path in defaults_files if path.is_file()]
    thresholds = load_thresholds(existing)
    if existing == defaults_files:
        return thresholds
    of_all_roles = load_thresholds(sorted((COLLECTION / "roles").glob("*/defaults/main.yml")))
    return {**of_all_roles, **thresholds}


class _Compiler:
    """Turns the definition of one check into a Check; its errors name the file, the check and the key."""

    def __init__(self, definition: Definition, place: str, shapes: Mapping[str, ValueShape], thresholds: Mapping[str, Any]) -> None:
        self.definition = definition
        self.place = place
        self.path = tuple(definition.subjects.split("."))
        self.scope = Scope(self._names(shapes), thresholds)

    def check(self) -> Check:
        definition = self.definition
        verdicts = [(status, condition) for status, key in _CONDITIONS if (condition := self._condition(key, getattr(definition, key)))]
        if not verdicts:
            raise self._error("fails_when", "is missing, and so are warns_when and info_when")
        if bool(definition.skip_when) != bool(definition.skip_reason):
            raise self._error("skip_when", "must be used with skip_reason")
        statuses = [status for status, _unused in verdicts]
        word = definition.id.partition(".")[0]
        role = definition.role or _ROLE_OF_WORD.get(word, word)
        return Check(
            id=definition.id,
            role=role,
            asserts=" ".join(definition.asserts.split()),
            layer=definition.layer or _LAYER_OF_ROLE.get(role, "underlay"),
            subjects=self.path,
            naming=tuple(map(self._subject_part, ("name", "peer", "key"))),
            generations=tuple(EARLIER_GENERATIONS.get(name, name) for name in definition.generations),
            where=self._condition("where", definition.where),
            skip_when=self._condition("skip_when", definition.skip_when),
            verdicts=tuple(verdicts),
            messages=self._templates("message", definition.message, statuses),
            remedies=self._templates("remedy", definition.remedy, statuses),
            escalates_when=self._escalates_when(),
            proof_fields=self._proof_fields(),
            keeps=self._kept_fields(),
            paths=frozenset(self.scope.paths),
            thresholds=self.scope.thresholds,
            place=self.place,
            definition=definition,
        )

    def _kept_fields(self) -> tuple[Expression, ...]:
        """Compile the fields that a finding must keep among its values: those under keeps, rests_on and report.breaks."""
        key_of_field = dict.fromkeys(self.definition.keeps, "keeps") | dict.fromkeys(self.definition.rests_on or (), "rests_on")
        for values in self.definition.report.broken_functions.values():
            key_of_field.update(dict.fromkeys(values, "report.breaks"))
        return tuple(self._value(key, name) for name, key in key_of_field.items())

    def _error(self, key: str, what: str, column: int = 0, text: str = "") -> CheckError:
        message = f"{self.place}: {self.definition.id}: {key}: {what}"
        if not text:
            return CheckError(message)
        if column:
            return CheckError(f"{message}, column {column} of: {text}")
        return CheckError(f"{message}, in: {text}")

    def _names(self, shapes: Mapping[str, ValueShape]) -> dict[str, ValueShape]:
        """What the check's expressions may name: the fields of an entry, and the facts around it."""
        entry = self._entry_shape(shapes)
        names = {"fleet": shapes["fleet"]}
        if self.path[0] == "facts":  # a fleet check has no single host whose facts it could name
            names.update(facts=shapes["facts"], host=_TEXT)
        if len(self.path) == 1:
            return names
        for name in entry.fields():
            shape = entry.field(name)
            if shape:
                names[name] = shape
        return names

    def _entry_shape(self, shapes: Mapping[str, ValueShape]) -> ValueShape:
        path, *names = self.path
        shape = shapes[path]
        for name in names:
            inner = shape.field(name)
            if inner is None:
                raise self._error("subjects", f'no field "{name}" in {path}{did_you_mean(name, shape.fields())}')
            shape = inner
            path = f"{path}.{name}"
        entry = shape.items() or shape
        if "object" not in entry.types():
            raise self._error("subjects", f"{path} is neither a list of objects nor an object")
        return entry

    def _proof_fields(self) -> tuple[Expression, ...]:
        """The entry's fields in the proof's command. Raises CheckError if one of its patterns is invalid."""
        proof = self.definition.report.proof
        for key, pattern in (("line", proof.line), ("section", proof.section)):
            try:
                re.compile(PLACEHOLDER.sub("(?:value)", pattern))
            except (re.error, OverflowError, RecursionError) as error:
                raise self._error(f"report.proof.{key}", f"invalid regular expression: {getattr(error, 'msg', error)}") from None
        # A field of the entry's source is compiled too, so that its author is told the whole path.
        fields = set(self.scope.names).union(*(shape.fields() for shape in self.scope.names.values()))
        of_subject = {"name", "key"}.difference(self.scope.names)
        paths = [path for path in PLACEHOLDER.findall(proof.run + proof.module) if path.partition(".")[0] in fields - of_subject]
        return tuple(self._value("report.proof.run", path) for path in paths)

    def _escalates_when(self) -> Expression | None:
        rule = self.definition.fails_when_all
        if rule is None:
            return None
        if not (self.definition.warns_when or self.definition.fails_when):
            raise self._error("fails_when_all", "must be used with warns_when or fails_when")
        return self._condition("fails_when_all.and", rule.condition)

    def _condition(self, key: str, text: str) -> Expression | None:
        try:
            return compile_condition(text, self.scope) if text else None
        except ExpressionError as error:
            raise self._error(key, str(error), error.column, " ".join(text.split())) from None

    def _subject_part(self, part: str) -> Expression | None:
        """Compile the subject's "name", "peer" or "key"; None if unset. The last two default to the entry's fields of these names."""
        has_default = part != "name" and part in self.scope.names
        default = part if has_default else ""
        text = getattr(self.definition.subject, part) or default
        return self._value(f"subject.{part}", text) if text else None

    def _value(self, key: str, text: str) -> Expression:
        try:
            return compile_value(text, self.scope)
        except ExpressionError as error:
            raise self._error(key, str(error), error.column, text) from None

    def _templates(self, key: str, texts: Sentences | SentencesByStatus, statuses: list[Status]) -> dict[str, Template]:
        """Compile the message or remedy for each status. The file has either one text for all statuses, or a mapping."""
        if not isinstance(texts, dict):
            return dict.fromkeys(statuses, self._template(key, texts))
        for status in texts:
            if status not in statuses:
                raise self._error(f"{key}.{status}", "no condition leads to it")
        missing = [status for status in statuses if status not in texts]
        if missing and key == "message":
            raise self._error(key, f'"{missing[0]}" is missing')
        return {status: self._template(key, text) for status, text in texts.items()}

    def _template(self, key: str, text: Sentences) -> Template:
        try:
            return compile_template(text, self.scope, has_commands=key == "remedy")
        except ExpressionError as error:
            raise self._error(key, str(error), 0, " ".join(str(to_builtins(text)).split())) from None
