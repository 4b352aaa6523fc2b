# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the flows_info module in this process, with a fake mm-dpctl or a saved dump."""

from __future__ import annotations

import shutil

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import source
from ansible_collections.midonet.diagnostics.plugins.modules import flows_info

from tests.support import ROOT
from tests.support.hosts.shells import path_with_fakes

DATA = ROOT / "tests" / "golden" / "data"
OLD, NEW = DATA / "2015.06", DATA / "v5"


def params(**given):
    """Return the module's parameters: these, and the defaults for the others."""
    defaults = {name: option.get("default") for name, option in flows_info.arguments().items()}
    return {**defaults, **given}


# A fake mm-dpctl of either generation, which logs its arguments to $LOG.
FAKE_DPCTL = """echo "$*" >>"$LOG"
case "{generation} $*" in
"new --timeout "*" datapath --show midonet") printf 'Name: midonet\\nStats:\\n  Flows  %s\\n' "${{FLOWS:-200}}" ;;
"new --timeout "*" datapath --dump midonet"*) {dump} ;;
"old --timeout "*" --show-dp midonet") printf 'Datapath name   : midonet\\n  Flows :%s\\n' "${{FLOWS:-200}}" ;;
"old --timeout "*" --dump-dp midonet") {dump} ;;
old*) echo 'Error with the options: unknown command'; exit 1 ;;
*) printf '[\\033[31mmm-dpctl\\033[0m] Error: No such device\\n' >&2; exit 1 ;;
esac
"""


def install_dpctl(directory, monkeypatch, generation, dump):
    """Install a fake mm-dpctl that runs the shell code `dump` when asked for flows. Return a function that lists its calls."""
    monkeypatch.setattr(source, "module_is_loaded", lambda _name: True)
    monkeypatch.setenv("LOG", str(directory / "log"))
    monkeypatch.setenv("PATH", path_with_fakes(directory, {"mm-dpctl": FAKE_DPCTL.format(generation=generation, dump=dump)}))
    return lambda: (directory / "log").read_text().splitlines()


def run_module(directory, **given):
    """Run the module on a host whose only programs are those in the directory."""
    return flows_info.from_command(params(**given), lambda name: shutil.which(name, path=directory), None)


def read_file(path, **given):
    """Run the module on a saved dump."""
    return flows_info.from_file(params(path=str(path), **given), None)
