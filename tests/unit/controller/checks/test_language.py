"""Test the check language: what is rejected on loading, and how null behaves in evaluation."""

from __future__ import annotations

import textwrap
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.errors import ExpressionError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.expression import (
    Frame,
    Scope,
    compile_condition,
    compile_value,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.schema import ValueShape
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.template import compile_template
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.waivers import load_waivers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Evidence, Subject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import FileError

NUMBER = {"type": ["number", "null"]}
TEXT = {"type": ["string", "null"]}
YES_NO = {"type": ["boolean", "null"]}
LINK = {
    "type": "object",
    "properties": {
        "name": TEXT,
        "up": YES_NO,
        "mtu": NUMBER,
        "state": {"type": ["string", "null"], "enum": ["up", "down", None]},
        "flags": {"type": ["array", "null"], "items": {"type": "string", "enum": ["UP", "LOWER_UP"]}},
        "peers": {"type": "array", "items": {"type": "object", "properties": {"alive": YES_NO, "weight": NUMBER}}},
        "delta": {"type": ["object", "null"], "properties": {"errors": NUMBER}},
    },
}
LINKS = {"type": "array", "items": LINK}
HOST = {
    "type": "object",
    "properties": {"name": {"type": "string"}, "groups": {"type": "array", "items": {"type": "string"}}, "generation": TEXT},
}
FLEET = {
    "type": "object",
    "properties": {
        "total": NUMBER,
        "pairs": {
            "type": ["array", "null"],
            "items": {"type": "object", "properties": {"host": TEXT, "peer": TEXT, "lost": NUMBER, "reason": TEXT}},
        },
    },
}
CLOCK = {"type": "object", "properties": {"offset": NUMBER}}
SCHEMAS = {"facts": {"type": "object", "properties": {"host": HOST, "links": LINKS, "clock": CLOCK}}, "fleet": FLEET}
SCOPE = Scope({name: shape for name in LINK["properties"] if (shape := ValueShape(LINK).field(name))}, {"least": 1450, "word": "x"})


def value_of(text: str, **values: Any) -> Any:
    """Compile an expression about a link, and evaluate it with these fields."""
    return compile_value(text, SCOPE).run(Frame(values, {}))


@pytest.mark.parametrize(
    ("expression", "values", "expected"),
    [
        ("mtu < 1500", {"mtu": 1400}, True),
        ("mtu < 1500", {"mtu": None}, None),
        ("1400 < mtu <= 1500", {"mtu": 1500}, True),
        ("mtu < limit('least')", {"mtu": 1400}, True),
        ("mtu + 50 - 2 * 25 == 1500", {"mtu": 1500}, True),
        ("mtu / 0 > 1", {"mtu": 1500}, None),
        ("-mtu < 0", {"mtu": 3}, True),
        ("not up", {"up": None}, None),
        ("up and mtu > 1", {"up": False, "mtu": None}, False),
        ("up and mtu > 1", {"up": None, "mtu": 0}, False),
        ("up and mtu > 1", {"up": None, "mtu": 5}, None),
        ("up or mtu > 1", {"up": None, "mtu": 5}, True),
        ("up or mtu > 1", {"up": None, "mtu": 0}, None),
        ("state in ['down']", {"state": "down"}, True),
        ("state not in ['down']", {"state": None}, None),
        ("flags == ['UP']", {"flags": ["UP"]}, True),
        ("'UP' in flags", {"flags": ["UP"]}, True),
        ("'UP' in flags", {"flags": None}, None),
        ("known(mtu)", {"mtu": None}, False),
        ("known(delta) and delta.errors > 0", {"delta": None}, False),
        ("delta.errors > 0", {"delta": None}, None),
        ("delta.errors > 0", {"delta": {"errors": 2}}, True),
        ("len(flags) == 0", {"flags": []}, True),
        ("abs(mtu) + min(mtu, 5) + max(mtu, 5) == 3 + -3 + 5", {"mtu": -3}, True),
        ("startswith(name, 'tap')", {"name": "tap1"}, True),
        ("startswith(name, 'tap')", {"name": None}, None),
        ("any(peer.alive for peer in peers)", {"peers": [{"alive": None}, {"alive": True}]}, True),
        ("any(peer.alive for peer in peers)", {"peers": [{"alive": None}, {"alive": False}]}, None),
        ("all(peer.alive for peer in peers)", {"peers": [{"alive": True}, {"alive": None}]}, None),
        ("all(peer.alive for peer in peers if peer.weight > 1)", {"peers": [{"alive": False, "weight": 1}]}, True),
        ("count(peer.alive for peer in peers) == 1", {"peers": [{"alive": True}, {"alive": False}]}, True),
        ("count(peer.alive for peer in peers) == 1", {"peers": [{"alive": True}, {"alive": None}]}, None),
        ("any(peer.alive for peer in peers)", {"peers": None}, None),
        ("('a' if up else 'b') == 'a'", {"up": True}, True),
    ],
)
def test_an_expression_is_null_only_if_a_missing_value_could_change_it(expression: str, values: dict[str, Any], expected: Any) -> None:
    assert value_of(expression, **values) is expected


@pytest.mark.parametrize(
    ("condition", "message", "column"),
    [
        ("mtuu < 1500", 'no field "mtuu" (did you mean "mtu"?)', 1),
        ("up and delta.eror > 0", 'no field "eror" in delta', 14),
        ("delta.errors.more > 0", 'no field "more" in delta.errors', 14),
        ("state == 'donw'", '"donw" is never a value of this field (did you mean "down"?)', 10),
        ("state in ['up', 'gone']", '"gone" is never a value', 10),
        ("'PU' in flags", '"PU" is never a value', 1),
        ("mtu == '1500'", "a number is compared with text", 8),
        ("mtu < 'x'", "'x' is text, not a number", 7),
        ("name + 1 > 2", "name is text, not a number", 1),
        ("mtu", "is a number, not a condition", 1),
        ("not mtu", "mtu is a number, not true or false", 5),
        ("up and mtu", "mtu is a number, not true or false", 8),
        ("mtu in 5", "5 is a number, not a list", 8),
        ("mtu < limit('lest')", 'no threshold "lest" (did you mean "least"?)', 13),
        ("mtu < limit(name)", "limit takes the name of a threshold in quotes", 13),
        ("mtu == None", "None is not part of the check language", 8),
        ("len(mtu) > 1", "mtu is a number, not a list or text", 5),
        ("known(1)", "takes a field", 7),
        ("exec('x')", 'no function "exec"', 1),
        ("abs(mtu, 1) > 1", "abs takes 1 argument", 1),
        ("name.__class__", 'no field "__class__" in name', 6),
        ("(lambda: 1)()", "only plain function calls", 1),
        ("[x for x in peers]", "ListComp is not part of the check language", 1),
        ("any(peers)", "takes: condition for name in list", 1),
        ("any(p.alive for p in flags)", "no field", 7),
        ("any(p.alive for p in mtu)", "mtu is not a list of fields", 22),
        ("mtu is 3", "Is is not part of the check language", 8),
        ("mtu ** 2 > 1", "Pow is not part of the check language", 1),
        ("f'{mtu}' == 'x'", "JoinedStr is not part of the check language", 1),
        ("mtu <", "cannot be read", None),
        pytest.param("(" * 5000 + "up" + ")" * 5000, "cannot be read", None, id="deeply nested"),
        ("up\x00", "cannot be read", None),
    ],
)
def test_a_wrong_condition_is_refused_in_one_line_with_its_column(condition: str, message: str, column: int | None) -> None:
    with pytest.raises(ExpressionError) as caught:
        compile_condition(condition, SCOPE)
    assert message in str(caught.value)
    assert "\n" not in str(caught.value)
    if column is not None:
        assert caught.value.column == column


@pytest.mark.parametrize(
    ("template", "values", "expected"),
    [
        ("{name} has {mtu}", {"name": "eth0", "mtu": 1500}, "eth0 has 1500"),
        ("{mtu / 3:.2f} {{x}}", {"mtu": 1}, "0.33 {x}"),
        ("{mtu:.0%}", {"mtu": 0.5}, "50%"),
        ("{mtu:.0%} {flags} {up}", {"mtu": None, "flags": [], "up": True}, "unknown none yes"),
        ("{flags}", {"flags": ["UP", "LOWER_UP"]}, "UP, LOWER_UP"),
        ("{name:4}", {"name": "a\x1bb"}, "a\ufffdb "),
        ("{name}", {"name": "a\x1b[2Jb\nc"}, "a\ufffd[2Jb\ufffdc"),
    ],
)
def test_a_message_shows_values_in_words_and_without_control_characters(template: str, values: dict[str, Any], expected: str) -> None:
    assert compile_template(template, SCOPE).render(Frame(values, {})) == expected


@pytest.mark.parametrize("template", ["{nmae}", "{name", "{}", "{name!r}", "{name:.2f}", "{mtu:q}"])
def test_a_message_with_an_unknown_field_or_a_wrong_format_is_refused(template: str) -> None:
    with pytest.raises(ExpressionError):
        compile_template(template, SCOPE)


# --- files

CHECK = """
checks:
  - id: site.link.mtu
    asserts: Links are wide.
    layer: underlay
    subjects: facts.links
    subject: {kind: link, name: name}
    fails_when: mtu < 1500
    message: "{name} has MTU {mtu}"
    remedy: "ip link set {name} mtu 1500"
"""


def check_with(*lines: str) -> str:
    """Return CHECK, which fails for an MTU below 1500, with these additional lines."""
    return CHECK + "".join(f"    {line}\n" for line in lines)


def load(tmp_path: Path, text: str) -> list[checks.Check]:
    """Write the text to a file, and load its checks against the small schemas above."""
    path = tmp_path / "checks.yml"
    path.write_text(textwrap.dedent(text))
    return checks.load_checks([path], SCHEMAS)


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        (
            "fails_when: mtu <",
            "fails_when: mtuu <",
            'site.link.mtu: fails_when: no field "mtuu" (did you mean "mtu"?), column 1 of: mtuu < 1500',
        ),
        ("fails_when", "fail_when", 'unknown key "fail_when" (did you mean "fails_when"?)'),
        ("subjects: facts.links", "subjects: facts.lnks", 'subjects: no field "lnks" in facts (did you mean "links"?)'),
        ("subjects: facts.links", "subjects: facts.clock.offset", "neither a list of objects nor an object"),
        ("name: name}", "name: nmae}", 'subject.name: no field "nmae"'),
        ("{name} has", "{nmae} has", 'message: no field "nmae"'),
        ('remedy: "', 'remedy: "{x} ', 'remedy: no field "x"'),
        (
            "layer: underlay",
            "layer: undrelay",
            '"undrelay" is not one of underlay, overlay, simulation, topology (did you mean "underlay"?)',
        ),
        ("    message:", "    massage:", 'unknown key "massage" (did you mean "message"?)'),
        ("    fails_when: mtu < 1500\n", "", "fails_when: is missing"),
        ("fails_when: mtu < 1500", "fails_when: mtu < limit('x')", 'no threshold "x"'),
        ("fails_when: mtu < 1500", "fails_when: [1]", "is a list, not text"),
        ("id: site.link.mtu", "id: Site Link", "does not look like words of small letters"),
        ("layer: underlay", "layer: underlay\n    skip_when: up", "must be used with skip_reason"),
        ("layer: underlay", "layer: underlay\n    layer: overlay", '"layer" is given twice'),
        ('message: "{name}', "message: {warn: x}\n    asserts: '", "invalid YAML"),
        ("checks:", "cheks:", 'has no list "checks"'),
        ("checks:", "limits: {x: {}}\nchecks:", "limits.x"),
        ("checks:", "others: 1\nchecks:", 'unknown key "others"'),
        ("{kind: link", "{knd: link", 'unknown key "knd"'),
        ("  - id: site.link.mtu", "  - plain\n  - id: site.link.mtu", "check 1: is text, not a mapping"),
    ],
)
def test_a_mistake_in_a_check_is_reported_in_one_line_with_its_file(tmp_path: Path, old: str, new: str, message: str) -> None:
    assert old in CHECK
    with pytest.raises(checks.CheckError) as caught:
        load(tmp_path, CHECK.replace(old, new, 1))
    assert message in str(caught.value)
    assert str(tmp_path / "checks.yml") in str(caught.value)
    assert "\n" not in str(caught.value)


