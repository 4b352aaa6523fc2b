# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Kernel modules, and whether the Open vSwitch module matches the running kernel."""

from __future__ import annotations

import re
from typing import (
    TypedDict,
)

from ..annotated import Annotated
from ..evidence import Evidence, Missing, sections_by_name, subsystem
from ..parsing.sections import Section
from ..services import shared
from . import modinfo, proc_modules
from .host import read_system


class Kernel(TypedDict):
    """The kernel's modules."""

    ovs_loaded: Annotated[bool | None, "The Open vSwitch module is loaded."]
    ovs_built_in: Annotated[bool | None, "Open vSwitch is built into the kernel and needs no module."]
    ovs_file: Annotated[str | None, "The file that would be loaded for the Open vSwitch module."]
    ovs_matches_running: Annotated[bool | None, "The module file exists and was built for the running kernel."]
    modules: Annotated[list[str] | None, "Names of the loaded modules."]
    nftables_in_use: Annotated[bool | None, "Something other than a module holds nf_tables, as each of its rules does."]


_COMMAND = "underlay.kernel_modules"


_OVS_MODULES = ("openvswitch", "openvswitch_mod")  # early out-of-tree packages used the second name
_MODULE_NOT_FOUND = re.compile(r"(?i)openvswitch'? not found|could not find module|could not get modinfo")
_GREP_FOUND_NOTHING = 1


@subsystem("kernel", [_COMMAND], groups=["compute", "gateway"])
def build(evidence: Evidence) -> Kernel:
    """Combine /proc/modules, modinfo and the list of built-in modules. Any one of them is enough."""
    # The exit code comes from the search for built-in modules, which usually finds none.
    listings = sections_by_name(evidence.text(_COMMAND, accept=None))
    modules = None
    if "" in listings:
        modules = evidence.parse_section(_COMMAND, listings[""], shared.parse_proc_modules, empty_is_known=False)
    ovs_file = evidence.parse_section_if_any(_COMMAND, listings.get("modinfo"), shared.parse_modinfo)
    built_in = _is_built_in(evidence, listings.get("builtin"), ovs_file)

    ovs_is_known = ovs_file is not None or built_in is not None or _file_is_missing(evidence)
    if modules is None and not ovs_is_known:
        raise Missing(f"{_COMMAND} has no module information")
    if modules is None:
        evidence.note_gap(f"{_COMMAND} has no list of loaded modules")
        names = None
        ovs_loaded = None
        nftables_in_use = None
    else:
        names = sorted(module["name"] for module in modules)
        ovs_loaded = any(name in names for name in _OVS_MODULES)
        nftables_in_use = any(map(_holds_nftables_rules, modules))
    return Kernel(
        ovs_loaded=ovs_loaded,
        ovs_built_in=built_in,
        ovs_file=ovs_file["filename"] if ovs_file else None,
        ovs_matches_running=built_in or _matches_running_kernel(evidence, ovs_file),
        modules=names,
        nftables_in_use=nftables_in_use,
    )


def _holds_nftables_rules(module: proc_modules.Module) -> bool:
    """Merely running iptables-nft loads nf_tables, so being loaded says nothing about rules."""
    if module["name"] != "nf_tables":
        return False
    return module["references"] is None or module["references"] > len(module["used_by"])


def _is_built_in(evidence: Evidence, search_result: Section | None, ovs_file: modinfo.ModuleFile | None) -> bool | None:
    """Whether Open vSwitch is built into the kernel, according to modinfo or to the search of modules.builtin."""
    if ovs_file is not None and ovs_file["built_in"]:
        return True
    if search_result is None:
        return None
    if "/openvswitch.ko" in search_result.text:
        return True
    # The same search looks for vxlan: a hit means that the list was read.
    list_was_read = evidence.exit_code(_COMMAND) == _GREP_FOUND_NOTHING or search_result.text.strip()
    return False if list_was_read else None


def _file_is_missing(evidence: Evidence) -> bool:
    return _MODULE_NOT_FOUND.search(evidence.stderr(_COMMAND)) is not None


def _matches_running_kernel(evidence: Evidence, ovs_file: modinfo.ModuleFile | None) -> bool | None:
    """Whether the module that would be loaded was built for the running kernel; a missing file does not match."""
    if ovs_file is None:
        return False if _file_is_missing(evidence) else None
    running_release = read_system(evidence)["kernel"]
    if running_release is None:
        return None
    releases = _releases_of(ovs_file)
    if not releases:
        return None
    return releases == {running_release}


def _releases_of(module_file: modinfo.ModuleFile) -> set[str]:
    """The kernel releases that a module's version magic and its directory name."""
    releases = set()
    if module_file["vermagic"]:
        releases.add(module_file["vermagic"].split()[0])
    path = module_file["filename"] or ""
    if path.startswith("/lib/modules/"):
        releases.add(path.split("/")[3])
    return releases
