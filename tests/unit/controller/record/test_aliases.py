# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Aliases hide a cloud's names and addresses, and keep the structure that the parsers and checks rely on."""

from __future__ import annotations

import ipaddress
import re
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.anonymous import Aliases
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.leaks import find_leak
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import anonymised
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

HOST = "node-7.fra.acmecloud.net"
# In the line of JSON, the host's name follows an escaped newline, and "rg" is the end of a name with an escaped umlaut.
EVIDENCE = """\
==== underlay.names round=1
### node-7.fra.acmecloud.net
10.20.33.4      node-7.fra.acmecloud.net
==== underlay.ip_route round=1
10.20.32.0/20 dev eth0 scope link src 10.20.33.4
*> 10.20.48.0/20    10.20.33.1               0
{"name": "J\\u00f6rg's acme-web-1", "status": "up\\nnode-7 is 10.20.33.4", "mac": "fa:16:3e:01:02:03", "router": "default"}
inet 10.20.33.4/20 brd 10.20.47.255 scope global eth0 ::ffff:10.20.33.4 from 2001:db8:0:12::4 at 03:14:07, release 0.99.22.4
"""


def hidden(text: str, *hosts: str) -> str:
    """Return the text with aliases in place of its names and addresses."""
    aliases = Aliases(list(hosts))
    aliases.scan(text)
    return aliases.rewrite(text)


@pytest.mark.parametrize("part", ["node-7", "fra", "acmecloud", "rg", "acme", "10.20", "01:02:03", "db8"])
def test_no_part_of_a_name_or_address_remains_as_a_word(part: str) -> None:
    assert not re.search(rf"(?<![a-z0-9]){part}(?![a-z0-9])", hidden(EVIDENCE, HOST))


@pytest.mark.parametrize("text", ['"router": "default"', "fa:16:3e:", "03:14:07", "release 0.99.22.4", ".net"])
def test_ordinary_words_vendor_prefixes_times_and_versions_remain(text: str) -> None:
    assert text in hidden(EVIDENCE, HOST)


def test_an_address_stays_in_its_subnet_with_the_right_broadcast_address() -> None:
    text = hidden(EVIDENCE, HOST)
    address = ipaddress.ip_interface(re.search(r"inet (\S+)", text)[1])
    own_network, other_network = map(ipaddress.ip_network, re.findall(r"^(?:\*> )?([0-9.]+/20)", text, re.MULTILINE))
    assert address.network == own_network != other_network
    assert str(own_network.broadcast_address) in text


def test_the_columns_of_a_bgp_table_stay_aligned() -> None:
    def column_of_metric(text: str) -> int:
        [route] = [line for line in text.splitlines() if line.startswith("*>")]
        return route.rindex("  0")

    assert column_of_metric(hidden(EVIDENCE, HOST)) == column_of_metric(EVIDENCE)


@pytest.mark.parametrize(
    "start", ["*> 203.0.113.128/25 0.0.0.0", "*> 203.113.213.0/25 0.0.0.0", "*> 200.1.1.128/25   0.0.0.0", "*> 200.1.1.0/25 node-7"]
)
def test_a_value_that_fills_its_column_does_not_move_the_numbers_of_the_row(start: str) -> None:
    row = f"{start}                  0         32768 i"
    for _attempt in range(20):  # the aliases and their lengths are random
        assert list(map(len, hidden(f"{row}\n{row}", HOST).splitlines())) == [len(row), len(row)]


def test_the_short_and_the_full_name_of_a_host_get_the_same_alias() -> None:
    assert len(set(re.findall(r"host[0-9]+", hidden(EVIDENCE, HOST)))) == 1


def test_the_address_that_chrony_prints_in_hexadecimal_gets_the_alias_of_its_dotted_form() -> None:
    hexadecimal, dotted = re.search(r": (\w+) \((.*)\)", hidden("Reference ID    : 0A140011 (10.20.0.17)\n")).groups()
    assert dotted != "10.20.0.17"
    assert str(ipaddress.ip_address(int(hexadecimal, 16))) == dotted


def test_names_whose_length_changes_with_their_case_are_hidden() -> None:
    assert hidden('{"name": "İzmir Straße"}') == '{"name": "name1 name2"}'


def test_first_octets_are_shuffled_when_their_address_class_has_no_free_ones() -> None:
    octets = list(range(193, 224))  # all of class C but 192
    addresses = hidden(" ".join(f"{octet}.20.30.40" for octet in octets)).split()
    new_octets = [int(address.partition(".")[0]) for address in addresses]
    assert new_octets != octets
    assert sorted(new_octets) == octets


@pytest.mark.parametrize("lookup", [{}, {"lookup": {"names": [{"name": "zenobia/quokka"}]}}], ids=["unknown name", "known name"])
def test_the_vm_that_locate_was_asked_for_is_renamed_if_known_and_otherwise_dropped(lookup: dict, tmp_path: Path) -> None:
    record = Record.create(tmp_path / "record", {"kind": "locate", "question": {"midonet_vm": "Zenobia/quokka"}, **lookup})
    copy, _aliases = anonymised(record, tmp_path / "copy")
    for file in filter(Path.is_file, copy.path.rglob("*")):
        assert not re.search("zenobia|quokka", file.name + file.read_text("utf-8"), re.IGNORECASE)
    assert bool(copy.run.question) == bool(lookup)


UUID = "26403ec6-5b1d-4c2e-9f3a-7d8e9f0a1b2c"


