"""Load commands.yml files, and report each error in one line."""

from __future__ import annotations

import re
from typing import get_args

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import GROUPS, Output, Redaction
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import _SHARED_MODULES
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import (
    CommandError,
    load_commands,
    select,
    with_labels,
)

from tests.support import ROOT

TWO_COMMANDS = """
commands:
  - {id: underlay.minimal, describes: Has only the required keys., command: echo one, redact: table}
  - id: underlay.full
    describes: Has the optional keys too.
    command: {legacy: echo old, v5: echo new}
    groups: [gateway]
    rounds: [1, 2]
    timeout: 7
    cap: 10
    lane: slow
    needs: [servers]
    redact: log
    scrub: [ini_secrets]
    effect: changes
"""


@pytest.fixture
def write(tmp_path):
    """Return a function that writes a text as the commands.yml of the role underlay, and returns its path."""

    def write_file(text):
        path = tmp_path / "underlay/commands.yml"
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        return path

    return write_file


@pytest.fixture(scope="module")
def builtin_commands():
    return load_commands(sorted(ROOT.glob("roles/*/commands.yml")))


def test_a_command_with_only_the_required_keys_gets_the_defaults(write):
    minimal, _full = load_commands([write(TWO_COMMANDS)])
    assert minimal.role == "underlay"
    assert minimal.commands == {"any": "echo one"}
    assert minimal.groups == GROUPS
    assert minimal.rounds == (1,)
    assert minimal.timeout_s == 5
    assert minimal.cap_bytes == 65536
    assert minimal.lane == "serial"
    assert minimal.needs == minimal.scrub == ()
    assert minimal.effect == "reads"
    assert minimal.cost == "light"


def test_each_optional_key_sets_its_field(write):
    _minimal, full = load_commands([write(TWO_COMMANDS)])
    assert full.commands == {"legacy": "echo old", "v5": "echo new"}
    assert full.groups == ("gateway",)
    assert full.rounds == (1, 2)
    assert full.timeout_s == 7
    assert full.cap_bytes == 10
    assert full.lane == "slow"
    assert full.needs == ("servers",)
    assert full.scrub == ("ini_secrets",)
    assert full.effect == "changes"


@pytest.mark.parametrize(
    ("groups", "arguments", "selected"),
    [
        pytest.param(["gateway"], {"params": {"servers": ["a"]}}, ["underlay.minimal", "underlay.full"], id="all conditions hold"),
        pytest.param(["gateway"], {}, ["underlay.minimal"], id="a needed parameter is missing"),
        pytest.param(["gateway"], {"round": 2, "params": {"servers": ["a"]}}, ["underlay.full"], id="round 2"),
        pytest.param(["gateway"], {"round": 2, "params": {"servers": []}}, [], id="a needed parameter is empty"),
        pytest.param(["compute"], {"params": {"servers": ["a"]}}, ["underlay.minimal"], id="another group"),
        pytest.param([], {}, [], id="no group"),
    ],
)
def test_commands_are_selected_by_group_round_and_needed_parameters(write, groups, arguments, selected):
    commands = load_commands([write(TWO_COMMANDS.replace("effect: changes", "effect: reads"))])
    assert [command.id for command in select(commands, groups, **arguments)] == selected


def test_a_command_that_changes_the_host_is_never_selected_for_a_round(write):
    read_only, changing = load_commands([write(TWO_COMMANDS)])
    assert select([read_only, changing], ["gateway"], params={"servers": ["a"]}) == [read_only]


