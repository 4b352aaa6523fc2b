# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decode Neutron's own lists and MidoNet's copy of them. The virtual topology counts as complete without either.

A list that is truncated or has a malformed entry stays unread, because each missing entry would look like a difference between Neutron and
MidoNet.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import partial

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.api import http_response, rest
from .....module_utils._host.evidence import Evidence, Output, epoch_seconds
from .....module_utils._host.parsing.parsed import OK
from .....module_utils._host.parsing.sections import sections
from .....module_utils._host.topology import neutron_list
from ..model import GroupRule, NeutronAgent, NeutronObjects, NeutronResponse, PartialCatalog, Topology
from ..model.fields import Dialect, declared_fields, inner_type
from .decoding import Malformed, Raw, decode, list_in

COMMAND = "topology.neutron"
COPY_COMMAND = "topology.neutron_copy"
PROJECTS = "projects"  # the list that only a narrowed listing has

_MAX_ERROR_LENGTH = 400  # characters; enough for both the controller's and a host's error
_COPY_PATH = "/neutron/"
# The errors that neutron_lists.py and its callers report when authentication succeeded but Neutron failed.
_OUTAGE = re.compile(r"Neutron ((does|did) not respond|returned HTTP 5|kept returning)|Neutron's objects got no response")
# The model class for each list. A list has the same name in NeutronObjects, in the commands' output and in the API.
_MODEL_CLASSES = {name: inner_type(hint) for name, (hint, _description) in declared_fields(NeutronObjects).items()}
# In MidoNet's copy, a missing list is empty. In Neutron's responses, a missing list is unknown.
_LEFT_OUT_IF_EMPTY: Raw = {"allowed_address_pairs": [], "routes": []}


class _Output(Struct, frozen=True):
    """A command's output as {section name: text}, with its error message (empty if none) and whether it was truncated."""

    sections: dict[str, str]
    error: str
    is_cut: bool = False


def decode_neutron_object[T](model_class: Callable[..., T], dialect: Dialect, raw: Raw) -> T:
    """Decode an object in the format of Neutron's API into `model_class`.

    Empty strings count as unset. The port bounds of a security group rule are joined into one field, such as "22:22".

    Raises:
        Malformed: A required field is missing, or a value is invalid.
    """
    fields = {key: value for key, value in raw.items() if value != ""}
    bounds = [str(fields[key]) for key in ("port_range_min", "port_range_max") if fields.get(key) is not None]
    if bounds:
        fields.setdefault("port_range", ":".join(bounds))
    return decode(model_class, dialect, fields)


def decode_neutron_copy[T](model_class: Callable[..., T], dialect: Dialect, raw: Raw) -> T:
    """Decode MidoNet's copy of a Neutron object, restoring the empty lists that MidoNet omits.

    Raises:
        Malformed: A required field is missing, or a value is invalid.
    """
    return decode_neutron_object(model_class, dialect, {**_LEFT_OUT_IF_EMPTY, **raw})


def decode_embedded_rules(group: Raw) -> list[GroupRule]:
    """Decode the rules embedded in MidoNet's copy of a security group.

    Raises:
        Malformed: A required field is missing, or a value is invalid.
    """
    return [decode_neutron_object(GroupRule, "api", rule) for rule in list_in(group, "security_group_rules", dict)]


def add_responses(evidence: Evidence, topology: Topology) -> None:
    """Add a host's collected Neutron data to the topology.

    Neutron's own lists, or its error, are appended to `topology.neutron_answers`. Each list of MidoNet's copy that was fetched through
    MidoNet's API replaces the same list in `topology.neutron`.
    """
    output = _read_sections(evidence, COMMAND)
    # In older records, the output with Neutron's lists also contains MidoNet's copy.
    copy = _copy_from_api({**_read_sections(evidence, COPY_COMMAND).sections, **output.sections})
    topology.neutron = replace(topology.neutron, **{name: objects for name, objects in copy.catalogs.items() if objects.was_read})
    if output.sections or output.error:
        response = _parse_response(evidence.name, output, topology)
        response.began_s = _began_s(evidence)
        topology.neutron_answers.append(response)


def _began_s(evidence: Evidence) -> float | None:
    """Return when the listing began by the clock of the host that it is stored with, or None if that is unknown."""
    output = evidence.output(COMMAND)
    started_s = epoch_seconds(output.started) if output else None
    skew_s = (evidence.host.get("clock") or {}).get("skew_s")
    return None if started_s is None or skew_s is None else float(started_s + skew_s)


def has_copy_failed(evidence: Evidence, copy: NeutronObjects) -> bool:
    """Return whether part of MidoNet's copy of Neutron's objects is missing because a request to MidoNet's API failed.

    A list that was never requested, or that this API does not offer, is not a failure.
    """
    missing_paths = [_COPY_PATH + name for name, objects in copy.catalogs.items() if not objects.was_read]
    if not missing_paths or not evidence.was_collected(COPY_COMMAND):
        return False
    if evidence.ended_early(COPY_COMMAND) or evidence.failed(COPY_COMMAND):
        return True
    responses = _read_sections(evidence, COPY_COMMAND).sections
    statuses = {http_response.split(responses[path])[0] for path in missing_paths if path in responses}
    return not statuses.issubset(rest.NO_SUCH_LIST)


