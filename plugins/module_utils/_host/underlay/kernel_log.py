# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find and classify the messages in the kernel log that indicate problems."""

from __future__ import annotations

import re
from typing import Iterable, NamedTuple, TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Missing, age_s, subsystem
from ..parsing import logtime
from ..parsing.lines import Line, Scan, nonblank
from ..parsing.memo import memoised
from ..parsing.numbers import utc_offset_s
from ..parsing.parsed import Parsed
from ..services import messages as log_messages
from ..services.log_summary import is_in_last_hour
from . import ip_link


class Message(TypedDict):
    """One message."""

    signature: str  # see SIGNATURES, or _UNKNOWN_SIGNATURE
    subject: str | None  # the process, interface, device, … that it is about
    epoch_s: float | None  # when, in seconds since the epoch; None without the host's clock or uptime
    message: str


class Log(TypedDict):
    """The parsed log. `now_s` is the host's clock, if it was printed."""

    now_s: float | None
    lines: int  # the total number of messages, recognised or not
    events: list[Message]
    unlisted: list[Message]  # the last hour's messages that have no signature and are not known to be harmless


_UNKNOWN_SIGNATURE = "other"
# (signature, pattern). A signature names a known kind of message. The first matching pattern wins, and captures the subject.
SIGNATURES: tuple[tuple[str, str], ...] = (
    # VMs and systemd units that reached their own limit. Other cgroups are containers.
    ("oom_kill", r"Memory cgroup out of memory: Kill(?:ed)? process [0-9]+ \((qemu[^()]{1,64}|kvm)\)"),
    ("oom_kill", r"CONSTRAINT_MEMCG.{0,400}?task_memcg=/system\.slice/[^,/]{1,128}\.service.{0,128}?,task=([^,]{1,64})"),
    ("group_out_of_memory", r"Memory cgroup out of memory: Kill(?:ed)? process [0-9]+ \(([^()]{1,64})\)"),
    ("oom_kill", r"[Oo]ut of memory: Kill(?:ed)? process [0-9]+ \(([^()]{1,64})\)"),
    ("tcp_memory_full", r"TCP: out of memory"),
    ("tcp_password", r"MD5 Hash .{0,40}?for [\[(]([0-9a-fA-F:.]{2,45})\b"),
    # From Linux 6.7 on, an IPv4 address has no brackets, and its port follows after a dot.
    ("tcp_password", r"MD5 Hash .{0,40}?for ((?:[0-9]{1,3}\.){3}[0-9]{1,3})\.[0-9]{1,5}->"),
    ("netdev_watchdog", r"NETDEV WATCHDOG: (\S{1,64}) \("),
    ("netdev_watchdog", r"(?:([a-z][\w.-]{1,15}): )?(?:Detected (?:Hardware|Tx) Unit Hang|TX timeout detected|tx_timeout recovery)"),
    ("card_failed", r"(\S{1,16}): (?:Network adapter has been stopped because it has over heated|PCIe link lost)"),
    ("card_failed", r"\b(?:ixgbe|i40e|ice|igb|e1000e|tg3|bnx2x|bnxt_en|mlx[45]_core) (\S{12}): .{0,5}PCIe Bus Error: .{0,30}\(Fatal\)"),
    ("transceiver_rejected", r"[Uu]nsupported Q?SFP.{0,20}? module"),
    ("allocation_failed", r"page allocation failure"),
    ("file_table_full", r"VFS: file-max limit [0-9]+ reached"),
    ("hung_task", r"INFO: task (\S{1,64}?):[0-9]+ blocked for more than [0-9]+ seconds"),
    ("soft_lockup", r"BUG: soft lockup - CPU#([0-9]+)|rcu_\w{1,20} (?:self-)?detected (?:expedited )?stalls?"),
    ("segfault", r"traps: (\S{1,64}?)\[[0-9]+\] "),
    ("kernel_oops", r"kernel BUG at|BUG: unable to handle|\bOops: [0-9]|general protection fault|Kernel panic"),
    ("segfault", r"(\S{1,64}?)\[[0-9]+\]: segfault at"),
    ("hardware_error", r"\[Hardware Error\]|Machine check events logged|EDAC \w{1,10}: [0-9]+ (?:CE|UE)"),
    ("conntrack_full", r"\b(?:nf|ip)_conntrack: table full, dropping packet"),
    ("neighbour_table_full", r"(?i)neighbou?r(?: table|: \S+ neighbou?r table)? overflow"),
    ("syn_flood", r"[Pp]ossible SYN flooding on port (?:\[?[0-9a-fA-F:.]*\]?:)?([0-9]{1,5})"),
    ("bond_link_down", r"\((?:slave|port) (\S{1,16}?)\): link status (?:definitely )?down"),
    ("bond_link_up", r"\((?:slave|port) (\S{1,16}?)\): link status (?:definitely )?up"),
    ("bond_link_down", r"link status (?:definitely )?down for (?:idle |active )?interface (\S{1,16}?)[,.]"),
    ("bond_link_up", r"link status (?:definitely )?up for interface (\S{1,16}?)[,.]"),
    ("link_down", r"([A-Za-z0-9_.@-]{1,16}):? (?:NIC (?:\w{1,10} )?)?[Ll]ink (?:is )?(?:now )?[Dd]own\b"),
    ("link_up", r"([A-Za-z0-9_.@-]{1,16}):? (?:NIC (?:\w{1,10} )?)?[Ll]ink (?:is )?(?:now )?(?:[Uu]p\b|becomes ready)"),
    ("read_only_file_system", r"[Rr]emounting filesystem read-only"),
    (
        "disk_error",
        # Exclude floppy and CD drives, which may be empty.
        r"I/O error, dev(?:ice)? (?!fd[0-9]|sr[0-9])(\w{1,32})|EXT[234]-fs error \(device (\S{1,32}?)\)"
        r"|XFS \((\S{1,32}?)\): .{0,80}?(?:[Ee]rror|shutdown|[Cc]orruption)",
    ),
    ("clock_unstable", r"Marking clocksource '?(\S{1,16}?)'? as unstable|Clocksource (\S{1,16}) unstable"),
    ("openvswitch_loaded", r"openvswitch: Open vSwitch (?:kernel|switching) datapath"),
    ("other_datapath", r"\bopenvswitch: (ovs-system): "),
    ("datapath_over_mtu", r"\bopenvswitch: (?:(\S{1,32}): )?dropped over-mtu"),
    ("datapath_loop", r"\bopenvswitch: .{0,40}?recursion limit reached on datapath ([^\s,]{1,32})"),
    ("datapath_loop", r"\bopenvswitch: (?:(?!ovs:)(\S{1,32}): )?.{0,40}?(?:deferred actions?|recursion) limit reached"),
    ("checksum_failure", r"(?:(\S{1,32}): )?hw csum failure"),
    ("openvswitch", r"\bopenvswitch: (?:(\S{1,32}): )?"),
    ("apparmor_denied", r'apparmor="DENIED".{0,400}? profile="([^"]{1,256})"'),
    ("selinux_denied", r'avc: {1,2}denied .{0,400}? comm="([^"]{1,32})"'),
)
_SIGNATURES = [(name, re.compile(pattern)) for name, pattern in SIGNATURES]
# A quick filter: every signature contains one of these, and most messages don't.
_SIGNATURE_KEYWORDS = (
    "out of memory|memcg|traps:|watchdog|blocked for|lockup|stall|bug|oops|fault|panic|machine check|edac|table full|overflow|flooding|link"
    '|read-only|error|xfs|unstable|openvswitch|apparmor="denied|avc:|md5|unit hang|timeout|unsupported|allocation failure|file-max|heated'
    "|csum"
).split("|")
# Messages that healthy hosts log routinely, some of them at error level.
_HARMLESS = re.compile(
    # Stray packets, and rules that log.
    r"martian (?:source|destination)|ll header|IN=\S* OUT=|UDP(?:v6|Lite)?: (?:bad checksum|short packet)|IPVS: .{0,80}no destination"
    # VMs and containers come and go.
    r"|promiscuous mode|entered \w+ (?:state|mode)|renamed from|ADDRCONF|(?:[Uu]nhandled|ignored) (?:rd|wr)msr|perfctr wrmsr"
    # Firmware, sensors and empty drives.
    r"|ACPI|temperature|power limit|dev (?:fd|sr)[0-9]|floppy"
    # Bookkeeping.
    r"|audit\(|callbacks suppressed"
)

