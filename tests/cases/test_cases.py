"""Small changes to the evidence of a recorded or generated fleet, each with its expected verdict. See README.md.

Cases that are still misdiagnosed are listed in known_wrong.yml. Once fixed, a case fails until it is removed from that list.
"""

from __future__ import annotations

import dataclasses
import fnmatch
import json
import os
import random
import re
import shutil
import signal
import subprocess
from functools import cache
from pathlib import Path
from typing import Any

import printed_commands
import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import sections
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import commands, text
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import CONFIRMATION_DIR, Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from real_records import extract_recording, real_records
from simulator import generate, inject, layout, nsdb_edits, simulate, write

from tests.support.clouds import cloud_cases, real_neutron, recorded_cloud
from tests.support.hosts.parser_cases import FUNCTIONS

HERE = Path(__file__).parent
ROOT = HERE.parents[1]
KNOWN_WRONG = yaml.safe_load((HERE / "known_wrong.yml").read_text("utf-8")) or {}
COMMANDS = commands.load_commands(sorted(ROOT.glob("roles/*/commands.yml")))
NAMES = [str(file.parent.relative_to(HERE)) for file in sorted(HERE.glob("*/*/case.json"))]


def _marked(name: str) -> Any:
    reason = KNOWN_WRONG.get(name)
    return pytest.param(name, marks=pytest.mark.xfail(reason=reason, strict=True, raises=AssertionError)) if reason else name


@pytest.mark.sweep
@pytest.mark.parametrize("name", [_marked(name) for name in NAMES])
def test_case(name: str, tmp_path: Path, fleets: Fleets) -> None:
    directory = HERE / name
    case = json.loads((directory / "case.json").read_text("utf-8"))
    if case["base"] == "parser":
        wrong = _parsed(directory, case)
    elif case["base"] == "shell":
        wrong = _run_in_shell(directory, case, tmp_path)
    elif "trace" in case:
        wrong = _trace_mismatches(case)
    elif case["base"] == "cloud":
        wrong = _differences(case["expect"], Analysis(cloud_cases.write_record(case, tmp_path)).save_diagnosis())
    else:
        wrong = _diagnosed(directory, case, tmp_path, fleets)
    assert not wrong, "\n".join([case["about"], *wrong])


def test_known_wrong_names_cases() -> None:
    assert set(KNOWN_WRONG) <= set(NAMES)


# ---- one fleet