@pytest.mark.parametrize(
    "content",
    [
        b"\xff\xfe\x00",
        b"",
        b"[]",
        b"checks: 2026-02-31",
        b"checks: {}",
        b"- a\n b: c",
        b"{" * 3000,
        b"? [a]\n: b\n",
        b"!!python/object:os.system {}",
    ],
)
def test_a_file_that_is_no_list_of_checks_is_refused_in_one_line(tmp_path: Path, content: bytes) -> None:
    path = tmp_path / "checks.yml"
    path.write_bytes(content)
    with pytest.raises(checks.CheckError) as caught:
        checks.load_checks([path], SCHEMAS)
    assert "\n" not in str(caught.value)


def test_a_missing_file_is_refused(tmp_path: Path) -> None:
    with pytest.raises(checks.CheckError, match="cannot be read: No such file"):
        checks.load_checks([tmp_path / "none.yml"], SCHEMAS)


def test_two_checks_with_the_same_id_are_refused(tmp_path: Path) -> None:
    same_check_twice = CHECK + CHECK.removeprefix("\nchecks:\n")
    with pytest.raises(checks.CheckError, match=r"site\.link\.mtu: this id is already used by"):
        load(tmp_path, same_check_twice)


@pytest.mark.parametrize(
    ("proof", "message"),
    [
        ('{line: "({name}"}', "site.link.mtu: report.proof.line: invalid regular expression: missing )"),
        ("{module: 'x; reboot'}", 'site.link.mtu: report.proof.module: "x; reboot" does not look like'),
    ],
)
def test_a_wrong_proof_is_refused(proof: str, message: str, tmp_path: Path) -> None:
    with pytest.raises(checks.CheckError) as caught:
        load(tmp_path, check_with(f"report: {{proof: {proof}}}"))
    assert message in str(caught.value)


