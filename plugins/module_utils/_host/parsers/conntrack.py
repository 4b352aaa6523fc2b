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
from typing import List, Optional, TypedDict

from ._lines import nonblank, outcome, unread
from ._numbers import maybe_integer
from ._parsed import Parsed, blank


class Table(TypedDict):
    """Missing fields are None."""

    count: Optional[int]
    limit: Optional[int]


_SETTING = re.compile(r"\S{0,80}[./](?:nf|ip)_conntrack_([a-z0-9_]{1,40})(?: ?= ?|:)\s*([0-9]{1,18})")
_OTHER_SETTING = re.compile(r"\S{0,80}[./](?:nf|ip)_conntrack_[a-z0-9_]{1,40}(?: ?= ?|:).*")
_SETTINGS = {"count": "count", "max": "limit"}
_HEX = re.compile(r"[0-9a-f]{8,16}")
_PER_CPU = re.compile(r"cpu=[0-9]{1,6}((?:\s+[a-z_]{1,20}=[0-9]{1,20})+)")


def parse(text: str) -> Parsed[Table]:
    """Any of the forms, alone or together."""
    data = blank(Table)
    anything = False
    not_read = []
    heading: List[str] = []
    for line, stripped in nonblank(text):
        words = stripped.split()
        setting = _SETTING.fullmatch(stripped)
        understood = line.terminated
        if not line.terminated:
            pass
        elif setting:
            if setting.group(1) in _SETTINGS:
                data[_SETTINGS[setting.group(1)]] = int(setting.group(2))  # type: ignore[literal-required]
        elif words[0] == "entries" and "insert_failed" in words:
            heading = words
        elif heading and len(words) == len(heading) and all(_HEX.fullmatch(word) for word in words):
            data["count"] = int(words[0], 16)  # every processor's line has the same number
        elif len(words) == 1 and maybe_integer(stripped) is not None and not stripped.startswith("-"):
            data["count"] = int(stripped)
        else:
            understood = bool(_OTHER_SETTING.fullmatch(stripped) or _PER_CPU.fullmatch(stripped))
        anything = anything or understood
        if not understood:
            not_read.append(unread(line))
    return outcome(text, data, anything, not_read)
