# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`tc -s qdisc show`: the counters of each queueing discipline.

qdisc fq_codel 0: dev eth1 root refcnt 2 limit 10240p flows 1024
 Sent 8552 bytes 112 pkt (dropped 3, overlimits 0 requeues 0)
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan
from ..parsing.parsed import Parsed


class Qdisc(TypedDict):
    """One queueing discipline. The counters are None if their line is missing."""

    kind: str
    link: str
    is_top: bool  # the root or the ingress discipline, whose counters include those of the ones below
    sent: int | None  # packets
    dropped: int | None


_HEAD = re.compile(r"qdisc (\S{1,32}) [0-9a-f]{0,4}: dev (\S{1,64}) (root|parent \S{1,12})(?: .*)?")
_COUNTERS = re.compile(r"Sent [0-9]{1,20} bytes ([0-9]{1,20}) pkts? \(dropped ([0-9]{1,20}),.*")
_TOP = ("root", "parent ffff:fff1")


def parse(text: str) -> Parsed[list[Qdisc]]:
    """The disciplines in the tool's order."""
    scan = Scan(text)
    qdiscs: list[Qdisc] = []
    for line, stripped in scan.complete_lines():
        if head := _HEAD.fullmatch(stripped):
            kind, link, place = head.groups()
            qdiscs.append(Qdisc(kind=kind, link=link, is_top=place in _TOP, sent=None, dropped=None))
        elif qdiscs and (counters := _COUNTERS.fullmatch(stripped)):
            qdiscs[-1]["sent"], qdiscs[-1]["dropped"] = map(int, counters.groups())
        else:
            scan.reject(line)
    return scan.result(qdiscs, understood=bool(qdiscs))
