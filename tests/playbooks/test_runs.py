"""Normal runs: their records, exit codes and repeatability."""

from __future__ import annotations

import json
import re
import shlex
import shutil
from pathlib import Path

import pytest
import yaml

from tests.support.runs.runner import ROOT, AnsibleRunner

DERIVED = ("diagnosis.json", "findings", "report.html", "report.md", "affected.csv", "junit.xml", "metrics.prom", "screen.txt")

ROLE = """
- hosts: web
  gather_facts: false
  roles:
    - role: midonet.diagnostics.zookeeper
  post_tasks:
    - name: Show them
      ansible.builtin.copy:
        content: "{{ zookeeper_findings | to_json }}"
        dest: findings.json
      vars: {ansible_python_interpreter: "{{ ansible_playbook_python }}"}
"""


@pytest.fixture(scope="module")
def faulty_run(tmp_path_factory):
    """Return the records directory of a run that finds faults, because no ZooKeeper runs here.

    The run uses its own Python process, so that sets are ordered differently in the runs that read its record.
    """
    ansible = AnsibleRunner(tmp_path_factory.mktemp("run"))
    ended = ansible.play("troubleshoot")
    assert ended.code == 2, ended.output
    return ansible.path / "records"


@pytest.fixture
def existing_record(tmp_path, faulty_run):
    shutil.copytree(faulty_run, tmp_path / "records", symlinks=True)


@pytest.mark.slow
@pytest.mark.newest_only
def test_analysing_again_gives_the_same_result(in_process, existing_record):
    (record,) = in_process.records()
    before = (record / "diagnosis.json").read_bytes()
    for name in DERIVED:
        shutil.rmtree(record / name) if (record / name).is_dir() else (record / name).unlink()
    ended = in_process.run("ansible-playbook", "midonet.diagnostics.analyse", "-e", f"midonet_record={record}")
    assert ended.code == 2, ended.output
    assert (record / "diagnosis.json").read_bytes() == before


def test_nobody_has_to_read_to_the_end(ansible, existing_record):
    """`… | head -1`: the run goes on without its reader, and its exit code is the verdict."""
    (record,) = ansible.records()
    analyse = ("ansible-playbook", "midonet.diagnostics.analyse", "-vv", "-e", f"midonet_record={record}")
    with ansible.start(*analyse) as process:
        assert process.stdout.readline()
        process.stdout.close()
        assert process.wait(120) == 2
    with Path("/dev/full").open("wb") as full, ansible.start(*analyse, stdout=full) as process:
        assert process.wait(120) == 2


@pytest.mark.slow
@pytest.mark.newest_only
def test_a_threshold_given_anew_counts(in_process, existing_record):
    (record,) = in_process.records()
    ended = in_process.run(
        "ansible-playbook", "midonet.diagnostics.analyse", "-e", f"midonet_record={record}", "-e", "midonet_fail_on=never"
    )
    assert ended.code == 0, ended.output


@pytest.mark.slow
@pytest.mark.newest_only
def test_a_record_to_give_away(in_process, existing_record):
    """An anonymised record gets the same verdict and contains no host names, and its aliases can be translated back."""
    (record,) = in_process.records()
    ended = in_process.run(
        "ansible-playbook", "midonet.diagnostics.analyse", "-e", f"midonet_record={record}", "-e", "midonet_anonymise=true"
    )
    assert ended.code == 2, ended.output
    copy = record.with_name(f"{record.name}-anonymised")
    before, after = (json.loads((path / "diagnosis.json").read_text()) for path in (record, copy))
    assert [cause["findings"][0]["check"] for cause in after["causes"]] == [cause["findings"][0]["check"] for cause in before["causes"]]
    names = set(json.loads((record / "manifest.json").read_text())["hosts"])
    assert names <= set(json.loads(copy.with_name(f"{copy.name}.aliases.json").read_text()).values())
    said = "".join(f"{path.relative_to(copy)}\n{path.read_text()}" for path in copy.rglob("*") if path.is_file())
    # A group of a MAC address or of a random IPv6 alias may be "a1" or "c2" too.
    said = re.sub(r"\b[0-9a-f]{1,4}(?:(?::[0-9a-f]{1,4}){5,7}|(?::[0-9a-f]{1,4})*::[0-9a-f]{1,4}(?::[0-9a-f]{1,4})*)\b", "", said)
    assert not names.intersection(re.findall(r"[\w-]+", said)) and str(record.parent) not in said


