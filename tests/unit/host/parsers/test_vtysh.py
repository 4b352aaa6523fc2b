# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A table of sessions printed in each daemon's layout. Quagga's text is reconstructed; FRR's is compared in tests/recorded too."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.bgp import vtysh, vtysh_config, vtysh_neighbors
from hypothesis import given
from hypothesis import strategies as st

from tests.support.hosts.parser_cases import assert_matches
from tests.support.hosts.vtysh_format import clock

STATES = {
    "idle": "Idle",
    "idle_admin": "Idle (Admin)",
    "idle_max_prefixes": "Idle (PfxCt)",
    "connect": "Connect",
    "active": "Active",
    "open_sent": "OpenSent",
    "open_confirm": "OpenConfirm",
}
octet = st.integers(0, 255)
address = st.tuples(octet, octet, octet, octet).map(lambda parts: ".".join(map(str, parts))) | st.just("2001:db8:1234:5678::9abc:1")
peer = st.fixed_dictionaries(
    {
        "address": address,
        "remote_as": st.integers(1, 2**32 - 1),
        "state": st.sampled_from(["established", *STATES]),
        "prefixes_received": st.integers(0, 10**7),
        "uptime_s": st.none() | st.integers(0, 86399),
    }
)


def state_column(session: dict[str, Any]) -> str:
    """Return the column State/PfxRcd, which shows a count for an established session."""
    return str(session["prefixes_received"]) if session["state"] == "established" else STATES[session["state"]]


def quagga(peers: list[dict[str, Any]]) -> str:
    out = "BGP router identifier 10.0.0.1, local AS number 64512\nRIB entries 3, using 336 bytes of memory\n"
    out += f"Peers {len(peers)}, using 4560 bytes of memory\n\n"
    out += "Neighbor        V    AS MsgRcvd MsgSent   TblVer  InQ OutQ Up/Down  State/PfxRcd\n"
    for session in peers:
        name = session["address"].ljust(16) if len(session["address"]) < 16 else session["address"] + "\n" + " " * 16
        out += f"{name}4 {session['remote_as']:5d} {1:7d} {2:7d} {0:8d} {0:4d} {0:4d} "
        out += f"{clock(session['uptime_s']):>8} {state_column(session):>8}\n"
    return out + f"\nTotal number of neighbors {len(peers)}\n"


def frr(peers: list[dict[str, Any]]) -> str:
    width = max([16, *(len(session["address"]) + 1 for session in peers)])
    out = "\nIPv4 Unicast Summary (VRF default):\nBGP router identifier 10.0.0.1, local AS number 64512 vrf-id 0\nBGP table version 2\n"
    out += "RIB entries 4, using 768 bytes of memory\nPeers 1, using 724 KiB of memory\n\n"
    out += "Neighbor".ljust(width) + "V         AS   MsgRcvd   MsgSent   TblVer  InQ OutQ  Up/Down State/PfxRcd   PfxSnt Desc\n"
    for session in peers:
        out += f"{session['address']:{width}}4 {session['remote_as']:10d} {15:9d} {14:9d} {0:8d} {0:4d} {0:4d} "
        out += f"{clock(session['uptime_s']):>8} "
        out += f"{state_column(session):>12} {2:8d} N/A\n"
    return out + f"\nTotal number of neighbors {len(peers)}\n"


@given(st.lists(peer, max_size=5, unique_by=lambda session: session["address"]))
def test_a_summary_parses_to_the_same_peers_in_the_layouts_of_quagga_and_frr(peers: list[dict[str, Any]]) -> None:
    expected = [
        {**session, "prefixes_received": session["prefixes_received"] if session["state"] == "established" else None} for session in peers
    ]
    for text, software in ((quagga(peers), "quagga"), (frr(peers), "frr")):
        parsed = vtysh.parse_summary(text)
        assert (parsed.state, parsed.unparsed, parsed.data["software"]) == ("ok", [], software)
        assert (parsed.data["router_id"], parsed.data["local_as"]) == ("10.0.0.1", 64512)
        assert_matches(expected, parsed.data["peers"])


def test_an_unknown_session_state_is_null() -> None:
    peers = [{"address": "10.0.0.2", "remote_as": 1, "state": "idle", "prefixes_received": 0, "uptime_s": 1}]
    parsed = vtysh.parse_summary(quagga(peers).replace("    Idle\n", " Pondering\n"))
    assert parsed.data["peers"][0]["state"] is None
    assert parsed.data["peers"][0]["prefixes_received"] is None


