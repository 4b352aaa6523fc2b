# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Kernel modules, and whether the Open vSwitch module matches the running kernel."""

from __future__ import annotations

import re
from typing import Any, Dict, List, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import modinfo, proc_modules
from ..parsers._sections import placed, sections
from . import _shared
from ._context import Evidence, Missing


class Kernel(TypedDict):
    """The kernel's modules."""

    ovs_loaded: Annotated[bool | None, "The Open vSwitch module is loaded."]
    ovs_built_in: Annotated[bool | None, "Open vSwitch is built into the kernel and needs no module."]
    ovs_file: Annotated[str | None, "The file that would be loaded for the Open vSwitch module."]
    ovs_matches_running: Annotated[bool | None, "The module file exists and was built for the running kernel."]
    modules: Annotated[list[str] | None, "Names of the loaded modules."]
    nftables_in_use: Annotated[bool | None, "Something other than a module holds nf_tables, as each of its rules does."]


ITEMS: Tuple[str, ...] = ("underlay.kernel_modules",)
GROUPS: Tuple[str, ...] = ("compute", "gateway")

_ITEM = "underlay.kernel_modules"
_NAMES = ("openvswitch", "openvswitch_mod")  # early out-of-tree packages used the second name
_NOT_FOUND = re.compile(r"(?i)openvswitch'? not found|could not find module|could not get modinfo")
_NO_MATCH = 1  # grep's exit code, which is the item's


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    # The exit code comes from the search for built-in modules, which usually finds none.
    text = evidence.text(_ITEM, accept=None)
    output = evidence.output(_ITEM)
    stderr = (output.stderr or "") if output is not None else ""
    parts = {part.name: part for part in sections(text)}
    listed = parts.get("")
    modules = evidence.try_take(_ITEM, placed(_shared.parse_proc_modules(listed.text), listed), empty_is_known=False) if listed else None
    asked = parts.get("modinfo")
    file: Optional[modinfo.ModuleFile] = None
    if asked and asked.text.strip():
        file = evidence.try_take(_ITEM, placed(_shared.parse_modinfo(asked.text), asked))
    built_in = _built_in(parts["builtin"].text if "builtin" in parts else None, output.exit_code if output is not None else None, file)
    no_file = file is None and bool(_NOT_FOUND.search(stderr))
    if modules is None and file is None and built_in is None and not no_file:
        raise Missing(f"{_ITEM} has no module information")
    if modules is None:
        evidence.note_missing(f"{_ITEM} has no list of loaded modules")
    names = None if modules is None else sorted(module["name"] for module in modules)
    return {
        "ovs_loaded": None if names is None else any(name in names for name in _NAMES),
        "ovs_built_in": built_in,
        "ovs_file": file["filename"] if file else None,
        "ovs_matches_running": _matches(evidence, file, built_in, no_file),
        "modules": names,
        "nftables_in_use": None if modules is None else any(map(_holds_nftables_rules, modules)),
    }


def _holds_nftables_rules(module: proc_modules.Module) -> bool:
    """Merely running iptables-nft loads nf_tables, so being loaded says nothing about rules."""
    if module["name"] != "nf_tables":
        return False
    return module["references"] is None or module["references"] > len(module["used_by"])


def _built_in(listed: Optional[str], exit_code: Optional[int], file: Optional[modinfo.ModuleFile]) -> Optional[bool]:
    if file is not None and file["built_in"]:
        return True
    if listed is None:
        return None
    if "/openvswitch.ko" in listed:
        return True
    # The same search looks for vxlan: a hit means that the list was read.
    return False if exit_code == _NO_MATCH or listed.strip() else None


def _matches(evidence: Evidence, file: Optional[modinfo.ModuleFile], built_in: Optional[bool], no_file: bool) -> Optional[bool]:
    """Whether the module that would be loaded was built for the running kernel; a missing file does not match."""
    if built_in:
        return True
    if file is None:
        return False if no_file else None
    running = evidence.read_optional("underlay.system", _shared.parse_system, accept=None, empty_is_known=False)
    release = running["kernel"] if running else None
    if release is None:
        return None
    told: List[bool] = []
    if file["vermagic"]:
        told.append(file["vermagic"].split()[0] == release)
    if file["filename"] and file["filename"].startswith("/lib/modules/"):
        told.append(file["filename"].split("/")[3] == release)
    return all(told) if told else None
