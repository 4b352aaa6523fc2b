# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Single lines that are easy to misread, or that only a damaged record can hold."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.cassandra import cassandra_yaml, nodetool
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import (
    kernel_log,
    listening,
    nft,
    routes,
)

from tests.support.hosts.parser_cases import FUNCTIONS


@pytest.mark.parametrize("text", ["[fe80::1]%eth0:123", "[fe80::1%eth0]:123", "fe80::1%eth0:123"])
def test_an_ipv6_socket_address_may_name_an_interface(text: str) -> None:
    assert listening.split_endpoint(text) == ("fe80::1", "eth0", 123)


def test_a_rule_that_ends_inside_a_route_lookup_keeps_the_next_rule():
    ruleset = nft.parse("table ip filter {\n\tchain input {\n\t\tfib\n\t\tudp dport 6677 drop\n\t}\n}\n").data
    assert "6677" in repr(ruleset)


def test_netstats_interface_column_may_be_called_if():
    text = "Destination Gateway Genmask Flags Metric Ref Use If\n0.0.0.0 10.20.0.18 0.0.0.0 UG 0 0 0 eth1\n"
    (route,) = routes.parse_netstat_routes(text).data
    assert route["link"] == "eth1"


@pytest.mark.parametrize("rule", ["meta mark set", "counter packets 1 bytes"])
def test_an_nft_statement_may_lack_its_last_word(rule: str) -> None:
    parsed = FUNCTIONS["nft", "parse"](f"table ip t {{\nchain c {{\n{rule}\ntcp dport 22 drop\n}}\n}}\n")
    assert parsed.data["rules"][-1]["target"] == "DROP"


@pytest.mark.parametrize(
    ("message", "signature"),
    [
        ("link status definitely down, disabling slave", "bond_link_down"),
        ("link status definitely up, 25000 Mbps full duplex", "bond_link_up"),
    ],
)
def test_newer_kernels_name_a_bonds_member_in_brackets(message: str, signature: str) -> None:
    [event] = kernel_log.parse(f"[  124.0] bond0: (slave eth1): {message}\n").data["events"]
    assert (event["signature"], event["subject"]) == (signature, "eth1")


@pytest.mark.parametrize("trouble", ["MD5 Hash failed", "MD5 Hash mismatch", "MD5 Hash not found", "Unexpected MD5 Hash found"])
@pytest.mark.parametrize(
    ("connection", "sender"),
    [
        ("(198.51.100.5, 40112)->(198.51.100.6, 179) L3 index 0", "198.51.100.5"),
        ("198.51.100.5.40112->198.51.100.6.179 [S] ", "198.51.100.5"),
        ("198.51.100.5.179->198.51.100.6.40112 [P.] L3 index 0", "198.51.100.5"),
        ("[2001:db8::5]:40112->[2001:db8::6]:179", "2001:db8::5"),
        ("[2001:db8::5].40112->[2001:db8::6].179 [S]L3 index 0", "2001:db8::5"),
    ],
)
def test_each_wording_of_a_wrong_tcp_password_names_the_sender(trouble: str, connection: str, sender: str) -> None:
    [event] = kernel_log.parse(f"[  124.0] TCP: {trouble} for {connection}\n").data["events"]
    assert (event["signature"], event["subject"]) == ("tcp_password", sender)


def test_the_extra_columns_of_datastax_enterprise_do_not_hide_pending_tasks() -> None:
    text = (
        "Pool Name            Active   Pending   Backpressure   Delayed   Shared   Stolen   Completed   Blocked  All time blocked\n"
        "CompactionExecutor        0         0          (N/A)     (N/A)    (N/A)    (N/A)      213044         0                 0\n"
        "MutationStage            32     18044          (N/A)     (N/A)    (N/A)    (N/A)    98120044         0                12\n"
        "\n"
        "Message type           Dropped\n"
        "MUTATION                    37\n"
    )
    pools = nodetool.parse_nodetool_tpstats(text).data["pools"]
    assert {pool["name"]: pool["pending"] for pool in pools} == {"CompactionExecutor": 0, "MutationStage": 18044}


def test_a_comment_is_not_part_of_a_cassandra_setting() -> None:
    config = cassandra_yaml.parse_config("cluster_name: a#b\nlisten_address: # unset\nrpc_address: 10.0.0.1\t# eth0\n").data
    assert (config["cluster_name"], config["listen_address"], config["rpc_address"]) == ("a#b", None, "10.0.0.1")