def test_a_heavy_command_is_never_selected_for_a_round(write):
    light, heavy = load_commands([write(TWO_COMMANDS.replace("effect: changes", "cost: heavy"))])
    assert heavy.cost == "heavy"
    assert select([light, heavy], ["gateway"], params={"servers": ["a"]}) == [light]


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("commands:\n  - {id: underlay.x, describes: d, redact: table, comand: c}\n", ["underlay.x", "comand"]),
        ("commands:\n  - {id: underlay.x, describes: d, redact: table, command: c, timeout: soon}\n", ["underlay.x", "timeout", "number"]),
        ("commands:\n  - {id: underlay.x, describes: d, redact: table, command: {A: c}}\n", ["underlay.x", "command"]),
        ("commands:\n  - {id: underlay.x, describes: d, redact: table, command: c, lane: fast}\n", ["underlay.x", "fast"]),
        ("commands:\n  - {id: underlay.x, describes: d, redact: table, command: c, groups: [computes]}\n", ["underlay.x", "computes"]),
        ("commands:\n  - {describes: d, redact: table, command: c}\n", ["command 1", "id"]),
        ("commands:\n  - {id: NoRole, describes: d, redact: table, command: c}\n", ["NoRole"]),
        ("commands:\n  - {id: underlay.x, describes: d, redact: table, command: c, cost: dear}\n", ["underlay.x", "dear"]),
        ("commands:\n  - just text\n", ["command 1"]),
        ("commands:\n  - {id: a.b, describes: d, command: c}\n", ["a.b", "redact", "missing"]),
        ("commands:\n  - {id: a.b, describes: d, command: c, redact: config}\n", ["a.b", "settings"]),
        ("commands:\n  - {id: a.b, describes: d, command: c, redact: table, arguments: []}\n", ["a.b", "processes"]),
        ("commands:\n  - {id: a.b, describes: d, redact: table}\n", ["a.b", "command", "script"]),
        ("commands:\n  - {id: a.b, describes: d, redact: table, command: c, script: b.sh}\n", ["a.b", "either"]),
        ("commands:\n  - {id: a.b, describes: d, redact: table, script: ../b.sh}\n", ["a.b", "../b.sh"]),
        ("commands:\n  - {id: a.b, describes: d, redact: table, script: none.sh}\n", ["a.b", "none.sh", "cannot be read"]),
        ("things: []\n", ["things"]),
        ("[]\n", ["mapping"]),
        ("", ["empty"]),
        ("items: [\n", ["YAML"]),
        ("commands:\n" + "  - {id: a.b, describes: d, redact: table, command: c}\n" * 2, ["a.b", "twice"]),
    ],
    ids=[
        "a misspelt key",
        "a timeout that is no number",
        "an invalid name of a generation",
        "an unknown lane",
        "an unknown group",
        "no ID",
        "an ID without a role",
        "an unknown cost",
        "an entry that is no mapping",
        "no redaction",
        "the redaction config without settings",
        "arguments without the redaction processes",
        "neither command nor script",
        "both command and script",
        "a script in another folder",
        "a missing script",
        "an unknown top-level key",
        "a list at the top level",
        "an empty file",
        "invalid YAML",
        "a repeated ID",
    ],
)
def test_an_invalid_file_is_refused_in_one_line_that_names_the_file_and_the_mistake(write, text, words):
    path = write(text)
    with pytest.raises(CommandError) as caught:
        load_commands([path])
    message = str(caught.value)
    assert "\n" not in message
    assert str(path) in message
    for word in words:
        assert word in message


def test_a_missing_file_is_refused(tmp_path):
    with pytest.raises(CommandError, match="cannot be read"):
        load_commands([tmp_path / "none.yml"])


def test_a_file_that_is_not_text_is_refused(tmp_path):
    (tmp_path / "bytes.yml").write_bytes(b"\xff\xfe\x00")
    with pytest.raises(CommandError):
        load_commands([tmp_path / "bytes.yml"])


def test_a_script_includes_programs_as_quoted_arguments_without_their_comments(write):
    path = write("commands:\n  - {id: a.b, describes: d, redact: table, script: b.sh}\n")
    files = path.parent / "files"
    files.mkdir()
    (files / "b.sh").write_text('# why\n\n  awk "$(include b.awk)" | python -c "$(include b.py)"\n')
    (files / "b.awk").write_text("# why\n  { print }\n")
    (files / "b.py").write_text('''"""What.\n\nWhy.\n"""\nif True:\n    # why\n    print('b')\n''')

    [command] = load_commands([path])
    awk_program = "'{ print }\n'"
    python_program = "'if True:\n print('\\''b'\\'')\n'"  # with its own quotes escaped for the shell
    assert command.commands == {"any": f"awk {awk_program} | python -c {python_program}\n"}


# ---- the commands of the collection's own roles


