# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The parts of the experiment with random faults that need no host."""

from __future__ import annotations

import subprocess
from collections.abc import Sequence
from pathlib import Path

import pytest
import random_faults
from msgspec.structs import replace
from random_faults.bench import apply_command
from random_faults.cloud import Cloud, load_yaml
from random_faults.draws import Change, Draw
from random_faults.errors import ExperimentError
from random_faults.families import FAMILIES, make_draw
from random_faults.grading import grade, load_overrides
from random_faults.journal import Diagnosed, Journal, Run, Screened, Stacked, Started, Verdict
from random_faults.oracle import probe_for
from random_faults.report import Report
from random_faults.safety import Identity, objections
from random_faults.selection import Counts, compatible, counted_faults, halve, harmless_sample, next_stack, undiagnosed_faults
from random_faults.space import Header, Link, Process, Space, parse_offloads, parse_settings
from random_faults.state import State, differences, ip_items

EXAMPLE = Path(random_faults.__file__).with_name("example-cloud.yml")
STARTED = Started("test-cloud", 7)
DISPOSABLE = Identity(marker="test-cloud", is_root=True, network_id="guest", connected_ancestors=())
GREEN = Run(0, "runs/green")
EXACT = Run(2, "runs/exact", "eth1 has MTU 214", "eth1 has MTU 214", ("gw1",))
IP_LISTING = """\
2: eth1: <BROADCAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP \\    link/ether 02:00:00:00:00:01 brd ff:ff:ff:ff:ff:ff
2: eth1    inet 192.0.2.1/24 scope global eth1\\       valid_lft forever preferred_lft forever
default via 192.0.2.254 dev eth1
192.0.2.0/24 dev eth1 proto kernel scope link src 192.0.2.1
32766:\tfrom all lookup main
224.0.0.22 dev eth1 lladdr 01:00:5e:00:00:16 NOARP
"""


def link(name: str) -> Link:
    attributes = {"flags": ["UP"], "mtu": 1500, "addr_info": [{"family": "inet", "local": "192.0.2.1", "prefixlen": 24}]}
    header = Header(True, "udp", "02:00:00:00:00:01", "02:00:00:00:00:02", "192.0.2.1", "192.0.2.2", 0, 6677)
    return Link(name, "host interface", attributes, {"rx-gro": True}, (header,))


SPACE = Space(
    host="gw1",
    links=(link("eth1"), link("eth2")),
    state=State(tuple(ip_items(IP_LISTING)), {"net/ipv4/ip_forward": "0", "net/ipv4/conf/all/rp_filter": "2"}),
    firewall_tools=("iptables", "arptables", "nft"),
    processes=(Process("java", ("java", "Agent"), "midolman.service"),),
    settings={"agent.timeout": '"10s"', "agent.enabled": "true"},
    own_settings={},
    restart_agent="",
)


def draw(name: str, kind: str = "", place: str = "") -> Draw:
    family, number = name.split("-")
    return Draw(family, int(number), "gw1", Change(kind or name, place or name, ("set 214",), "undo", ("eth1", "mtu")))


def names(draws: Sequence[Draw]) -> list[str]:
    return [each.name for each in draws]


def screen(journal: Journal, verdict: Verdict, *draws: Draw) -> None:
    for each in draws:
        journal.add(Screened(each, verdict))


@pytest.fixture
def journal(tmp_path: Path) -> Journal:
    return Journal(tmp_path / "journal.jsonl", STARTED)


@pytest.mark.parametrize(
    ("identity", "reason"),
    [
        (replace(DISPOSABLE, marker=""), "midonet-disposable"),
        (replace(DISPOSABLE, marker="another-cloud"), "midonet-disposable"),
        (replace(DISPOSABLE, is_root=False), "root"),
        (replace(DISPOSABLE, network_id="controller"), "own network namespace"),
        (replace(DISPOSABLE, connected_ancestors=("sshd",)), "sshd"),
    ],
)
def test_an_unsafe_host_is_refused(identity: Identity, reason: str) -> None:
    (objection,) = objections(identity, "test-cloud", "controller")
    assert reason in objection