@pytest.mark.representative
def test_two_records(ansible, existing_record):
    """An unchanged fleet has no new causes, while a new fault is reported with exit code 2."""
    (record,) = ansible.records()
    later = record.parent / "later"
    shutil.copytree(record, later)
    compare = ("ansible-playbook", "midonet.diagnostics.compare", "-e", f"midonet_before={record}", "-e", f"midonet_after={later}")
    compare += ("-e", "midonet_accept_incomplete=true")  # this fleet's records have no rules
    ended = ansible.run(*compare)
    assert ended.code == 0, ended.output
    told = json.loads((later / "comparison.json").read_text())
    assert told["causes"]["still"]
    assert not told["causes"]["new"]
    assert not (record / "comparison.json").exists()
    shutil.rmtree(record / "hosts" / "z1")
    ended = ansible.run(*compare)
    assert ended.code == 2, ended.output
    assert re.search(r"(?m)^\d+ new causes? since", ended.output)  # how many depends on the machine that plays the hosts


@pytest.mark.newest_only
def test_the_printed_command_confirms_a_fix(in_process):
    cloud = in_process.path / "cloud"
    shutil.copytree(ROOT / "tests/inventories/demo-record", cloud)
    options = f"midonet_replay={cloud} midonet_record_dir=elsewhere underlay_time_offset_fail_s=0.9"
    ended = in_process.run(
        "ansible-playbook", "midonet.diagnostics.troubleshoot", "-i", str(ROOT / "tests/inventories/demo"), "-e", options, "-v"
    )
    (again,) = re.findall(r"^next    after each fix: (.*)$", ended.output, re.MULTILINE)
    assert "-e underlay_time_offset_fail_s=0.9" in again
    shutil.rmtree(cloud)
    shutil.copytree(ROOT / "tests/inventories/demo-healthy", cloud)
    ended = in_process.run(*shlex.split(again))
    assert ended.code == 0 and "not checked again" not in ended.output, ended.output
    assert "fixed: zk2: ZooKeeper's data disk /var/lib/zookeeper" in ended.output


def test_slices_of_a_run(ansible, existing_record):
    """Two halves of a record, one of them as an archive, give the diagnosis of the whole."""
    (record,) = ansible.records()
    halves = [ansible.path / name for name in ("first", "second")]
    manifest = json.loads((record / "manifest.json").read_text())
    for half, mine in zip(halves, (("c1", "c2"), ("g1", "z1", "a1")), strict=True):
        (half / "hosts").mkdir(parents=True)
        (half / "manifest.json").write_text(json.dumps({**manifest, "hosts": {host: manifest["hosts"][host] for host in mine}}))
        for host in mine:
            shutil.copytree(record / "hosts" / host, half / "hosts" / host)
    shutil.make_archive(str(halves[1]), "gztar", ansible.path, "second")
    ended = ansible.run("ansible-playbook", "midonet.diagnostics.merge", "-e", "midonet_records=first,second.tar.gz")
    assert ended.code == 2, ended.output
    merged = next(path for path in ansible.records() if path != record)
    whole, mine = (json.loads((path / "diagnosis.json").read_text().replace(path.name, "NAME")) for path in (record, merged))
    assert mine == {**whole, "causes": [{**cause, "since": whole["times"]["started"]} for cause in whole["causes"]]}


def test_the_screen_comes_again_after_the_recap(ansible, existing_record):
    (record,) = ansible.records()
    ended = ansible.run(
        "ansible-playbook",
        "midonet.diagnostics.analyse",
        "-e",
        f"midonet_record={record}",
        ANSIBLE_STDOUT_CALLBACK="default",
        ANSIBLE_CALLBACKS_ENABLED="midonet.diagnostics.screen",
    )
    assert "Diagnosis" in ended.output.partition("PLAY RECAP")[2]


