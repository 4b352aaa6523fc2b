"""midonet-cli edge cases: names with spaces, terminal sessions and errors. tests/golden covers the real tool's listings."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsers import midonet_cli

RECORDED = Path(__file__).resolve().parents[3] / "recorded"
FIXTURES = Path(__file__).resolve().parents[3] / "fixtures" / "midonet_cli"
ID = "2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a00"


def test_names_with_blanks_and_field_names_in_them() -> None:
    parsed = midonet_cli.parse_routers((FIXTURES / "names_with_spaces.txt").read_text())
    assert (parsed.state, parsed.unread) == ("ok", [])
    assert [(row["name"], row["admin_up"], row["asn"]) for row in parsed.data] == [
        ("MidoNet Provider Router", True, 64512),
        ("state of the art asn 5", False, None),
        ("", True, None),
    ]


def test_a_session_on_a_terminal_keeps_its_listings() -> None:
    text = (FIXTURES / "interactive-session.txt").read_bytes().decode()
    parsed = midonet_cli.parse_hosts(text)
    assert [row["id"] for row in parsed.data] == ["host0", "host1", "host2"]
    # The other listings of the same session are no hosts.
    assert parsed.state == "partial"


@pytest.mark.parametrize(
    "text",
    [
        "Syntax error at: ...hostz\n",
        "User error: no such thing\n",
        "Internal error: 'NoneType' object has no attribute 'value'\n",
        "Invalid credential. Wrong username/password. Bye.\n",
        "Connection to MidoNet API server refused. Bye.\n",
        "The API server failed to respond normally. The network DB is possibly down. Bye.\n",
    ],
)
def test_errors(text: str) -> None:
    parsed = midonet_cli.parse_hosts(text)
    assert (parsed.state, parsed.data) == ("tool_error", [])


def test_a_field_that_nobody_knows_is_named_with_its_place() -> None:
    parsed = midonet_cli.parse_ports(f"port {ID} device {ID} colour red state up\n")
    assert (parsed.state, parsed.unread[0].line, parsed.unread[0].column) == ("partial", 1, 87)
    assert [(row["device"], row["admin_up"]) for row in parsed.data] == [(ID, True)]


def test_ports_of_newer_releases_have_a_list_of_addresses() -> None:
    parsed = midonet_cli.parse_ports(f"port {ID} device {ID} state up plugged yes addresses 192.0.2.1/24,10.0.0.1/8 vni 0\n")
    assert (parsed.state, parsed.data[0]["address"], parsed.data[0]["network"]) == ("ok", "192.0.2.1", "192.0.2.0/24")


@pytest.mark.parametrize("release", ["midonet-5.6.0", "midonet-2015.06"])
def test_a_prompt_stands_before_each_answer_on_standard_input(release: str) -> None:
    text = (RECORDED / release / "cli" / "stdin.txt").read_text()
    answers = text.split("midonet> ")[1:-1]
    for answer in answers:
        word = answer.split(" ", 1)[0]
        parse = {"zone": midonet_cli.parse_members, "tzone": midonet_cli.parse_tunnel_zones, "router": midonet_cli.parse_routers}.get(word)
        if word == "host":
            parse = midonet_cli.parse_bindings if " interface " in answer else midonet_cli.parse_hosts
        if parse is None:
            assert midonet_cli.parse_hosts("midonet> " + answer).error == answer.strip()
        else:
            parsed = parse("midonet> " + answer)
            assert (parsed.state, len(parsed.data)) == ("ok", answer.count("\n"))


def test_a_name_that_is_not_ascii_ends_a_listing_without_the_right_encoding() -> None:
    parsed = midonet_cli.parse_routers((RECORDED / "midonet-5.6.0" / "cli" / "list-router-ascii.txt").read_text())
    assert (parsed.state, len(parsed.data), (parsed.error or "")[:22]) == ("partial", 3, "Internal error: 'ascii")


def test_a_cut_line_is_left_out() -> None:
    parsed = midonet_cli.parse_members(f"zone {ID} host {ID} address 172.16.0.11\nzone {ID} host {ID} address 172.1")
    assert parsed.state == "partial"
    assert [row["address"] for row in parsed.data] == ["172.16.0.11"]
