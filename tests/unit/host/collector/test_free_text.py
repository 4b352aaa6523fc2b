"""Logs and comments lose passwords that look like words, and keep what the diagnosis needs."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command, Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.scrub import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsers import _signatures, logs
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.last_words import remedy_for

TESTS = Path(__file__).parents[3]
FORMS = [line for line in Path(__file__).with_name("secret_forms.txt").read_text().splitlines() if not line.startswith("#")]


def scrubbed(text: str, item: str = "agent.log", other: str = "") -> str:
    outputs = [Output(item, stdout=text), Output("agent.other", stdout=other)]
    return Pseudonymiser(b"k").scrub_all(outputs, [Command(one.item, "agent", "", {}) for one in outputs], 30)[0].stdout


@pytest.mark.parametrize("secret", ["marmalade", "Winter2024"])
def test_a_word_is_removed_from_a_log_whatever_surrounds_it(secret: str) -> None:
    forms = [*FORMS, "Retrying with (mido, @)", "line 40: @: command not found"]
    assert [form for form in forms if secret in scrubbed(form.replace("@", secret, 1).replace("\\n", "\n"))] == []


@pytest.mark.parametrize(
    "form",
    [
        '-A INPUT -m comment --comment "root/@" -j DROP',
        '-A INPUT -m string --string "@" -j DROP',
        "    alias ilo @",
        "Desc\n192.0.2.9  4  5  0  0  0  0  0  never Idle (Admin)  0 md5 @",
        '{"description":"@","bgpStatus":"link\\n Description: @\\nHostname: marzipan"}',
    ],
)
def test_a_comment_loses_only_its_unknown_words(form: str) -> None:
    assert scrubbed(form.replace("@", "marmalade"), "underlay.any") == form.replace("@", "***")


def test_every_known_message_survives_in_a_sensitive_line() -> None:
    assert [phrase for phrase in _signatures.PHRASES if phrase not in scrubbed(f"login, {phrase}")] == []


def test_other_output_decides_what_is_a_name_and_what_a_secret() -> None:
    assert scrubbed("gandalf refused the login with window", other="gandalf\npassword = window") == "gandalf refused the login with ***"
    assert scrubbed("gandalf refused the login with window") == "*** refused the login with window"


@pytest.mark.parametrize(
    "path", sorted([*TESTS.glob("fixtures/logs/*.txt"), *TESTS.glob("recorded/*/*/mido*.log.*")]), ids=lambda p: p.name
)
def test_real_logs_mean_the_same(path: Path) -> None:
    def meaning(text: str) -> list[object]:
        records = logs.parse(text).data["records"]
        return [{**one, "message": remedy_for(one["message"]), "stack": remedy_for(str(one["stack"]))} for one in records]

    assert meaning(scrubbed(path.read_text())) == meaning(path.read_text())
