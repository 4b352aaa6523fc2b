# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filters read the samples of MidoNet's Troubleshooting Guide (github.com/midonet/midonet-docs).

These texts have its layouts, prompts and omissions, with fewer lines and other values. The guide's samples were edited by hand, so they
differ from what the tools print.
"""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.filters import parsers

STATS = "Stats{rxPackets=11, txPackets=12, rxBytes=1100, txBytes=1200, rxErrors=0, txErrors=0, rxDropped=0, txDropped=0}"

TUNNEL_PORTS = f"""\
# mm-dpctl --show-dp midonet | grep overlay
Port #1 "tngre-overlay"  Gre  {STATS}
Port #2 "tnvxlan-overlay"  VXLan  {STATS}
"""
DATAPATH_2015 = f"""\
# mm-dpctl --show-dp midonet
Datapath name   : midonet
Datapath index : 7
Datapath Stats:
  Flows :1200000
  Hits  :900
  Lost  :0
  Misses:30
Port #0 "midonet"  Internal  {STATS}
Port #1 "tap0000aaaa-01"  NetDev  {STATS.replace(" txBytes", "\ntxBytes")}
"""
DATAPATH_5 = f"""\
# mm-dpctl datapath --show midonet
Name: midonet
Index: 7
Supports megaflows: yes
Stats:
  Flows :1200000
  Hits  :900
  Lost  :0
  Misses:30
Port #0 "midonet"  Internal  {STATS}
Port #1 'tap0000aaaa-01' NetDev {STATS}
"""
FLOWS_2015 = """\
# mm-dpctl --dump-dp midonet
1200000 flows
  Flow:
    match keys:
      Tunnel{tun_id=40, ipv4_src=10.1.0.2, ipv4_dst=10.1.0.1, tun_flag=0, ipv4_tos=0, ipv4_ttl=-3}
      InPort{1}
      Ethernet{src=02:00:00:00:00:01, dst=fa:16:3e:00:00:02}
      EtherType{0x800}
      KeyIPv4{src=192.0.2.53, dst=10.0.0.2, proto=17, tos=0, ttl=55, frag=0}
      UDP{src=53, dst=50000}
    actions:
      Output{port=9}
[...]
"""
FLOWS_5 = """\
# mm-dpctl datapath --dump midonet
1200000 flows
  Flow
    Match: FlowMatch[InputPortNumber=1, EthSrc=02:00:00:00:00:01, EthDst=fa:16:3e:00:00:02, EtherType=0800, NetworkSrc=192.0.2.53, \
NetworkDst=10.0.0.2, NetworkProto=udp, NetworkTTL=52, NetworkTOS=0, FragmentType=None, SrcPort=53, DstPort=50000]
    Mask:  FlowMask[Priority{0}, InPort{-1}, EtherType{0xffffffff}, UDP{src=65535, dst=65535}]
    Actions:
      SetKey{UDP{src=53, dst=50001}}
      SetKey{Tunnel{tun_id=40, ipv4_src=10.1.0.1, ipv4_dst=10.1.0.2, tun_flag=0, ipv4_tos=0, ipv4_ttl=-1}}
      Output{port=9}
    Stats: FlowStats{packets=0, bytes=0}
    TCP flags:
    Last used time: 0
[...]
"""
HOSTS = """\
# mm-ctl --list-hosts
Host: id=00000000-0000-4000-8000-000000000001
  name=compute1
  isAlive=true
  addresses:
  vport-host-if-bindings:
    VirtualPortMapping{virtualPortId=0000aaaa-0100-4000-8000-000000000002, localDeviceName='tap0000aaaa-01'}
[...]
"""
BGP_SUMMARY = """\
# show ip bgp summary
BGP router identifier 203.0.113.101, local AS number 64513
RIB entries 5, using 560 bytes of memory
Peers 1, using 4560 bytes of memory

Neighbor        V    AS MsgRcvd MsgSent   TblVer  InQ OutQ Up/Down  State/PfxRcd
203.0.113.102   4 64512    1000    1001        0    0    0 01:00:00        2
"""
# The numbers stand five columns to the left of where Quagga prints them.
BGP_TABLE = """\
# show ip bgp
BGP table version is 0, local router ID is 203.0.113.101
Status codes: s suppressed, d damped, h history, * valid, > best, i - internal,
              r RIB-failure, S Stale, R Removed
Origin codes: i - IGP, e - EGP, ? - incomplete

   Network            Next Hop            Metric LocPrf Weight Path
*> 0.0.0.0            203.0.113.102       0             0 64512 ?
*> 198.51.100.0/24    0.0.0.0             0         32768 i
*> 192.0.2.0          203.0.113.102       0             0 64512 ?

Total number of prefixes 3
"""


def test_the_tunnel_ports_alone():
    datapath = parsers.parse_datapath(TUNNEL_PORTS)
    assert [(port["kind"], port["tx_packets"]) for port in datapath["ports"]] == [("gre", 12), ("vxlan", 12)]
    assert datapath["lost"] is None


def test_the_datapath_of_both_releases():
    datapath = parsers.parse_datapath(DATAPATH_2015)
    assert (datapath["flows"], datapath["misses"], datapath["ports"][1]["tx_bytes"]) == (1200000, 30, 1200)
    assert parsers.parse_datapath(DATAPATH_5) == datapath


def test_the_shortened_dumps_give_their_flow_and_are_incomplete():
    for dump in map(parsers.parse_flows, (FLOWS_2015, FLOWS_5)):
        assert (dump["announced"], dump["flows"], dump["complete"]) == (1200000, 1, False)
        assert (dump["in_ports"][0]["port"], dump["out_ports"][0]["port"], dump["tunnel_peers"][0]["address"]) == (1, 9, "10.1.0.2")


def test_the_hosts():
    [host] = parsers.parse_hosts(HOSTS)
    assert (host["name"], host["alive"], host["bindings"][0]["interface"]) == ("compute1", True, "tap0000aaaa-01")


def test_the_bgp_summary():
    [peer] = parsers.parse_bgp_summary(BGP_SUMMARY)["peers"]
    assert (peer["state"], peer["prefixes_received"], peer["uptime_s"]) == ("established", 2, 3600)


def test_the_bgp_table():
    table = parsers.parse_bgp_table(BGP_TABLE)["table"]
    assert [(path["network"], path["metric"], path["local_preference"], path["weight"], path["as_path"]) for path in table] == [
        ("0.0.0.0/0", 0, None, 0, "64512"),
        ("198.51.100.0/24", 0, None, 32768, ""),
        ("192.0.2.0/24", 0, None, 0, "64512"),
    ]


def test_ruok():
    assert parsers.parse_zookeeper("$ echo ruok | nc zk1 2181\nimok\n")["ruok"] == "imok"
