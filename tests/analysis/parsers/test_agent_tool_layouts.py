# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Round trips for mm-ctl, mm-trace, mn-conf and midonet-cli: print random data as the tool does, and parse it again."""

from __future__ import annotations

from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.agent import mn_conf, tools
from formats import mm_tools
from formats.mm_dpctl import signed
from hypothesis import given
from hypothesis import strategies as st

uuids = st.uuids().map(str)
octets = st.integers(0, 255)
ipv4 = st.tuples(octets, octets, octets, octets).map(lambda four: ".".join(map(str, four)))
# Java does not abbreviate IPv6 addresses.
ipv6 = st.lists(st.integers(0, 0xFFFF), min_size=8, max_size=8).map(lambda eight: ":".join(f"{group:x}" for group in eight))
macs = st.lists(octets, min_size=6, max_size=6).map(lambda six: ":".join(f"{octet:02x}" for octet in six))
interfaces = st.from_regex(r"[a-z][A-Za-z0-9.@_-]{0,14}", fullmatch=True)
host_names = st.from_regex(r"[a-z][a-z0-9-]{0,20}(\.[a-z]{1,8}){0,2}", fullmatch=True)
counts = st.integers(0, 2**31 - 1)


def lists_of(**fields: st.SearchStrategy[Any]) -> st.SearchStrategy[list[dict[str, Any]]]:
    """Return a strategy for up to six dicts with these fields."""
    return st.lists(st.fixed_dictionaries(fields), max_size=6)


# --- mm-ctl --list-hosts

listed_hosts = lists_of(
    id=uuids,
    local=st.booleans(),
    name=host_names,
    alive=st.booleans(),
    addresses=st.lists(ipv4 | ipv6.filter(lambda address: not address.startswith("fe80:")), max_size=4),
    bindings=st.lists(st.fixed_dictionaries({"port": uuids, "interface": interfaces}), max_size=4),
)


@given(listed_hosts, st.booleans())
def test_the_hosts_of_mm_ctl_survive_printing_and_parsing(hosts: list[dict[str, Any]], has_host_names: bool) -> None:
    """Java prints an address as "/ADDRESS", or as "NAME/ADDRESS" if it has resolved it."""
    text = ""
    for host in hosts:
        bindings = [(binding["port"], binding["interface"]) for binding in host["bindings"]]
        text += mm_tools.list_hosts([{**host, "bindings": bindings}], host["local"] and host["id"])
    parsed = tools.parse_mm_ctl(text.replace(" /", " host.example/" if has_host_names else " /") + "Command succeeded\n")
    assert (parsed.state, parsed.unparsed, parsed.data) == ("ok", [], hosts)


# --- mm-trace list

tracers = lists_of(
    level=st.sampled_from(["debug", "trace"]),
    limit=counts,
    ethertype=st.none() | st.sampled_from([0x0800, 0x0806, 0x86DD, 0x8847]) | st.integers(0, 0xFFFF),
    mac_src=st.none() | macs,
    mac_dst=st.none() | macs,
    ip_protocol=st.none() | octets,
    ip_src=st.none() | ipv4 | ipv6,
    ip_dst=st.none() | ipv4 | ipv6,
    src_port=st.none() | st.integers(0, 0xFFFF),
    dst_port=st.none() | st.integers(0, 0xFFFF),
)


def _print_tracer(tracer: dict[str, Any]) -> str:
    numbers = {name: signed(tracer[name], bits) for name, bits in (("ethertype", 16), ("ip_protocol", 8)) if tracer[name]}
    return mm_tools.tracer({name.replace("_", "-"): value for name, value in {**tracer, **numbers}.items()})


@given(tracers)
def test_the_tracers_of_mm_trace_survive_printing_and_parsing(expected: list[dict[str, Any]]) -> None:
    parsed = tools.parse_mm_trace("".join(map(_print_tracer, expected)))
    assert (parsed.state, parsed.unparsed, parsed.data) == ("ok" if expected else "empty", [], expected)


# --- mn-conf get and dump

