"""Load Ansible and our actions once, and fork for each run. Loading is two thirds of a short run.

usage: fork_server.py [--only-ansible]

Reads one request a line, as JSON: {"argv", "cwd", "environment", "output"}. Answers each with a line that holds the exit code.
Ansible reads its settings when it is imported, so one server only serves runs with the settings that it was started with.
"""

from __future__ import annotations

import gc
import importlib
import json
import os
import runpy
import shutil
import signal
import sys
import tempfile
from pathlib import Path
from typing import Any

import ansible.cli.adhoc
import ansible.cli.playbook
from ansible import constants
from ansible.plugins import loader

ROOT = Path(__file__).resolve().parents[3]
PLUGIN_UTILS = "ansible_collections.midonet.diagnostics.plugins.plugin_utils"
TIMEOUT_S = 240


def load_ansible() -> None:
    constants.DEFAULT_INTERNAL_POLL_INTERVAL = 0.01  # as in our ansible.cfg, which most tests do without
    loader.init_plugin_loader()
    # Each program would call it again, and get a warning.
    ansible.cli.init_plugin_loader = lambda *_paths: None
    for plugins in (loader.callback_loader, loader.filter_loader, loader.test_loader):
        list(plugins.all(class_only=True))
    for name in ("local", "ssh"):
        loader.connection_loader.get(name, class_only=True)


def load_collection() -> None:
    """Import all actions, and diagnose one record, which compiles the checks and the templates of the reports."""
    for path in sorted(ROOT.glob("plugins/action/*.py")):
        loader.action_loader.get(f"midonet.diagnostics.{path.stem}", class_only=True)
    public = importlib.import_module(f"{PLUGIN_UTILS}.analysis")
    with tempfile.TemporaryDirectory() as directory:
        public.Analysis.open(shutil.copytree(ROOT / "tests/inventories/demo-record", Path(directory) / "record")).write_reports()


def become(request: dict[str, Any]) -> None:
    """Turn this child into the requested program. Ends with SystemExit."""
    os.setsid()
    signal.alarm(TIMEOUT_S)
    os.chdir(request["cwd"])
    os.environ.clear()
    os.environ.update(request["environment"])
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    output = os.open(request["output"], os.O_WRONLY | os.O_APPEND)
    os.dup2(output, 1)
    os.dup2(output, 2)
    # Ansible makes this directory at import, and removes it at exit. Our actions keep the state of one run in it.
    Path(constants.DEFAULT_LOCAL_TMP).mkdir(mode=0o700)
    sys.argv = request["argv"]
    runpy.run_path(sys.argv[0], run_name="__main__")
    sys.exit(0)


def serve() -> None:
    gc.freeze()
    for line in sys.stdin:
        shutil.rmtree(constants.DEFAULT_LOCAL_TMP, ignore_errors=True)
        child = os.fork()
        if child == 0:
            become(json.loads(line))
        _child, status = os.waitpid(child, 0)
        print(os.waitstatus_to_exitcode(status), flush=True)


if __name__ == "__main__":
    load_ansible()
    if "--only-ansible" not in sys.argv:
        load_collection()
    serve()
