# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the BGP summary of Quagga and FRR.

    BGP router identifier 203.0.113.10, local AS number 64513 vrf-id 0
    RIB entries 4, using 768 bytes of memory
    Peers 1, using 724 KiB of memory

    Neighbor        V         AS   MsgRcvd   MsgSent   TblVer  InQ OutQ  Up/Down State/PfxRcd   PfxSnt Desc
    203.0.113.1     4      64512        15        14        0    0    0 00:00:33            2        2 N/A

Quagga has no "vrf-id", no table version, and nothing after State/PfxRcd. The running configuration is read by vtysh_config.
"""

from __future__ import annotations

import re
from collections import deque
from typing import TypedDict

from ..flows.values import unsigned16
from ..parsing import numbers
from ..parsing.lines import Line, Scan, lines, strip_ansi
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed, blank
from .model import Peer, SessionState, Software


class Summary(TypedDict):
    software: Software | None
    router_id: str | None
    local_as: int | None
    peers: list[Peer]


# Error messages from vtysh or the daemon.
ERROR = re.compile(
    r"%|View/Vrf |Exiting: \w+ is not running|failed to connect|vtysh:|Can't open|.*[Cc]onnection refused|.*daemon is not ready"
    r"|.*command not found|.*[Nn]o such file or directory|.*[Pp]ermission denied|Error"
)
_NO_NEIGHBOUR = re.compile(r"%?\s*No (?:\S+ ){0,3}neighbors? (?:is|are|found|configured).*|% No matching neighbor", re.IGNORECASE)
_HEAD = re.compile(r"BGP router identifier (\S+), local AS number ([0-9.]{1,12})(.*)")
_FAMILY = re.compile(r"((?:IPv[46]|L2VPN|VPNv[46]|Link-State)\b[\w ]*?) Summary(?: \(.*\))?:?")
_FRR_ONLY = re.compile(r"BGP table version [0-9]+|.* vrf-id -?[0-9]+.*|Displayed neighbors [0-9]+")
# Lines that say nothing about sessions.
_OTHER = re.compile(
    r"BGP table version [0-9]+|RIB entries [0-9]+, using .*|Peers [0-9]+, using .*|Peer groups [0-9]+, using .*"
    r"|Total number of (?:neighbors|peers)(?: established)? [0-9]+|Total num\. .*|Displayed neighbors [0-9]+"
    r"|Dynamic neighbor.*|\* - dynamic neighbor"
    r"|[0-9]+ dynamic neighbor.*|BGP (?:attribute|AS-PATH|community|extcommunity) entries.*|BGP (?:view name|multiple instance).*"
    r"|[0-9]+ BGP \S+ entries.*|Instance .*:|Default VRF|Dampening enabled\.?|Read-only mode.*|(?:First|Last) neighbor.*|Best-paths.*"
    r"|Establish wait: .*|Delay in progress|(?:zebra|peers) update resumed: .*|Max-med .* active"
    r"|Graceful.*|Update-delay.*|.*(?:update-delay|establish-wait).*"
)

STATES: dict[str, SessionState] = {
    "Idle": "idle",
    "Idle (Admin)": "idle_admin",
    "Idle (PfxCt)": "idle_max_prefixes",
    "Connect": "connect",
    "Active": "active",
    "OpenSent": "open_sent",
    "OpenConfirm": "open_confirm",
    "Established": "established",
    "Clearing": "clearing",
    "Deleted": "deleted",
    "NoNeg": "established",
}
_UPTIME_CLOCK = re.compile(r"([0-9]{1,4}):([0-9]{2}):([0-9]{2})")
_UPTIME_UNITS = re.compile(r"(?:[0-9]{1,6}[ywdhm]){1,5}")
_UNIT_SECONDS = {"y": 365 * 86400, "w": 7 * 86400, "d": 86400, "h": 3600, "m": 60}


def parse_summary(text: str) -> Parsed[Summary]:
    """``show ip bgp summary`` or ``show bgp summary``. A state that is not known here is None, and so is every neighbour_state."""
    text = strip_ansi(text)
    scan = Scan(text)
    reader = _TableReader(scan)
    for line in lines(text):
        if line.terminated:
            reader.read(line)
        else:
            # Any of its columns may be cut short.
            scan.truncated = True
    return scan.result(reader.summary, reader.understood, incomplete=bool(reader.wrapped_address))


def as_number(text: str) -> int:
    """An AS number in plain (4200000000) or dotted (64512.10) notation; ValueError otherwise."""
    high, dot, low = text.partition(".")
    if not dot:
        return numbers.integer(text)
    return int((unsigned16(high) << 16) + unsigned16(low))  # type: ignore[no-untyped-call]


def maybe_as_number(text: str) -> int | None:
    """An AS number in either notation; None for anything else."""
    try:
        return as_number(text)
    except ValueError:
        return None


def uptime(text: str) -> int | None:
    """Seconds of ``00:00:33``, ``1d02h03m``, ``05w6d07h``, ``01y02w3d``; None for ``never``; ValueError otherwise."""
    if text == "never":
        return None
    clock = _UPTIME_CLOCK.fullmatch(text)
    if clock:
        hours, minutes, seconds = map(int, clock.groups())
        return hours * 3600 + minutes * 60 + seconds
    if not _UPTIME_UNITS.fullmatch(text):
        raise ValueError("not a duration: " + text[:40])
    return sum(int(count) * _UNIT_SECONDS[unit] for count, unit in re.findall(r"([0-9]+)([ywdhm])", text))


class _TableReader:
    """Reads the summary line by line."""

    def __init__(self, scan: Scan) -> None:
        self.summary = Summary(software=None, router_id=None, local_as=None, peers=[])
        self.understood = False
        self.wrapped_address = ""  # too long for its column: the rest of its row is on the next line
        self._scan = scan
        self._family: str | None = None
        self._columns: list[str] = []  # of the table that the next line belongs to

    def read(self, line: Line) -> None:
        """Read one complete line."""
        text = line.text.strip()
        if not text:
            if not self.wrapped_address:
                self._columns = []
        elif self._columns and _is_lone_address(text):
            self.wrapped_address = text
        elif self._columns and (self.wrapped_address or _is_row(text)):
            self._add_peer(line)
        elif self._read_heading(text):
            self.understood = True
        elif _OTHER.fullmatch(text):
            if _FRR_ONLY.fullmatch(text):
                self.summary["software"] = "frr"
        elif ERROR.match(text):
            self._scan.note_error(text)
        else:
            self._scan.reject(line)

    def _add_peer(self, line: Line) -> None:
        words = f"{self.wrapped_address} {line.text}".split()
        self.wrapped_address = ""
        try:
            self.summary["peers"].append(_peer(words, self._columns, self._family))
        except ValueError:
            self._scan.reject(line)

    def _read_heading(self, text: str) -> bool:
        if text.startswith("Neighbor ") and "State/PfxRcd" in text:
            self._columns = text.split()
        elif family := _FAMILY.fullmatch(text):
            self._family = family.group(1)
            self.summary["software"] = "frr"
        elif identity := _HEAD.fullmatch(text):
            self._read_identity(*identity.groups())
        else:
            return _NO_NEIGHBOUR.fullmatch(text) is not None
        return True

    def _read_identity(self, router_id: str, local_as: str, rest: str) -> None:
        """Store the router's ID, AS number and software. Every address family repeats them, and the first one wins."""
        summary = self.summary
        if summary["router_id"] is None:
            summary["router_id"] = router_id
        if summary["local_as"] is None:
            summary["local_as"] = maybe_as_number(local_as)
        if summary["software"] is None:
            summary["software"] = "frr" if "vrf-id" in rest else "quagga"


