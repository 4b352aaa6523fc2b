# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""BGP tables and sessions parse to the same data in every layout that Quagga and FRR print."""

from __future__ import annotations

from ipaddress import IPv4Network
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.bgp import vtysh_neighbors, vtysh_rib
from hypothesis import given
from hypothesis import strategies as st

from tests.support.hosts.vtysh_format import clock

ORIGINS = {"igp": "i", "egp": "e", "incomplete": "?"}

as_number = st.integers(1, 2**32 - 1)
ipv4 = st.integers(1, 2**32 - 2).map(lambda number: ".".join(str(number >> shift & 255) for shift in (24, 16, 8, 0)))
hop6 = st.integers(1, 2**16 - 1).map(lambda number: f"2001:db8:1234:5678:9abc:def0:1234:{number:x}")
length = st.integers(0, 32)
network = st.tuples(st.integers(0, 2**32 - 1), length).map(
    lambda pair: str(IPv4Network((pair[0] >> (32 - pair[1]) << (32 - pair[1]), pair[1])))
)
count = st.integers(0, 2**31 - 1)
path = st.fixed_dictionaries(
    {
        "next_hop": st.one_of(ipv4, hop6, st.just("0.0.0.0")),
        "metric": st.none() | count,
        "local_preference": st.none() | count,
        "weight": st.integers(0, 65535),
        "as_path": st.lists(as_number, max_size=6).map(lambda numbers: " ".join(map(str, numbers))),
        "origin": st.sampled_from(sorted(ORIGINS)),
        "internal": st.booleans(),
        "valid": st.booleans(),
    }
)
table = st.dictionaries(network, st.lists(path, min_size=1, max_size=3), min_size=1, max_size=6)


def routes_of(networks: dict[str, list[dict[str, Any]]]) -> list[dict[str, Any]]:
    """Return the expected routes. The first path to a network is the best, if it is valid."""
    found = []
    for name, paths in networks.items():
        for number, model in enumerate(paths):
            found.append({"network": name, **model, "best": number == 0 and model["valid"], "multipath": False, "dampened": False})
    return found


def classful(name: str) -> str:
    """Format a prefix like Quagga, which omits the length if it is the default for the address class."""
    address, size = name.split("/")
    first = int(address.split(".")[0])
    natural = "8" if first < 128 else "16" if first < 192 else "24"
    return address if name == "0.0.0.0/0" or (size == natural and address != "0.0.0.0") else name


def rows(networks: dict[str, list[dict[str, Any]]], printed: Any, mark: str) -> str:
    """Format the rows of a table. `printed` formats a network, and `mark` is the width of the RPKI column."""
    out = ""
    for name, paths in networks.items():
        for number, model in enumerate(paths):
            best = number == 0 and model["valid"]
            out += mark + ("*" if model["valid"] else " ") + (">" if best else " ") + ("i" if model["internal"] else " ")
            shown = printed(name) if number == 0 else ""
            out += shown + ("\n" + " " * (20 + len(mark)) if len(shown) > 16 else " " * (17 - len(shown)))
            hop = model["next_hop"]
            out += hop + ("\n" + " " * (36 + len(mark)) if len(hop) > 15 else " " * (16 - len(hop)))
            out += " " * 10 if model["metric"] is None else f"{model['metric']:10d}"
            out += " " * 7 if model["local_preference"] is None else f"{model['local_preference']:7d}"
            out += f"{model['weight']:7d} " + (model["as_path"] + " " if model["as_path"] else "") + ORIGINS[model["origin"]] + "\n"
    return out


COLUMNS = "   Network          Next Hop            Metric LocPrf Weight Path\n"


def quagga_table(networks: dict[str, list[dict[str, Any]]]) -> str:
    head = "BGP table version is 0, local router ID is 203.0.113.10\n"
    head += "Status codes: s suppressed, d damped, h history, * valid, > best, = multipath,\n"
    head += "              i internal, r RIB-failure, S Stale, R Removed\nOrigin codes: i - IGP, e - EGP, ? - incomplete\n\n"
    return head + COLUMNS + rows(networks, classful, "") + f"\nTotal number of prefixes {len(networks)}\n"


def frr_table(networks: dict[str, list[dict[str, Any]]], mark: str = "") -> str:
    head = "BGP table version is 2, local router ID is 203.0.113.10, vrf id 0\nDefault local pref 100, local AS 64513\n"
    head += "Status codes:  s suppressed, d damped, h history, u unsorted, * valid, > best, = multipath,\n"
    head += "               i internal, r RIB-failure, S Stale, R Removed\nNexthop codes: @NNN nexthop's vrf id, < announce-nh-self\n"
    head += "Origin codes:  i - IGP, e - EGP, ? - incomplete\nRPKI validation codes: V valid, I invalid, N Not found\n\n"
    total = sum(map(len, networks.values()))
    return head + mark + COLUMNS + rows(networks, str, mark) + f"\nDisplayed {len(networks)} routes and {total} total paths\n"


