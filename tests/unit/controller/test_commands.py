"""Load commands.yml files, and report each error in one line."""

from __future__ import annotations

import re
from pathlib import Path
from typing import get_args

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import GROUPS, Output, Redaction
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import (
    CommandError,
    load_commands,
    select,
    with_labels,
)

ROOT = Path(__file__).resolve().parents[3]

GOOD = """
commands:
  - {id: underlay.one, describes: Says one., command: echo one, redact: table}
  - id: underlay.two
    describes: Says two.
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
    def write(text, role="underlay"):
        path = tmp_path / role / "commands.yml"
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        return path

    return write


def test_fields_and_defaults(write):
    one, two = load_commands([write(GOOD)])
    assert (one.role, one.commands, one.groups, one.rounds, one.timeout_s, one.cap_bytes) == (
        "underlay",
        {"any": "echo one"},
        GROUPS,
        (1,),
        5,
        65536,
    )
    assert (one.lane, one.needs, one.scrub, one.effect) == ("serial", (), (), "reads")
    assert (two.commands, two.groups, two.rounds, two.lane) == ({"legacy": "echo old", "v5": "echo new"}, ("gateway",), (1, 2), "slow")
    assert (two.needs, two.scrub, two.effect, two.timeout_s, two.cap_bytes) == (("servers",), ("ini_secrets",), "changes", 7, 10)


def test_select(write):
    read_only, changing = load_commands([write(GOOD)])
    assert select([read_only, changing], ["gateway"], params={"servers": ["a"]}) == [read_only]
    commands = load_commands([write(GOOD.replace("effect: changes", "effect: reads"))])

    def names(*arguments, **more):
        return [command.id for command in select(commands, *arguments, **more)]

    assert names(["gateway"]) == ["underlay.one"]
    assert names(["gateway"], params={"servers": ["a"]}) == ["underlay.one", "underlay.two"]
    assert names(["gateway"], 2, params={"servers": ["a"]}) == ["underlay.two"]
    assert names(["gateway"], 2, params={"servers": []}) == []
    assert names(["compute"], params={"servers": ["a"]}) == ["underlay.one"]
    assert names([]) == []


def test_what_costs_much_is_no_business_of_fleet_rounds(write):
    light, heavy = load_commands([write(GOOD.replace("effect: changes", "cost: heavy"))])
    assert (light.cost, heavy.cost) == ("light", "heavy")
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
)
def test_what_is_wrong_is_said_in_one_line(write, text, words):
    path = write(text)
    with pytest.raises(CommandError) as caught:
        load_commands([path])
    message = str(caught.value)
    assert "\n" not in message and str(path) in message
    for word in words:
        assert word in message


def test_files_that_are_not_there_or_not_text(tmp_path):
    with pytest.raises(CommandError, match="cannot be read"):
        load_commands([tmp_path / "none.yml"])
    (tmp_path / "bytes.yml").write_bytes(b"\xff\xfe\x00")
    with pytest.raises(CommandError):
        load_commands([tmp_path / "bytes.yml"])


def test_the_commands_of_the_roles_load():
    commands = load_commands(sorted(ROOT.glob("roles/*/commands.yml")))
    assert len({command.id for command in commands}) == len(commands) > 30
    assert all(command.id.startswith(f"{command.role}.") for command in commands)
    tools = {"vm.ask", "vm.capture", "vm.debug", "vm.mm_trace", "vm.probe", "vm.undo"}
    connectivity_test = {command.id for command in commands if command.role == "connectivity"}
    assert {command.id for command in commands if command.effect != "reads"} == tools | connectivity_test


def test_a_script_includes_programs_without_their_comments(write):
    path = write("commands:\n  - {id: a.b, describes: d, redact: table, script: b.sh}\n")
    files = path.parent / "files"
    files.mkdir()
    (files / "b.sh").write_text('# why\n\n  awk "$(include b.awk)" | python -c "$(include b.py)"\n')
    (files / "b.awk").write_text("# why\n  { print }\n")
    (files / "b.py").write_text('''"""What.\n\nWhy.\n"""\nif True:\n    # why\n    print('b')\n''')
    (command,) = load_commands([path])
    assert command.commands == {"any": "awk '{ print }\n' | python -c 'if True:\n print('\\''b'\\'')\n'\n"}


def test_programs_live_in_files_of_their_own_language():
    entries = [entry for path in ROOT.glob("roles/*/commands.yml") for entry in yaml.safe_load(path.read_text())["commands"]]
    inline = {entry["id"]: str(entry["command"]) for entry in entries if "command" in entry}
    assert [command_id for command_id, text in inline.items() if text.count("\n") > 10] == []
    scripts = {path: path.read_text() for path in (*ROOT.glob("plugins/**/*.sh"), *ROOT.glob("roles/*/files/*.sh"))}
    quoted_program = re.compile(r"\bawk(?: -v \S+)* '|python\S* -c '(?!\$)")
    assert [name for name, text in {**inline, **scripts}.items() if quoted_program.search(text)] == []


@pytest.mark.parametrize("kind", get_args(Redaction))
def test_every_kind_of_redaction_is_documented_and_applied(kind):
    assert f"\n| `{kind}` |" in (ROOT / "docs/internals/redaction.md").read_text()
    command = next(command for command in load_commands(ROOT.glob("roles/*/commands.yml")) if command.redact == kind)
    assert "Canary9x7Q" not in Pseudonymiser(b"k").scrub(Output(command.id, stdout="password=Canary9x7Q\n"), command).stdout


def test_every_command_has_a_label():
    command_ids = [command.id for command in load_commands(ROOT.glob("roles/*/commands.yml"))]
    assert [command_id for command_id in command_ids if with_labels(command_id) == command_id] == []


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
    paths = [*ROOT.glob("roles/*/files/*.py"), ROOT / "plugins/module_utils/_host/topology/nsdb_fields.py"]
    sources = {path.stem: path.read_text() for path in paths}

    def with_imports(module):
        imported = sources.keys() & re.findall(r"(?m)^from (\w+) import", sources[module])
        return {module}.union(*map(with_imports, imported))

    def defined_names(module):
        definitions = re.findall(r"(?m)^(?:(?:def|class) (\w+)|(\w[\w, ]*) = )", sources[module])
        return {name for definition in definitions for name in "".join(definition).split(", ")}

    clashes = set()
    for program in sources:
        names = [name for module in with_imports(program) for name in defined_names(module)]
        clashes.update((program, name) for name in names if names.count(name) > 1)
    assert not clashes
