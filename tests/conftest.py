"""Settings of all tests."""

import gc
import json
from importlib import import_module
from types import SimpleNamespace

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import gc_tuning
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.cloud_functions import Functions
from hypothesis import settings
from hypothesis.internal.conjecture import providers

pytest.register_assert_rewrite("tests.support")
# Importing the package makes the roles' programs importable.
import_module("tests.support")

pytest_plugins = ["tests.support.sandbox"]

# Ten thousand tests and their cached fleets are millions of objects, which the garbage collector would examine again and again.
# So each test freezes what the earlier ones have left, and an analysis must not thaw that.
gc.set_threshold(1_000_000, 20, 100)
gc_tuning.gc = SimpleNamespace(**vars(gc) | {"freeze": lambda: None, "unfreeze": lambda: None})

# The tests read several thousand lines of YAML with safe_load(), which is ten times as fast with libyaml.
yaml.SafeLoader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)

# The same few examples in each run; `--hypothesis-profile=thorough` looks for new ones.
settings.register_profile("quick", max_examples=25, derandomize=True, deadline=None)
settings.register_profile("thorough", max_examples=500, deadline=None)
settings.load_profile("quick")
# Hypothesis would search all our modules for constants to try. That takes seconds, and any edit would change the examples.
providers._get_local_constants = lambda: providers._local_constants


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Function]) -> None:
    """Mark the unit tests, so that make test can select them together with the representatives of other tiers."""
    for item in items:
        if item.nodeid.startswith("tests/unit/"):
            item.add_marker("unit")


def _assert_agreement(causes: list, functions: list) -> None:
    """Assert that each affected VM has lost a function, and that exactly the lost functions are broken or degraded."""
    for cause in causes if functions else ():
        impact = cause["impact"]
        failing = (function for function in functions if function["state"] in ("broken", "degraded"))
        broken = {function["name"] for function in failing if cause["number"] in function["causes"]}
        lost = {port: set(loss["functions"]) for loss in impact["losses"] for port in loss["ports"]}
        assert lost.keys() == {vm["port"] for vm in impact["vms"]}.union(impact["more_ports"]), cause["title"]
        assert all(of_port and of_port <= broken for of_port in lost.values()), cause["title"]
        assert broken == impact["functions"].keys(), cause["title"]


@pytest.fixture(autouse=True, scope="session")
def _check_every_diagnosis():
    statuses = Functions.statuses

    def checked(self: Functions) -> list:
        functions = statuses(self)
        _assert_agreement(self._causes, functions)
        return functions

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Functions, "statuses", checked)
        yield


@pytest.fixture(autouse=True)
def _check_diagnoses_of_playbooks(request: pytest.FixtureRequest):
    """Check the diagnoses that Ansible has written in other processes. Unpacked records may bring older or damaged ones."""
    directory = request.getfixturevalue("ansible").path if "ansible" in request.fixturenames else None
    yield
    for file in directory.rglob("diagnosis.json") if directory else ():
        if file.is_file() and b'"losses"' in file.read_bytes():
            diagnosis = json.loads(file.read_bytes())
            _assert_agreement(diagnosis["causes"], diagnosis["functions"])


def pytest_runtest_setup() -> None:
    """Free the last test's topologies with their threads, and keep later collections from examining what has survived."""
    gc.collect()
    gc.freeze()
