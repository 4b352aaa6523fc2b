# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Our use of Ansible's internals: it is in one place, it still works, and it leaves a user's playbook as it was."""

from __future__ import annotations

import ast
import re
import subprocess
import sys
from importlib.machinery import SourceFileLoader

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.internals import bytecode

from tests.support import ROOT
from tests.support.runs.replays import HEALTHY_FLEET
from tests.support.runs.runner import DEFAULT_CALLBACK, EXIT_OK

ACTIONS = ROOT / "plugins/plugin_utils/_controller/actions"
PLUGINS = [file for kind in ("action", "callback", "filter", "inventory", "lookup") for file in ROOT.glob(f"plugins/{kind}/*.py")]

# What Ansible's guide for plugin developers, or the plugins' base classes, offer.
DOCUMENTED_ATTRIBUTES = {
    *("_task", "_connection", "_templar", "_loader", "_display", "_handle_warnings"),
    *("_cache", "_vars", "_read_config_data", "_set_composite_vars", "_add_host_to_composed_groups", "_add_host_to_keyed_groups"),
}
DOCUMENTED_MODULES = r"ansible\.(constants|errors|release|template|utils\.(color|display)|plugins|module_utils)\b"

# Says what is patched whenever a task's result arrives.
OBSERVER = """
import signal, sys
from ansible.plugins.callback import CallbackBase
from ansible.vars.manager import VariableManager

def is_ours(thing):
    return "midonet" in getattr(thing, "func", thing).__module__ if callable(thing) else False

class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"

    def v2_runner_on_ok(self, result):
        handlers = map(signal.getsignal, (signal.SIGINT, signal.SIGTERM, signal.SIGHUP))
        things = [*handlers, VariableManager.get_delegated_vars_and_hostname, type(sys.stdout), type(sys.stderr)]
        print(f"patched after {result.task.name}: {sum(map(is_ours, things))}")
"""

# Refuses the host "nobody". For any other, it prints the collector's output without its end, then a secret, and hangs.
FAKE_SSH = """#!/bin/sh
for last; do :; done
case $* in *nobody*) echo 'Permission denied (publickey).' >&2; exit 255 ;; esac
sh -c "$last" | sed '/ end/,$d'
echo Tweety7Q
exec sleep 60
"""


def test_only_the_package_internals_uses_what_ansible_does_not_document():
    trees = {file: ast.parse(file.read_text()) for file in (*PLUGINS, *ACTIONS.glob("*.py"))}
    nodes = [node for tree in trees.values() for node in ast.walk(tree)]
    ours = {node.name for node in nodes if isinstance(node, ast.FunctionDef)}
    ours |= {
        getattr(node, "attr", None) or node.id
        for node in nodes
        if isinstance(node, ast.Attribute | ast.Name) and isinstance(node.ctx, ast.Store)
    }
    private = {node.attr for node in nodes if isinstance(node, ast.Attribute) and re.match("_[a-z]", node.attr)}
    assert private - ours - DOCUMENTED_ATTRIBUTES <= {"_exit"}  # of the module os

    imported = {f"{node.module}.{name.name}" for node in nodes if isinstance(node, ast.ImportFrom) for name in node.names}
    assert [name for name in imported if name.startswith("ansible.") and not re.match(DOCUMENTED_MODULES, name)] == []


def test_ansible_is_patched_only_while_a_run_lasts(ansible):
    (ansible.path / "callbacks").mkdir()
    ansible.write("callbacks/observer.py", OBSERVER)
    tasks = [
        {"name": "a module", "midonet.diagnostics.bgp_info": {}},
        {"ansible.builtin.import_role": {"name": "midonet.diagnostics.bgp"}},
        {"name": "the role", "ansible.builtin.debug": {}},
    ]
    (ansible.path / "ansible.cfg").write_text("[defaults]\ncallback_plugins = callbacks\n")
    ansible.servers = None  # a fork server has loaded our plugins already
    ended = ansible.own_playbook([{"hosts": "gw1", "tasks": tasks}], *HEALTHY_FLEET, **DEFAULT_CALLBACK)

    patched = dict(re.findall(r"patched after (.*): (\d)", ended.output))
    assert ended.code == EXIT_OK, ended.output
    assert (patched["a module"], patched["Examine the evidence"], patched["the role"]) == ("0", "6", "0")


def test_the_real_ssh_plugin_yields_its_error_and_the_output_of_a_hung_call_but_prints_neither_with_vvv(ansible):
    ansible.write("ssh", FAKE_SSH)
    (ansible.path / "ssh").chmod(0o755)
    ansible.write("hosts.ini", f"[zookeeper]\nhung\nnobody\n[all:vars]\nansible_ssh_executable={ansible.path}/ssh\n")
    module = ("-m", "midonet.diagnostics.midonet_facts", "-a", "gather_subset=links")
    ended = ansible.run("ansible", "all", "-i", "hosts.ini", *module, "-vvv", "-e", "midonet_host_deadline=1")
    assert "Tweety7Q" not in ended.output
    assert "Permission denied (publickey)" in ended.output
    assert '"name": "lo"' in ended.output


def test_our_import_hook_comes_before_ansibles_loader():
    with bytecode.cached_bytecode():
        specs = (finder.find_spec(bytecode.__name__, [str(ACTIONS / "internals")]) for finder in sys.meta_path)
        assert type(next(filter(None, specs)).loader) is SourceFileLoader


def test_all_that_loads_before_the_check_of_versions_parses_on_an_old_python():
    """Without the packages, as on such a Python, the plugins must import nothing else of ours."""
    names = [f"{file.parent.name}.{file.stem}" for file in PLUGINS]
    program = f"""
import importlib, platform, sys
platform.python_version = lambda: "3.9.2"
for name in {names}:
    importlib.import_module("ansible_collections.midonet.diagnostics.plugins." + name)
print(sys.modules["ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.requirements"].missing_requirements())
print(*(module.__file__ for name, module in sys.modules.items() if ".plugins." in name and "midonet" in name), sep="\\n")
"""
    ended = subprocess.run([sys.executable, "-c", program], cwd=ROOT / ".build", capture_output=True, text=True, check=True)
    line, *files = ended.stdout.splitlines()
    assert "needs Python 3.15 and ansible-core 2.22 or newer on the controller, which has Python 3.9.2" in line
    for file in set(files) - {"None"}:
        ast.parse((ROOT / file).read_text(), file, feature_version=(3, 9))
