# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the loaded kernel modules, and whether the Open vSwitch module matches the running kernel."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Missing, sections_by_name, subsystem
from ..parsing.errors import error_message
from ..parsing.lines import Scan, nonblank
from ..parsing.memo import memoised
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed, blank
from ..parsing.sections import Section
from .host import read_system


class Module(TypedDict):
    """One loaded module."""

    name: str
    references: int | None  # None: the kernel does not count them
    used_by: list[str]


_MODULE_NAME = re.compile(r"[A-Za-z0-9_-]{1,64}")


@memoised
def parse_proc_modules(text: str) -> Parsed[list[Module]]:
    """Parse /proc/modules or `lsmod` into a list of loaded modules, in the order printed.

    Example input:
        openvswitch 70989 3 vport_vxlan,vport_gre, Live 0xffffffffa0326000 (OE)
    """
    scan = Scan(text)
    modules: list[Module] = []
    has_heading = False
    for line, stripped in nonblank(text):
        words = stripped.split()
        if not modules and words[:2] == ["Module", "Size"]:
            has_heading = True
        elif line.terminated and (module := _parse_module(words)):
            modules.append(module)
        else:
            scan.reject(line)
    return scan.table_result(modules, has_heading)


def _parse_module(words: list[str]) -> Module | None:
    """Parse the words "NAME SIZE REFERENCES USERS …" of one module, or return None if they are invalid.

    A kernel that does not count references prints "-" instead of the number.
    """
    if len(words) < 3:
        return None
    # lsmod leaves out the users if there are none.
    name, size, count, users = [*words, ""][:4]
    references = maybe_integer(count)
    if not size.isdecimal() or not _MODULE_NAME.fullmatch(name):
        return None
    if references is None and count != "-":
        return None
    return Module(name=name, references=references, used_by=[user for user in users.split(",") if user not in ("", "-", "[permanent]")])


class ModuleFile(TypedDict):
    """A kernel module's file. Missing fields are None."""

    filename: str | None
    built_in: bool | None  # the module is compiled into the kernel
    vermagic: str | None


_MODINFO_FIELDS = frozenset(("filename", "name", "license", "description", "author", "version", "srcversion", "depends", "vermagic"))
_FIELD = re.compile(r"([A-Za-z0-9_ -]{1,40}):(?:[ \t]+(.*)|$)")


@memoised
def parse_modinfo(text: str) -> Parsed[ModuleFile]:
    """Parse `modinfo MODULE` to find the file that would be loaded, and the kernel that it was built for.

    Example input:
        filename:       /lib/modules/3.13.0-24-generic/kernel/net/openvswitch/openvswitch.ko
        depends:        libcrc32c,vxlan,gre
        intree:         Y
        vermagic:       3.13.0-24-generic SMP mod_unload modversions

    If a field is repeated, its first value is used. Parameters and signatures are ignored.
    """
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
    if _MODINFO_FIELDS.isdisjoint(fields):
        scan.reject_all()
        return scan.result(blank(ModuleFile), understood=False)
    filename = fields.get("filename")
    built_in = None if filename is None else filename == "(builtin)"
    return scan.result(ModuleFile(filename=filename, built_in=built_in, vermagic=fields.get("vermagic")), understood=True)


class Kernel(TypedDict):
    """The kernel's modules."""

    ovs_loaded: Annotated[bool | None, "The Open vSwitch module is loaded."]
    ovs_built_in: Annotated[bool | None, "Open vSwitch is built into the kernel and needs no module."]
    ovs_file: Annotated[str | None, "The file that would be loaded for the Open vSwitch module."]
    ovs_matches_running: Annotated[bool | None, "The module file exists and was built for the running kernel."]
    modules: Annotated[list[str] | None, "Names of the loaded modules."]
    nftables_in_use: Annotated[bool | None, "nf_tables has more references than dependent modules, which indicates nftables rules."]


_COMMAND = "underlay.kernel_modules"


_OVS_MODULES = ("openvswitch", "openvswitch_mod")  # early out-of-tree packages used the second name
_MODULE_NOT_FOUND = re.compile(r"(?i)openvswitch'? not found|could not find module|could not get modinfo")
# cls_cgroup, which Red Hat builds in, sees only the packets of local programs.
_BUILT_IN_CLASSIFIER = re.compile(r"/cls_(?!cgroup)")
_GREP_FOUND_NOTHING = 1


