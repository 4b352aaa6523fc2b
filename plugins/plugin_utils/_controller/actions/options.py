# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Define and validate the public options (the midonet_* variables).

All actions read the same table. Unknown names passed with -e are errors, to catch typos. Unknown names in an inventory are ignored, because
deployment tools may use the same prefix.
"""

from __future__ import annotations

import difflib
import math
import os
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..inventory.last_seen import state_directory
from ..model import FUNCTIONS
from ..network.addresses import is_ipv4
from ..network.service import ANY, Service, parse_service
from .errors import UserError
from .layers import GROUPS, LAYERS, ROLES

PREFIX = "midonet_"


class _InvalidValue(ValueError):
    """An invalid value. The message completes the sentence "… is not …"."""


@dataclass(frozen=True)
class Option:
    """One public variable. `read` turns a value from anywhere (YAML, -e key=value) into its type or raises _InvalidValue."""

    name: str
    read: Callable[[Any], Any]
    default: Any
    describes: str


def _text(value: Any) -> str:
    if isinstance(value, bool) or not isinstance(value, str | int | float):
        raise _InvalidValue("a text")
    return str(value)


def _group_name(value: Any) -> str:
    text = _text(value).strip()
    if not text or any(char in text for char in ":,&!*[]~ "):
        raise _InvalidValue("the name of one inventory group")
    return text


def _path(value: Any) -> str:
    text = _text(value).strip()
    if "\0" in text or "\n" in text:
        raise _InvalidValue("a path")
    return str(Path(text).expanduser()) if text else ""


def _list(value: Any) -> list[str]:
    if value is None or value == "":
        return []
    if isinstance(value, str):
        value = [part.strip() for part in value.split(",")]
    if not isinstance(value, list | tuple):
        raise _InvalidValue("a list, or names separated by commas")
    return [_text(entry) for entry in value if entry != ""]


def _paths(value: Any) -> list[str]:
    return [_path(entry) for entry in _list(value)]


def _list_of(what: str, known: Sequence[str]) -> Callable[[Any], list[str]]:
    """A reader for a list of these names."""

    def read(value: Any) -> list[str]:
        names = _list(value)
        for name in names:
            if name not in known:
                raise _InvalidValue(f"a list of {what}: {name!r} is not one of {', '.join(known)}{did_you_mean(name, known)}")
        return names

    return read


def _seconds(value: Any) -> float:
    try:
        number = float(_text(value))
    except ValueError:
        number = math.nan
    if not 1 <= number <= 3600:
        raise _InvalidValue("a number of seconds from 1 to 3600")
    return number


def _minutes(value: Any) -> float:
    try:
        number = float(_text(value))
    except ValueError:
        number = math.nan
    if not 0.05 <= number <= 120:
        raise _InvalidValue("a number of minutes from 0.05 to 120")
    return number


def _optional_integer(low: int, high: int, what: str) -> Callable[[Any], int | None]:
    """A reader for a whole number from `low` to `high`; an empty value becomes None."""

    def read(value: Any) -> int | None:
        text = _text(value).strip() if value is not None else ""
        if not text:
            return None
        if not (text.isascii() and text.isdigit() and low <= int(text) <= high):
            raise _InvalidValue(f"{what} from {low} to {high}")
        return int(text)

    return read


def _one_of(*words: str, **aliases: str) -> Callable[[Any], str]:
    """A reader for one of these words, or an alias of one."""

    def read(value: Any) -> str:
        word = _word(value)
        word = aliases.get(word, word)
        if word not in words:
            raise _InvalidValue(f"one of {', '.join(words)}{did_you_mean(word, words)}")
        return word

    return read


def _word(value: Any) -> str:
    if isinstance(value, bool):  # YAML reads the bare words on/off/yes/no as booleans
        return "always" if value else "never"
    return _text(value).strip().lower()


def _service(value: Any) -> Service:
    text = _text(value).strip().lower()
    try:
        return parse_service(text) if text else ANY
    except ValueError:
        raise _InvalidValue("a protocol such as icmp, or a port such as tcp/22") from None


def service(text: str) -> Service:
    """A module's option in the form of midonet_service. Raises UserError."""
    try:
        return _service(text.strip() or "icmp")
    except _InvalidValue as error:
        raise UserError(f"service must be {error}, not {text!r}") from None


def _is_port(text: str) -> bool:
    return text.isdigit() and 0 < int(text) < 65536


def _address(value: Any) -> str:
    text = _text(value).strip()
    if text and not is_ipv4(text):
        raise _InvalidValue("an IPv4 address")
    return text


def _target(value: Any) -> str:
    text = _text(value).strip()
    address, has_port, port = text.partition(":")
    if (text and not is_ipv4(address)) or (has_port and not _is_port(port)):
        raise _InvalidValue("an IPv4 address, or one with a TCP port such as 203.0.113.9:443")
    return text


