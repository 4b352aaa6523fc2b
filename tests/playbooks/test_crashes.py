"""A crash of our own code ends with 4 and one line, wherever it is planted; and the rest of the report is still written."""

from __future__ import annotations

import json
import shutil

import pytest

from .conftest import ROOT, variants

# One host and one layer: enough to pass everywhere.
LITTLE = ("--limit", "c1", "--tags", "underlay")

CRASH = 'raise RuntimeError("planted")\n'


@pytest.fixture
def broken(shop):
    """A copy of the collection, and a function that plants a crash in one of its files."""
    copy = shop.path / "collections" / "ansible_collections" / "midonet" / "diagnostics"
    for name in ("meta", "plugins", "roles", "playbooks", "galaxy.yml"):
        source = ROOT / name
        if source.is_dir():
            shutil.copytree(source, copy / name)
        else:
            shutil.copy(source, copy / name)
    shop.collections = shop.path / "collections"

    def plant(path, after=None):
        file = copy / "plugins" / path
        text = file.read_text()
        if after is None:
            file.write_text(text.replace("from __future__ import annotations\n", "from __future__ import annotations\n" + CRASH, 1))
        else:
            assert after in text
            start = text.index(after)
            line = text.index(":\n", start) + 2
            indent = " " * (4 + start - text.rindex("\n", 0, start) - 1)
            file.write_text(text[:line] + indent + CRASH + text[line:])

    return plant


# Where a crash still leaves a report.
GOES_ON = [
    ("plugin_utils/_controller/actions/collect.py", "def act("),
    ("plugin_utils/_controller/actions/collect.py", None),
    ("plugin_utils/_controller/actions/transport.py", None),
    ("plugin_utils/_controller/actions/judge.py", "def act("),
    ("plugin_utils/_controller/actions/judge.py", None),
    ("plugin_utils/_controller/causes/root_causes.py", "def find("),
]

# Where it cannot.
ENDS = [
    ("plugin_utils/_controller/actions/record.py", "def act("),
    ("plugin_utils/_controller/actions/record.py", None),
    ("plugin_utils/_controller/actions/diagnose.py", "def act("),
    ("plugin_utils/_controller/actions/diagnose.py", None),
    ("plugin_utils/_controller/actions/verdict.py", "def act("),
    ("plugin_utils/_controller/actions/verdict.py", None),
    ("plugin_utils/_controller/actions/options.py", None),
    ("plugin_utils/_controller/pipeline.py", None),
    ("plugin_utils/_controller/checks/evaluate.py", None),
    ("plugin_utils/_controller/report/screen.py", None),
    ("module_utils/_host/facts/__init__.py", None),
]


@pytest.mark.parametrize(("path", "after"), variants(GOES_ON))
def test_the_report_is_still_written(shop, broken, path, after):
    broken(path, after)
    ended = shop.play("smoke", *LITTLE)
    assert ended.code == 4, ended.output
    assert "midonet.diagnostics hit an internal error" in ended.output
    assert "planted" in ended.output
    assert "Traceback" not in ended.output
    (record,) = shop.records()
    assert json.loads((record / "diagnosis.json").read_text())["verdict"]["tool_failed"] is True
    if path.endswith("judge.py"):
        assert "Traceback" in (record / "errors.log").read_text()


@pytest.mark.parametrize(("path", "after"), variants(ENDS))
def test_it_ends_with_one_line(shop, broken, path, after):
    broken(path, after)
    ended = shop.play("smoke", *LITTLE)
    assert ended.code == 4, ended.output
    assert "midonet.diagnostics hit an internal error" in ended.output
    assert "planted" in ended.output
    assert "Traceback" not in ended.output


@pytest.mark.parametrize(
    "path",
    [*(f"action/{name}.py" for name in ("record", "collect", "judge", "diagnose", "verdict")), "plugin_utils/_controller/actions/base.py"],
)
def test_not_even_an_action_that_cannot_be_imported_looks_like_a_finding(shop, broken, path):
    broken(path)
    assert shop.play("smoke", *LITTLE).code not in (0, 2)


@pytest.mark.parametrize("playbook", ["smoke", "gather"])
@pytest.mark.newest_only
def test_a_collector_that_runs_nowhere_is_not_blamed_on_hosts(shop, broken, playbook):
    script = shop.collections / "ansible_collections/midonet/diagnostics/plugins/module_utils/_host/collector/shell/core.sh"
    script.write_text(script.read_text().replace("umask 077\n", "exit 3\n"))
    ended = shop.play(playbook, *LITTLE)
    assert ended.code == 4, ended.output
    assert "the collector does not run on the controller either" in ended.output