def test_a_configuration_without_its_end_is_partial() -> None:
    text = "Current configuration:\n!\nrouter bgp 64512\n neighbor 10.0.0.2 remote-as 64513\n neighbor 10.0.0.3 remote-as 6451"
    parsed = vtysh_config.parse_running_config(text)
    assert parsed.state == "partial"
    assert [neighbour["address"] for neighbour in parsed.data["routers"][0]["neighbours"]] == ["10.0.0.2"]


def test_neighbours_on_an_interface_or_with_an_unknown_as_are_parsed() -> None:
    """With `remote-as auto` (FRR 10 and later), the AS is unknown until the peer responds."""
    text = (
        "BGP neighbor on eth0: (unspec), remote AS Unspecified, local AS 64513, unspecified link\n"
        "  BGP version 4, remote router ID 0.0.0.0, local router ID 203.0.113.31\n"
        "  BGP state = Idle\n"
        "BGP neighbor is *203.0.113.9, remote AS 64512, local AS 64513 no-prepend replace-as dual-as, external link\n"
        "  BGP state = Active\n"
        "Next connect timer due in 8 seconds\n"
        "MRAI (interval 30) timer expires in 7 seconds\n"
    )
    parsed = vtysh_neighbors.parse(text)
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert [(neighbour["address"], neighbour["local_as"], neighbour["state"]) for neighbour in parsed.data] == [
        ("eth0", 64513, "idle"),
        ("203.0.113.9", 64513, "active"),
    ]


@pytest.mark.parametrize(
    "text",
    [
        "No IPv4 neighbor is configured\n",
        "No IPv4 Unicast neighbor is configured\n",
        "No L2VPN EVPN neighbor is configured\n",
        "% No BGP neighbors found in VRF default\n",
    ],
)
def test_having_no_neighbours_is_a_valid_result(text: str) -> None:
    parsed = vtysh.parse_summary(text)
    assert (parsed.state, parsed.unparsed, parsed.data["peers"]) == ("ok", [], [])


def test_neighbours_inherit_from_their_peer_group() -> None:
    """10.0.0.3 is left out, because IPv4 is not activated for it. The prefix list NONE is undefined, so it denies everything."""
    text = (
        "router bgp 64512\n no bgp default ipv4-unicast\n neighbor UP peer-group\n neighbor UP remote-as 64513\n neighbor UP shutdown\n"
        " neighbor 10.0.0.2 peer-group UP\n neighbor 10.0.0.3 remote-as 64514\n"
        " address-family ipv4 unicast\n  neighbor UP activate\n  neighbor UP prefix-list NONE in\nend\n"
    )
    [router] = vtysh_config.parse_running_config(text).data["routers"]
    assert router["neighbours"] == [{"address": "10.0.0.2", "remote_as": 64513, "shutdown": True}]
    assert router["denials"] == [{"peer": "10.0.0.2", "direction": "in", "network": "0.0.0.0/0", "filter": "prefix-list NONE"}]


@pytest.mark.parametrize(("description", "state"), [("Telefónica", "ok"), ("東京", "ok"), ("a\x01b", "partial")])
def test_a_description_may_be_in_any_language(description: str, state: str) -> None:
    text = f"router bgp 64512\n neighbor 10.0.0.2 remote-as 64513\n neighbor 10.0.0.2 description {description}\nend\n"
    assert vtysh_config.parse_running_config(text).state == state


def test_a_shutdown_that_depends_on_the_round_trip_time_does_not_shut_the_neighbour_down() -> None:
    text = (
        "Building configuration...\n\nCurrent configuration:\n!\nfrr version 10.2.4\nfrr defaults traditional\nhostname gw\n!\n"
        "router bgp 64513\n bgp router-id 192.0.2.1\n neighbor 203.0.113.1 remote-as 64512\n"
        " neighbor 203.0.113.1 shutdown rtt 150 count 5\n"
        " !\n address-family ipv4 unicast\n  network 192.0.2.0/24\n exit-address-family\nexit\n!\nend\n"
    )
    [router] = vtysh_config.parse_running_config(text).data["routers"]
    assert router["neighbours"] == [{"address": "203.0.113.1", "remote_as": 64512, "shutdown": False}]