# --- evaluation


def host(name: str = "c1", links: Any = (), **more: Any) -> dict[str, Any]:
    """Return the facts of a compute host with these links."""
    about = {"links": {"state": "known", "reason": "", "evidence": ["underlay.ip_link"]}, **more.pop("about", {})}
    return {"host": {"name": name, "groups": ["compute"], "generation": "v5"}, "links": links, "about": about, **more}


def link(**values: Any) -> dict[str, Any]:
    """Return the facts of a link. By default it passes CHECK."""
    return {"name": "eth0", "up": True, "mtu": 1500, **values}


def evaluate(tmp_path: Path, text: str, *hosts: Any, **options: Any) -> list[Any]:
    """Load the checks in the text, and return their findings: the worst first."""
    return checks.evaluate(load(tmp_path, text), hosts, options.pop("fleet", {}), **options)


def test_each_subject_gets_a_finding_of_its_own(tmp_path: Path) -> None:
    findings = evaluate(tmp_path, CHECK, host(links=[link(), link(name="eth1", mtu=1400), link(name="eth2", mtu=None)]))
    results = sorted((finding.subject.name, finding.status) for finding in findings)
    assert results == [("eth0", "pass"), ("eth1", "fail"), ("eth2", "unknown")]


def test_the_message_of_a_pass_is_what_the_check_asserts(tmp_path: Path) -> None:
    [finding] = evaluate(tmp_path, CHECK, host(links=[link()]))
    assert finding.message == "Links are wide."