_LEVEL_PREFIX = re.compile(r"(?:<[0-9]{1,3}>|[a-z0-9]{2,8} {0,6}:[a-z]{4,6} {0,6}: )?")
_UPTIME = re.compile(r"\[ {0,12}([0-9]{1,10}\.[0-9]{1,9})\](?:\[ {0,6}[TC][0-9]{1,9}\])? ?")
_DATE = re.compile(r"\[([A-Z][a-z]{2} [A-Z][a-z]{2} {1,2}[0-9]{1,2} [0-9:]{8} [0-9]{4})\] ?")
_ISO = re.compile(r"([0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:]{8}(?:[.,][0-9]{1,6})?)(Z|[+-][0-9]{2}:?[0-9]{2})? ")
_SYSLOG = re.compile(r"[A-Z][a-z]{2} {1,2}[0-9]{1,2} [0-9]{2}:[0-9]{2}:[0-9]{2} ")
_SENDER = re.compile(r"(?:\S{1,255} )?kernel: ?")
_PROC_UPTIME = re.compile(r"([0-9]{1,12}\.[0-9]{1,4}) [0-9]{1,15}\.[0-9]{1,4}")
_JOURNAL_NOTICE = re.compile(r"-- (?:Logs begin|Journal begins|No entries|Boot|Reboot|Subject).*|No journal files were found\..*")
_DAY_S = 86400
_MAX_MESSAGE_LENGTH = 4096
_MAX_EVENTS = 2000


