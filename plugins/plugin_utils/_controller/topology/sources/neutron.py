# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Neutron's own lists, and MidoNet's copy of them. Neither is a gap in the virtual topology when it is missing.

A list that is cut or has a malformed entry stays unread, because each missing entry would count as a difference between the two.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import partial
from typing import TypeVar

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.api import http_response, rest
from .....module_utils._host.evidence import Evidence, Output
from .....module_utils._host.parsing.parsed import OK
from .....module_utils._host.parsing.sections import sections
from .....module_utils._host.topology import neutron_list
from ..model import GroupRule, NeutronAgent, NeutronObjects, NeutronResponse, PartialCatalog, Topology
from ..model.fields import Dialect, declared_fields, inner_type
from .decoding import Malformed, Raw, decode, list_in

T = TypeVar("T")

COMMAND = "topology.neutron"
COPY_COMMAND = "topology.neutron_copy"

_MAX_ERROR_LENGTH = 400  # characters, for the reasons of the controller and of a host
_COPY_PATH = "/neutron/"
# What neutron_lists.py and its callers report when the login has worked and Neutron has not.
# Older records have the wording with "answer".
_OUTAGE = re.compile(r"Neutron ((does|did) not (respond|answer)|(returned|answered) HTTP 5)|Neutron's objects got no (response|answer)")
# By the name of their list in NeutronObjects, in the commands' output and in the API.
_CLASSES = {name: inner_type(hint) for name, (hint, _description) in declared_fields(NeutronObjects).items()}
# MidoNet leaves out an empty list, whereas Neutron leaves out one that it does not report.
_LEFT_OUT_IF_EMPTY: Raw = {"allowed_address_pairs": [], "routes": []}


class _Output(Struct, frozen=True):
    """The sections of a command's output by name, and why lists are missing."""

    sections: dict[str, str]
    error: str
    is_cut: bool = False


def neutron_object(model_class: Callable[..., T], dialect: Dialect, raw: Raw) -> T:
    """Decode an object in the form of Neutron's API, where "" means not set. Raises Malformed."""
    fields = {key: value for key, value in raw.items() if value != ""}
    bounds = [str(fields[key]) for key in ("port_range_min", "port_range_max") if fields.get(key) is not None]
    if bounds:
        fields.setdefault("port_range", ":".join(bounds))
    return decode(model_class, dialect, fields)


def copied_object(model_class: Callable[..., T], dialect: Dialect, raw: Raw) -> T:
    """Like neutron_object(), for MidoNet's copy."""
    return neutron_object(model_class, dialect, {**_LEFT_OUT_IF_EMPTY, **raw})


def rules_inside(group: Raw) -> list[GroupRule]:
    """The rules in MidoNet's copy of a security group. Raises Malformed."""
    return [neutron_object(GroupRule, "api", rule) for rule in list_in(group, "security_group_rules", dict)]


def add_responses(evidence: Evidence, topology: Topology) -> None:
    """Add what Neutron has answered, and what MidoNet's API has answered about its copy."""
    output = _output_of(evidence, COMMAND)
    # In older records, Neutron's lists come with a copy of their own.
    copy = _copy_from_api({**_output_of(evidence, COPY_COMMAND).sections, **output.sections})
    topology.neutron = replace(topology.neutron, **{name: objects for name, objects in copy.catalogs.items() if objects.was_read})
    if output.sections or output.error:
        topology.neutron_answers.append(_parse_response(evidence.name, output, topology))


def has_copy_failed(evidence: Evidence, copy: NeutronObjects) -> bool:
    """Whether a list of the copy is missing although it was requested. An API that has no such list has not failed."""
    missing_paths = [_COPY_PATH + name for name, objects in copy.catalogs.items() if not objects.was_read]
    if not missing_paths or not evidence.was_collected(COPY_COMMAND):
        return False
    if evidence.ended_early(COPY_COMMAND) or evidence.failed(COPY_COMMAND):
        return True
    responses = _output_of(evidence, COPY_COMMAND).sections
    statuses = {http_response.split(responses[path])[0] for path in missing_paths if path in responses}
    return not statuses.issubset(rest.NO_SUCH_LIST)