def test_a_failure_has_a_message_a_fix_its_values_and_its_evidence(tmp_path: Path) -> None:
    [finding] = evaluate(tmp_path, CHECK, host(links=[link(name="eth1", mtu=1400)]))
    assert finding.message == "eth1 has MTU 1400"
    assert finding.remedy == "ip link set eth1 mtu 1500"
    assert finding.values == {"mtu": 1400, "name": "eth1"}
    assert finding.evidence == (Evidence("c1", "underlay.ip_link"),)


def test_a_missing_value_is_blamed_on_the_command_that_should_give_it(tmp_path: Path) -> None:
    [finding] = evaluate(tmp_path, CHECK, host(links=[link(mtu=None)]))
    assert finding.reason == "underlay.ip_link did not give a necessary value"
    assert finding.values == {"mtu": None}


def test_if_the_subjects_could_not_be_read_the_check_is_unknown_for_the_same_reason(tmp_path: Path) -> None:
    about = {"links": {"state": "unknown", "reason": "ip was not found", "evidence": []}}
    (finding,) = evaluate(tmp_path, CHECK, host(links=None, about=about))
    assert (finding.status, finding.reason, finding.subject) == ("unknown", "ip was not found", Subject("link", "c1"))


def test_if_the_subjects_do_not_apply_to_the_host_the_check_is_skipped(tmp_path: Path) -> None:
    about = {"links": {"state": "not_applicable", "reason": "not a router", "evidence": []}}
    (finding,) = evaluate(tmp_path, CHECK, host(links=None, about=about))
    assert (finding.status, finding.reason) == ("skipped", "not a router")


