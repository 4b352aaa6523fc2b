# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find why a BGP session is down, from the daemon's state and the logs, and suggest a fix."""

from __future__ import annotations

import re
from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.bgp.model import Peer, Session
from .....module_utils._host.bgp.model import Router as Daemon
from .....module_utils._host.services.log_summary import Log, Message, Signature
from .....module_utils._host.underlay.kernel_log import KernelLog
from ..hosts import Host
from .daemons import WORKING_STATES, session_details


class DownReason(Struct, frozen=True):
    """A reason why a BGP session is down, with its remedy.

    Attributes:
        direction: "received" if the peer closed the session, "sent" if this host did, or _EITHER_DIRECTION.
        pattern: The regular expression that identifies the reason in a message.
    """

    direction: str
    pattern: str
    reason: str
    remedy: str


_EITHER_DIRECTION = ""
BAD_AS = "Bad Peer AS"
_TOO_MANY_PREFIXES = "Notification sent (Cease/Maximum Number of Prefixes Reached)"
_BAD_AS_SENT = f"Notification sent (OPEN Message Error/{BAD_AS})"
_OPEN_REFUSED = "OPEN receipt failed"
# Quagga 0.99 reads a notification's subcode without its code. So it reports Bad Peer AS (2/2) as Administrative Shutdown (6/2).
_MISREAD_BAD_AS = "Admin. shutdown"
_ASK_OPERATOR = "Ask the peer's operator"
_CHECK_LOSS = "Check for packet loss on the uplink and high load at both ends"

# The first match wins, so deliberate actions come before their consequences. The patterns are RFC 4271 and RFC 4486 terms as FRR and Quagga
# print them.
_KNOWN_REASONS = (
    DownReason("received", "Administrative(?:ly)? Shutdown", "the peer's operator shut it down", f"{_ASK_OPERATOR} when it will be back"),
    DownReason(
        "received", "Peer (?:De-|Un)configured", "the peer no longer has this host as a neighbor", f"{_ASK_OPERATOR} to configure it again"
    ),
    DownReason(
        "received",
        "Maximum Number of Prefixes",
        "the peer's prefix limit was exceeded",
        "Announce fewer networks, or have the peer's operator raise the limit; then clear the session",
    ),
    DownReason(
        "sent",
        "Maximum Number of Prefixes",
        "the peer exceeded the local prefix limit",
        "Correct what the peer announces or raise the limit here (neighbor … maximum-prefix), then clear the session",
    ),
    DownReason(
        _EITHER_DIRECTION, BAD_AS, "one end expects a different AS number", "Compare the AS numbers that both ends are configured with"
    ),
    DownReason(_EITHER_DIRECTION, "Bad BGP Identifier", "the router ID is invalid or used by both ends", "Give each end its own router ID"),
    DownReason(_EITHER_DIRECTION, "Authentication Failure|MD5 Hash", "the passwords differ", "Set the same password at both ends"),
    DownReason(
        _EITHER_DIRECTION,
        "Unsupported Capability|Role Mismatch",
        "the ends do not agree on capabilities",
        "Compare the neighbor's settings at both ends",
    ),
    DownReason(
        _EITHER_DIRECTION,
        _OPEN_REFUSED,
        "the peer connects and is refused: its AS number or router ID is not the expected one",
        "Compare AS numbers and router IDs of both ends",
    ),
    DownReason("received", "Connection Rejected", "the peer rejects connections from this host", f"{_ASK_OPERATOR} why"),
    DownReason("received", "Out of Resource", "the peer ran out of resources", _ASK_OPERATOR),
    DownReason(
        "received",
        "Administrative(?:ly)? Reset",
        "the peer's operator reset it",
        f"Check again in two minutes; then {_ASK_OPERATOR.lower()}",
    ),
    DownReason(_EITHER_DIRECTION, "BFD [Dd]own", "BFD lost the peer", _CHECK_LOSS),
    DownReason("received", "Hold Timer Expired", "the peer heard nothing from this host within the hold time", _CHECK_LOSS),
    DownReason("sent", "Hold Timer Expired", "nothing came from the peer within the hold time", f"{_CHECK_LOSS}; make sure the peer is up"),
    DownReason(
        _EITHER_DIRECTION,
        "No path to specified Neighbor|Waiting for NHT",
        "there is no route to the peer",
        "Restore the uplink or the route to the peer",
    ),
    DownReason(_EITHER_DIRECTION, "closed the session", "the peer closed the connection", "Check that the peer's BGP daemon is running"),
)
_QUOTED_MESSAGE = re.compile(r'"(.+)"')
_NOTIFICATION = re.compile(r"(?i)notification[^(]{1,100}\(([^()]{1,100})\)")
_DIRECTION = re.compile(r"\b(received|sen[dt]|sending)\b")
_SLACK_S = 60  # a log is read some time after the daemon has shown its sessions