class Fleets:
    """A cache of the base records that cases start from."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory

    @cache  # noqa: B019, one object per session
    def get(self, base: str, generation: str) -> tuple[Path, list[str]]:
        """Return the path of a base record, and its faulty hosts."""
        path, roots = self.directory / f"{base}-{generation}", []
        if base == "healthy":
            extract_recording(HERE / "healthy-fleet.tar.xz", path)
        elif base in real_records():
            path = real_records()[base].unpack(path)
        else:
            roots = _generate(path, base, generation)
        return path, roots


@pytest.fixture(scope="session")
def fleets(tmp_path_factory: pytest.TempPathFactory) -> Fleets:
    return Fleets(tmp_path_factory.mktemp("fleets"))


def _generate(path: Path, fault: str, generation: str) -> list[str]:
    """Write the record of the smallest fleet that can have this fault."""
    for hosts in (8, 14, 30):
        try:
            made, expected = generate.fleet(hosts, generation, 1, (fault,))
        except inject.TooSmall:
            continue
        write.write(made, path)
        return sorted(root.partition("@")[2] for root in expected.roots)
    raise LookupError(f"no fleet is large enough for {fault}")


def _simulate(path: Path, changes: list[dict[str, Any]]) -> None:
    """Write the record of a plain fleet of 14 hosts, after these changes to its model."""
    fleet = layout.build(14, "v5", 1)
    rng = random.Random(1)
    for change in changes:
        inject.apply(fleet, change, fleet.hosts, rng)
    write.write(simulate.fleet_state(fleet), path)


def write_record(directory: Path, case: dict[str, Any], record: Path, fleets: Fleets) -> list[str]:
    """Write the record of a case, and return the hosts that are at fault in its base."""
    roots: list[str] = []
    if case["base"] == "generated":
        _simulate(record, case["simulator"])
    else:
        base, roots = fleets.get(case.get("record", case["base"]), case.get("generation", "v5"))
        shutil.copytree(base, record)
    for host in case.get("not_in_inventory", ()):
        _remove_host(record, host)
    nova_states = _with_deleted_vms(case.get("nova", {}), record)
    for number in range(1, case.get("looks", 0) + 1):
        _add_confirmation(record, number, nova_states)
    for number, snapshot in enumerate([Record.open(record), *Record.open(record).confirmation_rounds()]):
        edits = [edit for edit in case.get("edits", ()) if number in edit.get("readings", [number])]
        edited_hosts = _apply_edits(snapshot, edits, roots, directory)
        if case["base"] != "recorded":  # real records are masked already
            for host in edited_hosts:
                _redact(snapshot.path, host)
        for host in set(case.get("down", ())).intersection(snapshot.hosts()):
            _make_unreachable(snapshot, host)
    _set_options(Record.open(record), case)
    return roots


def _remove_host(record: Path, host: str) -> None:
    shutil.rmtree(record / "hosts" / host)
    manifest = json.loads((record / "manifest.json").read_text("utf-8"))
    del manifest["hosts"][host]
    (record / "manifest.json").write_text(json.dumps(manifest), "utf-8")


def _with_deleted_vms(states: dict[str, Any], record: Path) -> dict[str, Any]:
    """Add the VMs that a case leaves out of Nova's answers as deleted, as a run does if it has an administrator's credentials."""
    is_administrator = any(state.get("host") for state in states.values())
    if not is_administrator:
        return states
    vm_ids = {port.server for port in Analysis.open(record).topology.ports.values() if port.server}
    return {vm_id: {"status": "DELETED"} for vm_id in sorted(vm_ids)} | states


def _add_confirmation(record: Path, number: int, nova_states: dict[str, Any]) -> None:
    """Add a confirmation round in which every host repeats its first output."""
    manifest = Record.open(record).manifest
    lookup = {**manifest.get("lookup", {}), "states": nova_states}
    confirmation = Record.create(record / CONFIRMATION_DIR / str(number), {"hosts": manifest["hosts"], "lookup": lookup})
    shutil.copytree(record / "hosts", confirmation.path / "hosts", dirs_exist_ok=True)


def _apply_edits(record: Record, edits: list[dict[str, Any]], roots: list[str], directory: Path) -> set[str]:
    """Apply the edits, and return the hosts that they changed."""
    aliases = {"ROOT": roots[:1], "ALL": record.hosts()}
    edited_hosts = set()
    for edit in edits:
        for host in aliases[edit["hosts"]] if isinstance(edit["hosts"], str) else edit["hosts"]:
            _edit(record.path, host, edit, directory)
            edited_hosts.add(host)
    return edited_hosts


def _make_unreachable(record: Record, host: str) -> None:
    shutil.rmtree(record.path / "hosts" / host)
    record.write_host_output(host, record.planned(host).groups, 1, "not_reached", "ssh: connect to host: Connection timed out", ())


def _set_options(record: Record, case: dict[str, Any]) -> None:
    if "vars" in case:
        record.update_manifest({"maintenance": case["vars"]["midonet_maintenance"].split(",")})
    if "waivers" in case:
        record.update_manifest({"waivers": case["waivers"]})
    if "disabled_in_nova" in case:
        record.update_manifest({"nova": {"disabled": case["disabled_in_nova"]}})


def _diagnosed(directory: Path, case: dict[str, Any], here: Path, fleets: Fleets) -> list[str]:
    if "earlier" in case:
        earlier = here / "2027-01-01T00-00-00"
        write_record(directory, {**case, "edits": case["earlier"]}, earlier, fleets)
        Analysis.open(earlier).save_diagnosis()
    record = here / "2027-01-01T01-00-00"
    roots = write_record(directory, case, record, fleets)
    told = Analysis.open(record).save_diagnosis()
    return _differences(json.loads(json.dumps(case["expect"]).replace("ROOT", roots[0] if roots else "")), told)


def _edit(record: Path, host: str, edit: dict[str, Any], directory: Path) -> None:
    """Edit a command's recorded output on one host."""
    file = record / "hosts" / host / f"{edit['item'].split('.')[0]}.evidence"
    before = text.load(file.read_text("utf-8", "surrogateescape")).outputs
    rounds = edit.get("rounds", (1, 2))
    after = [_edited(one, edit, directory) if one.command_id == edit["item"] and one.round in rounds else one for one in before]
    if list(before) == after:
        raise LookupError(f"{host}: nothing changed in {edit['item']}")
    file.write_text(text.append("", after, host), "utf-8", "surrogateescape")


