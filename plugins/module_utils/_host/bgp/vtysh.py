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
    """The parsed BGP summary: the router's identity and its sessions."""

    software: Software | None
    router_id: str | None
    local_as: int | None
    peers: list[Peer]


# Error messages from vtysh or the daemon.
ERROR = re.compile(
    r"%|View/Vrf |Exiting: \w+ is not running|failed to connect|vtysh:|Can't open|.*[Cc]onnection refused|.*daemon is not ready"
    r"|.*command not found|.*[Nn]o such file or directory|.*[Pp]ermission denied|Error"
)
NO_NEIGHBOUR = re.compile(r"%?\s*No (?:\S+ ){0,3}neighbors? (?:is|are|found|configured).*|% No matching neighbor", re.IGNORECASE)
_ROUTER_IDENTITY = re.compile(r"BGP router identifier (\S+), local AS number ([0-9.]{1,12})(.*)")
_FAMILY = re.compile(r"((?:IPv[46]|L2VPN|VPNv[46]|Link-State)\b[\w ]*?) Summary(?: \(.*\))?:?")
_FRR_ONLY = re.compile(r"BGP table version [0-9]+|.* vrf-id -?[0-9]+.*|Displayed neighbors [0-9]+")
# Lines that say nothing about sessions.
_IGNORED_LINE = re.compile(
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
    """Parse the output of ``show ip bgp summary`` or ``show bgp summary``.

    A session state that is not recognised becomes None. Each peer's neighbour_state (its ARP entry) is left None for the caller to set.
    """
    text = strip_ansi(text)
    scan = Scan(text)
    reader = _TableReader(scan)
    for line in lines(text):
        if line.terminated:
            reader.read(line)
        else:
            # Skip a truncated line, because its last value may be cut short.
            scan.truncated = True
    return scan.result(reader.summary, reader.understood, incomplete=bool(reader.wrapped_address))


def as_number(text: str) -> int:
    """Parse an AS number in plain (4200000000) or dotted (64512.10) notation, and raise ValueError if it is neither."""
    high, dot, low = text.partition(".")
    if not dot:
        return numbers.integer(text)
    return int((unsigned16(high) << 16) + unsigned16(low))  # type: ignore[no-untyped-call]


def maybe_as_number(text: str) -> int | None:
    """Parse an AS number in plain or dotted notation, or return None if it is invalid."""
    try:
        return as_number(text)
    except ValueError:
        return None


def uptime(text: str) -> int | None:
    """Convert a vtysh duration (``00:00:33``, ``1d02h03m``, ``05w6d07h``, ``01y02w3d``) to seconds, and ``never`` to None.

    Raises:
        ValueError: The text has another format.
    """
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
    """The parser's state, which builds the BGP summary line by line."""

    def __init__(self, scan: Scan) -> None:
        self.summary = Summary(software=None, router_id=None, local_as=None, peers=[])
        self.understood = False
        self.wrapped_address = ""  # an address that is too long for its column, so that the rest of its row is on the next line
        self._scan = scan
        self._family: str | None = None
        self._columns: list[str] = []  # the headings of the current table; empty outside a table

    def read(self, line: Line) -> None:
        """Read one complete line of the BGP summary: a peer's row, a heading, a statistic or an error.

        A blank line ends the current table. A long address is printed on a line of its own, and is kept until the rest of its row follows.
        """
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
        elif _IGNORED_LINE.fullmatch(text):
            if _FRR_ONLY.fullmatch(text):
                self.summary["software"] = "frr"
        elif ERROR.match(text):
            self._scan.note_error(text)
        else:
            self._scan.reject(line)

    def _add_peer(self, line: Line) -> None:
        """Add the peer in a table row, whose address may have been on the previous line, or count the line as unparsed."""
        words = f"{self.wrapped_address} {line.text}".split()
        self.wrapped_address = ""
        try:
            self.summary["peers"].append(_parse_peer(words, self._columns, self._family))
        except ValueError:
            self._scan.reject(line)

    def _read_heading(self, text: str) -> bool:
        """Read a heading of the BGP summary, and return whether the line is one.

        Headings are the column names, an address family (FRR only), the router's identity, and the notice that there are no neighbours.
        """
        if text.startswith("Neighbor ") and "State/PfxRcd" in text:
            self._columns = text.split()
        elif family := _FAMILY.fullmatch(text):
            self._family = family.group(1)
            self.summary["software"] = "frr"
        elif identity := _ROUTER_IDENTITY.fullmatch(text):
            self._read_identity(*identity.groups())
        else:
            return NO_NEIGHBOUR.fullmatch(text) is not None
        return True

    def _read_identity(self, router_id: str, local_as: str, rest: str) -> None:
        """Store the router's ID, AS number and software from a "BGP router identifier …" line.

        Every address family repeats the line, and the first one wins. Only FRR prints "vrf-id" in `rest`, the text after the AS number.
        """
        summary = self.summary
        if summary["router_id"] is None:
            summary["router_id"] = router_id
        if summary["local_as"] is None:
            summary["local_as"] = maybe_as_number(local_as)
        if summary["software"] is None:
            summary["software"] = "frr" if "vrf-id" in rest else "quagga"


def _is_lone_address(text: str) -> bool:
    """Return whether a line holds only a neighbour's address or name, as happens when it is too long for its column.

    Such a line is a single word: an IPv6 address, an IPv4 address or domain name, or "name(address)".
    """
    return " " not in text and any(character in text for character in ":.(")


def _is_row(text: str) -> bool:
    """Return whether a line starts like a row of the BGP summary: neighbour, BGP version, AS number and further columns."""
    words = text.split(None, 3)
    if len(words) < 4:
        return False
    _neighbour, version, remote_as, _rest = words
    return version in ("4", "5") and remote_as[0].isdigit()


def _parse_peer(words: list[str], columns: list[str], family: str | None) -> Peer:
    """Parse the words of a row in the BGP summary, given the table's column headings and address family.

    The free text in the Desc column is ignored, and the PfxSnt column may be empty.

    Raises:
        ValueError: The row does not match the columns.
    """
    remaining_words = deque(words)
    peer: Peer = {**blank(Peer), "address": _bare_address(remaining_words.popleft()), "family": family}
    for column in columns[1:]:
        if column == "Desc" or (column == "PfxSnt" and not remaining_words):
            return peer
        if not remaining_words:
            raise ValueError("a column is missing")
        _read_column(peer, column, remaining_words)
    if remaining_words:
        raise ValueError("more words than columns")
    return peer


def _read_column(peer: Peer, column: str, remaining_words: deque[str]) -> None:
    """Remove one column's value from the front of a summary row's words, and store it in `peer`.

    A state such as "Idle (Admin)" takes two words. Columns that are not stored, such as MsgRcvd, must be numeric.

    Raises:
        ValueError: The value is not valid for the column.
    """
    word = remaining_words.popleft()
    if column == "AS":
        peer["remote_as"] = as_number(word)
    elif column == "Up/Down":
        peer["uptime_s"] = uptime(word)
    elif column == "State/PfxRcd":
        if word == "Idle" and remaining_words and remaining_words[0].startswith("("):
            word += " " + remaining_words.popleft()
        _read_state(peer, word)
    elif column == "PfxSnt":
        peer["prefixes_sent"] = maybe_integer(word)
        if word == "(Policy)":
            peer["policy_blocked"] = True
    elif maybe_as_number(word) is None:
        raise ValueError("not a counter")


def _bare_address(word: str) -> str:
    """Extract the address from ``rtr1(203.0.113.1)`` (host names shown) or ``*203.0.113.1`` (a dynamic neighbour)."""
    word = word.lstrip("*")
    if word.endswith(")") and "(" in word:
        return word[word.index("(") + 1 : -1]
    return word


def _read_state(peer: Peer, word: str) -> None:
    """Store the value of the State/PfxRcd column in `peer`.

    In place of its state, an established session shows its number of prefixes, or "(Policy)" if a missing policy blocks them. The name of
    an unknown state is tolerated, and leaves the state unset.

    Raises:
        ValueError: The value cannot be a state.
    """
    prefixes = maybe_integer(word)
    if prefixes is not None and prefixes >= 0:
        peer.update({"state": "established", "prefixes_received": prefixes, "policy_blocked": False})
    elif word == "(Policy)":
        peer.update({"state": "established", "policy_blocked": True})
    elif word in STATES:
        peer["state"] = STATES[word]
    elif not word[0].isalpha():
        raise ValueError("not a state")