def test_a_check_without_subjects_is_skipped(tmp_path: Path) -> None:
    (finding,) = evaluate(tmp_path, CHECK, host(links=[]))
    assert (finding.status, finding.reason) == ("skipped", "there is nothing to check")


def test_a_check_for_another_group_has_no_finding(tmp_path: Path) -> None:
    assert evaluate(tmp_path, check_with("groups: [api]"), host(links=[link()])) == []


def test_a_check_for_another_generation_is_skipped(tmp_path: Path) -> None:
    [finding] = evaluate(tmp_path, check_with("generations: [legacy]"), host(links=[link()]))
    assert (finding.status, finding.reason) == ("skipped", "does not apply to generation v5")


def test_a_check_for_one_generation_is_unknown_on_a_host_of_unknown_generation(tmp_path: Path) -> None:
    facts = host(links=[link()])
    facts["host"]["generation"] = None
    [finding] = evaluate(tmp_path, check_with("generations: [legacy]"), facts)
    assert finding.status == "unknown"


@pytest.mark.parametrize(("up", "statuses"), [(False, ["pass"]), (None, ["unknown", "pass"])])
def test_where_drops_a_subject_only_if_it_is_known_to_be_false(up: bool | None, statuses: list[str], tmp_path: Path) -> None:
    """The second link always passes. The first is dropped if it is down, and unknown if its state is."""
    findings = evaluate(tmp_path, check_with("where: up"), host(links=[link(up=up), link(up=True)]))
    assert [finding.status for finding in findings] == statuses


@pytest.mark.parametrize(
    ("delta", "mtu", "status"), [(None, 1500, "unknown"), (None, 1400, "warn"), ({"errors": 0}, 1500, "pass")], ids=str
)
def test_an_undecided_fails_when_prevents_a_pass_but_not_a_warning(delta: dict | None, mtu: int, status: str, tmp_path: Path) -> None:
    check = CHECK.replace("fails_when: mtu < 1500", "fails_when: delta.errors > 5\n    warns_when: mtu < 1500")
    [finding] = evaluate(tmp_path, check, host(links=[link(delta=delta, mtu=mtu)]))
    assert finding.status == status