class _TimestampedText(NamedTuple):
    """A kernel message with the timestamps that were printed before it."""

    text: str
    uptime_s: float | None
    epoch_s: float | None


def parse(text: str) -> Parsed[Log]:
    """Parse the kernel log from `dmesg` (also with -T, -x or -r), `journalctl -k` or kern.log.

    The host's current time and /proc/uptime may come first. They are needed to date the messages:

        1795353042 2026-11-22 22:10:42 +0900
        350735.47 234388.90
        [350001.861336] Out of memory: Killed process 1440 (java) total-vm:8123456kB
        [Sun Nov 22 15:12:14 2026] ixgbe 0000:04:00.0 p1p1: NIC Link is Down
        kern  :info  : [ 1779.861336] br-overlay: port 1(tnvxlan) entered blocking state
        Nov 22 15:12:14 compute1 kernel: [ 1779.861336] nf_conntrack: table full, dropping packet

    Returns:
        The total number of messages, and the last 2000 each of the known (`events`) and unknown (`unlisted`) ones, oldest first.
    """
    scan = Scan(text)
    reader = _Reader()
    for line, stripped in nonblank(text):
        if not reader.read(line, stripped):
            scan.reject(line)
    now_s = float(reader.host_clock.epoch_s) if reader.host_clock else None
    log = Log(
        now_s=now_s,
        lines=reader.message_count,
        events=reader.known_messages[-_MAX_EVENTS:],
        unlisted=reader.unknown_messages[-_MAX_EVENTS:],
    )
    return scan.result(log, understood=bool(reader.message_count or reader.host_clock or reader.has_journal_notice))


