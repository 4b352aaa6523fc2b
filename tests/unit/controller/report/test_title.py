# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test titles and the names in them. printed_commands.flaws() checks the length of titles for real records and generated faults."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.title import title_and_details
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause, Finding, Subject, Vm
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.texts.plain import with_short_ids

PORT = "4e7b5493-7453-4f43-8795-37ff1155f2a6"
LONG = "a " * 55 + "fault"  # a clause that nearly fills a title


def title_and_details_of(message: str, where: str = "", vm_name: str = PORT, **values: str) -> list[str]:
    """Return the title, followed by the details, of a cause with this message. `where` is the prefix that names its hosts."""
    root = Finding("a.b", Subject("fleet"), "fail", "topology", message, values=values)
    return title_and_details(Cause(where + message, (root,)), {PORT: Vm(PORT, vm_name, "", "", "", "", [])})


@pytest.mark.parametrize(
    ("message", "expected"),
    [
        ("it is down, so all is lost; since noon", ["it is down, so all is lost", "since noon"]),
        ('VM "a; b" is down (x; y)', ['VM "a; b" is down (x; y)']),
        (f"{LONG}, so all is lost; since noon", [LONG, "so all is lost", "since noon"]),
        (f"{LONG} (state (idle)), because of this", [LONG, "(state (idle)), because of this"]),
        (f"{LONG} (a remark) y", [f"{LONG} y", f"{LONG} (a remark) y"]),
        (f"{LONG}, but this is the point", [f"{LONG}, but this is the point"]),
        (f"the VM of port {PORT} is down", ["the VM of port 4e7b5493 is down"]),
    ],
    ids=[
        "a semicolon always cuts",
        "but not in quotes or parentheses",
        "a long title loses its last clause",
        "it is cut before nested parentheses",
        "a remark in the middle is removed, and the details repeat the whole",
        "a clause with but is never cut off",
        "a UUID is shortened",
    ],
)
def test_a_title_is_cut_between_clauses_and_the_rest_becomes_its_details(message, expected):
    assert title_and_details_of(message) == expected


def test_a_long_title_is_not_cut_right_after_its_hosts():
    assert title_and_details_of(LONG, where="compute1 and compute2: ") == [f"compute1 and compute2: {LONG}"]


def test_a_title_drops_what_its_hosts_have_in_common_rather_than_the_fault():
    setting = f"(servers {'192.0.2.1:2181;' * 7})"
    title, *_details = title_and_details_of("the servers are separated by semicolons", where=f"compute1 and compute2 {setting}: ")
    assert title == "compute1 and compute2: the servers are separated by semicolons"


def test_a_log_message_stays_in_one_piece():
    assert title_and_details_of("it is down; its log says: a; b", log="a; b") == ["it is down", "its log says: a; b"]


def test_a_port_is_replaced_by_its_vm_s_name_even_if_that_has_a_semicolon_or_a_backslash():
    assert title_and_details_of(f"the VM of port {PORT} is down", vm_name=r"a; \1") == [r"a; \1 is down"]


def test_a_uuid_is_shortened_in_prose_but_not_in_commands_and_options():
    assert with_short_ids(f"{PORT}: `show {PORT}` -e midonet_vm={PORT}") == f"4e7b5493: `show {PORT}` -e midonet_vm={PORT}"


@pytest.mark.parametrize("project", ["acme", r'"a \" b"', "1e09f3b0604f428cbae09bacb2fc269c"])
@pytest.mark.parametrize(("name", "shown"), [("acme/db", "acme/db"), ("acme/db on port 9a56d4f9", "acme/db at 10.0.3.12, fd00::c")])
def test_a_port_gets_the_name_that_nova_returned_after_the_checks(project, name, shown):
    """The message has only the VM's UUID, and any spelling of its project. A VM with several ports also shows this port's addresses."""
    vm_id = "9ea5663c-c713-45a6-a161-b3df9c79b19b"
    vm = Vm(PORT, name, "", "", "", "", [], server=vm_id, server_name="db", project_name="acme")
    cause = Cause(f"port 10.0.3.12, fd00::c of VM {vm_id} in project {project} is down", ())
    assert title_and_details(cause, {PORT: vm}) == [f"port {shown} is down"]
