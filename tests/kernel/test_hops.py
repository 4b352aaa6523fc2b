"""Compare what the checks say about real qdiscs and tc filters with what happens to real packets, and run the printed fixes."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from lab.advice import fixes_in

from tests.support.kernel.collecting import READS, collect
from tests.support.kernel.guest import HOST, NEEDS_GUEST, Guest, boot

pytestmark = NEEDS_GUEST

NEEDED = ("underlay.ip_link", "underlay.ip_addr", "underlay.ip_route", "underlay.queues", "underlay.filters", "agent.config")
# Each setting gets a link of its own, LINK, with a ZooKeeper server at the address SERVER. Each line is a command of tc.
CLSACT = "qdisc add dev LINK clsact\n"
SETTINGS = (
    "qdisc add dev LINK root drr",
    "qdisc add dev LINK root hfsc",
    "qdisc add dev LINK root hfsc default 1",
    "qdisc add dev LINK root htb default 5",
    "qdisc add dev LINK root plug",
    "qdisc add dev LINK root pfifo limit 0",
    "qdisc add dev LINK root pfifo limit 1",
    "qdisc add dev LINK root tbf rate 1mbit burst 500 limit 10000",
    "qdisc add dev LINK root tbf rate 1mbit burst 5k latency 10ms",
    "qdisc add dev LINK root tbf rate 25gbit burst 1600 latency 50ms",
    "qdisc add dev LINK root netem loss 100%",
    "qdisc add dev LINK root handle 1: htb default 1\nclass add dev LINK parent 1: classid 1:1 htb rate 1mbit\n"
    "qdisc add dev LINK parent 1:1 netem loss 100%",
    "qdisc add dev LINK root handle 1: prio\nfilter add dev LINK parent 1: protocol ip u32 match ip dst SERVER action drop",
    "qdisc add dev LINK ingress\nfilter add dev LINK parent ffff: protocol ip u32 match ip sport 2181 0xffff action drop",
    CLSACT + "filter add dev LINK egress matchall action drop",
    CLSACT + "filter add dev LINK egress chain 3 matchall action drop",
    CLSACT + "filter add dev LINK egress matchall action skbedit mark 5",
    CLSACT + "filter add dev LINK egress matchall action police rate 1gbit burst 1m conform-exceed drop",
    CLSACT + "filter add dev LINK ingress matchall action pass action drop",
    CLSACT + "filter add dev LINK egress matchall action police rate 1gbit burst 1m mtu 500 conform-exceed drop",
    CLSACT + "filter add dev LINK egress prio 1 matchall action skbedit mark 5 continue\n"
    "filter add dev LINK egress prio 2 matchall action drop",
    CLSACT + "filter add dev LINK egress protocol arp flower action drop",
    CLSACT + "filter add dev LINK egress protocol ip flower ip_proto tcp dst_ip SERVER dst_port 2181 action drop",
    CLSACT + "filter add dev LINK egress protocol ip flower ip_proto tcp dst_port 25 action drop",
    CLSACT + "filter add dev LINK ingress protocol ip u32 match ip src 198.51.100.0/24 action drop",
    CLSACT + "filter add dev LINK egress prio 1 matchall action pass\nfilter add dev LINK egress prio 2 matchall action drop",
    "qdisc add dev LINK root netem loss gemodel 100% 0%",
    "qdisc add dev LINK root netem loss gemodel 0% 100%",
    "qdisc add dev LINK root netem delay 90s",
    "qdisc add dev LINK root netem delay 5ms",
    "qdisc add dev LINK root fq flow_limit 0",
    "qdisc add dev LINK root fq maxrate 1gbit",
    "qdisc add dev LINK root handle 1: drr\nclass add dev LINK parent 1: classid 1:1 drr\n"
    "filter add dev LINK parent 1: protocol all matchall classid 1:1",
    "qdisc add dev LINK root handle 1: drr\nclass add dev LINK parent 1: classid 1:1 drr\n"
    "filter add dev LINK parent 1: protocol arp matchall classid 1:1",
    "qdisc add dev LINK root handle 1: htb default 1\nclass add dev LINK parent 1: classid 1:1 htb rate 1mbit burst 100",
    CLSACT + "filter add dev LINK egress matchall action pass random determ drop 1",
    CLSACT + "filter add dev LINK egress matchall action reclassify",
    CLSACT + "filter add dev LINK egress matchall action mirred egress redirect dev ifb9",
    CLSACT + "filter add dev LINK egress matchall action mirred egress redirect dev vm",
    CLSACT + "filter add dev LINK egress matchall action mirred egress mirror dev vm",
    CLSACT + "filter add dev LINK egress matchall action vlan push id 5",
    CLSACT + "filter add dev LINK egress matchall action vlan pop",
    CLSACT + "filter add dev LINK egress matchall action police rate 1mbit burst 500 drop",
    CLSACT + "filter add dev LINK egress matchall action police rate 1mbit burst 500 conform-exceed pipe",
    CLSACT + "filter add dev LINK egress matchall action police rate 1mbit burst 50k conform-exceed drop/drop",
    CLSACT + "filter add dev LINK egress protocol ip matchall action pedit ex munge ip dst set 10.8.0.1 pipe action csum ip4h udp tcp",
    CLSACT + "filter add dev LINK egress protocol ip matchall action pedit ex munge ip ttl set 9",
    CLSACT + "filter add dev LINK egress protocol ip matchall action pedit ex munge ip ttl set 9 pipe action csum ip4h",
    CLSACT + "filter add dev LINK ingress protocol ip matchall action pedit ex munge tcp sport set 9",
    CLSACT + "filter add dev LINK egress matchall action pedit ex munge eth dst set 02:00:00:00:00:07",
    CLSACT + "filter add dev LINK ingress protocol ip matchall action skbmod set dmac 02:00:00:00:00:07",
    CLSACT + "filter add dev LINK egress protocol ip matchall action skbmod set smac 02:00:00:00:00:07",
    CLSACT + "filter add dev LINK egress protocol ip matchall action nat ingress SERVER 10.8.0.1",
    CLSACT + "filter add dev LINK egress protocol ip matchall action nat ingress 198.51.100.1 10.8.0.1",
    CLSACT + "filter add dev LINK egress matchall action tunnel_key unset",
)
# Prints the numbers of the servers that do not answer both a connection request and a full-size datagram. A refusal is an answer.
TRY_SERVERS = """
import socket, sys
from concurrent.futures import ThreadPoolExecutor