def test_skip_when_skips_a_subject_with_its_reason(tmp_path: Path) -> None:
    check = check_with("skip_when: not up", "skip_reason: it is off")
    undecided, down, up = evaluate(tmp_path, check, host(links=[link(up=False), link(up=None), link(up=True)]))
    assert (down.status, down.reason) == ("skipped", "it is off")
    assert (undecided.status, up.status) == ("unknown", "pass")


def test_a_crash_on_one_subject_leaves_the_others_checked(tmp_path: Path) -> None:
    """The text in place of an MTU crashes the check. A number in place of a link, or of all links, is only unknown."""
    findings = evaluate(tmp_path, CHECK, host(links=[link(mtu="wide"), link(), 5]), host("c2", links=7))
    assert [finding.status for finding in findings] == ["error", "unknown", "unknown", "pass"]
    assert "the check crashed: TypeError" in findings[0].reason


CHECK_WITH_THRESHOLD = "limits: {site_mtu: 1500}\n" + CHECK.replace("mtu < 1500", "mtu < limit('site_mtu')")


def test_a_threshold_has_the_default_that_its_file_gives(tmp_path: Path) -> None:
    [finding] = evaluate(tmp_path, CHECK_WITH_THRESHOLD, host(links=[link(mtu=1400)]))
    assert finding.status == "fail"


def test_a_threshold_can_be_overridden_and_the_finding_records_it(tmp_path: Path) -> None:
    [finding] = evaluate(tmp_path, CHECK_WITH_THRESHOLD, host(links=[link(mtu=1400)]), thresholds={"site_mtu": 1300})
    assert finding.status == "pass"
    assert finding.values["limit.site_mtu"] == 1300


@pytest.mark.parametrize(("given", "expected"), [("0.5", 0.5), ("3", 3), (7, 7)])
def test_a_numeric_threshold_may_be_given_as_text(given: Any, expected: Any) -> None:
    """Ansible passes `-e a=3` as text. Variables that name no threshold are ignored."""
    assert checks.override_thresholds({"a": 1.5}, {"a": given, "other": "x"}) == {"a": expected}


@pytest.mark.parametrize(
    ("default", "given"),
    [(1.5, "wide"), (1.5, None), (1.5, True), (1.5, "nan"), (1.5, float("nan")), (True, "maybe"), ("x", 3), (["x"], "x")],
)
def test_a_threshold_of_another_type_is_refused(default: Any, given: Any) -> None:
    with pytest.raises(checks.CheckError, match="threshold a"):
        checks.override_thresholds({"a": default}, {"a": given})


FLEET_CHECK = """
checks:
  - id: site.pair.lost
    asserts: Pairs hear each other.
    layer: underlay
    subjects: fleet.pairs
    subject: {kind: pair}
    fails_when: lost > 0
    message: "{host} lost {lost} to {peer}"
"""


def test_a_fleet_check_cites_the_evidence_of_its_subject_s_host_and_the_shared_evidence(tmp_path: Path) -> None:
    about = {"state": "known", "reason": None, "evidence": ["underlay.ping"], "shared": [{"host": "api", "item": "x"}]}
    pairs = [{"host": "a", "peer": "b", "lost": 1, "reason": None}, {"host": "b", "peer": "a", "lost": None, "reason": "no ping"}]
    lossy, unmeasured = evaluate(tmp_path, FLEET_CHECK, fleet={"pairs": pairs, "about": {"pairs": about}})
    assert lossy.subject == Subject("pair", host="a", peer="b")
    assert lossy.evidence == (Evidence("a", "underlay.ping"), Evidence("api", "x"))
    assert (unmeasured.status, unmeasured.reason) == ("unknown", "no ping")


