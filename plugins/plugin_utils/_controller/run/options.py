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
from datetime import UTC, datetime
from inspect import isfunction
from pathlib import Path
from typing import Annotated, Any, Literal, get_args, get_type_hints

import msgspec
from msgspec import Meta, Struct

from ..analysis.layers import GROUPS, LAYERS, ROLES
from ..diagnosis.intermittent import MAX_WATCH_MINUTES
from ..inventory.host_cache import state_directory
from ..model import UUID, Function, Threshold
from ..network.ip import is_ipv4_address
from ..network.service import ANY, PortWithoutProtocol, Service, parse_service
from ..record.playbooks import Playbook
from ..schema import did_you_mean
from ..topology.explain import api_repairs
from ..topology.model.history import Since
from .errors import UserError

PREFIX = "midonet_"
SECRET = "midonet_pseudonym_key"  # its value is never shown

# Our own artifacts, which AWX passes to the next job as extra variables.
_ARTIFACTS = (
    "midonet_outcome",
    "midonet_summary",
    "midonet_evidence",
    "midonet_functions",
    "midonet_causes",
    "midonet_unexplained",
    "midonet_report",
)
_LEFT_OVER = (
    "-e has a word that belongs to no variable, because Ansible ends a value at a blank: "
    "write -e NAME=VALUE without blanks, -e \"NAME='two words'\", or -e @FILE"
)
_SECONDS_PER_UNIT = {"S": 1, "M": 60, "H": 3600, "D": 86400}
_SWITCH_WORDS = {"always": True, "true": True, "yes": True, "never": False, "false": False, "no": False}

Template = Callable[[Any], Any]


def _parse_scalar(value: Any) -> str:
    """Convert a string or a number to a string, keeping whitespace. Raises ValueError for any other type, including bool."""
    if isinstance(value, bool) or not isinstance(value, str | int | float):
        raise ValueError
    return str(value)


def _parse_text(value: Any) -> str:
    return _parse_scalar(value).strip()


def _parse_keyword(value: Any) -> str:
    """Convert an option's value to a lower-case keyword. True becomes "always"; False and "none" become "never"."""
    if isinstance(value, bool):  # YAML reads the bare words on/off/yes/no as booleans
        return "always" if value else "never"
    word = _parse_text(value).lower()
    return "never" if word == "none" else word


def _parse_switch(value: Any) -> bool | None:
    """Parse a boolean option. An unknown word gives None, which then fails validation."""
    return _SWITCH_WORDS.get(_parse_keyword(value))


def _parse_number(value: Any) -> float | None:
    """Parse a number, or return None for a blank value."""
    return float(value) if _parse_text(value) else None


def _parse_list(value: Any) -> list[str]:
    """Parse a list or a comma-separated string into its stripped, non-empty entries."""
    entries = value if isinstance(value, list | tuple) else _parse_text(value).split(",")
    return list(filter(None, map(_parse_text, entries)))


def _parse_names(value: Any) -> list[str]:
    """Parse a list of names, which blanks separate as commas do."""
    return " ".join(_parse_list(value)).replace(",", " ").split()


def _parse_path(value: Any) -> str:
    """Expand "~" in a path. A blank value stays empty."""
    text = _parse_text(value)
    return str(Path(text).expanduser()) if text else ""


def _parse_paths(value: Any) -> list[str]:
    return list(map(_parse_path, _parse_list(value)))


def _parse_service(value: Any) -> Service:
    """Parse a service such as "icmp" or "tcp/22". A blank value means any traffic."""
    return parse_service(_parse_keyword(value)) if _parse_text(value) else ANY


