# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Define and validate the public options (the midonet_* variables).

Each option is a field of a Struct. Its type is annotated with a function that parses what the user wrote, since -e passes everything as
text, and with a description that completes the error "NAME=VALUE is not …". msgspec then validates the parsed value.

Unknown names passed with -e are errors, to catch typos. Unknown names in an inventory are ignored, because deployment tools may use the
same prefix.
"""

from __future__ import annotations

import difflib
import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from datetime import datetime, timezone
from inspect import isfunction
from pathlib import Path
from typing import Annotated, Any, Literal, TypeVar, get_args, get_type_hints

import msgspec
from msgspec import Meta, Struct

from ..diagnosis.intermittent import MAX_WATCH_MINUTES
from ..inventory.host_cache import state_directory
from ..model import UUID, Function, Threshold
from ..network.ip import is_ipv4_address
from ..network.service import ANY, Service, parse_service
from ..record.playbooks import Playbook
from ..schema import did_you_mean
from ..topology.explain import api_repairs
from ..topology.model.history import Since
from .errors import UserError
from .layers import GROUPS, LAYERS, ROLES

PREFIX = "midonet_"
SECRET = "midonet_pseudonym_key"  # its value is never shown

# Our own artifacts, which AWX passes to the next job as extra variables.
_ARTIFACTS = ("midonet_outcome", "midonet_summary", "midonet_functions", "midonet_causes", "midonet_unexplained", "midonet_report")
_SECONDS = {"S": 1, "M": 60, "H": 3600, "D": 86400}
_SWITCH_WORDS = {"always": True, "true": True, "yes": True, "never": False, "false": False, "no": False}

Template = Callable[[Any], Any]
SomeOptions = TypeVar("SomeOptions", bound=Struct)


def _verbatim(value: Any) -> str:
    if isinstance(value, bool) or not isinstance(value, str | int | float):
        raise ValueError
    return str(value)


def _text(value: Any) -> str:
    return _verbatim(value).strip()


def _word(value: Any) -> str:
    if isinstance(value, bool):  # YAML reads the bare words on/off/yes/no as booleans
        return "always" if value else "never"
    word = _text(value).lower()
    return "never" if word == "none" else word


def _switch(value: Any) -> bool | None:
    return _SWITCH_WORDS.get(_word(value))


def _number(value: Any) -> float | None:
    return float(value) if _text(value) else None


def _list(value: Any) -> list[str]:
    entries = value if isinstance(value, list | tuple) else _text(value).split(",")
    return list(filter(None, map(_text, entries)))


def _path(value: Any) -> str:
    return _text(value) and str(Path(_text(value)).expanduser())


def _paths(value: Any) -> list[str]:
    return list(map(_path, _list(value)))


def _service(value: Any) -> Service:
    return parse_service(_word(value)) if _text(value) else ANY


def _since(value: Any) -> Since:
    """A duration, a date with a time, or the last such time of day. Times are in UTC unless they have an offset."""
    text = str(value).strip().upper().removesuffix(" UTC").removesuffix("Z")
    if match := re.fullmatch(r"([1-9]\d{0,6}) ?(S|M|MIN|H|D)", text):
        return Since(ago_s=int(match[1]) * _SECONDS[match[2][0]])
    now = datetime.now(timezone.utc)
    is_time_of_day = re.match(r"\d\d:", text)
    moment = datetime.fromisoformat(f"{now.date()}T{text}" if is_time_of_day else text)
    ago_s = (now - moment.replace(tzinfo=moment.tzinfo or timezone.utc)).total_seconds()
    if is_time_of_day:
        ago_s %= _SECONDS["D"]
    if not 0 <= ago_s < now.timestamp():
        raise ValueError
    return Since(since_s=round(now.timestamp() - ago_s, 3))


def _address(value: Any) -> str:
    text = _text(value)
    if text and not is_ipv4_address(text):
        raise ValueError
    return text


def _target(value: Any) -> str:
    address, colon, port = _text(value).partition(":")
    if colon and not (address and port.isdigit() and 0 < int(port) < 65536):
        raise ValueError
    return _address(address) + colon + port


def _slice(value: Any) -> tuple[int, int]:
    number, total = map(int, _text(value).split("/"))
    if not 1 <= number <= total:
        raise ValueError
    return number, total


def _between(low: float, high: float, unit: str) -> Meta:
    return Meta(ge=low, le=high, description=f"a number of {unit} from {low} to {high}")


_Text = Annotated[str, _verbatim, Meta(description="a text")]
_Switch = Annotated[bool, _switch, Meta(description="true or false")]
_Names = Annotated[list[str], _list, Meta(description="a list, or names separated by commas")]
_Group = Annotated[str, _text, Meta(pattern=r"^[^:,&!*\[\]~ ]+$", description="the name of one inventory group")]
_OneLine = Annotated[str, Meta(pattern=r"^[^\0\n]*$")]
_Path = Annotated[_OneLine, _path, Meta(description="a path")]
_Paths = Annotated[list[_OneLine], _paths, Meta(description="a list of paths")]
_Target = Annotated[str, _target, Meta(description="an IPv4 address, or one with a TCP port such as 203.0.113.9:443")]
# sftp and scp would expand other characters.
_Handover = Annotated[
    str,
    _path,
    Meta(
        pattern=r"^(\w[\w.-]*:(/[\w.+-]+)+)?$", description="a host and a plain, absolute directory, such as bastion:/srv/midonet/nightly"
    ),
]
_Layer = Literal[LAYERS]  # type: ignore[valid-type]


class GroupOptions(Struct, frozen=True):
    """The inventory's names of the five groups. They must be passed with -e."""

    compute_group: _Group = "compute"
    gateway_group: _Group = "gateway"
    zookeeper_group: _Group = "zookeeper"
    cassandra_group: _Group = "cassandra"
    api_group: _Group = "api"

    @property
    def group_names(self) -> dict[str, str]:
        return {group: getattr(self, f"{group}_group") for group in GROUPS}