def find_down_reason(host: Host, daemon: Daemon, peer: Peer) -> DownReason | None:
    """Return why the session with a peer is down, or None if it is not known to be down or no reason was reported.

    The sources are the session's last reset, the daemon's log and the kernel's log. The last reset is corrected first: the peer's state may
    show an exceeded prefix limit, and Quagga 0.99 misreports Bad Peer AS as an administrative shutdown.
    """
    if peer["state"] in (None, *WORKING_STATES):
        return None
    session = session_details(daemon, peer)
    last_reset = session["last_reset_reason"] if session else None
    refuses_opens = peer["state"] != "idle_admin" and session is not None and _has_refused_opens(session)
    if peer["state"] == "idle_max_prefixes":
        last_reset = _TOO_MANY_PREFIXES
    elif refuses_opens and last_reset == _MISREAD_BAD_AS:
        last_reset = _BAD_AS_SENT
    bgp = host.facts["bgp"]
    messages = [
        last_reset or "",
        *_daemon_messages(peer, bgp["log"] if bgp else None),
        *_kernel_messages(peer, host.facts["kernel_log"]),
    ]
    down_reason = _match_known_reason(messages) or _other_notification(messages)
    # A session that was never established has no last reset, so only the message counters show the refusals.
    if down_reason is None and refuses_opens and session and session["connections_established"] == 0:
        return _match_known_reason([_OPEN_REFUSED])
    return down_reason


def _has_refused_opens(session: Session) -> bool:
    """Return whether the peer sent OPEN messages that led to no session, and this host has sent notifications."""
    established = session["connections_established"]
    if established is None:
        return False
    return (session["opens_received"] or 0) > established and bool(session["notifications_sent"])


def _match_known_reason(messages: list[str]) -> DownReason | None:
    """Return the first of the known reasons whose pattern and direction match any of the messages, or None."""
    for down_reason in _KNOWN_REASONS:
        for message in messages:
            if re.search(down_reason.pattern, message) and down_reason.direction in (_EITHER_DIRECTION, _direction(message)):
                return _with_quoted_message(down_reason, message)
    return None


def _with_quoted_message(down_reason: DownReason, message: str) -> DownReason:
    """Add the text that came with the notification, if any, to the reason."""
    quoted = _QUOTED_MESSAGE.search(message)
    if quoted is None:
        return down_reason
    return replace(down_reason, reason=f'{down_reason.reason} ("{quoted[1]}")')


def _other_notification(messages: list[str]) -> DownReason | None:
    """Return a generic reason that quotes the first BGP notification in the messages, or None if they contain none."""
    for message in messages:
        direction = _direction(message)
        notification = _NOTIFICATION.search(message)
        if direction and notification:
            sender = "the peer" if direction == "received" else "this host"
            return DownReason(
                direction=direction,
                pattern=notification[1],
                reason=f"{sender} ended it with {notification[1]}",
                remedy="Look up this notification in the BGP logs of both ends, and compare their settings",
            )
    return None


def _direction(message: str) -> str:
    """Return whether a message is about a "received" or "sent" notification, or "" if the text before its parenthesis has neither."""
    match = _DIRECTION.search(message.partition("(")[0])
    if match is None:
        return ""
    return "received" if match[1] == "received" else "sent"


def _daemon_messages(peer: Peer, log: Log | None) -> Iterator[str]:
    """Yield the daemon's log messages that mention the peer's exact address and may date from the current outage, newest first."""
    if log is None:
        return
    mention = re.compile(rf"(?<![\w.:]){re.escape(peer['address'])}(?![\w:]|\.\d)")
    entries: list[Signature | Message] = [*log["signatures"], *log["newest"]]
    for entry in sorted(entries, key=lambda entry: entry["age_s"] or 0):
        if mention.search(entry["message"]) and _is_since_session_ended(entry["age_s"], peer):
            yield entry["message"]


def _kernel_messages(peer: Peer, log: KernelLog | None) -> Iterator[str]:
    """Yield the kernel's messages from the current outage about a wrong TCP MD5 password in the peer's packets.

    The kernel drops these packets, so the daemon never sees them.
    """
    if log is None:
        return
    for event in log["events"]:
        is_wrong_password = event["signature"] == "tcp_password" and event["subject"] == peer["address"]
        if is_wrong_password and _is_since_session_ended(event["age_s"], peer):
            yield event["message"]


def _is_since_session_ended(age_s: float | None, peer: Peer) -> bool:
    """Return whether a log entry of this age may date from the current outage. While a session is down, uptime_s is its downtime."""
    down_s = peer["uptime_s"]
    if age_s is None or down_s is None:
        return True
    return age_s <= down_s + _SLACK_S