def _parse_since(value: Any) -> Since:
    """Parse midonet_since: a duration ("2h"), a date and time ("2026-11-22T03:00"), or a time within the last day ("03:00").

    Times are in UTC unless they have an offset. Raises ValueError for other text, and for a time in the future or before 1970.
    """
    text = str(value).strip().upper().removesuffix(" UTC").removesuffix("Z")
    if match := re.fullmatch(r"([1-9]\d{0,6}) ?(S|M|MIN|H|D)", text):
        amount, unit = match.groups()
        return Since(ago_s=int(amount) * _SECONDS_PER_UNIT[unit[0]])
    now = datetime.now(UTC)
    is_time_of_day = re.match(r"\d\d:", text)
    moment = datetime.fromisoformat(f"{now.date()}T{text}" if is_time_of_day else text)
    ago_s = (now - moment.replace(tzinfo=moment.tzinfo or UTC)).total_seconds()
    if is_time_of_day:
        ago_s %= _SECONDS_PER_UNIT["D"]  # a time that is still to come today means yesterday
    if not 0 <= ago_s < now.timestamp():
        raise ValueError
    return Since(since_s=round(now.timestamp() - ago_s, 3))


def _format_since(since: Since) -> str:
    """Return a value of midonet_since that means the same on any later day."""
    if since.since_s:
        return datetime.fromtimestamp(since.since_s, UTC).isoformat()
    unit = next(unit for unit in reversed(_SECONDS_PER_UNIT) if since.ago_s % _SECONDS_PER_UNIT[unit] == 0)
    return f"{since.ago_s // _SECONDS_PER_UNIT[unit]}{unit.lower()}"


def _parse_address(value: Any) -> str:
    """Return an IPv4 address or an empty string, and raise ValueError for anything else."""
    text = _parse_text(value)
    if text and not is_ipv4_address(text):
        raise ValueError
    return text


def _parse_target(value: Any) -> str:
    """Validate an IPv4 address with an optional port, such as "203.0.113.9:443", and return it as text."""
    address, colon, port = _parse_text(value).partition(":")
    if colon and not (address and port.isdigit() and 0 < int(port) < 65536):
        raise ValueError
    return _parse_address(address) + colon + port


def _parse_slice(value: Any) -> tuple[int, int]:
    """Parse a slice such as "2/7" into its number, counted from 1, and the total number of slices."""
    number, total = map(int, _parse_text(value).split("/"))
    if not 1 <= number <= total:
        raise ValueError
    return number, total


def _between(low: float, high: float, unit: str) -> Meta:
    """Return the msgspec constraint for an inclusive range, with the description that the error message uses."""
    return Meta(ge=low, le=high, description=f"a number of {unit} from {low} to {high}")