def _slice(value: Any) -> tuple[int, int]:
    """ "2/7" is the second of seven slices."""
    match = re.fullmatch(r"([0-9]{1,4})/([0-9]{1,4})", _text(value).strip())
    if match:
        number, total = map(int, match.groups())
        if 1 <= number <= total:
            return number, total
    raise _InvalidValue("a slice such as 2/7, the second of seven")


def _place(value: Any) -> str:
    # sftp and scp would expand other characters.
    text = _text(value)
    if text and not re.fullmatch(r"\w[\w.-]*:(/[\w.+-]+)+/?", text):
        raise _InvalidValue("a host and a plain, absolute directory, such as bastion:/srv/midonet/nightly")
    return text.rstrip("/")


def _switch(value: Any) -> bool:
    read_word = _one_of("always", "never", true="always", yes="always", false="never", no="never")
    return read_word(value) == "always"


# Options whose values are never shown.
SECRET = "midonet_pseudonym_key"

# Optional command parameters, by option name.
OF_COMMANDS = ("midonet_log_bytes", "midonet_log_age_s")

OF_EXTERNAL_TEST = ("midonet_external_address", "midonet_external_target")

# Per-host options.
OF_HOST = "midonet_replay"

# Our own artifacts, which AWX passes to the next job as extra variables.
_ARTIFACTS = ("midonet_outcome", "midonet_summary", "midonet_functions", "midonet_causes", "midonet_unexplained", "midonet_report")

OPTIONS: dict[str, Option] = {
    option.name: option
    for option in (
        *(
            Option(f"midonet_{group}_group", _group_name, group, f"The inventory group of the {group} hosts. Pass it with -e.")
            for group in GROUPS
        ),
        Option("midonet_record_dir", _path, "", "Where records are written, one directory per run."),
        Option(
            "midonet_keep_records", _optional_integer(1, 100_000, "a number of records"), None, "How many records to keep; all when empty."
        ),
        Option("midonet_slice", _slice, None, "The slice of the fleet to gather, such as 2/7."),
        Option("midonet_handover", _place, "", "HOST:/DIRECTORY, through which split, gather and merge pass their records."),
        Option("midonet_record", _path, "", "The record to analyse or recheck."),
        Option("midonet_records", _paths, [], "The records to merge, as directories or tar archives."),
        Option("midonet_before", _path, "", "The earlier record to compare."),
        Option("midonet_after", _path, "", "The later record to compare."),
        Option("midonet_accept_neutron_changes", _switch, False, "Let compare pass changed connections that Neutron accounts for."),
        Option("midonet_minutes", _minutes, None, "How long to watch; 10 for watch, and for recheck as long as its causes need."),
        Option(
            "midonet_wait", _optional_integer(0, 7200, "a number of seconds"), None, "How long smoke waits for the cloud to be healthy."
        ),
        Option("midonet_connectivity", _switch, False, "Add the connectivity test to smoke, troubleshoot, watch or recheck."),
        Option("midonet_external_address", _address, "", "An unused address of the external network, from which to test the gateways."),
        Option("midonet_external_target", _target, "", "What that test reaches: an address to ping, or ADDRESS:PORT for TCP."),
        Option("midonet_vm", _text, "", "The VM to locate, by PROJECT/NAME, name, UUID of server or port, address, MAC address or tap."),
        Option("midonet_from", _text, "", "The source VM of a trace, or external."),
        Option("midonet_to", _text, "", "The destination VM of a trace (see midonet_vm), external, dhcp or metadata."),
        Option("midonet_service", _service, ANY, "The protocol or port that trace follows, such as tcp/22; all when empty."),
        Option("midonet_probe", _switch, False, "Let trace send test packets between two VMs and their hosts, and locate ask the guest."),
        Option("midonet_capture", _switch, False, "Let trace run tcpdump along the path."),
        Option("midonet_mm_trace", _switch, False, "Let trace add a tracer to the sender's agent, and explain its log."),
        Option(
            "midonet_debug_minutes", _optional_integer(1, 60, "a number of minutes"), None, "Minutes of DEBUG logging on the VM's agent."
        ),
        Option(OF_HOST, _path, "", "Read this host's evidence from a record instead of connecting to it."),
        Option(
            "midonet_fail_on",
            _one_of("fail", "warn", "never", none="never"),
            "fail",
            "The lowest severity that makes the run exit with 2.",
        ),
        Option(
            "midonet_accept_incomplete",
            _switch,
            False,
            "Exit with 0 if no fault was found, even if the run is incomplete.",
        ),
        Option("midonet_require", _list_of("functions", FUNCTIONS), [], "Exit with 2 unless these functions are seen working."),
        Option("midonet_layers", _list_of("layers", LAYERS), [], "Check only these layers; all by default."),
        Option("midonet_maintenance", _list, [], "Hosts that are out of service on purpose: names, groups, or patterns such as rack3-*."),
        Option("midonet_waivers", _path, "", "A file of accepted findings, each with a reason and an expiry date."),
        Option(
            "midonet_rules",
            _one_of("ours", "record"),
            "ours",
            "Whether an existing record is checked with the current thresholds, waivers, checks and layers, or its own.",
        ),
        Option("midonet_anonymise", _switch, False, "Analyse a copy without names and addresses, for sharing."),
        Option("midonet_check_paths", _paths, [], "Files or directories with your own checks."),
        Option("midonet_host_deadline", _seconds, 30.0, "Seconds to wait for a host in each round."),
        Option("midonet_skip_evidence", _list, [], "Commands to skip: IDs, or patterns such as cassandra.*."),
        Option(
            "midonet_api_bytes", _optional_integer(100_000, 200_000_000, "a number of bytes"), None, "Bytes to keep of the API's lists."
        ),
        Option("midonet_log_bytes", _optional_integer(1000, 100_000_000, "a number of bytes"), None, "Bytes to read from each log."),
        Option("midonet_log_age_s", _optional_integer(1, 31_536_000, "a number of seconds"), None, "Ignore older log entries."),
        Option("midonet_color", _one_of("auto", "always", "never"), "auto", "Whether to use colours."),
        Option(SECRET, _text, "", "Keeps pseudonyms stable across runs; random by default."),
    )
}