def test_a_limit_and_tags(ansible):
    """Only a host that the verdict concerns is marked as failed."""
    replayed = ("-e", f"midonet_replay={ROOT / 'tests/inventories/demo-record'}", "-i", str(ROOT / "tests/inventories/demo"))
    limit = ("--limit", "compute1,compute2,compute3", "--tags", "midonet_underlay", "-v")
    ended = ansible.run(
        "ansible-playbook", "midonet.diagnostics.smoke", *replayed, *limit, ANSIBLE_STDOUT_CALLBACK="default", ANSIBLE_NOCOLOR="1"
    )
    assert ended.code == 2
    assert re.findall(r"^(\w+) .*(?:failed|unreachable)=1", ended.output, re.MULTILINE) == ["compute2"], ended.output
    assert re.search(r"^underlay +3 hosts .* passed$", ended.output, re.MULTILINE), ended.output
    (record,) = ansible.records()
    manifest = json.loads((record / "manifest.json").read_text())
    assert list(manifest["hosts"]) == ["compute1", "compute2", "compute3"]
    assert manifest["roles"] == ["underlay", "report"]
    assert manifest["finished"]


def test_a_host_in_two_groups_is_collected_once(ansible):
    ended = ansible.play("gather", "-vv", "--limit", "z1")
    assert ended.code == 0, ended.output
    collected = [line for line in ended.lines if line.startswith("ok: z1: Run the host's job")]
    assert len(collected) == 2, "once in each round"
    (record,) = ansible.records()
    assert not (record / "diagnosis.json").exists()
    assert json.loads((record / "manifest.json").read_text())["hosts"]["z1"]["groups"] == ["zookeeper", "cassandra"]


@pytest.mark.newest_only
def test_a_recorded_fleet(in_process, existing_record):
    (source,) = in_process.records()
    fleet = yaml.safe_load((in_process.path / "fleet.yml").read_text())
    fleet["all"]["vars"] = {"ansible_connection": "nosuch", "midonet_replay": str(source)}
    (in_process.path / "fleet.yml").write_text(yaml.safe_dump({**fleet, "all": {**fleet["all"], "vars": {"midonet_replay": str(source)}}}))
    ended = in_process.play("troubleshoot")
    assert ended.code == 2, ended.output
    record = in_process.records()[-1]

    def evidence(directory):
        """Return the outputs in each file, sorted: a replay may try the sources of the topology in another order."""
        return {path.name: sorted(path.read_text().split("\n==== ")) for path in directory.glob("*.evidence")}

    for name in ("c1", "z1"):
        assert evidence(source / "hosts" / name)
        assert evidence(record / "hosts" / name) == evidence(source / "hosts" / name)


def test_a_host_that_ansible_cannot_collect_from(ansible):
    fleet = yaml.safe_load((ansible.path / "fleet.yml").read_text())
    fleet["all"]["children"]["compute"]["hosts"]["c2"] = {"ansible_host": "{{ nothing_of_this_name }}"}
    (ansible.path / "fleet.yml").write_text(yaml.safe_dump(fleet))
    ended = ansible.play("smoke", "--limit", "c1,c2", "--tags", "midonet_underlay")
    assert ended.code in (0, 2), ended.output
    (record,) = ansible.records()
    told = json.loads((record / "hosts" / "c2" / "host.json").read_text())
    assert told["state"] == "not_reached"
    assert "nothing_of_this_name" in told["reason"]


@pytest.mark.representative
def test_a_role_alone(ansible):
    (ansible.path / "role.yml").write_text(ROLE)
    hosts = {"zk2": {"midonet_replay": str(ROOT / "tests/inventories/demo-record")}}
    (ansible.path / "web.yml").write_text(
        json.dumps({"all": {"children": {"web": {"hosts": hosts}}, "vars": {"ansible_connection": "local"}}})
    )
    ended = ansible.run("ansible-playbook", "-i", "web.yml", "role.yml")
    assert ended.code == 0, ended.output
    findings = json.loads((ansible.path / "findings.json").read_text())
    assert {finding["host"] for finding in findings} == {"zk2", ""}
    assert any(finding["status"] == "fail" for finding in findings)
    assert re.search(r"(?ms)^ 1  possible cause: zk2: [^\n]*/var/lib/zookeeper.*\n    fix +Free space on", ended.output), ended.output
    assert "could explain it (underlay)" in ended.output
    ended = ansible.run("ansible-playbook", "-i", "web.yml", "role.yml", "-e", "zookeeper_fail_on=fail")
    assert ended.code == 2, ended.output
    assert "; fix: " in ended.output