def _output_of(evidence: Evidence, command_id: str) -> _Output:
    """A command's output in sections, from whichever collection round ran it; empty if none did."""
    round_number = 1 if evidence.was_collected(command_id) else 2
    if not evidence.was_collected(command_id, round_number):
        return _Output({}, "")
    texts = {section.name: section.text for section in sections(evidence.stdout(command_id, round_number)) if section.name}
    output: Output = evidence.output(command_id, round_number)
    return _Output(texts, error_of(output), output.truncated or output.state in ("timeout", "killed"))


def error_of(output: Output) -> str:
    """Why the command's lists are missing; empty if it gave no reason."""
    if output.truncated:
        return "Neutron's lists are too large to compare: raise midonet_api_bytes"
    if output.state in ("timeout", "killed"):
        return "Neutron did not respond in time"
    # Warnings of openstacksdk come before the program's own line.
    lines = (output.reason if output.state == "not_run" else output.stderr or "").strip().splitlines()
    return lines[-1][:_MAX_ERROR_LENGTH] if lines else ""


def _changing(texts: Mapping[str, str], topology: Topology) -> list[str]:
    """The UUIDs of the objects that changed while both sides were read.

    Only older records have the section "changing", from listing Neutron twice. What came and went in between has a recent copy.
    """
    if "changing" not in texts:
        return []
    changing = {*texts["changing"].split(), *topology.changing}
    with suppress(KeyError, ValueError):  # the oldest do not say how far apart the listings were
        window_s = int(texts["seconds"])
        changing.update(uuid for uuid, age_s in topology.copy_ages_s.items() if age_s <= window_s)
    return sorted(changing)


def _sees_one_project(neutron: NeutronObjects, copy: NeutronObjects) -> bool:
    """Whether Neutron shows the ports of at most one project, although MidoNet has those of others."""
    seen = {port.project for port in neutron.ports.values() if port.project}
    unlisted = {port.project for port in copy.ports.values() if port.project and port.id not in neutron.ports}
    return neutron.ports.was_read and len(seen) <= 1 and bool(unlisted - seen)


def _parse_response(host: str, output: _Output, topology: Topology) -> NeutronResponse:
    """Decode Neutron's lists. They stay unread if the output was cut, or if the credentials see only one project."""
    texts = {} if output.is_cut else output.sections
    response = NeutronResponse(host, NeutronObjects(), topology.neutron, _changing(texts, topology), output.error or None)
    response.is_outage = bool(_OUTAGE.search(output.error))
    for name, objects in response.objects.catalogs.items():
        _fill(objects, _whole_list(texts.get(name, "")), partial(neutron_object, _CLASSES[name], "api"))
    _fill(response.agents, _whole_list(texts.get("agents", "")), partial(neutron_object, NeutronAgent, "api"))
    if _sees_one_project(response.objects, response.copy):
        return replace(response, objects=NeutronObjects(), error="the credentials for Neutron see only one project, and MidoNet has others")
    return response


def _copy_from_api(responses: Mapping[str, str]) -> NeutronObjects:
    """Decode MidoNet's copy from HTTP responses by path. If the security groups were listed, the rules are taken from inside them."""
    lists = {name: _whole_list(_body_if_successful(responses.get(_COPY_PATH + name, ""))) for name in _CLASSES}
    groups = lists["security_groups"]
    if groups is not None:
        with suppress(Malformed):
            lists["security_group_rules"] = [rule for group in groups for rule in list_in(group, "security_group_rules", dict)]
    copy = NeutronObjects()
    for name, objects in copy.catalogs.items():
        _fill(objects, lists[name], partial(copied_object, _CLASSES[name], "api"))
    return copy


def _body_if_successful(response: str) -> str:
    status, body, _line = http_response.split(response)
    return body if status == rest.OK else ""


def _whole_list(text: str) -> list[Raw] | None:
    parsed = neutron_list.parse(text)
    return parsed.data if parsed.state == OK else None


def _fill(catalog: PartialCatalog[T], entries: list[Raw] | None, convert: Callable[[Raw], T]) -> None:
    if entries is not None:
        with suppress(Malformed):
            catalog.fill(list(map(convert, entries)))
