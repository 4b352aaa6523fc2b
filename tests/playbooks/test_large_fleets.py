# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A large fleet is collected in slices: split hands over a plan, gather collects each slice, and merge diagnoses them."""

from __future__ import annotations

import pytest

from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import HEALTHY_FLEET, HEALTHY_RECORD
from tests.support.runs.runner import EXIT_FAILED, EXIT_OK, AnsibleRunner, RunResult

# The inventory of one slice, as AWX may cut it: it has no servers, and lacks compute6.
SLICE = "[compute]\ncompute[1:5]\n[gateway]\ngw[1:2]\n"


def run_job(runner: AnsibleRunner, playbook: str, *arguments: str) -> RunResult:
    """Run one job of the workflow on the healthy test fleet. Its records go to a directory that is named after the playbook."""
    options = f"midonet_replay={HEALTHY_RECORD} midonet_handover=localhost:{runner.path}/handover midonet_record_dir={playbook}"
    return runner.playbook(playbook, "-e", options, *arguments)


@pytest.mark.representative
def test_split_gather_and_merge_report_the_slice_that_is_missing(ansible: AnsibleRunner) -> None:
    assert run_job(ansible, "split", *HEALTHY_FLEET).code == EXIT_OK

    ansible.write("slice.ini", SLICE)
    assert run_job(ansible, "gather", "-i", "slice.ini").code == EXIT_OK
    [record] = (ansible.path / "gather").glob("[!.]*")  # a slice gets no link "latest"
    assert "==== underlay.ping " in (record / "hosts/compute2/underlay.evidence").read_text()
    assert not (record / "plan/topology.json").exists()

    ansible.write("handover/slice-0.tar.gz", "no archive")
    artifacts_of_earlier_job = ("-e", "midonet_outcome=x midonet_functions=x")  # AWX passes them on as variables
    ended = run_job(ansible, "merge", *HEALTHY_FLEET, *artifacts_of_earlier_job)
    assert ended.code == EXIT_FAILED, ended.output
    assert ended.lines[-1].startswith("incomplete: no usable slice was handed over for compute6"), ended.output
    assert "before the merge" in ended.text, ended.output
    assert "not used: slice-0.tar.gz" in ended.output and "not in the inventory" not in ended.output
    assert (ansible.path / "handover/report.html").stat().st_mode & 0o777 == 0o600


def test_a_slice_pings_the_hosts_of_other_slices(in_process: InProcess) -> None:
    """The whole fleet has 6 compute hosts and 2 gateways. compute2 pings all the others, although its slice lacks compute6."""
    assert run_job(in_process, "split", *HEALTHY_FLEET).code == EXIT_OK
    in_process.write("slice.ini", SLICE)
    assert run_job(in_process, "gather", "-i", "slice.ini").code == EXIT_OK
    _fetch, _round_1, round_2, _store = in_process.steps
    other_agents_of_whole_fleet = 7
    assert len(round_2.jobs["compute2"].params["tunnel_peers"]) == other_agents_of_whole_fleet