@subsystem("kernel", [_COMMAND], groups=["compute", "gateway"])
def build(evidence: Evidence) -> Kernel:
    """Build the kernel module facts from /proc/modules, `modinfo openvswitch` and the list of built-in modules.

    Raises:
        Missing: None of the three sources is usable.
    """
    # The exit code comes from the search for built-in modules, which usually finds none.
    listings = sections_by_name(evidence.text(_COMMAND, accept=None))
    proc_modules = listings.get("")  # printed first, without a section header
    modules = evidence.parse_section(_COMMAND, proc_modules, parse_proc_modules, allow_empty=False)
    ovs_file = evidence.parse_nonblank_section(_COMMAND, listings.get("modinfo"), parse_modinfo)
    built_in = _is_built_in(evidence, listings.get("builtin"), ovs_file)

    ovs_is_known = ovs_file is not None or built_in is not None or _ovs_file_is_missing(evidence)
    if modules is None and not ovs_is_known:
        raise Missing(f"{_COMMAND} has no module information", _COMMAND)
    if modules is None:
        evidence.note_gap(f"{_COMMAND} has no list of loaded modules", _COMMAND)
    return Kernel(
        ovs_loaded=None if modules is None else any(module["name"] in _OVS_MODULES for module in modules),
        ovs_built_in=built_in,
        ovs_file=ovs_file["filename"] if ovs_file else None,
        ovs_matches_running=built_in or _matches_running_kernel(evidence, ovs_file),
        modules=None if modules is None else sorted(module["name"] for module in modules),
        nftables_in_use=None if modules is None else any(map(_holds_nftables_rules, modules)),
    )


def has_tc_filters(evidence: Evidence) -> bool | None:
    """Return whether any tc filter exists, or None if the modules do not show that. Each filter holds a reference to its classifier."""
    listings = sections_by_name(evidence.stdout(_COMMAND))
    modules = evidence.parse_section(_COMMAND, listings.get(""), parse_proc_modules, allow_empty=False)
    built_in = listings.get("builtin")
    if modules is None or built_in is None or _BUILT_IN_CLASSIFIER.search(built_in.text):
        return None
    return any(module["name"].startswith("cls_") and module["references"] != 0 for module in modules)


def _holds_nftables_rules(module: Module) -> bool:
    """Return whether the module is nf_tables and appears to have rules.

    Being loaded is not enough, because merely running iptables-nft loads it. Each rule holds a reference, so look for more references than
    dependent modules. If the kernel does not count references, assume that there are rules.
    """
    if module["name"] != "nf_tables":
        return False
    return module["references"] is None or module["references"] > len(module["used_by"])


def _is_built_in(evidence: Evidence, search_result: Section | None, ovs_file: ModuleFile | None) -> bool | None:
    """Return whether Open vSwitch is compiled into the kernel, or None if that is unknown.

    `search_result` is the output of a grep in modules.builtin, and `ovs_file` is the parsed `modinfo openvswitch`.
    """
    if ovs_file is not None and ovs_file["built_in"]:
        return True
    if search_result is None:
        return None
    if "/openvswitch.ko" in search_result.text:
        return True
    # Absence only counts if grep could read modules.builtin: it exited with "no match", or it found vxlan, which it also looks for.
    list_was_read = evidence.exit_code(_COMMAND) == _GREP_FOUND_NOTHING or search_result.text.strip()
    return False if list_was_read else None


def _ovs_file_is_missing(evidence: Evidence) -> bool:
    """Return whether modinfo reported that it cannot find the openvswitch module."""
    return _MODULE_NOT_FOUND.search(evidence.stderr(_COMMAND)) is not None


def _matches_running_kernel(evidence: Evidence, ovs_file: ModuleFile | None) -> bool | None:
    """Return whether the Open vSwitch module file exists and was built for the running kernel, or None if that is unknown."""
    if ovs_file is None:
        return False if _ovs_file_is_missing(evidence) else None
    running_release = read_system(evidence)["kernel"]
    releases = _releases_of(ovs_file)
    if running_release is None or not releases:
        return None
    return releases == {running_release}


def _releases_of(module_file: ModuleFile) -> set[str]:
    """Return the kernel releases named in a module's vermagic and in its path, /lib/modules/RELEASE/…."""
    releases = set()
    if module_file["vermagic"]:
        releases.add(module_file["vermagic"].split()[0])
    path = module_file["filename"] or ""
    if path.startswith("/lib/modules/"):
        releases.add(path[len("/lib/modules/") :].partition("/")[0])
    return releases