plain_names = st.from_regex(r"[a-z][a-z0-9_-]{0,8}", fullmatch=True)
values = (
    st.text(st.characters(codec="utf-8"), max_size=20)
    | st.from_regex(r"[0-9]{1,4}(s|ms|m|k|M)?", fullmatch=True)
    | st.integers(-(2**63), 2**63 - 1)
    | st.tuples(st.integers(-999_999, 999_999), st.integers(-30, 30)).map(lambda two: float(f"{two[0]}e{two[1]}"))
    | st.booleans()
    | st.none()
)
trees = st.dictionaries(
    plain_names,
    st.recursive(
        values | st.lists(st.text(st.characters(codec="utf-8"), max_size=8) | st.integers(-9, 99), max_size=4),
        lambda inner: st.dictionaries(plain_names | st.from_regex(r"org\.[a-z]{1,5}\.[a-z]{1,5}", fullmatch=True), inner, max_size=4),
        max_leaves=12,
    ),
    max_size=4,
)
ESCAPES = {'"': '\\"', "\\": "\\\\", "\n": "\\n", "\r": "\\r", "\t": "\\t", "\b": "\\b", "\f": "\\f"}


def _quoted(text: str) -> str:
    return (
        '"'
        + "".join(
            ESCAPES.get(character, f"\\u{ord(character):04x}" if ord(character) < 32 or ord(character) == 127 else character)
            for character in text
        )
        + '"'
    )


def _double(number: float) -> str:
    """Format a double like Java, which uses an exponent below 0.001 and from ten million upwards."""
    if number and not 1e-3 <= abs(number) < 1e7:
        digits, exponent = f"{number:e}".split("e")
        return f"{float(digits)}E{int(exponent)}"
    return repr(number)


def _render_value(value: Any, indent: str) -> str:
    if isinstance(value, list):
        inner = ",\n".join(f"{indent}    {_render_value(item, indent)}" for item in value)
        return f"[\n{inner}\n{indent}]" if value else "[]"
    words = {True: "true", False: "false", None: "null"}
    if value is None or isinstance(value, bool):
        return words[value]
    return _quoted(value) if isinstance(value, str) else _double(value) if isinstance(value, float) else str(value)


def _render(tree: dict[str, Any], indent: str, comments: bool) -> str:
    out = ""
    for name, value in tree.items():
        out += f"{indent}# what {name} is for: {{ see the documentation }}\n" if comments else ""
        printed_name = _quoted(name) if "." in name else name
        if isinstance(value, dict):
            out += (
                f"{indent}{printed_name} {{\n{_render(value, indent + '    ', comments)}{indent}}}\n"
                if value
                else f"{indent}{printed_name} {{}}\n"
            )
        else:
            out += f"{indent}{printed_name}={_render_value(value, indent)}\n"
    return out


def _flat(tree: dict[str, Any], prefix: str = "") -> list[tuple[str, Any]]:
    found = []
    for name, value in tree.items():
        found += _flat(value, f"{prefix}{name}.") if isinstance(value, dict) else [(prefix + name, value)]
    return found


@given(trees, st.booleans())
def test_a_dump_of_mn_conf_parses_to_dotted_names_with_values_of_the_same_type(tree: dict[str, Any], comments: bool) -> None:
    parsed = mn_conf.parse(_render(tree, "", comments))
    assert (parsed.state, parsed.unparsed) == ("ok" if tree else "empty", [])
    assert parsed.data == dict(_flat(tree))
    assert {name: type(value) for name, value in parsed.data.items()} == {name: type(value) for name, value in _flat(tree)}


@given(st.lists(plain_names, min_size=1, max_size=4).map(".".join), values | st.lists(st.integers(0, 9), max_size=3))
def test_a_single_setting_of_mn_conf_survives_printing_and_parsing(name: str, value: Any) -> None:
    parsed = mn_conf.parse(f"{name} = {_render_value(value, '')}\n")
    assert (parsed.state, parsed.unparsed, parsed.data) == ("ok", [], {name: value})
