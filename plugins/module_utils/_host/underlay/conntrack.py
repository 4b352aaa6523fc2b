# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How full the table of tracked connections is: the kernel's settings, /proc/net/stat/nf_conntrack, `conntrack -C` and `-S`.

net.netfilter.nf_conntrack_count = 0
/proc/sys/net/netfilter/nf_conntrack_max:262144
entries  clashres found new invalid ignore delete chainlength insert insert_failed drop early_drop …
0000002a  00000000 00000000 …
cpu=0   found=12 invalid=3 insert=0 insert_failed=0 drop=0 early_drop=0 error=0 search_restart=0
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan
from ..parsing.parsed import Parsed, blank


class Table(TypedDict):
    """Missing fields are None."""

    count: int | None
    limit: int | None


_SETTING = re.compile(r"\S{0,80}[./](?:nf|ip)_conntrack_([a-z0-9_]{1,40})(?: ?= ?|:)\s*([0-9]{1,18})")
_OTHER_SETTING = re.compile(r"\S{0,80}[./](?:nf|ip)_conntrack_[a-z0-9_]{1,40}(?: ?= ?|:).*")
_COUNT = re.compile(r"[0-9]{1,20}")
_HEX = re.compile(r"[0-9a-f]{8,16}")
_PER_CPU = re.compile(r"cpu=[0-9]{1,6}((?:\s+[a-z_]{1,20}=[0-9]{1,20})+)")


def parse(text: str) -> Parsed[Table]:
    """Any of the forms, alone or together."""
    scan = Scan(text)
    table = blank(Table)
    understood = False
    heading: list[str] = []
    for line, stripped in scan.complete_lines():
        words = stripped.split()
        if setting := _SETTING.fullmatch(stripped):
            _apply_setting(table, *setting.groups())
        elif words[0] == "entries" and "insert_failed" in words:
            heading = words
        elif len(words) == len(heading) and all(map(_HEX.fullmatch, words)):
            table["count"] = int(words[0], 16)  # every processor's line has the same number
        elif _COUNT.fullmatch(stripped):
            table["count"] = int(stripped)
        elif not _OTHER_SETTING.fullmatch(stripped) and not _PER_CPU.fullmatch(stripped):
            scan.reject(line)
            continue
        understood = True
    return scan.result(table, understood)


def _apply_setting(table: Table, name: str, value: str) -> None:
    if name == "count":
        table["count"] = int(value)
    elif name == "max":
        table["limit"] = int(value)