class _Reader:
    """A line-by-line parser for the host's clock and uptime, followed by the kernel's messages."""

    def __init__(self) -> None:
        self.host_clock: logtime.HostTime | None = None
        self.known_messages: list[Message] = []
        self.unknown_messages: list[Message] = []
        self.message_count = 0
        self.has_journal_notice = False
        self._host_uptime_s: float | None = None

    def read(self, line: Line, stripped: str) -> bool:
        """Parse one non-blank line, and return False if it is truncated or not recognised.

        The host's time and uptime are only accepted before the first message. Notices of journalctl ("-- No entries --") and the indented
        continuation lines of a message are recognised but not stored.
        """
        if not self.message_count and line.terminated and self._read_clock(stripped):
            return True
        if _JOURNAL_NOTICE.fullmatch(stripped):
            self.has_journal_notice = True
            return True
        message = _split_timestamps(line.text, self.host_clock)
        if message is None:
            is_continuation = self.message_count > 0 and line.text[0] in " \t"
            return is_continuation and line.terminated
        self.message_count += 1
        if line.terminated:
            self._store_message(message)
        return line.terminated

    def _read_clock(self, line: str) -> bool:
        """Store the host's current time or uptime, and return whether the line holds either."""
        if now := logtime.parse_host_clock(line):
            self.host_clock = now
        elif uptime := _PROC_UPTIME.fullmatch(line):
            self._host_uptime_s = float(uptime.group(1))
        else:
            return False
        return True

    def _store_message(self, message: _TimestampedText) -> None:
        """Store a kernel message if it is of a known kind, or else if it is from the last hour and not known to be harmless."""
        signature_and_subject = classify_message(message.text)
        if signature_and_subject is not None:
            self.known_messages.append(self._build_message(message, *signature_and_subject))
        elif self._is_from_last_hour(message) and not _HARMLESS.search(message.text):
            self.unknown_messages.append(self._build_message(message, _UNKNOWN_SIGNATURE, subject=None))

    def _build_message(self, message: _TimestampedText, signature: str, subject: str | None) -> Message:
        """Build a dated, shortened Message. `signature` is its kind, such as "link_down", and `subject` what it names, such as "eth1"."""
        text = message.text.strip()[:300]
        return Message(signature=signature, subject=subject, epoch_s=self._epoch_s(message), message=text)

    def _is_from_last_hour(self, message: _TimestampedText) -> bool:
        return self.host_clock is not None and is_in_last_hour(self._epoch_s(message), self.host_clock.epoch_s)

    def _epoch_s(self, message: _TimestampedText) -> float | None:
        """Return when a message was logged in seconds since the epoch, from its date or else its time since boot; None if unknown."""
        if message.epoch_s is not None:
            return message.epoch_s
        if message.uptime_s is None or self.host_clock is None or self._host_uptime_s is None:
            return None
        boot_s = self.host_clock.epoch_s - self._host_uptime_s
        return round(boot_s + message.uptime_s, 3)


def _split_timestamps(line: str, now: logtime.HostTime | None) -> _TimestampedText | None:
    """Split a log line into its timestamps and its text, or return None if it starts with neither a timestamp nor a log level.

    The text may follow a level, a date, a sender and the time since boot, as in "Nov 22 15:12:14 compute1 kernel: [ 1779.861336] …". `now`
    is the host's clock, which supplies the time zone and year where the date lacks them.
    """
    epoch_s: float | None = None
    uptime_s: float | None = None
    offset = _skip(_LEVEL_PREFIX, line, 0)
    uptime = _UPTIME.match(line, offset)
    if uptime is None and (date := _read_date(line, offset, now)):
        epoch_s, date_end = date
        offset = _skip(_SENDER, line, date_end)
        uptime = _UPTIME.match(line, offset)
    if uptime is not None:
        uptime_s = float(uptime.group(1))
        offset = uptime.end()
        if "kernel:" in line:
            offset = _skip(_SENDER, line, offset)
    if offset == 0:
        return None
    return _TimestampedText(line[offset : offset + _MAX_MESSAGE_LENGTH], uptime_s, epoch_s)


def _skip(pattern: re.Pattern[str], line: str, offset: int) -> int:
    """Return the offset after `pattern` if it matches at `offset`, and otherwise `offset` itself."""
    match = pattern.match(line, offset)
    return match.end() if match else offset


