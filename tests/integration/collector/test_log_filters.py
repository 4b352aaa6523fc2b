# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter of each log on a host passes an example of every message that the parser knows."""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services import logs, signatures
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import kernel_log

from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import run_command

# Written after the format strings of Linux and its drivers, in the order of kernel_log.SIGNATURES.
KERNEL_MESSAGES = """\
Memory cgroup out of memory: Killed process 2210 (qemu-system-x86) total-vm:4812345kB
oom-kill:constraint=CONSTRAINT_MEMCG,nodemask=(null),cpuset=/,mems_allowed=0,oom_memcg=/system.slice/midolman.service,\
task_memcg=/system.slice/midolman.service,task=java,pid=1440,uid=0
Memory cgroup out of memory: Killed process 1440 (java) total-vm:8123456kB
Out of memory: Killed process 1440 (java) total-vm:8123456kB
TCP: out of memory -- consider tuning tcp_mem
TCP: MD5 Hash not found for (198.51.100.1, 179)->(198.51.100.2, 40112)
TCP: Unexpected MD5 Hash found for 198.51.100.5.43112->198.51.100.6.179 [S]
NETDEV WATCHDOG: eth0 (tg3): transmit queue 0 timed out
e1000e 0000:00:19.0 eth0: Detected Hardware Unit Hang:
igb 0000:04:00.0 eth1: PCIe link lost
ixgbe 0000:04:00.0: PCIe Bus Error: severity=Uncorrected (Fatal), type=Transaction Layer, (Receiver ID)
ixgbe 0000:04:00.0: failed to load because an unsupported SFP+ or QSFP module type was detected.
swapper/3: page allocation failure: order:2, mode:0x4020
VFS: file-max limit 65536 reached
INFO: task jbd2/dm-0-8:301 blocked for more than 120 seconds.
watchdog: BUG: soft lockup - CPU#3 stuck for 22s! [java:1440]
traps: java[1440] trap invalid opcode ip:7f12a4c0 sp:7ffd10a8
kernel BUG at net/core/skbuff.c:1290!
bgpd[880]: segfault at 0 ip 000055d0 sp 00007ffc
mce: [Hardware Error]: Machine check events logged
nf_conntrack: table full, dropping packet
neighbour: arp_cache: neighbor table overflow!
TCP: request_sock_TCP: Possible SYN flooding on port 2181. Sending cookies.
bond0: (slave eth2): link status definitely down, disabling slave
bond0: (slave eth2): link status definitely up, 10000 Mbps full duplex
bond0: link status definitely down for interface eth2, disabling it
bond0: link status definitely up for interface eth2, 10000 Mbps full duplex
ixgbe 0000:04:00.0 p1p1: NIC Link is Down
ixgbe 0000:04:00.0 p1p1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
EXT4-fs (dm-1): Remounting filesystem read-only
XFS (dm-2): xfs_do_force_shutdown(0x2) called from line 1250 of file fs/xfs/xfs_log.c.
clocksource: timekeeping watchdog on CPU1: Marking clocksource 'tsc' as unstable because the skew is too large:
openvswitch: Open vSwitch switching datapath
openvswitch: ovs-system: deferred action limit reached, drop recirc action
openvswitch: eth1: dropped over-mtu packet: 1550 > 1500
openvswitch: ovs: recursion limit reached on datapath midonet, probable configuration error
openvswitch: midonet: deferred action limit reached, drop recirc action
eth0: hw csum failure
openvswitch: netlink: Flow actions may not be safe on all matching packets.
audit: type=1400 audit(1795351900.000:90): apparmor="DENIED" operation="open" profile="/usr/sbin/bgpd" name="/x" pid=5 comm="bgpd"
audit: type=1400 audit(1795351900.000:91): avc:  denied  { write } for  pid=5 comm="bgpd" name="x" dev="tmpfs" ino=1
""".splitlines()

# The known messages that are logged at the level INFO, by MidoNet 5.4.6, ZooKeeper 3.4.6 and Cassandra 2. The others are warnings or worse.
INFORMATIONAL = (
    "Unable to update Health Monitor",
    "Client session timed out",
    "Unable to reconnect to ZooKeeper service",
    "Refusing session request",
    "is now DOWN",
    "messages were dropped",
)
# bgpd names these reasons only in its line about a notification.
NOTIFICATION_REASONS = ("Bad Peer AS", "Hold Timer Expired")
# By command: its log, and the roles whose messages occur there.
LOGS = {
    "agent.log": ("var/log/midolman/midolman.log", ["agent"]),
    "api.log": ("var/log/midonet-cluster/midonet-cluster.log", ["api", "agent"]),
    "bgp.log": ("var/log/quagga/bgpd.log", ["bgp"]),
    "cassandra.log": ("var/log/cassandra/system.log", ["cassandra"]),
    "zookeeper.log": ("var/log/zookeeper/zookeeper.log", ["zookeeper"]),
}