def _redact(record: Path, host: str) -> None:
    """Redact all of a host's output, one round at a time, as a run does."""
    files = sorted((record / "hosts" / host).glob("*.evidence"))
    outputs = [output for file in files for output in text.load(file.read_text("utf-8", "surrogateescape")).outputs]
    clean: list[Output] = []
    for round_number in sorted({output.round for output in outputs}):
        of_round = [output for output in outputs if output.round == round_number]
        clean += Pseudonymiser(b"key").scrub_all(of_round, COMMANDS, 60)
    for file in files:
        of_role = [output for output in clean if output.command_id.split(".")[0] == file.stem]
        file.write_text(text.append("", of_role, host), "utf-8", "surrogateescape")


def _edited(output: Output, edit: dict[str, Any], directory: Path) -> Output:
    if edit.get("refused"):
        return dataclasses.replace(output, state="failed", exit_code=1, stdout="", stderr="bash: connect: Connection refused\n")
    said = output.stdout
    if "file" in edit:
        said = (said if edit.get("how") == "append" else "") + (directory / edit["file"]).read_text("utf-8")
    for old, new in edit.get("replace", ()):
        said = said.replace(old, new)
    for pattern, new in edit.get("regex", ()):
        said = re.sub(pattern, new, said, flags=re.MULTILINE)
    if "nodes" in edit:
        said = nsdb_edits.edited(said, edit["nodes"])
    return dataclasses.replace(
        output,
        stdout=said,
        stderr=edit.get("stderr", output.stderr),
        exit_code=edit.get("rc", output.exit_code),
        state=edit.get("state", output.state),
    )


def _differences(expect: dict[str, Any], told: dict[str, Any]) -> list[str]:
    causes = {f"{one['check']}@{one['subject']['host']}" for cause in told["causes"] for one in cause["findings"]}
    warnings = {f"{one['check']}@{host}" for one in told["warnings"] for host in one["hosts"] or [""]}
    unexplained = {f"{one['check']}@{host}" for one in told["unexplained"] for host in one["hosts"]}
    said = json.dumps([told["causes"], told["warnings"], told["unexplained"]], ensure_ascii=False)
    wrong = [f"the tool failed: {one}" for one in told["tool_errors"]] + printed_commands.flaws(told)
    if "warnings" in expect:
        expect = {"unexplained": [], **expect}
    if "code" in expect and told["verdict"]["exceeded"] != bool(expect["code"]):
        wrong.append(f"the exit code is not {expect['code']}")
    for name, found in (("causes", causes), ("warnings", warnings), ("unexplained", unexplained)):
        if name in expect and not _matches_patterns(found, expect[name]):
            wrong.append(f"{name}: {sorted(found) or 'none'}, not {expect[name] or 'none'}")
    if len(told["causes"]) > expect.get("most_causes", 99):
        wrong.append(f"{len(told['causes'])} causes, not {expect['most_causes']}")
    wrong += _wrong_harm(expect, told) + _wrong_summary(expect, told) + _wrong_words(expect, said)
    wrong += _wrong_doubt(expect, told, causes)
    return wrong + ([said[:4000]] if wrong else [])


def _wrong_doubt(expect: dict[str, Any], told: dict[str, Any], causes: set[str]) -> list[str]:
    seen = {function["name"] for function in told["functions"] if function["state"] == "seen_working"}
    wrong = [f"{name} is seen working" for name in expect.get("not_seen", ()) if name in seen]
    wrong += [f"{name} is not seen working" for name in expect.get("seen", ()) if name not in seen]
    if "incomplete_or" in expect and not _matches_patterns(causes, expect["incomplete_or"]):
        verdict = told["verdict"]
        if causes or verdict["outcome"] != "incomplete" or "midonet.diagnostics.connectivity" not in json.dumps(verdict):
            wrong.append(f"neither {expect['incomplete_or']} nor a referral to connectivity: {sorted(causes)}, {verdict}")
    return wrong


def _wrong_harm(expect: dict[str, Any], told: dict[str, Any]) -> list[str]:
    wrong = []
    broken = {function["name"] for function in told["functions"] if function["state"] == "broken"}
    if "broken" in expect and broken != set(expect["broken"]):
        wrong.append(f"broken: {sorted(broken) or 'none'}, not {expect['broken'] or 'none'}")
    if not broken.issuperset(expect.get("lost", ())):
        wrong.append(f"broken: {sorted(broken) or 'none'}, not at least {expect['lost']}")
    impacts = [cause["impact"] for cause in told["causes"]]
    ports = {vm["port"] for impact in impacts for vm in impact["vms"]} | {port for impact in impacts for port in impact["more_ports"]}
    if len(ports) != expect.get("affected", len(ports)):
        wrong.append(f"{len(ports)} ports are affected, not {expect['affected']}")
    short_ids = sorted(port[:8] for port in ports)
    if short_ids != sorted(expect.get("affected_ports", short_ids)):
        wrong.append(f"affected: {short_ids}, not {expect['affected_ports']}")
    return wrong


