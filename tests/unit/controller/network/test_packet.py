# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Packets, services and endpoints. The numbers are IANA's."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network import endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.ip import MalformedAddress
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import (
    ARP,
    ICMP,
    SCTP,
    TCP,
    UDP,
    Flow,
    Packet,
    is_multicast_mac,
    mac_number,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service, parse_service
from msgspec.structs import replace

MAC_A, MAC_B = "fa:16:3e:00:00:0a", "fa:16:3e:00:00:0b"
GRE = 47
SEGMENT = Packet(MAC_A, MAC_B, "10.0.0.1", "10.0.0.2", TCP, 40000, 80)
# ICMP has its type and code in place of the ports, and ARP its operation in place of the protocol.
PING = Packet(MAC_A, MAC_B, "10.0.0.1", "10.0.0.2", ICMP, source_port=8, destination_port=0, icmp_id=7)
ARP_REQUEST = Packet(MAC_A, "ff:ff:ff:ff:ff:ff", "10.0.0.1", "10.0.0.2", protocol=1, ether_type=ARP)


def test_a_reply_swaps_addresses_and_ports_and_has_a_fresh_ttl():
    assert replace(SEGMENT, ttl=3).reply() == Packet(MAC_B, MAC_A, "10.0.0.2", "10.0.0.1", TCP, 80, 40000, ttl=64)


def test_the_reply_to_a_ping_has_type_0_and_keeps_the_identifier():
    assert PING.reply() == Packet(MAC_B, MAC_A, "10.0.0.2", "10.0.0.1", ICMP, source_port=0, destination_port=0, icmp_id=7)


def test_an_arp_reply_comes_from_the_mac_that_was_asked_for():
    assert ARP_REQUEST.arp_reply(MAC_B) == Packet(MAC_B, MAC_A, "10.0.0.2", "10.0.0.1", protocol=2, ether_type=0x0806)


@pytest.mark.parametrize(
    ("packet", "flow"),
    [
        pytest.param(SEGMENT, Flow(TCP, "10.0.0.1", 40000, "10.0.0.2", 80), id="TCP"),
        pytest.param(PING, Flow(ICMP, "10.0.0.1", 7, "10.0.0.2", 7), id="a ping's identifier stands for both ports"),
    ],
)
def test_a_reply_has_the_reversed_flow(packet, flow):
    assert packet.flow == flow
    assert packet.reply().flow == flow.reversed()


def test_an_arp_request_is_no_icmp_although_both_have_the_number_one():
    assert (ARP_REQUEST.is_icmp, ARP_REQUEST.is_trackable) == (False, False)


def test_an_echo_request_is_icmp_with_type_8_and_code_0():
    assert PING.is_echo_request
    assert not PING.reply().is_echo_request
    assert not replace(PING, destination_port=1).is_echo_request
    assert not replace(PING, protocol=UDP).is_echo_request


def test_the_icmp_errors_are_unreachable_time_exceeded_and_parameter_problem():
    error_types = [icmp_type for icmp_type in range(20) if replace(PING, source_port=icmp_type).is_icmp_error]
    assert error_types == [3, 11, 12]
    assert not replace(SEGMENT, source_port=3).is_icmp_error


def test_only_icmp_tcp_and_udp_are_tracked():
    assert [protocol for protocol in range(256) if replace(SEGMENT, protocol=protocol).is_trackable] == [1, 6, 17]


@pytest.mark.parametrize(
    ("mac", "expected"),
    [("ff:ff:ff:ff:ff:ff", True), ("01:00:5e:00:00:12", True), ("02:00:00:00:00:01", False), ("fe:ff:ff:ff:ff:ff", False)],
)
def test_the_lowest_bit_of_the_first_byte_marks_multicast(mac, expected):
    assert is_multicast_mac(mac) is expected


def test_a_mac_mask_may_have_dots():
    assert mac_number("ffff.ff00.0000") == mac_number("ff:ff:ff:00:00:00") == 0xFFFFFF000000


def test_a_malformed_mac_raises():
    with pytest.raises(MalformedAddress):
        mac_number("None")


@pytest.mark.parametrize(
    ("service", "text"),
    [(Service(ICMP), "icmp"), (Service(TCP, 22), "tcp/22"), (Service(UDP), "udp"), (Service(SCTP, 9), "sctp/9"), (Service(GRE), "47")],
)
def test_a_service_reads_as_users_write_it(service, text):
    assert str(service) == text


@pytest.mark.parametrize("service", [Service(UDP, 514), Service(UDP), Service(GRE)])
def test_syslog_and_tunnels_may_get_no_reply(service):
    assert service.may_be_one_way


@pytest.mark.parametrize("service", [Service(), Service(ICMP), Service(TCP, 514), Service(UDP, 53), Service(UDP, 123), Service(UDP, 161)])
def test_pings_tcp_dns_ntp_and_snmp_expect_a_reply(service):
    assert not service.may_be_one_way


def test_the_outside_has_a_documentation_address_unless_one_is_named():
    assert endpoint.outside() == endpoint.Endpoint("outside", "an external host", "192.0.2.200")
    assert endpoint.outside("198.51.100.7") == endpoint.Endpoint("outside", "198.51.100.7", "198.51.100.7")


def test_a_plain_address_is_its_own_label():
    assert endpoint.address("10.0.0.50") == endpoint.Endpoint("address", "10.0.0.50", "10.0.0.50")


@pytest.mark.parametrize("text", ["icmp/3/4", "0", "47,fragment=later", "tcp/0,snat=7", "udp,sport=0", "sctp/9,sport=5,fragment=first"])
def test_a_service_is_written_as_it_is_read(text):
    assert str(parse_service(text)) == text


@pytest.mark.parametrize("text", ["ssh", "256", "tcp/65536", "tcp/1/2", "47/1", "icmp/256", "icmp,sport=1", "udp/53,fragment=later"])
def test_a_service_that_no_packet_has_is_refused(text):
    with pytest.raises(ValueError, match=r"\w"):
        parse_service(text)
