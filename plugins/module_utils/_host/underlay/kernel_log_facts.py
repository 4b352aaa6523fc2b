# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Kernel messages that indicate problems."""

from __future__ import annotations

from typing import (
    TypedDict,
)

from ..annotated import Annotated
from ..evidence import Evidence, Missing, age_s, subsystem
from ..services import messages as _messages
from ..services.log_summary import is_in_last_hour
from . import ip_link, kernel_log


class Event(TypedDict):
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
    datapath: Annotated[list[_messages.MessageGroup], "What the datapath and the path of packets logged in the last hour, by message."]
    messages: Annotated[list[_messages.MessageGroup], "All other messages of the last hour, known or not, except harmless ones."]


_COMMAND = "underlay.kernel_log"
_ANY_DATAPATH_MESSAGE = "openvswitch"
_OTHER_DATAPATH = "other_datapath"
_DATAPATH_SIGNATURES = (_ANY_DATAPATH_MESSAGE, _OTHER_DATAPATH, "datapath_over_mtu", "datapath_loop", "checksum_failure")
_OUR_DATAPATH = "midonet"
_OPEN_VSWITCH_DATAPATH = "ovs-system"


@subsystem("kernel_log", [_COMMAND])
def build(evidence: Evidence) -> KernelLog:
    """The messages in the kernel's buffer."""
    log = evidence.read(_COMMAND, kernel_log.parse, accept=None, empty_is_known=False)
    error = evidence.error_line(_COMMAND)
    if error and not log["lines"]:
        # The pipeline succeeds on empty input, so only stderr shows that the log is unreadable.
        raise Missing(f"{_COMMAND}: {error}")
    of_datapath = [event for event in log["events"] if event["signature"] in _DATAPATH_SIGNATURES]
    of_host = [event for event in log["events"] if event["signature"] not in _DATAPATH_SIGNATURES and event["epoch_s"] is not None]
    return KernelLog(
        events=[_event(messages, log["now_s"]) for messages in _group(log["events"])],
        datapath=_messages.group(_occurrence(event, log["now_s"]) for event in _mark_other_datapaths(evidence, of_datapath)),
        messages=_messages.group(_occurrence(event, log["now_s"]) for event in (*of_host, *log["unlisted"])),
    )


def _mark_other_datapaths(evidence: Evidence, events: list[kernel_log.Event]) -> list[kernel_log.Event]:
    """Give a signature of their own to the messages about other datapaths and their ports, which share MidoNet's kernel module."""
    if not events:
        return []
    links = ip_link.parse(evidence.without_gaps().stdout("underlay.ip_link")).data
    foreign_names = {link["name"] for link in links if link["master"] == _OPEN_VSWITCH_DATAPATH}
    return [{**event, "signature": _OTHER_DATAPATH} if _is_foreign(event, foreign_names) else event for event in events]


def _is_foreign(event: kernel_log.Event, foreign_names: set[str]) -> bool:
    names_a_datapath = event["signature"] == "datapath_loop"
    if names_a_datapath:
        return event["subject"] not in (None, _OUR_DATAPATH)
    is_about_a_card = event["signature"] == "checksum_failure"
    return event["subject"] in foreign_names and not is_about_a_card


def _occurrence(event: kernel_log.Event, now: float | None) -> _messages.Occurrence:
    age = age_s(event["epoch_s"], now)
    signature = None if event["signature"] in (_ANY_DATAPATH_MESSAGE, kernel_log.UNLISTED) else event["signature"]
    return _messages.Occurrence(age and max(0.0, age), None, signature, event["message"])


def _group(messages: list[kernel_log.Event]) -> list[list[kernel_log.Event]]:
    """Group messages by signature and subject, ordered by last occurrence."""
    groups: dict[tuple[str, str | None], list[kernel_log.Event]] = {}
    for message in messages:
        key = (message["signature"], message["subject"])
        groups[key] = groups.pop(key, [])  # moves it to the end
        groups[key].append(message)
    return list(groups.values())


def _event(messages: list[kernel_log.Event], now: float | None) -> Event:
    last = messages[-1]
    age = age_s(last["epoch_s"], now)
    return Event(
        signature=last["signature"],
        subject=last["subject"],
        count=len(messages),
        last_hour=sum(is_in_last_hour(message["epoch_s"], now) for message in messages),
        last_epoch_s=last["epoch_s"],
        age_s=None if age is None else max(0.0, age),
        message=last["message"],
    )