def test_each_builtin_command_has_a_unique_id_that_begins_with_its_role(builtin_commands):
    assert len({command.id for command in builtin_commands}) == len(builtin_commands) > 30
    assert [command.id for command in builtin_commands if not command.id.startswith(f"{command.role}.")] == []


def test_only_the_tracing_tools_and_the_connectivity_test_do_more_than_read(builtin_commands):
    tracing_tools = {"vm.ask", "vm.capture", "vm.debug", "vm.mm_trace", "vm.probe", "vm.undo"}
    connectivity_test = {command.id for command in builtin_commands if command.role == "connectivity"}
    assert {command.id for command in builtin_commands if command.effect != "reads"} == tracing_tools | connectivity_test


@pytest.fixture(scope="module")
def inline_commands() -> dict[str, str]:
    """Return the text of each command that is written in a commands.yml itself, by ID."""
    entries = [entry for path in ROOT.glob("roles/*/commands.yml") for entry in yaml.safe_load(path.read_text())["commands"]]
    return {entry["id"]: str(entry["command"]) for entry in entries if "command" in entry}


def test_a_command_of_more_than_ten_lines_is_a_script_in_its_own_file(inline_commands):
    assert [command_id for command_id, text in inline_commands.items() if text.count("\n") > 10] == []


def test_no_shell_code_has_an_awk_or_python_program_in_quotes(inline_commands):
    """Such programs are included from files of their own language, where the linters see them."""
    scripts = {path: path.read_text() for path in (*ROOT.glob("plugins/**/*.sh"), *ROOT.glob("roles/*/files/*.sh"))}
    quoted_program = re.compile(r"\bawk(?: -v \S+)* '|python\S* -c '(?!\$)")
    assert [name for name, text in (inline_commands | scripts).items() if quoted_program.search(text)] == []


@pytest.mark.parametrize("kind", get_args(Redaction))
def test_every_kind_of_redaction_is_documented_and_removes_a_password(kind, builtin_commands):
    assert f"\n| `{kind}` |" in (ROOT / "docs/internals/architecture.md").read_text()
    command = next(command for command in builtin_commands if command.redact == kind)
    redacted = Pseudonymiser(b"key").scrub(Output(command.id, stdout="password=Canary9x7Q\n"), command)
    assert "Canary9x7Q" not in redacted.stdout


def test_every_command_has_a_label_that_replaces_its_id_in_messages(builtin_commands):
    assert [command.id for command in builtin_commands if with_labels(command.id) == command.id] == []


@pytest.mark.parametrize(
    ("reason", "labelled"),
    [
        ("agent.log was not collected", "the agent log was not collected"),
        ("gw1: bgp.summary timed out; bgp.log printed nothing", "gw1: the BGP summary timed out; the BGP log printed nothing"),
        ("agent.log: cannot open /var/log/agent.log", "the agent log: cannot open /var/log/agent.log"),
        ("zookeeper.log.errors is a check, zookeeper.root_key a setting", "zookeeper.log.errors is a check, zookeeper.root_key a setting"),
    ],
)
def test_a_reason_names_its_command_by_label(reason, labelled):
    assert with_labels(reason) == labelled


def test_a_program_and_its_inlined_modules_define_different_names():
    """A program is sent to a host as one text with the modules that it imports, so a repeated name would replace the other."""
    paths = [*ROOT.glob("roles/*/files/*.py"), *_SHARED_MODULES.values()]
    sources = {path.stem: path.read_text() for path in paths}

    def with_imports(module):
        """Return the module, and all our modules that it imports directly or indirectly."""
        imported = sources.keys() & re.findall(r"(?m)^from (\w+) import", sources[module])
        return {module}.union(*map(with_imports, imported))

    def defined_names(module):
        """Return the names of the module's top-level functions, classes and variables."""
        definitions = re.findall(r"(?m)^(?:(?:def|class) (\w+)|(\w[\w, ]*) = )", sources[module])
        return {name for definition in definitions for name in "".join(definition).split(", ")}

    clashes = set()
    for program in sources:
        names = [name for module in with_imports(program) for name in defined_names(module)]
        clashes.update((program, name) for name in names if names.count(name) > 1)
    assert not clashes