def _read_date(line: str, offset: int, now: logtime.HostTime | None) -> tuple[float | None, int] | None:
    """Parse a date in `dmesg -T`, ISO or syslog format at `offset`, taking a missing time zone or year from the host's clock `now`.

    Returns:
        (seconds since the epoch or None if they cannot be determined, the offset after the date), or None if there is no date.
    """
    if dmesg_date := _DATE.match(line, offset):
        return logtime.parse_local_time(dmesg_date.group(1), now), dmesg_date.end()
    if iso := _ISO.match(line, offset):
        local_time, zone = iso.groups()
        clock = _clock_in_zone(zone) if zone else now
        return logtime.parse_local_time(local_time, clock), iso.end()
    if syslog := _SYSLOG.match(line, offset):
        return logtime.parse_partial_time(syslog.group(), now, ahead_s=_DAY_S), syslog.end()
    return None


def _clock_in_zone(zone: str) -> logtime.HostTime:
    """Return a dummy HostTime that only carries the UTC offset of a zone such as "Z", "+0900" or "+09:00", to convert local times."""
    offset_s = 0 if zone == "Z" else utc_offset_s(zone[0], zone[1:3], zone[-2:])
    return logtime.HostTime(epoch_s=0, utc_offset_s=offset_s)


@memoised
def classify_message(message: str) -> tuple[str, str | None] | None:
    """Classify a kernel message by the first pattern in SIGNATURES that matches it.

    Returns:
        (signature, subject) such as ("link_down", "eth1"), or None for an unknown message. The subject is the process, interface or device
        that the message names, or None.
    """
    # Most messages match no pattern, and a search for keywords shows that faster.
    if not any(map(message.lower().__contains__, _SIGNATURE_KEYWORDS)):
        return None
    for name, pattern in _SIGNATURES:
        match = pattern.search(message)
        if match:
            subject = next(filter(None, match.groups()), None)  # the first group that captured any text
            return name, subject
    return None


class Event(TypedDict):
    """Kernel messages of one kind about the same process, interface or device."""

    signature: Annotated[
        str,
        "Its meaning: oom_kill, netdev_watchdog, hung_task, link_down, conntrack_full, …; see SIGNATURES in underlay/kernel_log.py.",
    ]
    subject: Annotated[str | None, "The affected process, interface or device."]
    count: Annotated[int, "Occurrences (count)."]
    last_hour: Annotated[int, "Occurrences in the last hour (count)."]
    last_epoch_s: Annotated[float | None, "Time of the last occurrence, in seconds since 1970-01-01 UTC."]
    age_s: Annotated[float | None, "Age of the last occurrence, in seconds."]
    message: Annotated[str, "The latest message."]


class KernelLog(TypedDict):
    """Messages in the kernel buffer that indicate problems."""

    events: Annotated[list[Event], "Similar messages are grouped, and ordered by their last occurrence."]
    datapath: Annotated[list[log_messages.MessageGroup], "The last hour's datapath and packet checksum messages, grouped by message."]
    messages: Annotated[list[log_messages.MessageGroup], "All other messages of the last hour, known or not, except harmless ones."]


_COMMAND = "underlay.kernel_log"
_ANY_DATAPATH_MESSAGE = "openvswitch"
_OTHER_DATAPATH = "other_datapath"
_DATAPATH_SIGNATURES = (_ANY_DATAPATH_MESSAGE, _OTHER_DATAPATH, "datapath_over_mtu", "datapath_loop", "checksum_failure")
_MIDONET_DATAPATH = "midonet"
_OPEN_VSWITCH_DATAPATH = "ovs-system"