def test_a_marked_host_and_a_host_of_the_lab_are_accepted() -> None:
    assert not list(objections(DISPOSABLE, "test-cloud", "controller"))
    assert not list(objections(replace(DISPOSABLE, marker=""), None, "controller"))


def test_an_external_endpoint_connects_to_the_floating_address() -> None:
    cloud = load_yaml(EXAMPLE, Cloud)
    addresses = {connection.name: probe_for(cloud, connection, 1)["address"] for connection in cloud.connections}
    assert addresses["floating outside>web1:80"] == "203.0.113.21"
    assert addresses["bridged web1>web2:80"] == "10.0.1.12"


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [("to: web2", "to: web9", "unknown endpoints: web9"), ("[compute1, gw1]", "[gw9]", "unknown hosts: gw9"), ("tidy:", "tydy:", "tydy")],
)
def test_a_mistake_in_the_cloud_file_is_named(tmp_path: Path, old: str, new: str, message: str) -> None:
    path = tmp_path / "cloud.yml"
    path.write_text(EXAMPLE.read_text().replace(old, new))
    with pytest.raises(ExperimentError, match=message):
        load_yaml(path, Cloud)


@pytest.mark.parametrize("family", FAMILIES)
def test_seed_family_and_number_determine_a_draw(family: str) -> None:
    def draws(seed: int) -> list[Draw | None]:
        return [make_draw(seed, family, number, [SPACE]) for number in range(20)]

    assert draws(7) == draws(7) != draws(8)


@pytest.mark.parametrize("family", FAMILIES)
def test_draws_are_valid_shell_code(family: str) -> None:
    draws = filter(None, (make_draw(7, family, number, [SPACE]) for number in range(300)))
    script = "\n".join(f"{apply_command(each.change)}\n{each.change.undo}" for each in draws)
    assert script
    subprocess.run(["sh", "-n"], input=script, text=True, check=True)


def test_a_change_that_fails_half_way_is_undone() -> None:
    change = Change("kind", "place", ("echo first", "false"), "echo undo", ())
    result = subprocess.run(["sh", "-c", apply_command(change)], capture_output=True, text=True, check=False)
    assert (result.returncode, result.stdout.split()) == (1, ["first", "undo"])


def test_offloads_leave_out_groups_and_fixed_features() -> None:
    listing = "rx-checksumming: on\ntx-checksumming: on\n\ttx-checksum-ipv4: off\n\ttx-checksum-sctp: off [fixed]\n"
    assert parse_offloads(listing) == {"rx-checksumming": True, "tx-checksum-ipv4": False}


def test_settings_get_their_whole_path() -> None:
    dump = 'agent {\n  arp {\n    # a=1\n    "retry_interval"="10s"\n  }\n  enabled=true\n}\n'
    assert dict(parse_settings(dump)) == {"agent.arp.retry_interval": '"10s"', "agent.enabled": "true"}


def test_repairs_remove_leftovers_and_add_a_gateway_after_its_network() -> None:
    lines = [line for line in IP_LISTING.splitlines() if " dev " not in line]
    current = State(tuple(ip_items("\n".join([*lines, "192.0.2.9 dev eth1 lladdr 02:00:00:00:00:09 NOARP"]))), {"net/ipv4/ip_forward": "1"})
    assert list(differences(SPACE.state, current).values()) == [
        "ip neigh del 192.0.2.9 dev eth1 lladdr 02:00:00:00:00:09 nud noarp",
        "ip route append 192.0.2.0/24 dev eth1 proto kernel scope link src 192.0.2.1",
        "ip route append default via 192.0.2.254 dev eth1",
        "echo 0 >/proc/sys/net/ipv4/ip_forward",
    ]


def test_halving_tests_only_the_halves_of_groups_that_fail() -> None:
    tested = []

    def is_clean(group: Sequence[str]) -> bool:
        tested.append(group)
        return "c" not in group

    halve("abcdefgh", is_clean)
    assert tested == ["abcdefgh", "abcd", "ab", "cd", "c", "d", "efgh"]


