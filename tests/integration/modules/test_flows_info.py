# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run flows_info on every Python of this machine, and with an mm-dpctl that hangs."""

from __future__ import annotations

import functools
import importlib.util
import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.modules import flows_info

from tests.support import ROOT
from tests.support.hosts.flows_info import NEW, OLD, install_dpctl, params, run_module
from tests.support.hosts.shells import processes_with

BIN = Path(sys.executable).parent
OLDEST = (3, 9)  # of the Pythons that ansible-core supports on managed hosts


def pythons():
    """List (version, path) for the pyenv and system Pythons, one for each minor version."""
    places = [*Path("~/.pyenv/versions").expanduser().glob("*/bin/python"), *Path("/usr/bin").glob("python[23].*")]
    versions = {}
    for path in sorted(places):
        version = "import sys; print('%d.%d' % sys.version_info[:2])"
        result = subprocess.run([path, "-c", version], capture_output=True, text=True, check=False)
        if result.returncode == 0:
            versions[result.stdout.strip()] = path
    return sorted(versions.items(), key=lambda item: [int(part) for part in item[0].split(".")])


PYTHONS = [pytest.param(version, path, id=version) for version, path in pythons()]
REDUCE = """
import json, sys
sys.path.insert(0, sys.argv[1])
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import summary
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows.matching import FlowFilter
for path in sys.argv[2:]:
    for match in (None, FlowFilter(src="10.0.13.69"), FlowFilter(in_port=3), FlowFilter(address="fe80::1")):
        with open(path, "rb") as stream:
            print(json.dumps(summary.reduce(stream, match=match), sort_keys=True))
"""


@pytest.fixture(scope="module")
def tree(tmp_path_factory):
    """Copy the reducer into a tree in which every directory is a package, so that Python 2.7 can import it."""
    top = tmp_path_factory.mktemp("tree")
    flows = top / "ansible_collections/midonet/diagnostics/plugins/module_utils/_host/flows"
    flows.mkdir(parents=True)
    for file in (ROOT / "plugins/module_utils/_host/flows").glob("*.py"):
        (flows / file.name).write_bytes(file.read_bytes())
    for directory in list(flows.parents)[:6]:
        (directory / "__init__.py").touch()
    return top


@functools.cache
def reduce_with(python, tree):
    """Run the reducer on six dumps of each generation, with and without filters, and return its results."""
    dumps = [str(directory / f"dump-{number:02}.txt") for directory in (OLD, NEW) for number in (1, 2, 5, 8, 9, 10)]
    finished = subprocess.run([python, "-", str(tree), *dumps], input=REDUCE, capture_output=True, text=True, check=False)
    assert finished.returncode == 0, finished.stderr
    return [json.loads(line) for line in finished.stdout.splitlines()]


@pytest.mark.parametrize(("version", "python"), PYTHONS)
def test_the_reducer_gives_the_same_results_on_every_python(tree, version, python):
    assert reduce_with(python, tree) == reduce_with(sys.executable, tree), version


@pytest.mark.parametrize(("version", "python"), PYTHONS)
def test_ansible_runs_the_module_on_every_python_that_it_supports(tmp_path, version, python):
    number = tuple(int(part) for part in version.split("."))
    if number < OLDEST:
        pytest.skip(f"ansible-core does not drive Python {version}")
    variables = {"ansible_python_interpreter": str(python), "ansible_connection": "local"}
    # With a filter such as in_port, the option `top` limits the flows listed under "matches".
    options = {"path": str(NEW / "dump-06.txt"), "in_port": 3, "top": 2}
    command = [BIN / "ansible", "localhost", "-i", "localhost,", "-C", "-m", "midonet.diagnostics.flows_info"]
    environment = {
        **os.environ,
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"),
        "ANSIBLE_CONFIG": str(tmp_path / "none.cfg"),
        "ANSIBLE_HOME": str(tmp_path),
        "ANSIBLE_LOCAL_TEMP": str(tmp_path),
        "ANSIBLE_LOAD_CALLBACK_PLUGINS": "1",
        "ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.oneline",
        "LC_ALL": "C.UTF-8",
    }
    (tmp_path / "none.cfg").touch()
    done = subprocess.run(
        [*command, "-a", json.dumps(options), "-e", json.dumps(variables)], env=environment, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    reply = json.loads(done.stdout[done.stdout.index("{") :])
    assert reply["changed"] is False
    expected = flows_info.from_file(params(**options), flows_info.FlowFilter(in_port=3))
    assert reply["dump"] == expected


def test_vermin_finds_nothing_that_python_2_7_or_3_6_lacks():
    if importlib.util.find_spec("vermin") is None:
        pytest.skip("vermin is not installed")
    files = [ROOT / "plugins/modules/flows_info.py", *(ROOT / "plugins/module_utils/_host/flows").glob("*.py")]
    command = [BIN / "vermin", "--no-tips", "--violations", "-t=2.7-", "-t=3.6-"]
    done = subprocess.run([*command, *files], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout


def test_a_tool_that_hangs_is_killed_with_its_children(tmp_path, monkeypatch):
    install_dpctl(tmp_path, monkeypatch, "new", f"head -c 20000 {NEW}/dump-06.txt; sleep 987 & sleep 987")
    give_up = time.monotonic() + 300
    result = run_module(tmp_path, timeout=1)
    assert time.monotonic() < give_up
    assert result["flows"] > 20
    assert result["complete"] is False
    assert re.fullmatch(r"stopped after 1 s; the dump ends inside a flow: \d+ whole flows of 200", result["note"])
    while processes_with(f"LOG={tmp_path}/log"):
        assert time.monotonic() < give_up
        time.sleep(0.1)
