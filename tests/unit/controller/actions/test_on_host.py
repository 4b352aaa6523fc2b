# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test midonet_facts as a gather_facts module: its subsets, and how it parses the collector's output."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import on_host
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.script import compile_script
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.subsets import wanted_subsystems
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands, select

from tests.support import ROOT
from tests.support.hosts.shells import PATIENCE_S, patient

DECLARED = load_commands(sorted(ROOT.glob("roles/*/commands.yml")))
ALL_SUBSYSTEMS = ["host", "links", "agent"]
NONCE = "ab" * 16


@pytest.mark.parametrize(
    ("subset", "wanted"),
    [
        ("all", ALL_SUBSYSTEMS),
        (["all"], ALL_SUBSYSTEMS),
        (["min"], ["host"]),
        (["links"], ["links"]),
        (["links,agent"], ["links", "agent"]),
        (["!links"], ["host", "agent"]),
        (["!all"], ["host"]),
        (["!all", "links"], ["host", "links"]),
        (["!all", "!min"], []),
        (["!min", "!all"], []),
        (["!agent", "!all", "links", "agent"], ["host", "links"]),  # an exclusion wins
        ([], ALL_SUBSYSTEMS),
        (["all", "!agent"], ["host", "links"]),
        (["network"], []),
        (["!hardware"], ALL_SUBSYSTEMS),
    ],
)
def test_gather_subset_selects_subsystems_by_the_rules_of_ansibles_setup(subset, wanted):
    """The minimum is `host`. The names of Ansible's own subsets, such as `network`, select nothing."""
    assert wanted_subsystems(subset, ALL_SUBSYSTEMS) == wanted


def test_a_misspelt_subset_gets_a_suggestion():
    with pytest.raises(ValueError, match="lnks is not a subset; did you mean links"):
        wanted_subsystems(["lnks"], ALL_SUBSYSTEMS)


@pytest.mark.parametrize("word", ["!lnks", "!!links", "!", "Links", "links*"])
def test_an_invalid_subset_is_refused_even_beside_all(word):
    with pytest.raises(ValueError, match="is not a subset"):
        wanted_subsystems(["all", word], ALL_SUBSYSTEMS)


def stream_of(*frames):
    """Return the collector's output for these pairs of a frame's header and its text."""
    return "".join(f"\n=={NONCE} {frame}\n{text}" for frame, text in frames).encode()


def test_the_collectors_stream_is_split_into_the_outputs_of_its_commands(monkeypatch):
    """The headers are "out COMMAND START_MS" and "err COMMAND EXIT_CODE DURATION_MS"."""
    cap_bytes = {"a.passes": 100, "a.too_long": 3, "a.missing": 100, "a.never_started": 9}
    monkeypatch.setattr(on_host.compiled, "COMMANDS", [{"id": name, "timeout_s": 5, "cap_bytes": cap} for name, cap in cap_bytes.items()])
    stream = stream_of(
        ("hello 1 1000000000.5 legacy", ""),
        *[("out 0 1500", "text\n"), ("err 0 0 20", ""), ("end 0", "")],
        *[("out 1 10", "abcdef"), ("err 1 141 5", ""), ("end 1", "")],
        *[("out 2 10", ""), ("err 2 127 5", "not found"), ("end 2", "")],
    )
    passes, too_long, missing, never_started = on_host.read(stream, NONCE).outputs
    # It started 1500 ms after the Unix time in the frame "hello".
    assert (passes.state, passes.stdout, passes.duration_ms, passes.started) == ("ok", "text\n", 20, "2001-09-09T01:46:42Z")
    assert (too_long.state, too_long.stdout, too_long.truncated) == ("ok", "abc", True)
    assert (missing.state, missing.exit_code, missing.stderr) == ("failed", 127, "not found")
    assert never_started.state == "not_run"


@pytest.mark.parametrize(("word", "generation"), [("legacy", "legacy"), ("-", None)])
def test_the_first_frame_gives_midonets_generation(word, generation):
    assert on_host.read(stream_of((f"hello 1 1000000000.5 {word}", "")), NONCE).generation == generation


def test_an_empty_stream_leaves_all_commands_not_run():
    assert all(output.state == "not_run" for output in on_host.read(b"", NONCE).outputs)


@pytest.fixture
def patient_script(monkeypatch):
    """Limit the collector to the commands that these tests need, with timeouts long enough for a busy machine."""
    wanted = ("underlay.ip_link", "underlay.system", "underlay.resources", "agent.processes")
    commands = [patient(command) for command in DECLARED if command.id in wanted]
    monkeypatch.setattr(on_host, "commands", lambda: commands)
    monkeypatch.setattr(on_host, "script", lambda nonce, timeout_s, key: compile_script(commands, nonce, timeout_s, token_key=key))


def test_only_the_wanted_facts_are_gathered_from_this_machine(patient_script):
    facts = on_host.facts(["links", "host"], PATIENCE_S)
    assert set(facts) == {"about", "host", "links"}
    assert any(link["name"] == "lo" for link in facts["links"])


def test_a_process_with_a_password_in_its_arguments_is_still_recognised(patient_script, tmp_path, monkeypatch):
    """All output passes through a sed script, which removes secrets and leaves the rest unchanged."""
    ps = tmp_path / "ps"
    ps.write_text("#!/bin/sh\necho ' 4711 1 01:02:03 java -Dpassword=tweety -cp midolman.jar org.midonet.midolman.Midolman'\n")
    ps.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:/usr/bin:/bin")
    facts = on_host.facts(["agent", "processes"], PATIENCE_S)
    assert facts["processes"] == [{"program": "agent", "pid": 4711, "parent_pid": 1, "age_s": 3723, "state": "normal", "entered_by": None}]
    assert facts["agent"]["running"] is True


def test_the_precompiled_script_is_the_one_that_the_controller_would_send():
    """Only the first line differs, which sets the nonce, the keys and the deadline."""
    commands = select(DECLARED, ("compute", "gateway", "zookeeper", "cassandra", "api"))
    sent = compile_script(commands, NONCE, 30.0, {}, token_key="cd" * 32)
    precompiled = on_host.script(NONCE, 30.0, "cd" * 32)
    assert precompiled.split("\n", 1)[1] == sent.split("\n", 1)[1]


def test_gathered_facts_are_redacted_by_the_same_rules_as_a_record():
    declared = {command.id: command for command in DECLARED}
    for command in on_host.commands():
        for field in ("redact", "scrub", "settings", "arguments"):
            assert getattr(command, field) == getattr(declared[command.id], field), (command.id, field)