def test_a_role_prints_commands_with_the_login_of_its_play(ansible):
    play = {"hosts": "zk2", "gather_facts": False, "become": True, "remote_user": "ops", "roles": ["midonet.diagnostics.zookeeper"]}
    (ansible.path / "guard.yml").write_text(json.dumps([play]))
    variables = {"ansible_connection": "local", "midonet_replay": str(ROOT / "tests/inventories/demo-record")}
    (ansible.path / "servers.yml").write_text(json.dumps({"zookeeper": {"hosts": {"zk2": None}, "vars": variables}}))
    ended = ansible.run("ansible-playbook", "-i", "servers.yml", "guard.yml")
    assert "ansible zk2 -i servers.yml --user ops --become -m" in ended.output, ended.output


@pytest.mark.newest_only
def test_a_guard_does_not_count_on_a_member_in_maintenance(ansible):
    play = {"hosts": "zookeeper", "gather_facts": False, "roles": ["midonet.diagnostics.zookeeper"]}
    (ansible.path / "guard.yml").write_text(json.dumps([play]))
    groups = {"zookeeper": {"hosts": dict.fromkeys(["zk1", "zk2", "zk3"])}, "repair": {"hosts": {"zk3": None}}}
    variables = {"ansible_connection": "local", "midonet_replay": str(ROOT / "tests/inventories/demo-healthy")}
    (ansible.path / "servers.yml").write_text(json.dumps({"all": {"children": groups, "vars": variables}}))
    ended = ansible.run("ansible-playbook", "-i", "servers.yml", "guard.yml", "-e", "zookeeper_fail_on=fail midonet_maintenance=repair,zk9")
    assert ended.code == 2, ended.output
    assert set(re.findall(r"zk3 \(in the same group as (\w+)\) is out of service", ended.output)) == {"zk1", "zk2"}, ended.output
    assert "no host of the inventory matches zk9" in ended.output


def test_a_wrong_option_of_a_role_alone(ansible):
    (ansible.path / "role.yml").write_text(ROLE)
    (ansible.path / "web.yml").write_text("all: {children: {web: {hosts: {w1: }}}, vars: {ansible_connection: local}}")
    ended = ansible.run("ansible-playbook", "-i", "web.yml", "role.yml", "-e", "zookeeper_fail_on=fial")
    assert ended.code == 2, ended.output
    assert "zookeeper_fail_on=fial is not one of fail, warn, never" in ended.output


def test_facts_among_those_of_ansible(ansible):
    (ansible.path / "facts.yml").write_text(
        "- hosts: c1\n"
        "  vars:\n"
        "    ansible_facts_modules: [midonet.diagnostics.midonet_facts]\n"
        "    ansible_python_interpreter: '{{ ansible_playbook_python }}'\n"
        "  tasks:\n"
        "    - ansible.builtin.assert: {that: \"'lo' in ansible_facts.midonet.links | map(attribute='name')\"}\n"
    )
    ended = ansible.run("ansible-playbook", "-i", "fleet.yml", "facts.yml")
    assert ended.code == 0, ended.output


def test_a_record_of_one_layer_is_analysed_for_that_layer(in_process):
    demo = ("-i", str(ROOT / "tests/inventories/demo"), "-e", "midonet_layers=zookeeper")
    first = in_process.run("ansible-playbook", "midonet.diagnostics.troubleshoot", *demo)
    (record,) = in_process.records()
    assert "underlay.kernel_log" not in (record / "hosts/zk1/underlay.evidence").read_text()
    again = in_process.run("ansible-playbook", "midonet.diagnostics.analyse", "-e", f"midonet_record={record}")
    assert (again.code, again.lines[-1]) == (2, first.lines[-1]), again.output
