# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the queueing disciplines (qdiscs) that tc lists, and build their facts from two samples."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..collector.command import COMMAND_NOT_FOUND
from ..evidence import Evidence, counter_deltas, subsystem
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed


class Qdisc(TypedDict):
    """One queueing discipline, or one class of htb."""

    link: Annotated[str, "The interface."]
    kind: Annotated[str, "The queueing discipline, such as fq_codel, netem or ingress, or else class."]
    parent: Annotated[str, "root, ingress, or the class that it belongs to, such as 1:2. For a class, this is its own ID."]
    is_added: Annotated[bool, "Somebody has added it. The kernel's own queueing disciplines have no handle."]
    options: Annotated[str, "Its settings as tc prints them."]
    total_sent: Annotated[int | None, "Packets that it has sent since it was added (count)."]
    total_dropped: Annotated[int | None, "Packets that it has dropped since it was added (count)."]


class Queue(Qdisc):
    """A queueing discipline, with the change in its counters between the two samples."""

    dropped: Annotated[int, "Packets that it dropped between the samples (count); 0 without a second sample."]
    passed: Annotated[int, "Packets that it let through in that time (count)."]


# The kernel or a distribution attaches these by itself. With their usual settings, they overflow only if the interface is slow.
DEFAULT_KINDS = ("noop", "noqueue", "pfifo_fast", "fq_codel", "fq", "mq")
FILTER_KINDS = ("ingress", "clsact")  # they queue nothing, and only hold filters

_COMMAND = "underlay.queues"
_QDISC = re.compile(r"qdisc (\S{1,32}) ([0-9a-f]{0,4}): dev (\S{1,64}) (?:root|parent (\S{1,12}))(?: refcnt [0-9]+)?(?: +(.*))?")
_CLASSES_OF_LINK = re.compile(r"### (\S{1,64})")
_CLASS = re.compile(r"class htb (\S{1,12}) (.*)")
_COUNTERS = re.compile(r"Sent [0-9]{1,20} bytes ([0-9]{1,20}) pkts? \(dropped ([0-9]{1,20}),.*")
_PARENT_NAMES = {"": "root", "ffff:fff1": "ingress"}
_MAX_OPTIONS_LENGTH = 200


def parse_tc_qdisc(text: str) -> Parsed[list[Qdisc]]:
    """Parse `tc -s qdisc show`, followed by the classes of some interfaces, into one list in the order printed.

    The counters are None if their line is missing.

    Example input:
        qdisc fq_codel 0: dev eth1 root refcnt 2 limit 10240p flows 1024
         Sent 8552 bytes 112 pkt (dropped 3, overlimits 0 requeues 0)
        ### eth2
        class htb 1:1 root prio 0 rate 1Mbit ceil 1Mbit burst 1600b cburst 1600b
         Sent 2926 bytes 3 pkt (dropped 0, overlimits 1 requeues 0)
    """
    scan = Scan(text)
    qdiscs: list[Qdisc] = []
    link_of_classes = ""
    for line, stripped in scan.complete_lines():
        if head := _QDISC.fullmatch(stripped):
            qdiscs.append(_new_qdisc(*head.groups("")))
        elif section := _CLASSES_OF_LINK.fullmatch(stripped):
            link_of_classes = section[1]
        elif link_of_classes and (head := _CLASS.fullmatch(stripped)):
            class_id, options = head.groups()
            qdiscs.append(_new_qdisc("class", class_id, link_of_classes, class_id, options))
        elif qdiscs and (counters := _COUNTERS.fullmatch(stripped)):
            qdiscs[-1]["total_sent"], qdiscs[-1]["total_dropped"] = map(int, counters.groups())
        else:
            scan.reject(line)
    return scan.result(qdiscs, understood=bool(qdiscs))


def _new_qdisc(kind: str, handle: str, link: str, parent: str, options: str) -> Qdisc:
    return Qdisc(
        link=link,
        kind=kind,
        parent=_PARENT_NAMES.get(parent, parent),
        is_added=handle not in ("", "0"),
        options=options[:_MAX_OPTIONS_LENGTH],
        total_sent=None,
        total_dropped=None,
    )


@subsystem("queues", [_COMMAND], groups=["compute", "gateway"])
def build(evidence: Evidence) -> list[Queue]:
    """List the queueing disciplines that somebody has added, and any others that dropped packets between the two samples.

    The list is empty without tc. The list of interfaces then still shows which of them have such a discipline.

    Raises:
        NotApplicable: The command was not run on this host.
        Missing: The first sample is unusable.
    """
    evidence.require_command(_COMMAND)
    if evidence.exit_code(_COMMAND) == COMMAND_NOT_FOUND:
        return []
    first_sample = evidence.read(_COMMAND, parse_tc_qdisc)
    second_sample = {_identity(qdisc): qdisc for qdisc in evidence.read_second_sample(_COMMAND, parse_tc_qdisc) or ()}
    queues = (_with_deltas(qdisc, second_sample.get(_identity(qdisc))) for qdisc in first_sample)
    return [queue for queue in queues if queue["dropped"] or queue["is_added"] or queue["kind"] not in DEFAULT_KINDS]


def _identity(qdisc: Qdisc) -> tuple[str, str, str]:
    return qdisc["link"], qdisc["parent"], qdisc["kind"]


def _with_deltas(before: Qdisc, after: Qdisc | None) -> Queue:
    deltas = counter_deltas(before, after or {}, ("total_sent", "total_dropped")) or {}
    sent, dropped = deltas.get("total_sent") or 0, deltas.get("total_dropped") or 0
    counts_drops_as_sent = before["kind"] in FILTER_KINDS
    return Queue(**before, dropped=dropped, passed=max(0, sent - dropped) if counts_drops_as_sent else sent)