def refuses(kind, number):
    with socket.socket(type=kind) as client:
        client.settimeout(1)
        try:
            client.connect((f"10.9.{number}.2", 2181))
            client.send(bytes(1422))
            client.recv(1)
        except OSError as error:
            return isinstance(error, ConnectionRefusedError)

def answers(number):
    return all(any(refuses(kind, number) for _attempt in range(4)) for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM))

numbers = range(int(sys.argv[1]))
with ThreadPoolExecutor(len(numbers)) as pool:
    print(*(number for number, works in zip(numbers, pool.map(answers, numbers)) if not works))
"""


def set_up_links(guest: Guest) -> None:
    numbers = range(len(SETTINGS))
    own_ends = (f"link add l{n} up type veth peer name s{n} netns fabric\naddress add 10.9.{n}.1/24 dev l{n}\n" for n in numbers)
    guest.run("ip -batch -", "link add ifb9 up type ifb\n" + "".join(own_ends))
    guest.run("ip -n fabric -batch -", "".join(f"link set s{n} up\naddress add 10.9.{n}.2/24 dev s{n}\n" for n in numbers))
    settings = (setting.replace("LINK", f"l{n}").replace("SERVER", f"10.9.{n}.2") + "\n" for n, setting in enumerate(SETTINGS))
    guest.run("tc -batch -", "".join(settings))
    servers = ",".join(f"10.9.{n}.2:2181" for n in numbers)
    guest.run("cat >/etc/midolman/midolman.conf", f"[zookeeper]\nzookeeper_hosts = {servers}\n")


def harmful_settings(guest: Guest) -> set[str]:
    return {SETTINGS[int(number)] for number in guest.run(f"python3 -S - {len(SETTINGS)}", TRY_SERVERS).split()}


def failures_by_setting(guest: Guest, directory: Path) -> dict[str, Finding]:
    record = Record.create(directory, {"kind": "troubleshoot", "roles": ["underlay"], "hosts": {HOST: {"groups": ["compute"]}}})
    outputs = collect(guest, [command for command in READS if command.id in NEEDED])
    record.write_host_output(HOST, ["compute"], 1, "complete", "", outputs.values())
    findings = Analysis(record).findings.reported("underlay.link.queue", "underlay.link.filter")
    return {SETTINGS[int(finding.subject.name[1:])]: finding for finding in findings if finding.status == "fail"}


def test_exactly_the_settings_that_drop_packets_fail_and_their_fixes_cure_them(
    tmp_path: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    with boot(tmp_path_factory.mktemp("guest")) as guest:
        set_up_links(guest)
        harmful = harmful_settings(guest)
        assert 0 < len(harmful) < len(SETTINGS)
        failures = failures_by_setting(guest, tmp_path / "record")
        assert failures.keys() == harmful

        guest.run(" && ".join(fixes_in(failure.remedy)[0].command for failure in failures.values()))
        assert harmful_settings(guest) == set()
