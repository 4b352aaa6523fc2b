"""A crash anywhere in our own code gives exit code 4 and a one-line message, and the rest of the report is still written."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
import sys

import pytest

from tests.support.runs.runner import COLLECTIONS, ROOT, variants

# One host and one layer are enough to reach every crash site.
LITTLE = ("--limit", "c1", "--tags", "midonet_underlay")

COLLECTION = "ansible_collections/midonet/diagnostics"
CRASH = 'raise RuntimeError("planted")\n'


@pytest.fixture(scope="module")
def collections(tmp_path_factory):
    """Return a collections path that contains a copy of this collection."""
    path = tmp_path_factory.mktemp("collections")
    (path / COLLECTION).mkdir(parents=True)
    shutil.copy(ROOT / "galaxy.yml", path / COLLECTION)
    for name in ("meta", "plugins", "roles", "playbooks"):
        shutil.copytree(ROOT / name, path / COLLECTION / name)
    return path


@pytest.fixture
def edit(ansible, collections):
    """Yield a function that edits a file under plugins/ in the copy, for the duration of one test."""
    ansible.collections = collections
    originals = {}

    def change(path, changed):
        file = collections / COLLECTION / "plugins" / path
        originals[file] = file.read_text()
        file.write_text(changed(originals[file]))

    yield change
    for file, text in originals.items():
        file.write_text(text)


def crashing(after=None):
    """Return an edit that plants a crash in the function that begins with `after`, or by default at import time."""

    def plant(text):
        if after is None:
            return text.replace("from __future__ import annotations\n", "from __future__ import annotations\n" + CRASH, 1)
        start = text.index(after)
        line = text.index(":\n", start) + 2
        indent = " " * (4 + start - text.rindex("\n", 0, start) - 1)
        return text[:line] + indent + CRASH + text[line:]

    return plant


# Crash sites that still allow a report.
GOES_ON = [
    ("plugin_utils/_controller/actions/collect.py", "def act("),
    ("plugin_utils/_controller/actions/collect.py", None),
    ("plugin_utils/_controller/actions/transport.py", None),
    ("plugin_utils/_controller/actions/check.py", "def act("),
    ("plugin_utils/_controller/actions/check.py", None),
    ("plugin_utils/_controller/causes/root_causes.py", "def find("),
]

# Crash sites that prevent a report.
ENDS = [
    ("plugin_utils/_controller/actions/plan.py", "def act("),
    ("plugin_utils/_controller/actions/plan.py", None),
    ("plugin_utils/_controller/run/steps/report.py", "def diagnose("),
    ("plugin_utils/_controller/run/steps/report.py", None),
    ("plugin_utils/_controller/actions/verdict.py", "def act("),
    ("plugin_utils/_controller/actions/verdict.py", None),
    ("module_utils/_host/facts.py", None),
]


@pytest.mark.parametrize(("path", "after"), variants(GOES_ON))
def test_the_report_is_still_written(ansible, edit, path, after):
    edit(path, crashing(after))
    ended = ansible.play("smoke", *LITTLE)
    assert ended.code == 4, ended.output
    assert "midonet.diagnostics hit an internal error" in ended.output
    assert "planted" in ended.output
    assert "Traceback" not in ended.output
    (record,) = ansible.records()
    assert json.loads((record / "diagnosis.json").read_text())["verdict"]["tool_failed"] is True
    if path.endswith("check.py"):
        assert "Traceback" in (record / "errors.log").read_text()


@pytest.mark.parametrize(("path", "after"), variants(ENDS))
def test_it_ends_with_one_line(ansible, edit, path, after):
    edit(path, crashing(after))
    ended = ansible.play("smoke", *LITTLE)
    assert ended.code == 4, ended.output
    assert "midonet.diagnostics hit an internal error" in ended.output
    assert "planted" in ended.output
    assert "Traceback" not in ended.output


def test_a_guard_does_not_pass_after_a_crash(ansible, edit):
    edit("plugin_utils/_controller/fleet/underlay/filesystems.py", crashing("def build_used_filesystems("))
    role = {"role": "midonet.diagnostics.zookeeper", "vars": {"zookeeper_fail_on": "fail"}}
    (ansible.path / "guard.yml").write_text(json.dumps([{"hosts": "zookeeper", "gather_facts": False, "roles": [role]}]))
    healthy = f"midonet_replay={ROOT / 'tests/inventories/demo-healthy'}"
    ended = ansible.run("ansible-playbook", "-i", str(ROOT / "tests/inventories/demo"), "-e", healthy, "guard.yml")
    assert ended.code == 2, ended.output
    assert re.search("hit an internal error.*planted", ended.output, re.DOTALL)


def test_the_steps_are_not_imported_by_what_reports_their_crash():
    """load_action() imports the steps, like the facts above, so a crash during their import is handled in the same way."""
    plugins = "ansible_collections.midonet.diagnostics.plugins"
    program = f"import sys, {plugins}.action.verdict, {plugins}.callback.quiet, {plugins}.callback.screen; print(*sys.modules)"
    loaded = subprocess.run([sys.executable, "-c", program], cwd=COLLECTIONS, capture_output=True, text=True, check=True).stdout
    private = set(re.findall(r"\._(?:controller|host)\.(\S+)", loaded))
    assert "actions.verdict" in private
    assert not private & {"run.options", "analysis.analysis", "checks.evaluate", "report.screen"}


@pytest.mark.parametrize(
    "path",
    [*(f"action/{name}.py" for name in ("plan", "collect", "check", "verdict")), "plugin_utils/_controller/actions/base.py"],
)
def test_not_even_an_action_that_cannot_be_imported_looks_like_a_finding(ansible, edit, path):
    edit(path, crashing())
    assert ansible.play("smoke", *LITTLE).code not in (0, 2)


@pytest.mark.parametrize("playbook", ["smoke", "gather"])
@pytest.mark.newest_only
def test_a_collector_that_runs_nowhere_is_not_blamed_on_hosts(ansible, edit, playbook):
    edit("module_utils/_host/collector/shell/core.sh", lambda text: text.replace("umask 077\n", "exit 3\n"))
    ended = ansible.play(playbook, *LITTLE)
    assert ended.code == 4, ended.output
    assert "the collector does not run on the controller either" in ended.output