class CommandOptions(GroupOptions, frozen=True):
    """The options that shape the commands for a host."""

    host_deadline: Annotated[float, _number, _between(1, 3600, "seconds")] = 30.0  # for each round
    skip_evidence: _Names = []  # IDs of commands, or patterns such as cassandra.*
    api_bytes: Annotated[int, _number, _between(100_000, 200_000_000, "bytes")] | None = None  # to keep of the API's lists
    log_bytes: Annotated[int, _number, _between(1000, 100_000_000, "bytes")] | None = None  # to read from each log
    log_age_s: Annotated[int, _number, _between(1, 31_536_000, "seconds")] | None = None  # older log entries are ignored
    pseudonym_key: _Text = ""  # keeps pseudonyms stable across runs; random by default
    external_address: Annotated[str, _address, Meta(description="an IPv4 address")] = ""  # unused; gateways are tested from it
    external_target: _Target = ""  # what that test reaches


class HostOptions(CommandOptions, frozen=True):
    """The options of a task that asks one host."""

    replay: _Path = ""  # read its evidence from this record instead of connecting to it


class Options(CommandOptions, frozen=True):
    """The options of a whole run."""

    record_dir: _Path = ""  # where records are written, one directory per run
    keep_records: Annotated[int, _number, _between(1, 100_000, "records")] | None = None  # all by default
    slice: Annotated[tuple[int, int], _slice, Meta(description="a slice such as 2/7, the second of seven")] | None = None
    handover: _Handover = ""  # where split, gather and merge pass their records
    record: _Path = ""  # to analyse
    records: _Paths = []  # to merge, as directories or tar archives
    before: _Path = ""  # the earlier record to compare
    after: _Path = ""  # the later one
    since: Annotated[Since, _since, Meta(description="a duration such as 2h, or a past time such as 2026-11-22T03:00")] | None = None
    anonymise: _Switch = False  # analyse a copy without names and addresses, for sharing
    dry_run: _Switch = False  # only write the scripts that the hosts would run
    color: Annotated[Literal["auto", "always", "never"], _word, Meta(description="one of")] = "auto"

    minutes: Annotated[float, _number, _between(0.05, MAX_WATCH_MINUTES, "minutes")] | None = None  # to watch
    wait: Annotated[int, _number, _between(0, 7200, "seconds")] | None = None  # for the cloud to be healthy
    connectivity: _Switch = False  # add the connectivity test

    vm: _Text = ""  # to locate, by PROJECT/NAME, name, UUID of server or port, address, MAC address or tap
    from_: _Text = ""  # the source VM of a trace, or external
    to: _Text = ""  # the destination VM of a trace, external, dhcp or metadata
    service: Annotated[Service, _service, Meta(description="a protocol such as icmp, or a port such as tcp/22")] = ANY
    probe: _Switch = False  # trace sends test packets between two VMs and their hosts, and locate asks the guest
    capture: _Switch = False  # run tcpdump along the path
    mm_trace: _Switch = False  # add a tracer to the sender's agent, and explain its log
    debug_minutes: Annotated[int, _number, _between(1, 60, "minutes")] | None = None  # of DEBUG logging on the VM's agent

    repair: Annotated[api_repairs.Name, _word, Meta(description="one of")] | None = None  # as a fix names it
    object: Annotated[str, _word, Meta(pattern=rf"^({UUID.pattern}|[\d.]+|all)$", description="a whole UUID")] | None = None

    fail_on: Annotated[Threshold, _word, Meta(description="one of")] = "fail"
    accept_incomplete: _Switch = False  # exit with 0 if no fault was found, even if the run is incomplete
    accept_neutron_changes: _Switch = False  # compare passes changed connections that Neutron accounts for
    require: Annotated[list[Function], _list, Meta(description="a list of the functions")] = []  # these must be seen working
    layers: Annotated[list[_Layer], _list, Meta(description="a list of the layers")] = []  # check only these; all by default
    maintenance: _Names = []  # hosts that are out of service on purpose: names, groups, or patterns such as rack3-*
    waivers: _Path = ""  # a file of accepted findings, each with a reason and an expiry date
    check_paths: _Paths = []  # files or directories with the operator's own checks
    rules: Annotated[Literal["ours", "record"], _word, Meta(description="one of")] = "ours"  # for an existing record

    def is_offline(self, playbook: Playbook) -> bool:
        """Tell whether the playbook works on existing records alone."""
        if playbook.question:
            return bool(self.record)
        if playbook.reads_only_topology:
            return bool(self.before or self.after or not self.since)
        if playbook.merges:
            return not self.handover
        return playbook.is_offline

    def question(self, playbook: Playbook) -> tuple[str, ...]:
        """The VMs that the user has named: one for locate, two for trace, else none. Raises UserError if one is missing."""
        missing = [f"-e {variable_of(field)}=…" for field in playbook.question if not getattr(self, field)]
        if missing:
            raise UserError(f"{' '.join(missing)} is missing: name a VM by PROJECT/NAME, name, UUID, address, MAC address or tap")
        names = tuple(getattr(self, field) for field in playbook.question)
        if len(set(names)) < len(names):
            raise UserError(f"midonet_from and midonet_to are both {self.to}")
        return names