def _is_lone_address(text: str) -> bool:
    """Whether a neighbour is alone on its line: an address or an interface's name, nothing else."""
    return " " not in text and any(sign in text for sign in ":.(")


def _is_row(text: str) -> bool:
    words = text.split(None, 3)
    if len(words) < 4:
        return False
    _neighbour, version, remote_as, _rest = words
    return version in ("4", "5") and remote_as[0].isdigit()


def _peer(words: list[str], columns: list[str], family: str | None) -> Peer:
    """Read a row by the names of the table's columns. Raises ValueError if it does not fit them."""
    remaining = deque(words)
    peer: Peer = {**blank(Peer), "address": _address(remaining.popleft()), "family": family}
    for column in columns[1:]:
        if column == "Desc" or (column == "PfxSnt" and not remaining):
            return peer
        if not remaining:
            raise ValueError("a column is missing")
        _read_column(peer, column, remaining)
    if remaining:
        raise ValueError("more words than columns")
    return peer


def _read_column(peer: Peer, column: str, remaining: deque[str]) -> None:
    """Consume one column's words. Raises ValueError if they do not fit it."""
    word = remaining.popleft()
    if column == "AS":
        peer["remote_as"] = as_number(word)
    elif column == "Up/Down":
        peer["uptime_s"] = uptime(word)
    elif column == "State/PfxRcd":
        if word == "Idle" and remaining and remaining[0].startswith("("):
            word += " " + remaining.popleft()
        _read_state(peer, word)
    elif column == "PfxSnt":
        peer["prefixes_sent"] = maybe_integer(word)
        if word == "(Policy)":
            peer["policy_blocked"] = True
    elif maybe_as_number(word) is None:
        raise ValueError("not a counter")


def _address(word: str) -> str:
    """The bare address in ``rtr1(203.0.113.1)`` (host names shown) or ``*203.0.113.1`` (a dynamic neighbour)."""
    word = word.lstrip("*")
    if word.endswith(")") and "(" in word:
        return word[word.index("(") + 1 : -1]
    return word


def _read_state(peer: Peer, word: str) -> None:
    """Read the State/PfxRcd column. An established session shows its number of prefixes in place of its state."""
    prefixes = maybe_integer(word)
    if prefixes is not None and prefixes >= 0:
        peer.update({"state": "established", "prefixes_received": prefixes, "policy_blocked": False})
    elif word == "(Policy)":
        peer.update({"state": "established", "policy_blocked": True})
    elif word in STATES:
        peer["state"] = STATES[word]
    elif not word[0].isalpha():
        raise ValueError("not a state")
