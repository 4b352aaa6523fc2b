# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the output of underlay.watch and connectivity.watch: when it started, then one line for each run of equal samples.

    start 1798269300.123456789
    ping 10.20.0.12 0 703 7 up
    ping 10.20.0.12 703 1006 3 lost
    links - 0 2010 20  eth0=1/2 eth1=1/4

The fields of a run are the kind, the name, from when and until when in hundredths of a second since the start, the number of samples,
and the value.
"""

from __future__ import annotations

import re
from typing import NamedTuple

from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed

# busybox's date prints no fraction, or "%N".
_START = re.compile(r"start ([0-9]{1,11}(?:\.[0-9]{1,9})?)\S*")
_RUN = re.compile(r"(ping|tunnel|full_size|links|process|zookeeper|sessions|bgp) (\S+) ([0-9]{1,7}) ([0-9]{1,7}) ([0-9]{1,5})(?: +(.*))?")


class Run(NamedTuple):
    """Consecutive samples with one value. Times are in seconds since 1970, by the host's clock."""

    kind: str
    name: str
    start: float
    end: float
    samples: int
    value: str


def parse(text: str) -> Parsed[list[Run]]:
    """Data: the runs, in the order in which they ended."""
    scan = Scan(text)
    runs: list[Run] = []
    started: float | None = None
    for line, stripped in nonblank(text):
        header = _START.fullmatch(stripped)
        run = _RUN.fullmatch(stripped)
        if not line.terminated:
            scan.truncated = True
        elif header:
            started = float(header.group(1))
        elif run and started is not None:
            kind, name, start, end, samples, value = run.groups("")
            runs.append(Run(kind, name, started + int(start) / 100, started + int(end) / 100, int(samples), value))
        else:
            scan.reject(line)
    return scan.result(runs, understood=started is not None)
