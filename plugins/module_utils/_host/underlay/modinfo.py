# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`modinfo openvswitch`: the file that would be loaded for a module, and for which kernel it was built.

filename:       /lib/modules/3.13.0-24-generic/kernel/net/openvswitch/openvswitch.ko
depends:        libcrc32c,vxlan,gre
intree:         Y
vermagic:       3.13.0-24-generic SMP mod_unload modversions
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.errors import error_message
from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed, blank


class ModuleFile(TypedDict):
    """A kernel module's file. Missing fields are None."""

    filename: str | None
    built_in: bool | None  # the kernel has it without a file
    vermagic: str | None


_KNOWN = frozenset(("filename", "name", "license", "description", "author", "version", "srcversion", "depends", "vermagic"))
_FIELD = re.compile(r"([A-Za-z0-9_ -]{1,40}):(?:[ \t]+(.*)|$)")


def parse(text: str) -> Parsed[ModuleFile]:
    """The first value of each field; "parm" and signatures are skipped."""
    scan = Scan(text)
    fields: dict[str, str] = {}
    for line, _stripped in nonblank(text):
        is_indented = line.text[0].isspace()
        if is_indented and fields:
            continue  # the rest of a signature
        field = _FIELD.fullmatch(line.text)
        if field is None or is_indented or not line.terminated or error_message(line.text):
            scan.reject(line)
            continue
        name, value = field.groups("")
        fields.setdefault(name.strip(), value.strip())
    if _KNOWN.isdisjoint(fields):
        scan.reject_all()
        return scan.result(blank(ModuleFile), understood=False)
    filename = fields.get("filename")
    built_in = None if filename is None else filename == "(builtin)"
    return scan.result(ModuleFile(filename=filename, built_in=built_in, vermagic=fields.get("vermagic")), understood=True)