def frr_9_table(networks: dict[str, list[dict[str, Any]]]) -> str:
    """Format the table like FRR 9, with the RPKI column."""
    return frr_table(networks, " ")


TABLES = {"quagga": quagga_table, "frr": frr_table, "frr 9": frr_9_table}


@pytest.mark.parametrize("layout", TABLES)
@given(networks=table)
def test_a_table_is_the_same_in_every_layout(layout: str, networks: dict[str, list[dict[str, Any]]]) -> None:
    text = TABLES[layout](networks)
    expected = routes_of(networks)
    parsed = vtysh_rib.parse(text)
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert parsed.data["routes"] == expected
    summary = vtysh_rib.parse_vtysh_rib_summary(text).data
    assert (summary["networks"], summary["paths"], summary["complete"]) == (len(networks), len(expected), True)
    assert summary["default"] == [model for model in expected if model["network"] in ("0.0.0.0/0", "0.0.0.0/1")]
    assert summary["own"] == [model for model in expected if model["weight"] == vtysh_rib.LOCAL_ORIGIN_WEIGHT]


@pytest.mark.parametrize("layout", TABLES)
@given(networks=table, part=st.floats(0, 1))
def test_a_cut_table_has_every_row_before_the_cut(layout: str, networks: dict[str, list[dict[str, Any]]], part: float) -> None:
    text = TABLES[layout](networks)
    cut = text[: int(len(text) * part)]
    expected = routes_of(networks)
    found = vtysh_rib.parse(cut).data["routes"]
    assert found == expected[: len(found)]
    # A row ends with its origin code.
    whole_lines = cut.partition(COLUMNS)[2].split("\n")[:-1]
    assert len(found) >= sum(line.endswith((" i", " e", " ?")) for line in whole_lines)


def test_a_table_that_is_cut_in_the_indentation_of_its_heading_is_not_empty() -> None:
    parsed = vtysh_rib.parse_vtysh_rib_summary(frr_table({}).partition("Network")[0])
    assert (parsed.state, parsed.data["complete"]) == ("partial", False)


def test_a_table_of_4000_own_networks_is_kept_whole() -> None:
    """The weight 32768 marks a network that the router originates itself."""
    own = {"next_hop": "0.0.0.0", "metric": 0, "local_preference": None, "weight": 32768, "as_path": "", "origin": "igp"}
    networks = {f"10.{number // 256}.{number % 256}.0/24": [{**own, "internal": False, "valid": True}] for number in range(4000)}
    summary = vtysh_rib.parse_vtysh_rib_summary(frr_table(networks)).data
    assert (summary["networks"], summary["complete"], summary["own"]) == (4000, True, routes_of(networks))


STATES = {
    "idle": "Idle",
    "connect": "Connect",
    "active": "Active",
    "open_sent": "OpenSent",
    "open_confirm": "OpenConfirm",
    "established": "Established",
}
session = st.fixed_dictionaries(
    {
        "address": ipv4 | hop6,
        "remote_as": as_number,
        "local_as": as_number,
        "external": st.booleans(),
        "state": st.sampled_from(sorted(STATES)),
        "admin_down": st.booleans(),
        "remote_router_id": ipv4,
        "local_router_id": ipv4,
        "description": st.none() | st.from_regex(r"[A-Za-z][ -~]{0,40}[!-~]", fullmatch=True),
        "up_s": st.integers(0, 86399),
        "hold_time_s": st.integers(0, 65535),
        "keepalive_s": st.integers(0, 65535),
        "accepted_prefixes": st.integers(0, 10**6),
        "notifications_sent": st.integers(0, 10**6),
        "notifications_received": st.integers(0, 10**6),
        "connections_established": st.integers(0, 10**6),
        "connections_dropped": st.integers(0, 10**6),
        "last_reset_s": st.none() | st.integers(0, 86399),
        "last_reset_reason": st.sampled_from(["Peer closed the session", "Interface down", "BGP Notification send"]),
        "connect_retry_s": st.integers(1, 65535),
    }
)


def expected_session(model: dict[str, Any]) -> dict[str, Any]:
    """Return what the parser must return for a random session."""
    only_printed = ("remote_as", "external", "admin_down", "remote_router_id", "local_router_id", "description", "up_s")
    down = model["admin_down"] and model["state"] == "idle"
    return {
        **{name: value for name, value in model.items() if name not in only_printed},
        "state": "idle_admin" if down else model["state"],
        "last_reset_reason": model["last_reset_reason"] if model["last_reset_s"] is not None else None,
    }