def collected(command_id: str, root: Path, prelude: str = "") -> str:
    """Run a real command with `root` as the root directory of its service, and return what it prints."""
    command = COMMANDS[command_id]
    shell = re.sub(r"find_service .*", f"service_root={root}", command.commands["any"])
    return run_command(replace(command, commands={"any": prelude + shell}, timeout_s=60)).stdout


def test_every_pattern_of_the_kernel_log_has_its_example() -> None:
    patterns = [pattern for _signature, pattern in kernel_log.SIGNATURES]
    assert [next(pattern for pattern in patterns if re.search(pattern, message)) for message in KERNEL_MESSAGES] == patterns


def test_every_known_kernel_message_is_recognised_even_at_the_level_info(tmp_path: Path) -> None:
    (tmp_path / "dmesg").write_text("".join(f"<6>[    1.000000] {message}\n" for message in KERNEL_MESSAGES))
    text = collected("underlay.kernel_log", tmp_path, prelude=f"dmesg() {{ cat {tmp_path}/dmesg; }}\n")
    output = replace(run_command("true"), command_id="underlay.kernel_log", stdout=text)
    redacted = Pseudonymiser(bytes(32)).scrub(output, COMMANDS["underlay.kernel_log"])
    events = kernel_log.parse(redacted.stdout).data["events"]
    assert [event["signature"] for event in events] == [signature for signature, _pattern in kernel_log.SIGNATURES]


def example(role: str, phrases: tuple[str, ...]) -> str:
    """Return a line of a role's log that has these phrases."""
    message = " ".join(phrases)
    if role == "bgp":  # its log has no levels
        return f"2026/11/25 09:15:00 BGP: {'%NOTIFICATION: ' if message in NOTIFICATION_REASONS else ''}{message}"
    level = "INFO " if message.startswith(INFORMATIONAL) else "WARN "
    return f"2026.11.25 09:15:00.100 {level} [main] logger -  {message}"


@pytest.mark.parametrize("command_id", LOGS)
def test_every_known_message_of_a_service_is_collected(command_id: str, tmp_path: Path) -> None:
    path, roles = LOGS[command_id]
    lines = [example(role, phrases) for role in roles for signature, phrases, _exception in signatures.SIGNATURES[role] if signature]
    if command_id == "api.log":  # only agents run health monitors
        lines = [line for line in lines if "Health Monitor" not in line]
    (tmp_path / path).parent.mkdir(parents=True)
    (tmp_path / path).write_text("".join(f"{line}\n" for line in lines))
    assert set(lines) - set(collected(command_id, tmp_path).splitlines()) == set()


def test_every_role_with_known_messages_has_its_log() -> None:
    in_every_log = {"underlay"}  # exceptions, which are kept with the error that they follow
    assert {role for _path, roles in LOGS.values() for role in roles} | in_every_log == signatures.SIGNATURES.keys()


ERROR = "2026.11.25 09:15:00.100 ERROR [main] logger -  it broke"


def test_the_agents_log_is_found_where_logback_xml_puts_it(tmp_path: Path) -> None:
    (tmp_path / "etc/midolman").mkdir(parents=True)
    (tmp_path / "etc/midolman/logback.xml").write_text("<file>/agent.log</file>\n<File>/mm-trace.log</File>\n")
    (tmp_path / "agent.log").write_text(f"{ERROR}\n")
    (tmp_path / "mm-trace.log").write_text(f"{ERROR} in a trace\n")
    assert [line for line in collected("agent.log", tmp_path).splitlines() if "ERROR" in line] == [ERROR]


@pytest.mark.parametrize(("journal", "is_log"), [(ERROR, True), ("Started MidoNet Agent.", False)])
def test_the_journal_stands_in_only_if_the_agent_logs_there(journal: str, is_log: bool, tmp_path: Path) -> None:
    text = collected("agent.log", tmp_path, prelude=f"journalctl() {{ echo '{journal}'; }}\n")
    assert (f"### /var/log/journal\n{journal}\n" in text) is is_log
    assert ("###" in text) is is_log


@pytest.mark.parametrize(
    ("line", "is_unread"), [('{"level": "ERROR", "message": "it broke"}', True), (ERROR.replace("ERROR", "INFO "), False)]
)
def test_a_log_in_an_unknown_format_differs_from_one_without_errors(line: str, is_unread: bool, tmp_path: Path) -> None:
    log = tmp_path / LOGS["agent.log"][0]
    log.parent.mkdir(parents=True)
    log.write_text(f"{line}\n" * 20)
    output = replace(run_command("true"), command_id="agent.log", stdout=collected("agent.log", tmp_path))
    redacted = Pseudonymiser(bytes(32)).scrub(output, COMMANDS["agent.log"])
    assert bool(logs.parse(redacted.stdout).data["unread_files"]) is is_unread