@subsystem("kernel_log", [_COMMAND])
def build(evidence: Evidence) -> KernelLog:
    """Summarise the problems in the kernel log, listing the datapath's recent messages separately from the rest.

    Raises:
        Missing: The log could not be read.
    """
    log = evidence.read(_COMMAND, parse, accept=None, allow_empty=False)
    error = evidence.error_line(_COMMAND)
    if error and not log["lines"]:
        # The pipeline succeeds on empty input, so only stderr shows that the log is unreadable.
        raise Missing(f"{_COMMAND}: {error}", _COMMAND)
    datapath_events = [event for event in log["events"] if event["signature"] in _DATAPATH_SIGNATURES]
    host_events = [event for event in log["events"] if event["signature"] not in _DATAPATH_SIGNATURES and event["epoch_s"] is not None]
    return KernelLog(
        events=[_summarise_group(messages, log["now_s"]) for messages in _group_messages(log["events"])],
        datapath=_recent_groups(_mark_other_datapaths(evidence, datapath_events), log["now_s"]),
        messages=_recent_groups([*host_events, *log["unlisted"]], log["now_s"]),
    )


def _mark_other_datapaths(evidence: Evidence, events: list[Message]) -> list[Message]:
    """Return the messages, with the signature "other_datapath" on any that concern a datapath other than MidoNet's.

    Open vSwitch's own datapath (ovs-system) uses the same kernel module, so its messages look like MidoNet's.
    """
    if not events:
        return []
    links = ip_link.parse(evidence.untracked_copy().stdout("underlay.ip_link")).data
    ovs_system_ports = {link["name"] for link in links if link["master"] == _OPEN_VSWITCH_DATAPATH}
    marked_events: list[Message] = []
    for event in events:
        if _concerns_other_datapath(event, ovs_system_ports):
            marked_events.append({**event, "signature": _OTHER_DATAPATH})
        else:
            marked_events.append(event)
    return marked_events


def _concerns_other_datapath(event: Message, ovs_system_ports: set[str]) -> bool:
    """Return whether a kernel message is about a datapath other than MidoNet's, or about a port of Open vSwitch's ovs-system.

    The subject of a loop message is a datapath; other messages name an interface. A checksum failure is a problem of the NIC, whichever
    datapath the NIC belongs to.
    """
    names_a_datapath = event["signature"] == "datapath_loop"
    if names_a_datapath:
        return event["subject"] not in (None, _MIDONET_DATAPATH)
    is_about_a_nic = event["signature"] == "checksum_failure"
    return event["subject"] in ovs_system_ports and not is_about_a_nic


def _recent_groups(events: Iterable[Message], now: float | None) -> list[log_messages.MessageGroup]:
    return list(filter(log_messages.is_recent, log_messages.group(_to_occurrence(event, now) for event in events)))


def _to_occurrence(event: Message, now: float | None) -> log_messages.Occurrence:
    """Convert a kernel message to the form in which all services' log messages are grouped.

    The two catch-all signatures identify no particular message, so they become None. `now` is the host's time in epoch seconds.
    """
    age = age_s(event["epoch_s"], now)
    signature = None if event["signature"] in (_ANY_DATAPATH_MESSAGE, _UNKNOWN_SIGNATURE) else event["signature"]
    return log_messages.Occurrence(age_s=age, level=None, signature=signature, message=event["message"])


def _group_messages(messages: list[Message]) -> list[list[Message]]:
    """Group kernel messages by their kind and the process or device that they name, ordered by last occurrence."""
    groups: dict[tuple[str, str | None], list[Message]] = {}
    for message in messages:
        key = (message["signature"], message["subject"])
        groups[key] = groups.pop(key, [])  # moves it to the end
        groups[key].append(message)
    return list(groups.values())


def _summarise_group(messages: list[Message], now: float | None) -> Event:
    """Summarise messages with the same signature and subject, given oldest first. `now` is the host's time in epoch seconds."""
    last = messages[-1]
    age = age_s(last["epoch_s"], now)
    return Event(
        signature=last["signature"],
        subject=last["subject"],
        count=len(messages),
        last_hour=sum(is_in_last_hour(message["epoch_s"], now) for message in messages),
        last_epoch_s=last["epoch_s"],
        age_s=age,
        message=last["message"],
    )