def _read_sections(evidence: Evidence, command_id: str) -> _Output:
    """Split a command's output into sections. The result is empty if the command was not run."""
    if not evidence.was_collected(command_id):
        return _Output(sections={}, error="")
    section_texts = {section.name: section.text for section in sections(evidence.stdout(command_id)) if section.name}
    output: Output = evidence.output(command_id)
    return _Output(section_texts, error_of(output), is_cut=output.truncated or output.state in ("timeout", "killed"))


def error_of(output: Output) -> str:
    """Return a one-line reason why the command that lists Neutron's objects failed, or "" if it reported none."""
    if output.truncated:
        return "Neutron's lists are too large to compare: raise midonet_api_bytes"
    if output.state in ("timeout", "killed"):
        return "Neutron did not respond in time"
    # Only the last line is the error. Earlier lines are warnings from openstacksdk.
    message = output.reason if output.state == "not_run" else (output.stderr or "")
    lines = message.strip().splitlines()
    return lines[-1][:_MAX_ERROR_LENGTH] if lines else ""


def _changed_during_read(section_texts: Mapping[str, str], topology: Topology) -> list[str]:
    """Return the UUIDs of the objects that changed while Neutron and MidoNet were being read.

    This applies only to older records, which listed Neutron twice and stored the differences in the section "changing". Objects that were
    created and deleted between the two listings are recognised by a recent write to MidoNet's copy.
    """
    if "changing" not in section_texts:
        return []
    changing = {*section_texts["changing"].split(), *topology.changing}
    with suppress(KeyError, ValueError):  # the oldest records do not say how far apart the listings were
        window_s = int(section_texts["seconds"])
        changing.update(uuid for uuid, age_s in topology.neutron_copy_ages_s.items() if age_s <= window_s)
    return sorted(changing)


def _credentials_see_one_project(neutron: NeutronObjects, copy: NeutronObjects) -> bool:
    """Return whether the Neutron credentials seem to be limited to a single project.

    That is the case if Neutron lists ports of at most one project, while MidoNet's copy has additional ports of other projects.
    """
    visible_projects = {port.project for port in neutron.ports.values() if port.project}
    projects_of_unlisted_ports = {port.project for port in copy.ports.values() if port.project and port.id not in neutron.ports}
    return neutron.ports.was_read and len(visible_projects) <= 1 and bool(projects_of_unlisted_ports - visible_projects)


def _parse_response(host: str, output: _Output, topology: Topology) -> NeutronResponse:
    """Decode the Neutron lists in a host's output.

    The lists stay unread if the output was truncated or the credentials see only one project, because each missing object would look like a
    difference from MidoNet.
    """
    section_texts = {} if output.is_cut else output.sections
    response = NeutronResponse(
        host,
        objects=NeutronObjects(),
        copy=topology.neutron,
        changing=_changed_during_read(section_texts, topology),
        error=output.error or None,
    )
    response.is_outage = bool(_OUTAGE.search(output.error))
    for name, objects in response.objects.catalogs.items():
        _fill_if_valid(
            objects, _parse_complete_list(section_texts.get(name, "")), partial(decode_neutron_object, _MODEL_CLASSES[name], "api")
        )
    _fill_if_valid(
        response.agents, _parse_complete_list(section_texts.get("agents", "")), partial(decode_neutron_object, NeutronAgent, "api")
    )
    if PROJECTS in section_texts:
        response.projects = [project["id"] for project in _parse_complete_list(section_texts[PROJECTS]) or ()]
        for objects in response.objects.catalogs.values():
            objects.is_whole = False
    elif _credentials_see_one_project(response.objects, response.copy):
        return replace(response, objects=NeutronObjects(), error="the credentials for Neutron see only one project, and MidoNet has others")
    return response


def _copy_from_api(responses: Mapping[str, str]) -> NeutronObjects:
    """Decode MidoNet's copy of Neutron's objects from {API path: HTTP response}.

    If the security groups were listed, their embedded rules replace the separate list of rules.
    """
    lists = {name: _parse_complete_list(_body_if_successful(responses.get(_COPY_PATH + name, ""))) for name in _MODEL_CLASSES}
    groups = lists["security_groups"]
    if groups is not None:
        with suppress(Malformed):
            lists["security_group_rules"] = [rule for group in groups for rule in list_in(group, "security_group_rules", dict)]
    copy = NeutronObjects()
    for name, objects in copy.catalogs.items():
        _fill_if_valid(objects, lists[name], partial(decode_neutron_copy, _MODEL_CLASSES[name], "api"))
    return copy


def _body_if_successful(response: str) -> str:
    status, body, _line = http_response.split(response)
    return body if status == rest.OK else ""


def _parse_complete_list(text: str) -> list[Raw] | None:
    """Parse a list of Neutron objects, or return None unless the whole list is valid."""
    parsed = neutron_list.parse(text)
    return parsed.data if parsed.state == OK else None


def _fill_if_valid[T](catalog: PartialCatalog[T], entries: list[Raw] | None, convert: Callable[[Raw], T]) -> None:
    """Decode all entries into a catalog. The catalog stays unread if `entries` is None or any entry is malformed."""
    if entries is not None:
        with suppress(Malformed):
            catalog.fill(list(map(convert, entries)))