@pytest.mark.parametrize(
    ("form", "value"),
    [
        ("node-7/{}:2181", "10.20.33.4"),
        ("/10.20.33.1/{}:2181", "10.20.33.4"),
        ("node-7/{}", UUID),
        ("node-7/{}", "2001:db8:0:12::4"),
        ("10.20.33.1/{}", "02:16:3e:01:02:03"),
        ("IP {}.6677 > ", "10.20.33.4"),
        (r'"peer\u003d{}"', "10.20.33.4"),
        (r'"up\n{}"', "fa:16:3e:01:02:03"),
        ("addr:{}: unknown", "fa:16:3e:01:02:03"),
        ("addr:{}: no answer", "2001:db8:0:12::4"),
        ("node-7/{}:2181", "2001:db8:0:12:0:0:0:4"),
        ("hpx-{}i", UUID[:8]),
        ("{}_hm_ns", UUID[:8]),
    ],
)
def test_a_value_gets_the_same_alias_whatever_surrounds_it(form: str, value: str) -> None:
    _uuid, alias, line = hidden(f"{UUID}\n{value}\n{form.format(value)}", HOST).splitlines()
    assert alias != value
    assert alias in line


def test_a_mac_address_that_begins_with_the_name_of_a_host_is_replaced_as_a_whole() -> None:
    text = hidden("c2:16:3e:01:02:03", "c2")
    assert text.startswith("c2:16:3e:") and not text.endswith("01:02:03")


def test_an_interface_of_the_dhcp_agent_is_still_named_after_its_port() -> None:
    uuid, interface = hidden(f"{UUID} ns-{UUID[:11]}").split()
    assert interface == f"ns-{uuid[:11]}"


def test_a_number_that_begins_no_uuid_remains() -> None:
    assert hidden(f"{UUID} build-20270101").endswith(" build-20270101")


@pytest.mark.parametrize("form", ["OS_FW_FORWARD_{}", "OS_PORT_{}_ANTI_SPOOF", "OS_FLOAT_NAT64_{}"])
def test_a_chain_of_neutron_keeps_its_role_even_if_a_vm_is_named_like_a_part_of_it(form: str, tmp_path: Path) -> None:
    text = f'{UUID}\n"name": "{form.format(UUID)}"\n"name": "os_fw anti_spoof nat64"'
    aliases = Aliases([])
    aliases.scan(text)
    (tmp_path / "file").write_text(aliases.rewrite(text))

    uuid, chain, vms = (tmp_path / "file").read_text().splitlines()
    assert uuid != UUID
    assert chain == f'"name": "{form.format(uuid)}"'
    assert vms == '"name": "name3 name1 name2"'
    assert find_leak(tmp_path, aliases.hidden_values(), aliases.written_values()) is None


@pytest.mark.parametrize("name", [f"ACME_{UUID}", f"OS_SG_{UUID}_ACME", "OS_ACME"])
def test_a_name_that_only_resembles_a_generated_one_is_hidden(name: str) -> None:
    assert "ACME" not in hidden(f'"name": "{name}"')


def test_the_objects_of_a_connectivity_test_remain_recognisable() -> None:
    text = '{"id": "d1a67e57-ba1a-4f17-8100-000000000000", "name": "midonet-diagnostics-ba1af17-until-20270103T012642Z-filter"}'
    assert hidden(text) == text


def test_a_name_is_not_replaced_inside_a_word_that_the_parsers_need(tmp_path: Path) -> None:
    text = '{"name": "local_redirect", "local_redirect_chain_id": "local_redirect_2"}'
    aliases = Aliases([])
    aliases.scan(text)
    (tmp_path / "file").write_text(aliases.rewrite(text))

    assert (tmp_path / "file").read_text() == '{"name": "name1", "local_redirect_chain_id": "name1_2"}'
    assert find_leak(tmp_path, aliases.hidden_values(), aliases.written_values()) is None


def test_the_longest_of_many_names_with_a_common_start_is_replaced() -> None:
    names = ["zq" + "-x" * length for length in range(400)]
    aliases = hidden(" ".join(names), *names).split()
    assert aliases == [f"host{number:03}" for number in range(1, 401)]


# Each {} is an AS number. The other numbers only look like them.
WITH_AS_NUMBERS = """\
==== bgp.summary round=1
BGP router identifier 0.0.0.0, local AS number {own} vrf-id 0
0.0.0.0     4      {peer}        3320        174        0    0    0 00:00:33            2        2 N/A
==== bgp.config round=1
router bgp {own}
 neighbor uplinks remote-as {peer}
 neighbor uplinks route-map AS{peer}-IN in
 set as-path prepend {own} {own}
 set community {peer}:174 65001:3320
bgp as-path access-list 174 seq 5 permit ^{peer}_{far}$
==== bgp.sessions round=1
BGP neighbor is 0.0.0.0, remote AS {peer}, local AS {dotted}, external link
  {dump}
==== bgp.routes round=1
*> 0.0.0.0/0        0.0.0.0              174           3320 {peer} 64512 {far} {{{own},65001}} i
*> 0.0.0.0/1        0.0.0.0                0          32768 i
==== topology.nsdb round=1
{{"as_number":{own},"localAS": {own},"peerAS":{peer},"asNumber":-1,"mtu":3320}}
==== underlay.resources round=1
cpu 4 3320 174 0 0 0 0 0
"""


def test_public_as_numbers_get_private_aliases_and_other_numbers_stay() -> None:
    text = WITH_AS_NUMBERS.format(own=3320, peer=174, far=196618, dotted="3.10", dump="00390104 0CF800B4")
    assert hidden(text) == WITH_AS_NUMBERS.format(own=64514, peer=64513, far=64515, dotted=64515, dump="00000000 00000000")