def test_a_fleet_check_is_skipped_if_its_fact_does_not_apply(tmp_path: Path) -> None:
    fleet = {"pairs": None, "about": {"pairs": {"state": "not_applicable", "reason": "one round"}}}
    [finding] = evaluate(tmp_path, FLEET_CHECK, fleet=fleet)
    assert (finding.status, finding.reason) == ("skipped", "one round")


def test_a_fleet_check_cannot_read_the_facts_of_a_host(tmp_path: Path) -> None:
    with pytest.raises(checks.CheckError, match='no field "facts"'):
        load(tmp_path, FLEET_CHECK.replace("lost > 0", "facts.clock.offset > 0"))


# --- waivers


@pytest.mark.parametrize(
    ("rule", "waived"),
    [
        ({"check": "site.*"}, True),
        ({"check": "site.link.mtu", "host": "c1"}, True),
        ({"check": "site.link.mtu", "host": "c2"}, False),
        ({"check": "site.link.mtu", "subject": "eth0"}, True),
        ({"check": "site.link.mtu", "subject": "c1:eth0"}, True),
        ({"check": "site.link.mtu", "subject": "eth1"}, False),
        ({"check": "other"}, False),
    ],
)
def test_a_waiver_covers_a_failure_if_check_host_and_subject_match(tmp_path: Path, rule: dict[str, str], waived: bool) -> None:
    [waiver] = load_waivers([{**rule, "reason": "old switch", "until": "2026-11-22"}])
    [failure] = evaluate(tmp_path, CHECK, host("c1", links=[link(name="eth0", mtu=1400)]))
    assert waiver.covers(failure) == waived


def test_a_waiver_does_not_cover_a_pass(tmp_path: Path) -> None:
    [waiver_of_everything] = load_waivers([{"check": "*", "reason": "x", "until": "2020-01-01"}])
    [passed] = evaluate(tmp_path, CHECK, host(links=[link()]))
    assert not waiver_of_everything.covers(passed)


@pytest.mark.parametrize(
    ("entry", "message"),
    [
        ({"check": "x", "until": "2026-01-01"}, '"reason" is missing'),
        ({"check": "x", "reason": "y", "until": "soon"}, "a day, YYYY-MM-DD"),
        ({"check": "x", "reason": "y", "until": "2026-02-31"}, "not a valid date"),
        ({"check": "x", "reason": "y", "until": "2026-01-01", "hosts": "z"}, 'unknown key "hosts" (did you mean "host"?)'),
        ("x", "is text, not a mapping"),
    ],
)
def test_a_wrong_waiver_is_refused_with_its_mistake(entry: Any, message: str) -> None:
    with pytest.raises(FileError) as caught:
        load_waivers([entry])
    assert message in str(caught.value)


@pytest.mark.parametrize(
    "field", ["any(any(b.alive for b in peers) for a in peers)", "up == (up == up == up) == up", "mtu:1000", "up or " * 400 + "up"], ids=len
)
def test_expressions_that_could_exhaust_time_or_memory_are_refused(field: str) -> None:
    with pytest.raises(ExpressionError, match=r"nested|below 100|longer than"):
        compile_template("{" + field + "}", SCOPE)


def test_text_cannot_be_multiplied() -> None:
    """That could exhaust the memory. The conditional hides the type until the expression is evaluated."""
    with pytest.raises(TypeError):
        value_of("(name if up else 1) * 9", name="x", up=True)


def test_an_unknown_field_is_looked_for_in_nested_objects_to_suggest_it(tmp_path: Path) -> None:
    """An entry of fleet.used_links keeps the host's own facts about the link under `interface`."""
    path = tmp_path / "own.yml"
    path.write_text(textwrap.dedent(CHECK).replace("facts.links", "fleet.used_links").replace("mtu < 1500", "not carrier"))
    with pytest.raises(checks.CheckError, match=r'no field "carrier" \(did you mean "interface.carrier"'):
        checks.load_checks([path])