def variable_of(field: str) -> str:
    """The name under which users set an option."""
    return PREFIX + field.rstrip("_")


_TYPES = get_type_hints(Options, include_extras=True) | get_type_hints(HostOptions, include_extras=True)
# The type of each option, by variable.
OPTIONS = {variable_of(field): kind for field, kind in _TYPES.items()}
# Options that name files on the controller.
OF_FILES = tuple(name for name, kind in OPTIONS.items() if kind in (_Path, _Paths))


def read(kind: type[SomeOptions], task_vars: Mapping[str, Any], template: Template) -> SomeOptions:
    """These options, from the task's variables. Raises UserError for an invalid value."""
    values = {field: read_one(variable_of(field), task_vars, template) for field in kind.__struct_fields__}
    return kind(**{field: value for field, value in values.items() if value is not None})


def read_one(name: str, task_vars: Mapping[str, Any], template: Template, like: str = "") -> Any:
    """The value of one option; None if it is not set. like: validate `name` as if it were this option. Raises UserError."""
    value = _evaluate(name, task_vars, template) if name in task_vars else None
    return None if value is None else _convert(name, value, OPTIONS[like or name])


def service(text: str) -> Service:
    """A module's option in the form of midonet_service. Raises UserError."""
    parsed: Service = _convert("service", text.strip() or "icmp", OPTIONS["midonet_service"])
    return parsed


