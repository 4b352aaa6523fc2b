# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Kernel messages that indicate problems."""

from __future__ import annotations

from typing import Any, Dict, List, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import kernel_log
from ._context import Evidence, Missing, first_line
from ._log import HOUR_S


class Event(TypedDict):
    signature: Annotated[
        str,
        "Its meaning: oom_kill, netdev_watchdog, hung_task, link_down, conntrack_full, …; see SIGNATURES in parsers/kernel_log.py.",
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


ITEMS: Tuple[str, ...] = ("underlay.kernel_log",)
GROUPS: Tuple[str, ...] = ()

_ITEM = "underlay.kernel_log"


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    log = evidence.read(_ITEM, kernel_log.parse, accept=None, empty_is_known=False)
    output = evidence.output(_ITEM)
    complaint = first_line(output.stderr) if output is not None else ""
    if complaint and not log["lines"]:
        # The pipeline succeeds on empty input, so only stderr shows that the log is unreadable.
        raise Missing(f"{_ITEM}: {complaint}")
    return {"events": _together(log["events"], log["now_s"])}


def _together(events: List[kernel_log.Event], now: Optional[float]) -> List[Dict[str, Any]]:
    """Group messages by signature and subject, ordered by last occurrence. Each group quotes its last message."""
    counted: Dict[Tuple[str, Optional[str]], Dict[str, Any]] = {}
    for event in events:
        key = (event["signature"], event["subject"])
        before = counted.pop(key, {"count": 0, "last_hour": 0})
        last = event["epoch_s"]
        counted[key] = {
            "signature": event["signature"],
            "subject": event["subject"],
            "count": before["count"] + 1,
            "last_hour": before["last_hour"] + (now is not None and last is not None and now - last <= HOUR_S),
            "last_epoch_s": last,
            "age_s": None if now is None or last is None else round(max(0.0, now - last), 3),
            "message": event["message"],
        }
    return list(counted.values())
