"""Test midonet_facts as a gather_facts module: its subsets, and how it parses the collector's output."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import on_host
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.script import compile_script
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.subsets import wanted_subsystems
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands, select
from support import PATIENCE_S, patient

ROOT = Path(__file__).resolve().parents[4]

KNOWN = ["host", "links", "agent"]
NONCE = "ab" * 16


@pytest.mark.parametrize(
    ("subset", "wanted"),
    [
        ("all", KNOWN),
        (["all"], KNOWN),
        (["min"], ["host"]),
        (["links"], ["links"]),
        (["links,agent"], ["links", "agent"]),
        (["!links"], ["host", "agent"]),
        (["!all"], ["host"]),
        (["!all", "links"], ["host", "links"]),
        (["!all", "!min"], []),
        (["!min", "!all"], []),
        (["!agent", "!all", "links", "agent"], ["host", "links"]),
        ([], KNOWN),
        (["all", "!agent"], ["host", "links"]),
        (["network"], []),
        (["!hardware"], KNOWN),
    ],
)
def test_subsets(subset, wanted):
    assert wanted_subsystems(subset, KNOWN) == wanted


def test_an_unknown_subset():
    with pytest.raises(ValueError, match="lnks is not a subset; did you mean links"):
        wanted_subsystems(["lnks"], KNOWN)
    for word in ("!lnks", "!!links", "!", "Links", "links*"):
        with pytest.raises(ValueError, match="is not a subset"):
            wanted_subsystems(["all", word], KNOWN)


def stream_of(*frames):
    return "".join(f"\n=={NONCE} {frame}\n{text}" for frame, text in frames).encode()


def test_outputs(monkeypatch):
    caps = {"a.one": 100, "a.two": 3, "a.three": 100, "a.four": 9}
    monkeypatch.setattr(on_host.compiled, "COMMANDS", [{"id": name, "timeout_s": 5, "cap_bytes": cap} for name, cap in caps.items()])
    said = stream_of(
        ("hello 1 1000000000.5 legacy", ""),
        ("out 0 1500", "text\n"),
        ("err 0 0 20", ""),
        ("end 0", ""),
        ("out 1 10", "abcdef"),
        ("err 1 141 5", ""),
        ("end 1", ""),
        ("out 2 10", ""),
        ("err 2 127 5", "not found"),
        ("end 2", ""),
    )
    found = on_host.read(said, NONCE)
    one, two, three, four = found.outputs
    assert (one.state, one.stdout, one.duration_ms, one.started) == ("ok", "text\n", 20, "2001-09-09T01:46:42Z")
    assert (two.state, two.stdout, two.truncated) == ("ok", "abc", True)
    assert (three.state, three.exit_code, three.stderr) == ("failed", 127, "not found")
    assert four.state == "not_run"
    assert found.generation == "legacy"
    assert on_host.read(stream_of(("hello 1 1000000000.5 -", "")), NONCE).generation is None


def test_empty_output():
    assert all(output.state == "not_run" for output in on_host.read(b"", NONCE).outputs)


@pytest.fixture
def patient_script(monkeypatch):
    """Limit the collector to the commands that these tests need, with timeouts long enough for a busy machine."""
    wanted = ("underlay.ip_link", "underlay.system", "underlay.resources", "agent.processes")
    commands = [patient(command) for command in load_commands(sorted(ROOT.glob("roles/*/commands.yml"))) if command.id in wanted]
    monkeypatch.setattr(on_host, "commands", lambda: commands)
    monkeypatch.setattr(on_host, "script", lambda nonce, timeout_s, key: compile_script(commands, nonce, timeout_s, token_key=key))


def test_this_host(patient_script):
    facts = on_host.facts(["links", "host"], PATIENCE_S)
    assert set(facts) == {"about", "host", "links"}
    assert any(link["name"] == "lo" for link in facts["links"])


def test_secrets_are_taken_out_and_nothing_else(patient_script, tmp_path, monkeypatch):
    """All output passes through a sed script, which removes secrets and leaves the rest unchanged."""
    ps = tmp_path / "ps"
    ps.write_text("#!/bin/sh\necho ' 4711 1 01:02:03 java -Dpassword=tweety -cp midolman.jar org.midonet.midolman.Midolman'\n")
    ps.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:/usr/bin:/bin")
    facts = on_host.facts(["agent", "processes"], PATIENCE_S)
    assert facts["processes"] == [{"program": "agent", "pid": 4711, "parent_pid": 1, "age_s": 3723, "state": "normal", "entered_by": None}]
    assert facts["agent"]["running"] is True


def test_the_script_is_the_one_of_a_controller():
    """Only the first line differs, which sets the nonce, the keys and the deadline."""
    commands = select(
        load_commands(sorted((ROOT / "roles").glob("*/commands.yml"))), ("compute", "gateway", "zookeeper", "cassandra", "api")
    )
    sent = compile_script(commands, NONCE, 30.0, {}, token_key="cd" * 32)
    made = on_host.script(NONCE, 30.0, "cd" * 32)
    assert made.split("\n", 1)[1] == sent.split("\n", 1)[1]


def test_gathered_facts_are_redacted_by_the_same_rules_as_a_record():
    declared = {command.id: command for command in load_commands(sorted((ROOT / "roles").glob("*/commands.yml")))}
    for command in on_host.commands():
        for field in ("redact", "scrub", "settings", "arguments"):
            assert getattr(command, field) == getattr(declared[command.id], field), (command.id, field)
