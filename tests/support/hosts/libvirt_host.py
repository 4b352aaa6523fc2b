# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rebuild the files of a real libvirt host with one VM from tests/recorded/libvirt, and run the command vm.libvirt on them."""

from __future__ import annotations

import re
import secrets
from dataclasses import replace
from functools import cache
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import on_host, script, stream
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command, Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands

from tests.support import RECORDED, ROOT

Files = dict[str, str]  # texts by path. The keys "ps" and "version" hold the output of programs

TAP = "tap3f2a9c1e-7b"
VM_ID = "6c0f5e1a-2b3c-4d5e-8f90-a1b2c3d4e5f6"
# The VM's files: its state while it runs, its definition and its log.
STATUS = "run/libvirt/qemu/instance-0000002a.xml"
DEFINITION = "etc/libvirt/qemu/instance-0000002a.xml"
LOG = "var/log/libvirt/qemu/instance-0000002a.log"
SECRETS = ("MARKER01", "alice", "a" * 32, "-marker", "ttyS0")  # in those files, and not needed for a diagnosis


@cache
def command() -> Command:
    return next(command for command in load_commands([ROOT / "roles/vm/commands.yml"]) if command.id == "vm.libvirt")


def recorded(file: str) -> str:
    return (RECORDED / "libvirt" / file).read_text("utf-8")


def files_in(state: str) -> Files:
    """Rebuild a host's files from the lines that were recorded in a state, such as 7.0/paused."""
    text = recorded(f"{state}.txt")
    files = {DEFINITION: recorded("9.0/definition.xml"), LOG: _lines_like(r"^20\d\d-.*", text), "ps": "1 Ss /sbin/init\n"}
    files["version"] = f"libvirtd (libvirt) {state[:3]}.0\n"
    files[f"sys/class/net/{TAP}/carrier"] = _lines_like(r"^carrier:(.)", text)
    if head := _lines_like(r"^<domstatus .*", text):
        status = re.sub(r"<domstatus .*\n", head, recorded(f"{Path(state).parent}/status.xml"))
        files[STATUS] = status.replace("</interface>", _lines_like(r"^ +<link .*", text) + "</interface>")
    if process := re.search(r"^State:\t(.)", text, re.MULTILINE):
        files["ps"] += f"518 {process[1]}l " + _lines_like(r"^/usr/bin/qemu.*", recorded("7.0/access.txt"))
        files["proc/518/fdinfo/30"] = _lines_like(r"^/proc/\S+:(iff:.*)", text)
    return files


def _lines_like(pattern: str, text: str) -> str:
    return "".join(f"{line}\n" for line in re.findall(pattern, text, re.MULTILINE))


def collect(root: Path, files: Files, awk: str = "awk") -> Output:
    """Run the real command with `root` as the host's root directory, and return its unredacted output."""
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, "utf-8")
    shell = re.sub(r"find_service .*", f"service_root={root}", command().commands["any"])
    shell = re.sub(r"/proc/|/sys/", rf"{root}\g<0>", shell).replace("| awk ", f"| {awk} ")
    confined = replace(command(), commands={"any": f"ps() {{ cat {root}/ps; }}\nlibvirtd() {{ cat {root}/version; }}\n{shell}"})
    nonce = secrets.token_hex(16)
    [output] = stream.decode(on_host.run(script.compile_script([confined], nonce, 60), 60), nonce, [confined]).outputs
    assert (output.exit_code, output.stderr) == (0, "")
    return output