_Text = Annotated[str, _parse_scalar, Meta(description="a text")]
_Switch = Annotated[bool, _parse_switch, Meta(description="true or false")]
_Names = Annotated[list[str], _parse_names, Meta(description="a list, or names separated by commas")]
_Group = Annotated[str, _parse_text, Meta(pattern=r"^[^:,&!*\[\]~ ]+$", description="the name of one inventory group")]
_OneLine = Annotated[str, Meta(pattern=r"^[^\0\n]*$")]
_Path = Annotated[_OneLine, _parse_path, Meta(description="a path")]
_Paths = Annotated[list[_OneLine], _parse_paths, Meta(description="a list of paths")]
_Target = Annotated[str, _parse_target, Meta(description="an IPv4 address, or one with a TCP port such as 203.0.113.9:443")]
# sftp and scp would expand other characters.
_Handover = Annotated[
    str,
    _parse_path,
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
        """The inventory's name for each of the five standard groups."""
        return {group: getattr(self, f"{group}_group") for group in GROUPS}


DEFAULT_HOST_DEADLINE_S = 30.0


class CommandOptions(GroupOptions, frozen=True):
    """The options that shape the commands for a host."""

    host_deadline: Annotated[float, _parse_number, _between(1, 3600, "seconds")] = DEFAULT_HOST_DEADLINE_S  # for each round
    skip_evidence: _Names = []  # IDs of commands, or patterns such as cassandra.*
    api_bytes: Annotated[int, _parse_number, _between(100_000, 200_000_000, "bytes")] | None = None  # size limit of the API's lists
    log_bytes: Annotated[int, _parse_number, _between(1000, 100_000_000, "bytes")] | None = None  # to read from each log
    log_age_s: Annotated[int, _parse_number, _between(1, 31_536_000, "seconds")] | None = None  # older log entries are ignored
    pseudonym_key: _Text = ""  # keeps pseudonyms stable across runs; random by default
    external_address: Annotated[str, _parse_address, Meta(description="an IPv4 address")] = ""  # a free one, to test gateways from
    external_target: _Target = ""  # the destination of that test


class HostOptions(CommandOptions, frozen=True):
    """The options of a task that collects from one host."""

    replay: _Path = ""  # read its evidence from this record instead of connecting to it


class Options(CommandOptions, frozen=True):
    """The options of a whole run."""

    record_dir: _Path = ""  # where records are written, one directory per run
    keep_records: Annotated[int, _parse_number, _between(1, 100_000, "records")] | None = None  # all by default
    textfile_dir: _Path = ""  # where node_exporter reads the metrics of the last run
    close: _Names = []  # the IDs of the incidents to end by hand
    slice: Annotated[tuple[int, int], _parse_slice, Meta(description="a slice such as 2/7, the second of seven")] | None = None
    handover: _Handover = ""  # where split, gather and merge pass their records
    record: _Path = ""  # the record to analyse
    records: _Paths = []  # the records to merge
    before: _Path = ""  # the earlier record to compare
    after: _Path = ""  # the later one
    since: Annotated[Since, _parse_since, Meta(description="a duration such as 2h, or a past time such as 2026-11-22T03:00")] | None = None
    anonymise: _Switch = False  # analyse a copy without names and addresses, for sharing
    dry_run: _Switch = False  # only write the scripts that the hosts would run
    color: Annotated[Literal["auto", "always", "never"], _parse_keyword, Meta(description="one of")] = "auto"

    minutes: Annotated[float, _parse_number, _between(0.05, MAX_WATCH_MINUTES, "minutes")] | None = None  # how long to watch
    wait: Annotated[int, _parse_number, _between(0, 7200, "seconds")] | None = None  # how long to wait for a healthy cloud
    connectivity: _Switch = False  # add the connectivity test

    vm: _Text = ""  # the VM to locate, by PROJECT/NAME, name, UUID of the VM or its port, address, MAC address or tap
    from_: _Text = ""  # the source VM of a trace, or external
    to: _Text = ""  # the destination VM of a trace, external, dhcp or metadata
    service: Annotated[Service, _parse_service, Meta(description="a protocol such as icmp, or a port such as tcp/22")] = ANY
    probe: _Switch = False  # trace sends test packets between two VMs and their hosts, and locate probes the VM
    capture: _Switch = False  # run tcpdump along the path
    mm_trace: _Switch = False  # add a tracer to the sender's agent, and explain its log
    debug_minutes: Annotated[int, _parse_number, _between(1, 60, "minutes")] | None = None  # of DEBUG logging on the VM's agent

    down: _Names = []  # what what_if assumes to be down: hosts, patterns, groups or LABEL=VALUE, each perhaps after SERVICE@

    repair: Annotated[api_repairs.Name, _parse_keyword, Meta(description="one of")] | None = None  # the name given in a cause's fix
    object: (
        Annotated[str, _parse_keyword, Meta(pattern=rf"^({UUID.pattern}|[\d.,]+|all)$", description="a whole UUID, or addresses")] | None
    ) = None

    fail_on: Annotated[Threshold, _parse_keyword, Meta(description="one of")] = "fail"
    accept_incomplete: _Switch = False  # exit with 0 if no fault was found, even if the run is incomplete
    defer_failure: _Switch = False  # an importing playbook goes on after a failed verdict, until it imports the playbook `verdict`
    accept_neutron_changes: _Switch = False  # compare accepts changed connections that a change in Neutron explains
    require: Annotated[list[Function], _parse_names, Meta(description="a list of the functions")] = []  # these must be seen working
    layers: Annotated[list[_Layer], _parse_names, Meta(description="a list of the layers")] = []  # check only these; all by default
    checks: _Names = []  # evaluate only these, by ID or a pattern such as bgp.*; all by default
    maintenance: _Names = []  # hosts that are out of service on purpose: names, groups, or patterns such as rack3-*
    waivers: _Path = ""  # a file of accepted findings, each with a reason and an expiry date
    expectations: _Path = ""  # a file of connections that must work, and that must not
    check_paths: _Paths = []  # files or directories with the operator's own checks
    rules: Annotated[Literal["ours", "record"], _parse_keyword, Meta(description="one of")] = "ours"  # for an existing record

    def is_offline(self, playbook: Playbook) -> bool:
        """Return whether, with these options, the playbook works on existing records and contacts no host."""
        if playbook.vm_options or playbook.predicts:  # locate, trace and what_if
            return bool(self.record)
        if playbook.reads_only_topology:  # compare, which reads the live topology only if given midonet_since and no record
            return bool(self.before or self.after or not self.since)
        if playbook.merges:
            return not self.handover
        return playbook.is_offline

    def question(self, playbook: Playbook) -> tuple[str, ...]:
        """Return the endpoints that the user has named: one for locate, two for trace, and none for other playbooks.

        Raises:
            UserError: A required endpoint is missing, or both endpoints are the same.
        """
        missing = [f"-e {variable_of(field)}=…" for field in playbook.vm_options if not getattr(self, field)]
        if missing:
            raise UserError(f"{' '.join(missing)} is missing: name a VM by PROJECT/NAME, name, UUID, address, MAC address or tap")
        names = tuple(getattr(self, field) for field in playbook.vm_options)
        if len(set(names)) < len(names):
            raise UserError(f"midonet_from and midonet_to are both {self.to}")
        return names

    def question_variables(self, playbook: Playbook) -> dict[str, str]:
        """Return the variables that ask the same question of locate or trace again; none for other playbooks."""
        if not playbook.vm_options:
            return {}
        variables = {variable_of(field): getattr(self, field) for field in playbook.vm_options}
        if self.service != ANY:
            variables["midonet_service"] = str(self.service)
        if self.since:
            variables["midonet_since"] = _format_since(self.since)
        return variables

    def with_question(self, playbook: Playbook, variables: Mapping[str, Any]) -> Options:
        """Return a copy that asks the question in `variables`. They come from a record, so they are validated and never templated.

        Raises:
            UserError: The question is incomplete or invalid.
        """
        names = map(variable_of, (*playbook.vm_options, "service", "since"))
        asked = read(Options, {name: variables.get(name) for name in names}, template=lambda value: value)
        asked.question(playbook)
        return msgspec.structs.replace(self, vm=asked.vm, from_=asked.from_, to=asked.to, service=asked.service, since=asked.since)


def variable_of(field: str) -> str:
    """Return the Ansible variable for a field of Options, such as "midonet_from" for "from_"."""
    return PREFIX + field.rstrip("_")


_TYPES = get_type_hints(Options, include_extras=True) | get_type_hints(HostOptions, include_extras=True)
# The type of each option, by variable.
OPTIONS = {variable_of(field): kind for field, kind in _TYPES.items()}
# Options that name files on the controller.
FILE_OPTIONS = tuple(name for name, kind in OPTIONS.items() if kind in (_Path, _Paths))


def read[SomeOptions: Struct](kind: type[SomeOptions], task_vars: Mapping[str, Any], template: Template) -> SomeOptions:
    """Build an instance of the options class `kind` from the task's variables. Raises UserError for an invalid value."""
    values = {field: read_one(variable_of(field), task_vars, template) for field in kind.__struct_fields__}
    return kind(**{field: value for field, value in values.items() if value is not None})


def read_one(name: str, task_vars: Mapping[str, Any], template: Template, validate_as: str = "") -> Any:
    """Return the templated and validated value of the variable `name`, or None if it is not set.

    Args:
        validate_as: The option whose type to validate against, for a variable that is not itself an option.

    Raises:
        UserError: The value is invalid or cannot be templated.
    """
    value = _template_variable(name, task_vars, template) if name in task_vars else None
    return None if value is None else _convert(name, value, OPTIONS[validate_as or name])


def service(text: str) -> Service:
    """Parse a module's `service` argument in the format of midonet_service. Blank means ICMP. Raises UserError if it is invalid."""
    parsed: Service = _convert("service", text.strip() or "icmp", OPTIONS["midonet_service"])
    return parsed


def _convert(name: str, value: Any, option_type: Any) -> Any:
    """Parse an option's value with the function in its Annotated type, and validate the result. Raises UserError if it is invalid."""
    parse = next(filter(isfunction, _type_arguments(option_type)))
    try:
        return msgspec.convert(parse(value), option_type, strict=False)  # not strict, so that 600.0 is a whole number
    except PortWithoutProtocol as error:
        raise UserError(f"{name}={value} {error}") from None
    except ValueError, OverflowError, msgspec.ValidationError:
        shown = "…" if name == SECRET else value
        raise UserError(f"{name}={shown} is not {_describe_valid_values(option_type, value)}") from None


def _describe_valid_values(option_type: Any, value: Any) -> str:
    """Return the end of the error message "NAME=VALUE is not …".

    This is the description in the option's Annotated type. For a Literal type, the valid choices and the closest match follow.
    """
    parts = list(_type_arguments(option_type))
    description = next(part.description for part in parts if isinstance(part, Meta) and part.description)
    choices = [part for part in parts if isinstance(part, str)]
    if not choices:
        return description
    unknown = next((word for word in re.findall(r"\w+", str(value)) if word not in choices), "")
    return f"{description} {', '.join(choices)}{did_you_mean(unknown.lower(), choices, lists_known=False)}"


def _type_arguments(option_type: Any) -> Iterator[Any]:
    """Yield the arguments of a type at any depth, including Annotated metadata and Literal values."""
    for part in get_args(option_type):
        yield part
        yield from _type_arguments(part)


def _template_variable(name: str, task_vars: Mapping[str, Any], template: Template) -> Any:
    """Return the value of a variable with its Jinja expressions evaluated. Raises UserError if that fails."""
    try:
        return template(task_vars[name])
    except Exception as error:  # the exception for undefined variables varies
        raise UserError(f"{name} cannot be evaluated: {error}") from error


def refuse_unknown(extra_vars: Iterable[str], thresholds: Iterable[str]) -> None:
    """Raise UserError for an extra variable (-e) that is an unknown midonet_* option, a misspelt threshold, or a left-over word.

    Thresholds begin with a role's name, such as "api_". Other tools may use the same prefixes, so such a variable is only refused if its
    name is very close to a known one.
    """
    known_thresholds = set(thresholds)
    for name in sorted(extra_vars):
        if name == "_raw_params":  # its value is not shown, because it may be the rest of a password
            raise UserError(_LEFT_OVER)
        if name.startswith(PREFIX) and name not in (*OPTIONS, *_ARTIFACTS):
            raise UserError(f"{name} is not an option of this collection{did_you_mean(name, OPTIONS)}")
        role = name.partition("_")[0]
        if role in ROLES and name not in known_thresholds and name != fail_on_variable(role):
            close_matches = difflib.get_close_matches(name, sorted(known_thresholds), n=1, cutoff=0.85)
            if close_matches:
                raise UserError(f"{name} is not a threshold of role {role}{did_you_mean(name, close_matches)}")


def read_variables(task_vars: Mapping[str, Any], template: Template, names: Iterable[str]) -> dict[str, Any]:
    """Return the templated value of each of these variables that is set, by name. Raises UserError if templating fails."""
    return {name: _template_variable(name, task_vars, template) for name in names if name in task_vars}


def fail_on_variable(role: str) -> str:
    """Return the name of a role's fail_on variable."""
    return f"{role}_fail_on"


def record_dir(configured: str) -> Path:
    """Return the directory for records: the configured one, else ./records if it is writable, else one in the user's state directory."""
    if configured:
        return Path(configured).absolute()
    local = Path.cwd() / "records"
    nearest_existing = local if local.exists() else local.parent
    if os.access(nearest_existing, os.W_OK):
        return local
    return state_directory() / "records"
