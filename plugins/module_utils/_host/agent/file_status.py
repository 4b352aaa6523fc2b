# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Files with their age and size, as `stat -c '%Y %s %a %U %n'` of GNU and busybox prints them, after the host's clock.

1795353042 2026-11-22 22:10:42 +0900
1795349000 1534 644 root /etc/midolman/midolman.conf
1795353041 87213345 644 root /var/log/midolman/midolman.log
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing import logtime
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed


class File(TypedDict):
    """A file. The mode is in octal."""

    path: str
    modified_s: int  # seconds since the epoch
    bytes: int
    mode: str
    owner: str


class Files(TypedDict):
    """now_s: the host's clock when it looked."""

    now_s: int | None
    files: list[File]


_FILE = re.compile(r"(-?[0-9]{1,19}) ([0-9]{1,19}) ([0-7]{1,5}) (\S{1,256}) (/.{1,1000})")


def parse(text: str) -> Parsed[Files]:
    """The files in the order of the text. A truncated last line is left out."""
    scan = Scan(text)
    clock, body = logtime.split_clock(text)
    files: list[File] = []
    for line in body:
        if not line.text.strip():
            continue
        match = _FILE.fullmatch(line.text)
        if match is None:
            scan.reject(line)
        elif not line.terminated:
            scan.truncated = True
        else:
            modified, size, mode, owner, path = match.groups()
            files.append(File(path=path, modified_s=int(modified), bytes=int(size), mode=mode, owner=owner))
    data = Files(now_s=clock.epoch_s if clock else None, files=files)
    return scan.result(data, understood=bool(clock or files or scan.truncated))