def _convert(name: str, value: Any, kind: Any) -> Any:
    parse = next(filter(isfunction, _parts_of(kind)))
    try:
        return msgspec.convert(parse(value), kind, strict=False)  # not strict, so that 600.0 is a whole number
    except (ValueError, OverflowError, msgspec.ValidationError):
        shown = "…" if name == SECRET else value
        raise UserError(f"{name}={shown} is not {_expected(kind, value)}") from None


def _expected(kind: Any, value: Any) -> str:
    """The end of the error "NAME=VALUE is not …": the type's description, and for a choice the valid words and the closest one."""
    parts = list(_parts_of(kind))
    description = next(part.description for part in parts if isinstance(part, Meta) and part.description)
    words = [part for part in parts if isinstance(part, str)]
    if not words:
        return description
    unknown = next((word for word in re.findall(r"\w+", str(value)) if word not in words), "")
    return f"{description} {', '.join(words)}{did_you_mean(unknown.lower(), words, lists_known=False)}"


def _parts_of(kind: Any) -> Iterator[Any]:
    """Everything between the brackets of a type, at any depth."""
    for part in get_args(kind):
        yield part
        yield from _parts_of(part)


def _evaluate(name: str, task_vars: Mapping[str, Any], template: Template) -> Any:
    try:
        return template(task_vars[name])
    except Exception as error:  # the exception for undefined variables varies
        raise UserError(f"{name} cannot be evaluated: {error}") from error


def refuse_unknown(extra_vars: Iterable[str], thresholds: Iterable[str]) -> None:
    """Raise UserError for an unknown option passed with -e."""
    known_thresholds = set(thresholds)
    for name in sorted(extra_vars):
        if name.startswith(PREFIX) and name not in (*OPTIONS, *_ARTIFACTS):
            raise UserError(f"{name} is not an option of this collection{did_you_mean(name, OPTIONS)}")
        role = name.partition("_")[0]
        if role in ROLES and name not in known_thresholds and name != fail_on_of(role):
            close_matches = difflib.get_close_matches(name, sorted({*known_thresholds, fail_on_of(role)}), n=1, cutoff=0.85)
            if close_matches:
                raise UserError(f"{name} is not a threshold of role {role}{did_you_mean(name, close_matches)}")


def given(task_vars: Mapping[str, Any], template: Template, names: Iterable[str]) -> dict[str, Any]:
    """The templated values of the variables that are set. Raises UserError if templating fails."""
    return {name: _evaluate(name, task_vars, template) for name in names if name in task_vars}


def fail_on_of(role: str) -> str:
    """The name of a role's fail_on variable."""
    return f"{role}_fail_on"


def validate_fail_on(task_vars: Mapping[str, Any], template: Template, roles: Iterable[str]) -> None:
    """Raise UserError if a role's fail_on value is invalid.

    argument_specs cannot do this: its errors exit with 2, which means that faults were found.
    """
    for name in map(fail_on_of, roles):
        read_one(name, task_vars, template, like="midonet_fail_on")


def record_dir(configured: str) -> Path:
    """The directory for records: the given one, ./records, or the user's state directory."""
    if configured:
        return Path(configured).absolute()
    local = Path.cwd() / "records"
    nearest_existing = local if local.exists() else local.parent
    if os.access(nearest_existing, os.W_OK):
        return local
    return state_directory() / "records"