def head(model: dict[str, Any]) -> str:
    link = "external" if model["external"] else "internal"
    out = f"BGP neighbor is {model['address']}, remote AS {model['remote_as']}, local AS {model['local_as']}, {link} link\n"
    out += f" Description: {model['description']}\n" if model["description"] else ""
    return out


def body(model: dict[str, Any], hold: str, prefixes: str, reset: str) -> str:
    up = model["state"] == "established"
    out = " Administratively shut down\n" if model["admin_down"] else ""
    out += (
        f"  BGP version 4, remote router ID {model['remote_router_id'] if up else '0.0.0.0'}, local router ID {model['local_router_id']}\n"
    )
    out += f"  BGP state = {STATES[model['state']]}" + (f", up for {clock(model['up_s'])}" if up else "") + "\n"
    out += hold
    out += "  Message statistics:\n    Inq depth is 0\n    Outq depth is 0\n                         Sent       Rcvd\n"
    out += "    Opens:                  1          1\n"
    out += f"    Notifications: {model['notifications_sent']:10d} {model['notifications_received']:10d}\n"
    out += "    Updates:                1          1\n    Keepalives:             8          7\n    Total:                 11         10\n"
    out += "  Minimum time between advertisement runs is 30 seconds\n\n For address family: IPv4 Unicast\n"
    out += "  Community attribute sent to this neighbor(both)\n"
    out += prefixes + "\n"
    out += f"  Connections established {model['connections_established']}; dropped {model['connections_dropped']}\n"
    out += "  Last reset never\n" if model["last_reset_s"] is None else reset
    out += "  External BGP neighbor may be up to 1 hops away.\n" if model["external"] else ""
    return out


def quagga_session(model: dict[str, Any]) -> str:
    hold = f"  Last read 00:00:05, hold time is {model['hold_time_s']}, keepalive interval is {model['keepalive_s']} seconds\n"
    reset = f"  Last reset {clock(model['last_reset_s'])}, due to {model['last_reset_reason']}\n"
    return (
        head(model)
        + body(model, hold, f"  {model['accepted_prefixes']} accepted prefixes\n", reset)
        + "Next start timer due in 4 seconds\nRead thread: off  Write thread: off\n\n"
    )


def frr_session(model: dict[str, Any], prefixes: str = "  {} accepted prefixes\n") -> str:
    hold = "  Last read 00:00:05, Last write 00:00:05\n"
    for words in ("Hold time is", "Configured hold time is"):
        hold += f"  {words} {model['hold_time_s']} seconds, keepalive interval is {model['keepalive_s']} seconds\n"
    reset = f"  Last reset {clock(model['last_reset_s'])},  {model['last_reset_reason']}\n"
    out = head(model) + body(model, hold, prefixes.format(model["accepted_prefixes"]), reset)
    return out + f"BGP Connect Retry Timer in Seconds: {model['connect_retry_s']}\nRead thread: off  Write thread: off  FD used: -1\n\n"


def frr_10_session(model: dict[str, Any]) -> str:
    return frr_session(
        model,
        "  {}"
        + (
            " accepted, 3 sent prefixes, 0 received duplicates\n"
            if model["state"] == "established"
            else " accepted prefixes, 0 received duplicates\n"
        ),
    )


SESSIONS = {
    "quagga": lambda sessions: "".join(map(quagga_session, sessions)),
    "frr": lambda sessions: "".join(map(frr_session, sessions)),
    "frr 10.5": lambda sessions: "".join(map(frr_10_session, sessions)),
}


@pytest.mark.parametrize("layout", SESSIONS)
@given(sessions=st.lists(session, min_size=1, max_size=4, unique_by=lambda model: model["address"]))
def test_sessions_are_the_same_in_every_layout(layout: str, sessions: list[dict[str, Any]]) -> None:
    text = SESSIONS[layout](sessions)
    parsed = vtysh_neighbors.parse(text)
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    # Quagga does not print its connect retry timer.
    left_out = {"connect_retry_s"} if layout == "quagga" else set()
    expected = [{name: value for name, value in expected_session(model).items() if name not in left_out} for model in sessions]
    assert [{name: model[name] for name in expected[0]} for model in parsed.data] == expected
    for at in (len(text) // 3, len(text) // 2, len(text) - 2):
        cut = vtysh_neighbors.parse(text[:at]).data
        assert cut[:-1] == parsed.data[: max(len(cut) - 1, 0)]