# Options that name files on the controller.
OF_FILES = tuple(name for name, option in OPTIONS.items() if option.read in (_path, _paths))


def did_you_mean(name: str, known: Iterable[str]) -> str:
    """ "; did you mean …?" when something known is close to `name`, else the empty string."""
    close = difflib.get_close_matches(name, list(known), n=1, cutoff=0.6)
    return f"; did you mean {close[0]}?" if close else ""


def read(task_vars: Mapping[str, Any], template: Callable[[Any], Any], names: Iterable[str] = ()) -> dict[str, Any]:
    """Typed option values, keyed by name without the prefix. Defaults to all run-wide options.

    Raises UserError for an invalid value.
    """
    wanted = list(names) or [name for name in OPTIONS if name != OF_HOST]
    return {name.removeprefix(PREFIX): _value(OPTIONS[name], task_vars, template) for name in wanted}


def _value(option: Option, task_vars: Mapping[str, Any], template: Callable[[Any], Any]) -> Any:
    if option.name not in task_vars:
        return option.default
    value = _evaluate(option.name, task_vars, template)
    if value is None:
        return option.default
    try:
        return option.read(value)
    except _InvalidValue as error:
        shown = "…" if option.name == SECRET else value
        raise UserError(f"{option.name}={shown} is not {error}") from None


def _evaluate(name: str, task_vars: Mapping[str, Any], template: Callable[[Any], Any]) -> Any:
    try:
        return template(task_vars[name])
    except Exception as error:  # the exception for undefined variables varies
        raise UserError(f"{name} cannot be evaluated: {error}") from error


def refuse_unknown(extra_vars: Iterable[str], limits: Iterable[str]) -> None:
    """Raise UserError for an unknown option passed with -e."""
    known_limits = set(limits)
    for name in sorted(extra_vars):
        if name.startswith(PREFIX) and name not in (*OPTIONS, *_ARTIFACTS):
            raise UserError(f"{name} is not an option of this collection{did_you_mean(name, OPTIONS)}")
        role = name.partition("_")[0]
        if role in ROLES and name not in known_limits and name != fail_on_of(role):
            close_matches = difflib.get_close_matches(name, sorted({*known_limits, fail_on_of(role)}), n=1, cutoff=0.85)
            if close_matches:
                raise UserError(f"{name} is not a threshold of role {role}; did you mean {close_matches[0]}?")


def given(task_vars: Mapping[str, Any], template: Callable[[Any], Any], names: Iterable[str]) -> dict[str, Any]:
    """The templated values of the variables that are set. Raises UserError if templating fails."""
    return {name: _evaluate(name, task_vars, template) for name in names if name in task_vars}


def fail_on_of(role: str) -> str:
    """The name of a role's fail_on variable."""
    return f"{role}_fail_on"


def validate_fail_on(task_vars: Mapping[str, Any], template: Callable[[Any], Any], roles: Iterable[str]) -> None:
    """Raise UserError if a role's fail_on value is invalid.

    argument_specs cannot do this: its errors exit with 2, which means that faults were found.
    """
    for name in map(fail_on_of, roles):
        _value(Option(name, OPTIONS["midonet_fail_on"].read, "never", ""), task_vars, template)


def record_dir(configured: str) -> Path:
    """The directory for records: the given one, ./records, or the user's state directory."""
    if configured:
        return Path(configured).absolute()
    local = Path.cwd() / "records"
    nearest_existing = local if local.exists() else local.parent
    if os.access(nearest_existing, os.W_OK):
        return local
    return state_directory() / "records"