def _wrong_summary(expect: dict[str, Any], told: dict[str, Any]) -> list[str]:
    actual = {"outcome": told["verdict"]["outcome"], "vms": told["vms"]}
    wrong = [f"{name}: {value}, not {expect[name]}" for name, value in actual.items() if expect.get(name, value) != value]
    first = [f"{root['check']}@{root['subject']['host']}" for cause in told["causes"][:1] for root in cause["findings"]]
    if "first" in expect and not fnmatch.filter(first, expect["first"]):
        wrong.append(f"the first cause is {first}, not {expect['first']}")
    fixes = " ".join(entry["remedy"] for entry in (*told["causes"], *told["warnings"]))
    return wrong + [f"a fix says {words!r}" for words in expect.get("no_fix_says", ()) if words in fixes]


def _wrong_words(expect: dict[str, Any], said: str) -> list[str]:
    wrong = [f"nobody says {word!r}" for word in expect.get("says", ()) if word not in said]
    wrong += [f"somebody says {word!r}" for word in expect.get("never_says", ()) if word in said]
    if "says_any" in expect and not any(word.lower() in said.lower() for word in expect["says_any"]):
        wrong.append(f"nobody says any of {expect['says_any']}")
    return wrong


def _trace_mismatches(case: dict[str, Any]) -> list[str]:
    """Run the case's trace through the virtual topology, and return the mismatches with its expectations."""
    asked = case["trace"]
    topology = recorded_cloud.from_outputs(cloud_cases.snapshot(cloud_cases.listings(case)))
    answer = real_neutron.ask(topology, asked["from"], asked["to"], asked["service"])
    said = f"{answer.summary}. {answer.round_trip.explanation.fix if answer.round_trip.explanation else ''}"
    wrong = [*_wrong_words(case["expect"], said), *printed_commands.nested_brackets(said)]
    return wrong + ([said] if wrong else [])


def _matches_patterns(found: set[str], wanted: list[Any]) -> bool:
    """Return whether every pattern matches a found name, and every found name matches a pattern.

    An entry of `wanted` may be a list of alternative patterns.
    """
    choices = [one if isinstance(one, list) else [one] for one in wanted]

    def fits(one: str, patterns: list[str]) -> bool:
        return any(fnmatch.fnmatchcase(one, pattern) for pattern in patterns)

    return all(any(fits(one, some) for one in found) for some in choices) and all(any(fits(one, some) for some in choices) for one in found)


# ---- one parser, one function of the collector


def _parsed(directory: Path, case: dict[str, Any]) -> list[str]:
    module, _dot, function = case["parser"].rpartition(".")
    parse = FUNCTIONS[module, function]
    data = json.loads(json.dumps(parse((directory / case["file"]).read_text("utf-8")).data, default=vars))
    found = {path: _at(data, path) for path in case["expect"]}
    return [f"{path}: {found[path]!r}, not {wanted!r}" for path, wanted in case["expect"].items() if found[path] != wanted]


def _at(data: Any, path: str) -> Any:
    try:
        for part in path.split("/"):
            data = data[int(part)] if isinstance(data, list) else data[part]
    except (KeyError, IndexError, TypeError):
        return "(not there)"
    return data


def _run_in_shell(directory: Path, case: dict[str, Any], here: Path) -> list[str]:
    body = sections()[case["section"]]
    for name in case.get("files", ()):
        shutil.copy(directory / name, here)
    for name, target in case.get("links", {}).items():
        (here / name).symlink_to(target)
    for place in case.get("places", ()):
        body = body.replace(place, f"{here}/")
    script = f"{body}\n{case['command'].replace('HERE', str(here))}"
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
    with subprocess.Popen(["sh", "-c", script], text=True, start_new_session=True, **pipes) as process:
        try:
            said = process.communicate(timeout=3)[0].strip()
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            return ["it had not ended after 3 s"]
    return [] if said.endswith(case["expect"]) else [f"{said[-80:]!r}, not {case['expect']!r}"]