def test_a_pool_changes_each_place_once() -> None:
    draws = [draw("link-1", place="eth1"), draw("link-2", place="eth1"), draw("link-3"), draw("link-4")]
    assert names(compatible(draws, 2)) == ["link-1", "link-3"]


def test_faults_count_once_per_kind_and_up_to_the_limit_of_their_family(journal: Journal) -> None:
    screen(journal, "harmful", draw("link-1", "mtu"), draw("link-2", "mtu"), draw("link-3"), draw("link-4"))
    screen(journal, "harmful", draw("process-1"), draw("queue-1"))
    assert names(counted_faults(journal, Counts(per_family=2))) == ["link-1", "link-3", "queue-1"]


def test_an_unsteady_fault_is_replaced(journal: Journal) -> None:
    screen(journal, "harmful", draw("link-1"), draw("link-2"))
    screen(journal, "unsteady", draw("link-1"))
    assert names(counted_faults(journal, Counts(harmful=1))) == ["link-2"]


def test_harmless_draws_come_from_the_families_in_turn(journal: Journal) -> None:
    screen(journal, "harmless", draw("sysctl-1"), draw("sysctl-2"), draw("sysctl-3"), draw("link-1"))
    assert names(harmless_sample(journal, Counts(harmless=3))) == ["sysctl-1", "link-1", "sysctl-2"]


def test_a_red_stack_decides_nothing_about_its_draws(journal: Journal) -> None:
    screen(journal, "harmless", draw("link-1"), draw("link-2"), draw("link-3"))
    journal.add(Stacked(("link-1", "link-2", "link-3"), EXACT))
    journal.add(Stacked(("link-1",), EXACT))
    assert names(next_stack(journal, Counts())) == ["link-2", "link-3"]


def test_a_new_start_resumes_after_the_last_whole_line(journal: Journal, tmp_path: Path) -> None:
    screen(journal, "harmful", draw("link-1"), draw("link-2"))
    journal.add(Diagnosed("link-1", GREEN, EXACT, None))
    path = tmp_path / "journal.jsonl"
    path.write_text(path.read_text() + '{"type":"Diagn')
    screen(Journal(path, STARTED), "harmful", draw("link-3"))
    assert names(undiagnosed_faults(Journal(path, STARTED), Counts())) == ["link-2", "link-3"]


@pytest.mark.usefixtures("journal")
def test_the_journal_of_another_seed_is_refused(tmp_path: Path) -> None:
    with pytest.raises(ExperimentError, match="another cloud or seed"):
        Journal(tmp_path / "journal.jsonl", replace(STARTED, seed=8))


@pytest.mark.parametrize(
    ("run", "expected"),
    [
        (GREEN, "green"),
        (Run(2, "runs/incomplete"), "incomplete"),
        (EXACT, "exact"),
        (replace(EXACT, cause_text="eth10 has MTU 214"), "wider"),
        (replace(EXACT, cause_hosts=("compute1",)), "wrong"),
    ],
)
def test_a_run_is_graded_by_exit_code_host_and_words(run: Run, expected: str) -> None:
    assert grade(draw("link-1"), run) == expected


def test_a_persons_grade_replaces_the_guess(journal: Journal, tmp_path: Path) -> None:
    screen(journal, "harmful", draw("link-1"))
    journal.add(Diagnosed("link-1", GREEN, EXACT, EXACT))
    grades = tmp_path / "grades.yml"
    grades.write_text("link-1: {traffic: wrong}")
    report = Report(journal, Counts(), load_overrides(grades)).text()
    assert "traffic: **wrong**" in report
    assert "connectivity: **exact?**" in report
    assert "| all | 0 | 0 | 1 | 0 | 0 |" in report


def test_the_report_leaves_out_the_value_of_a_setting(journal: Journal) -> None:
    screen(journal, "harmful", draw("setting-1"))
    journal.add(Diagnosed("setting-1", GREEN, GREEN, None))
    report = Report(journal, Counts(), {}).text()
    assert "setting-1" in report
    assert "set 214" not in report
