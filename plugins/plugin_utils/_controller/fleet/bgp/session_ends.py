# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Why a BGP session is down, according to the daemon or its log, and how to fix it."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import NamedTuple

from .....module_utils._host.facts._log import Log
from .....module_utils._host.facts.kernel_log import KernelLog


class End(NamedTuple):
    """A reason, matched by text and by direction: "received" if the peer closed the session, "sent" if this host did, "" for either."""

    by: str
    words: str
    reason: str
    remedy: str


BAD_AS = "Bad Peer AS"
TOO_MANY = "Notification sent (Cease/Maximum Number of Prefixes Reached)"
_ASK = "Ask the peer's operator"
_LOSSY = "Check for packet loss on the uplink and high load at both ends"

# The first match wins, so deliberate actions come before their consequences. The patterns are RFC 4271 and RFC 4486 terms as FRR and Quagga
# print them.
_ENDS = (
    End("received", "Administrative(?:ly)? Shutdown", "the peer's operator shut it down", f"{_ASK} when it will be back"),
    End("received", "Peer (?:De-|Un)configured", "the peer no longer has this host as a neighbor", f"{_ASK} to configure it again"),
    End(
        "received",
        "Maximum Number of Prefixes",
        "the peer's prefix limit was exceeded",
        "Announce fewer networks, or have the peer's operator raise the limit; then clear the session",
    ),
    End(
        "sent",
        "Maximum Number of Prefixes",
        "the peer exceeded the local prefix limit",
        "Correct what the peer announces or raise the limit here (neighbor … maximum-prefix), then clear the session",
    ),
    End("", BAD_AS, "one end expects a different AS number", "Compare the AS numbers that both ends are configured with"),
    End("", "Bad BGP Identifier", "the router ID is invalid or used by both ends", "Give each end its own router ID"),
    End("", "Authentication Failure|MD5 Hash", "the passwords differ", "Set the same password at both ends"),
    End(
        "", "Unsupported Capability|Role Mismatch", "the ends do not agree on capabilities", "Compare the neighbor's settings at both ends"
    ),
    End(
        "",
        "OPEN receipt failed",
        "the peer connects and is refused: its AS number or router ID is not the expected one",
        "Compare AS numbers and router IDs of both ends",
    ),
    End("received", "Connection Rejected", "the peer rejects connections from this host", f"{_ASK} why"),
    End("received", "Out of Resource", "the peer ran out of resources", _ASK),
    End("received", "Administrative(?:ly)? Reset", "the peer's operator reset it", f"Check again in two minutes; then {_ASK.lower()}"),
    End("", "BFD [Dd]own", "BFD lost the peer", _LOSSY),
    End("received", "Hold Timer Expired", "the peer heard nothing from this host within the hold time", _LOSSY),
    End("sent", "Hold Timer Expired", "nothing came from the peer within the hold time", f"{_LOSSY}; make sure the peer is up"),
    End(
        "",
        "No path to specified Neighbor|Waiting for NHT",
        "there is no route to the peer",
        "Restore the uplink or the route to the peer",
    ),
    End("", "closed the session", "the peer closed the connection", "Check that the peer's BGP daemon is running"),
)
_MESSAGE = re.compile(r'"(.+)"')
_NOTIFICATION = re.compile(r"(?i)notification[^(]{1,100}\(([^()]{1,100})\)")
_DIRECTION = re.compile(r"\b(received|sen[dt]|sending)\b")
_SLACK_S = 60  # a log is read some time after the daemon has shown its sessions


def why_down(address: str, down_s: float | None, shown: str | None, log: Log | None, kernel: KernelLog | None = None) -> End | None:
    """Why the session with a peer is down; None if no reason was reported.

    down_s  how long it has been down: earlier log entries belong to another session
    shown   what the daemon shows as the reason of the last reset
    kernel  its log: packets with a wrong password never reach the daemon
    """
    thrown_away = [one for one in (kernel["events"] if kernel else ()) if one["signature"] == "tcp_password" and one["subject"] == address]
    said = [shown or "", *_logged(address, down_s, log), *(one["message"] for one in thrown_away if _since(one["age_s"], down_s))]
    for end in _ENDS:
        for text in said:
            if re.search(end.words, text) and end.by in ("", _direction(text)):
                message = _MESSAGE.search(text)
                return end._replace(reason=f'{end.reason} ("{message.group(1)}")') if message else end
    for text in said:
        if (by := _direction(text)) and (code := _NOTIFICATION.search(text)):
            reason = f"the peer ended it with {code[1]}" if by == "received" else f"this host ended it with {code[1]}"
            return End(by, code[1], reason, "Look up this notification in the BGP logs of both ends, and compare their settings")
    return None


def _since(age: float | None, down_s: float | None) -> bool:
    return age is None or down_s is None or age <= down_s + _SLACK_S


def _direction(text: str) -> str:
    found = _DIRECTION.search(text.partition("(")[0])
    return "" if found is None else "received" if found.group(1) == "received" else "sent"


def _logged(address: str, down_s: float | None, log: Log | None) -> Iterable[str]:
    """The daemon's log messages about a peer since its session ended, newest first."""
    if log is None:
        return
    mentions = re.compile(rf"(?<![\w.:]){re.escape(address)}(?![\w:]|\.\d)")
    records = [(one["age_s"], one["message"]) for one in (*log["signatures"], *log["newest"])]
    for age, message in sorted(records, key=lambda one: one[0] or 0):
        if mentions.search(message) and _since(age, down_s):
            yield message
