# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Round trips for addresses, routes, rules, firewalls and clocks, in the layouts of old and new tool versions."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing.parsed import Parsed
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import (
    ip_addr,
    ip_link,
    ip_neigh,
    iptables,
    routes,
    routing_rules,
    time_daemons,
)
from hypothesis import given
from hypothesis import strategies as st

Model = dict[str, Any]
Print = Callable[[list[Model]], str]

ipv4 = st.integers(1, 2**32 - 2).map(lambda number: ".".join(str(number >> shift & 255) for shift in (24, 16, 8, 0)))
ipv6 = st.integers(1, 2**16 - 1).map(lambda number: f"2001:db8::{number:x}")
name = st.from_regex(r"[a-z][a-z0-9_.-]{0,13}[a-z0-9]", fullmatch=True)
mac = st.integers(0, 2**48 - 1).map(lambda number: ":".join(f"{number >> shift & 255:02x}" for shift in range(40, -1, -8)))
table_name = st.sampled_from(["main", "local", "default"]) | st.integers(1, 2**31 - 1).map(str)


def assert_round_trip(parse: Callable[[str], Parsed[Any]], text: str, expected: list[Model], fields: list[str] | None = None) -> None:
    """Assert that the text parses to the expected records, and that a truncated text gives a prefix of them."""
    parsed = parse(text)
    assert (parsed.state, parsed.unparsed) == ("ok" if expected else "empty", [])
    read = [{field: model[field] for field in fields or model} for model in parsed.data]
    assert read == expected
    if not text.startswith("["):
        last = text.rstrip("\n").rfind("\n") + 1
        before = parse(text[: last + (len(text) - last) // 2]).data
        assert before[:-1] == parsed.data[: max(len(before) - 1, 0)]
        assert len(before) >= len(parsed.data) - 1


# --- ip link, ip addr ---

address = st.one_of(
    st.fixed_dictionaries(
        {
            "family": st.just("inet"),
            "address": ipv4,
            "prefix_length": st.integers(1, 32),
            "scope": st.sampled_from(["global", "link", "host"]),
        }
    ),
    st.fixed_dictionaries(
        {
            "family": st.just("inet6"),
            "address": ipv6,
            "prefix_length": st.integers(1, 128),
            "scope": st.sampled_from(["global", "link", "host", "site"]),
        }
    ),
)
interface = st.fixed_dictionaries(
    {
        "name": name,
        "admin_up": st.booleans(),
        "carrier": st.booleans(),
        "mtu": st.integers(68, 65535),
        "mac": mac,
        "master": st.none() | name,
        "addresses": st.lists(address, max_size=3),
    }
)
interfaces = st.lists(interface, min_size=1, max_size=4, unique_by=lambda model: model["name"])


def flags_of(model: Model) -> list[str]:
    up = model["admin_up"]
    return (
        (["BROADCAST", "MULTICAST"] if not up or model["carrier"] else ["NO-CARRIER", "BROADCAST", "MULTICAST"])
        + (["UP"] if up else [])
        + (["LOWER_UP"] if up and model["carrier"] else [])
    )


def state_of(model: Model) -> str:
    return "UP" if model["admin_up"] and model["carrier"] else "DOWN"


def link_lines(number: int, model: Model, tail: str) -> str:
    master = f" master {model['master']}" if model["master"] else ""
    out = f"{number}: {model['name']}: <{','.join(flags_of(model))}> mtu {model['mtu']} "
    out += f"qdisc pfifo_fast{master} state {state_of(model)} {tail}\n"
    return out + f"    link/ether {model['mac']} brd ff:ff:ff:ff:ff:ff\n"


def addresses_old(models: list[Model]) -> str:
    """Format addresses like iproute2 3.2: stray spaces, no groups, and no lifetimes without -d."""
    out = ""
    for number, model in enumerate(models, 1):
        out += link_lines(number, model, "qlen 1000")
        for item in model["addresses"]:
            label = " " + model["name"] if item["family"] == "inet" else " "
            out += f"    {item['family']} {item['address']}/{item['prefix_length']} scope {item['scope']}{label}\n"
            out += "       valid_lft forever preferred_lft forever\n"
    return out


def addresses_new(models: list[Model]) -> str:
    out = ""
    for number, model in enumerate(models, 1):
        out += link_lines(number, model, "group default qlen 1000")
        for item in model["addresses"]:
            word = " dynamic" if item["prefix_length"] % 2 else ""
            label = model["name"] if item["family"] == "inet" else ""
            out += f"    {item['family']} {item['address']}/{item['prefix_length']} scope {item['scope']}{word} {label}\n"
            out += "       valid_lft 299sec preferred_lft 199sec\n" if word else "       valid_lft forever preferred_lft forever\n"
    return out


@pytest.mark.parametrize("layout", [addresses_old, addresses_new])
@given(models=interfaces)
def test_addresses_survive_printing_and_parsing(layout: Print, models: list[Model]) -> None:
    expected = [{"link": model["name"], **item} for model in models for item in model["addresses"]]
    parsed = ip_addr.parse(layout(models))
    assert (parsed.unparsed, parsed.data) == ([], expected)


def links_old(models: list[Model]) -> str:
    return "".join(link_lines(number, model, "qlen 1000") for number, model in enumerate(models, 1))


def links_new(models: list[Model]) -> str:
    return "".join(link_lines(number, model, "mode DEFAULT group default qlen 1000") for number, model in enumerate(models, 1))


@pytest.mark.parametrize("layout", [links_old, links_new])
@given(models=interfaces)
def test_links_survive_printing_and_parsing(layout: Print, models: list[Model]) -> None:
    expected = [
        {
            **{field: model[field] for field in ("name", "admin_up", "mtu", "mac", "master")},
            "index": number,
            "flags": flags_of(model),
            "oper_state": state_of(model),
            "carrier": model["carrier"] if model["admin_up"] else None,
        }
        for number, model in enumerate(models, 1)
    ]
    assert_round_trip(ip_link.parse, layout(models), expected, list(expected[0]))


# --- ip route ---

prefix = st.one_of(
    st.just("default"), st.tuples(ipv4, st.integers(1, 31)).map(lambda pair: f"{pair[0]}/{pair[1]}"), ipv4.map(lambda model: f"{model}/32")
)
route = st.fixed_dictionaries(
    {
        "destination": prefix,
        "type": st.sampled_from(["unicast", "unicast", "unicast", "blackhole", "unreachable", "prohibit", "throw"]),
        "gateway": st.none() | ipv4,
        "link": name,
        "source": st.none() | ipv4,
        "metric": st.none() | st.integers(1, 2**32 - 1),
        "table": st.none() | table_name,
        "linkdown": st.booleans(),
    }
)


def is_rejecting(model: Model) -> bool:
    """Return whether a route has no next hop, as a blackhole has none."""
    return bool(model["type"] != "unicast")


def expected_route(model: Model) -> Model:
    """Return what the parser must return for a random route."""
    gone = {"gateway": None, "link": None, "source": None, "linkdown": False} if is_rejecting(model) else {}
    return {**model, "dead": False, "tos": None, "multipath": False, "mtu": None, **gone}


def routes_printed(models: list[Model], gap: str) -> str:
    out = ""
    for model in models:
        words = [model["type"], model["destination"]] if is_rejecting(model) else [model["destination"]]
        words[-1] = words[-1].removesuffix("/32")
        parts = [" ".join(words)]
        if not is_rejecting(model):
            parts[0] += (f" via {model['gateway']}" if model["gateway"] else "") + f" dev {model['link']}"
        parts += [f"table {model['table']}"] if model["table"] else []
        parts += ["proto static"] + (["scope link"] if not model["gateway"] and not is_rejecting(model) else [])
        parts += [f"src {model['source']}"] if model["source"] and not is_rejecting(model) else []
        parts += [f"metric {model['metric']}"] if model["metric"] is not None else []
        parts += ["linkdown"] if model["linkdown"] and not is_rejecting(model) else []
        out += gap.join(parts) + " \n"
    return out


ROUTES = {"3.x": lambda models: routes_printed(models, "  "), "6.x": lambda models: routes_printed(models, " ")}


@pytest.mark.parametrize("layout", ROUTES)
@given(models=st.lists(route, min_size=1, max_size=5))
def test_routes_survive_printing_and_parsing(layout: str, models: list[Model]) -> None:
    assert_round_trip(routes.parse_ip_route, ROUTES[layout](models), [expected_route(model) for model in models])


# --- ip rule, ip neigh ---

rule = st.fixed_dictionaries(
    {
        "priority": st.integers(0, 2**32 - 1),
        "inverted": st.booleans(),
        "source": st.none() | st.tuples(ipv4, st.integers(1, 31)).map(lambda pair: f"{pair[0]}/{pair[1]}"),
        "destination": st.none() | ipv4,
        "in_link": st.none() | name,
        "out_link": st.none() | name,
        "mark": st.none() | st.integers(1, 2**32 - 1).map(hex),
        "action": st.sampled_from(["lookup", "blackhole", "unreachable", "prohibit"]),
        "table": table_name,
    }
)


def expected_rule(model: Model) -> Model:
    """Return what the parser must return for a random rule."""
    return {**model, "table": model["table"] if model["action"] == "lookup" else None, "other": []}


def rules_plain(models: list[Model]) -> str:
    out = ""
    for model in models:
        out += f"{model['priority']}:\t" + ("not " if model["inverted"] else "") + f"from {model['source'] or 'all'} "
        for word, field in (("to", "destination"), ("fwmark", "mark"), ("iif", "in_link"), ("oif", "out_link")):
            out += f"{word} {model[field]} " if model[field] else ""
        out += (f"lookup {model['table']} " if model["action"] == "lookup" else f"{model['action']}") + "\n"
    return out


@given(models=st.lists(rule, min_size=1, max_size=5))
def test_routing_rules_survive_printing_and_parsing(models: list[Model]) -> None:
    assert_round_trip(routing_rules.parse_ip_rule, rules_plain(models), [expected_rule(model) for model in models])


STATES = ("REACHABLE", "STALE", "DELAY", "PROBE", "FAILED", "INCOMPLETE", "PERMANENT", "NOARP")
neighbour = st.fixed_dictionaries({"address": ipv4 | ipv6, "link": name, "mac": mac, "state": st.sampled_from(STATES)}).map(
    lambda model: {**model, "mac": None if model["state"] in ("FAILED", "INCOMPLETE") else model["mac"]}
)


def neighbours_plain(models: list[Model]) -> str:
    return "".join(
        f"{model['address']} dev {model['link']} " + (f"lladdr {model['mac']} " if model["mac"] else "") + f"{model['state']}\n"
        for model in models
    )


def neighbours_statistics(models: list[Model]) -> str:
    """Format neighbours like `ip -s neigh`. Version 3.x printed two spaces before the statistics."""
    return "".join(
        f"{model['address']} dev {model['link']} "
        + (f"lladdr {model['mac']} " if model["mac"] else "")
        + f"ref 1 used 5/0/3 probes 1 {model['state']}\n"
        for model in models
    )


@pytest.mark.parametrize("layout", [neighbours_plain, neighbours_statistics])
@given(models=st.lists(neighbour, min_size=1, max_size=5))
def test_neighbours_survive_printing_and_parsing(layout: Print, models: list[Model]) -> None:
    assert_round_trip(ip_neigh.parse, layout(models), models)


# --- iptables ---

port_range = st.tuples(st.integers(0, 65535), st.integers(0, 65535)).map(lambda pair: {"first": min(pair), "last": max(pair)})
filter_rule = st.fixed_dictionaries(
    {
        "chain": st.sampled_from(["INPUT", "FORWARD", "OUTPUT", "mine"]),
        "target": st.sampled_from(["ACCEPT", "DROP", "REJECT", "mine", "LOG"]),
        "protocol": st.sampled_from(["tcp", "udp"]),
        "source": st.none() | ipv4.map(lambda model: f"{model}/32"),
        "destination": st.none() | ipv4.map(lambda model: f"{model}/32"),
        "in_link": st.none() | name,
        "out_link": st.none() | name,
        "ports": st.lists(port_range, max_size=4),
        "states": st.lists(st.sampled_from(["NEW", "ESTABLISHED", "RELATED", "INVALID"]), max_size=3, unique=True),
        "packets": st.integers(0, 2**63),
        "bytes": st.integers(0, 2**63),
    }
)
CHAINS = ("INPUT", "FORWARD", "OUTPUT")


def matches(model: Model, state: str) -> str:
    out = "".join(
        f" {option} {model[field]}"
        for option, field in (("-s", "source"), ("-d", "destination"), ("-i", "in_link"), ("-o", "out_link"))
        if model[field]
    )
    out += f" -p {model['protocol']}"
    shown = ",".join(str(item["first"]) if item["first"] == item["last"] else f"{item['first']}:{item['last']}" for item in model["ports"])
    out += f" -m multiport --dports {shown}" if len(model["ports"]) > 1 else f" -m {model['protocol']} --dport {shown}" if shown else ""
    return out + (f" -m {state} --{'ct' if state == 'conntrack' else ''}state {','.join(model['states'])}" if model["states"] else "")


def match_fields(model: Model) -> dict[str, list[str]]:
    """Return the values that a rule matches on, by field."""
    ports = [str(item["first"]) if item["first"] == item["last"] else f"{item['first']}-{item['last']}" for item in model["ports"]]
    fields = {field: [model[field]] for field in ("protocol", "source", "destination", "in_link", "out_link") if model[field]}
    return {**fields, **({"port": ports} if ports else {}), **({"state": model["states"]} if model["states"] else {})}


def target(model: Model) -> str:
    return f" -j {model['target']}" + (" --reject-with icmp-port-unreachable" if model["target"] == "REJECT" else "")


def as_iptables_save(models: list[Model], version: str = "1.8.9 (nf_tables)", state: str = "conntrack") -> str:
    """Format rules like `iptables-save -c`."""
    out = (
        f"# Generated by iptables-save v{version} on Wed Nov 25 07:33:47 2026\n*filter\n"
        + "".join(f":{chain} ACCEPT [1:2]\n" for chain in CHAINS)
        + ":mine - [0:0]\n"
    )
    out += "".join(f"[{model['packets']}:{model['bytes']}] -A {model['chain']}{matches(model, state)}{target(model)}\n" for model in models)
    return out + "COMMIT\n# Completed on Wed Nov 25 07:33:47 2026\n"


def as_iptables_s(models: list[Model]) -> str:
    """Format rules like `iptables -vS`, which prints the counters before the target."""
    out = "".join(f"-P {chain} ACCEPT -c 1 2\n" for chain in CHAINS) + "-N mine\n"
    return out + "".join(
        f"-A {model['chain']}{matches(model, 'state')} -c {model['packets']} {model['bytes']}{target(model)}\n" for model in models
    )


FILTERS = {"1.4.7": lambda models: as_iptables_save(models, "1.4.7", "state"), "1.8.9": as_iptables_save, "-vS": as_iptables_s}


@pytest.mark.parametrize("layout", FILTERS)
@given(models=st.lists(filter_rule, min_size=1, max_size=5))
def test_iptables_rules_survive_printing_and_parsing(layout: str, models: list[Model]) -> None:
    text = FILTERS[layout](models)
    parsed = iptables.parse_iptables_save(text)
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert [(chain["name"], chain["policy"]) for chain in parsed.data["chains"]] == [
        *((chain, "ACCEPT") for chain in CHAINS),
        ("mine", None),
    ]
    for parsed_rule, model in zip(parsed.data["rules"], models, strict=True):
        assert all(parsed_rule[field] == model[field] for field in ("chain", "target", "packets", "bytes"))
        assert {match["field"]: match["one_of"] for match in parsed_rule["matches"]} == match_fields(model)
        assert not any(match["negated"] for match in parsed_rule["matches"])
    cut = iptables.parse_iptables_save(text[: len(text) // 2]).data["rules"]
    assert cut == parsed.data["rules"][: len(cut)]


# --- clocks ---

tracking = st.fixed_dictionaries(
    {
        "reference_id": st.integers(1, 2**32 - 1).map(lambda number: f"{number:08X}").filter(lambda model: model != "7F7F0101"),
        "source": ipv4,
        "stratum": st.integers(1, 15),
        "offset_ns": st.integers(-(10**12), 10**12),
        "leap_status": st.sampled_from(["Normal", "Insert second", "Delete second", "Not synchronised"]),
    }
)


def tracking_plain(model: Model) -> str:
    way = "fast" if model["offset_ns"] >= 0 else "slow"
    return (
        f"Reference ID    : {model['reference_id']} ({model['source']})\nStratum         : {model['stratum']}\n"
        "Ref time (UTC)  : Sun Nov 22 13:10:42 2026\n"
        f"System time     : {abs(model['offset_ns']) / 1e9:.9f} seconds {way} of NTP time\n"
        "Last offset     : +0.000001812 seconds\nRMS offset      : 0.000000897 seconds\n"
        "Frequency       : 0.337 ppm fast\nResidual freq   : +0.123 ppm\nSkew            : 1.022 ppm\n"
        "Root delay      : 0.000021676 seconds\n"
        f"Root dispersion : 0.000001348 seconds\nUpdate interval : 2.0 seconds\nLeap status     : {model['leap_status']}\n"
    )


def tracking_old(model: Model) -> str:
    """Format the tracking report with the different spacing of chrony 1.29."""
    return tracking_plain(model).replace("Ref time (UTC)  : Sun", "Ref time (UTC)  : Sun ")


def tracking_csv(model: Model) -> str:
    """Format the report like `chronyc -c tracking`, where a positive offset means that the clock is slow."""
    offset = f"{-model['offset_ns'] / 1e9:.9f}"
    rest = f"0.000001812,0.000000897,0.337,0.123,1.022,0.000021676,0.000002471,2.0,{model['leap_status']}\n"
    return f"{model['reference_id']},{model['source']},{model['stratum']},1795353042.984232053,{offset},{rest}"


@pytest.mark.parametrize("layout", [tracking_plain, tracking_old, tracking_csv])
@given(model=tracking)
def test_chronys_tracking_survives_printing_and_parsing(layout: Callable[[Model], str], model: Model) -> None:
    parsed = time_daemons.parse_chronyc(layout(model))
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert (parsed.data["source"], parsed.data["stratum"]) == (model["source"], model["stratum"])
    assert parsed.data["offset_s"] == pytest.approx(model["offset_ns"] / 1e9, abs=1e-9)
    assert parsed.data["synced"] == (model["leap_status"] != "Not synchronised")


source = st.fixed_dictionaries(
    {
        "kind": st.sampled_from("^="),
        "state": st.sampled_from("*+-?x~"),
        "name": ipv4,
        "stratum": st.integers(1, 15),
        "poll": st.integers(0, 17),
        "reach": st.integers(1, 255),
        "last_rx_s": st.integers(0, 999),
        "offset_us": st.integers(-9999, 9999),
        "error_us": st.integers(0, 9999),
    }
)


def sources_plain(models: list[Model]) -> str:
    out = "MS Name/IP address         Stratum Poll Reach LastRx Last sample               \n" + "=" * 79 + "\n"
    for model in models:
        out += f"{model['kind']}{model['state']} {model['name']:<25} {model['stratum']:3d}  {model['poll']:2d}   {model['reach']:3o}"
        out += f"  {model['last_rx_s']:4d}  "
        out += f"{model['offset_us']:+5d}us[{model['offset_us']:+5d}us] +/- {model['error_us']:4d}us\n"
    return out


def sources_csv(models: list[Model]) -> str:
    return "".join(
        f"{model['kind']},{model['state']},{model['name']},{model['stratum']},{model['poll']},{model['reach']:o},{model['last_rx_s']},"
        f"{model['offset_us'] / 1e6:.9f},{model['offset_us'] / 1e6:.9f},{model['error_us'] / 1e6:.9f}\n"
        for model in models
    )


@pytest.mark.parametrize("layout", [sources_plain, sources_csv])
@given(models=st.lists(source, min_size=1, max_size=5))
def test_chronys_sources_survive_printing_and_parsing(layout: Print, models: list[Model]) -> None:
    parsed = time_daemons.parse_chronyc_sources(layout(models))
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    parsed_fields = [(model["name"], model["stratum"], model["reach"]) for model in parsed.data]
    assert parsed_fields == [(model["name"], model["stratum"], model["reach"]) for model in models]
    assert [model["offset_s"] for model in parsed.data] == pytest.approx([model["offset_us"] / 1e6 for model in models])


peer = st.fixed_dictionaries(
    {
        "tally": st.sampled_from(" x.-+#*o"),
        "remote": ipv4 | ipv6,
        "refid": ipv4,
        "stratum": st.integers(1, 16),
        "reach": st.integers(0, 255),
        "poll_s": st.sampled_from([16, 64, 128, 1024]),
        "delay_us": st.integers(0, 10**6),
        "offset_us": st.integers(-(10**6), 10**6),
        "jitter_us": st.integers(0, 10**6),
    }
)


def peers_printed(models: list[Model], width: int, digits: int) -> str:
    out = "     remote".ljust(width + 1) + "      refid      st t when poll reach   delay   offset  jitter\n" + "=" * (width + 63) + "\n"
    for model in models:
        fits = len(model["remote"]) < width
        out += model["tally"] + (f"{model['remote']:<{width}}" if fits else model["remote"] + "\n" + " " * (width + 1))
        out += f"{model['refid']:<15} {model['stratum']:2d} u   33 {model['poll_s']:4d}  {model['reach']:3o} "
        out += " ".join(f"{model[field] / 1000:8.{digits}f}" for field in ("delay_us", "offset_us", "jitter_us")) + "\n"
    return out


PEERS = {"4.2.6": lambda models: peers_printed(models, 16, 3), "ntpsec": lambda models: peers_printed(models, 40, 4)}


@pytest.mark.parametrize("layout", PEERS)
@given(models=st.lists(peer, min_size=1, max_size=5))
def test_ntpq_peers_survive_printing_and_parsing(layout: str, models: list[Model]) -> None:
    """Ntpq prints the peer's offset from us, and we report ours from the peer, so the sign flips."""
    parsed = time_daemons.parse_ntpq(PEERS[layout](models))
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    parsed_fields = [(model["daemon_state"], model["name"], model["stratum"], model["reach"], model["offset_s"]) for model in parsed.data]
    assert parsed_fields == [
        (model["tally"], model["remote"], model["stratum"], model["reach"], -model["offset_us"] / 1e6) for model in models
    ]
