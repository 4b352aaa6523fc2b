"""What long runs need: slices, early causes, Ctrl-C, and a limit on the number of records."""

from __future__ import annotations

import pytest

from tests.support.runs.runner import ROOT

DEMO = ("-i", str(ROOT / "tests/inventories/demo"))
HEALTHY = ("-e", f"midonet_replay={ROOT / 'tests/inventories/demo-healthy'}")


@pytest.mark.representative
def test_slices_share_one_plan(ansible):
    """The slice has an inventory without servers, as AWX may cut it. The other slice is missing."""
    place = f"localhost:{ansible.path}/handover"

    def job(playbook, *arguments):
        options = ("-e", f"midonet_handover={place} midonet_record_dir={playbook}")
        return ansible.run("ansible-playbook", f"midonet.diagnostics.{playbook}", *HEALTHY, *options, *arguments)

    assert job("split", *DEMO).code == 0
    (ansible.path / "cut.ini").write_text("[compute]\ncompute[1:5]\n[gateway]\ngw[1:2]\n")
    assert job("gather", "-i", "cut.ini").code == 0
    (record,) = (ansible.path / "gather").iterdir()  # a slice gets no link "latest"
    assert "==== underlay.ping " in (record / "hosts/compute2/underlay.evidence").read_text()
    assert not (record / "plan/topology.json").exists()

    (ansible.path / "handover/slice-0.tar.gz").write_text("no archive")
    # AWX passes the artifacts of an earlier job on as variables.
    ended = job("merge", *DEMO, "-e", "midonet_outcome=x midonet_functions=x")
    assert ended.code == 2 and ended.lines[-1].startswith("incomplete: no usable slice was handed over for compute6"), ended.output
    assert "before the merge" in " ".join(ended.output.split()), ended.output
    assert "not used: slice-0.tar.gz" in ended.output and "not in the inventory" not in ended.output
    assert (ansible.path / "handover/report.html").stat().st_mode & 0o777 == 0o600


def test_a_slice_pings_the_hosts_of_other_slices(in_process):
    options = (*HEALTHY, "-e", f"midonet_handover=localhost:{in_process.path}/handover")
    ended = in_process.run("ansible-playbook", "midonet.diagnostics.split", *DEMO, *options)
    assert ended.code == 0, ended.output
    (in_process.path / "cut.ini").write_text("[compute]\ncompute[1:5]\n[gateway]\ngw[1:2]\n")
    assert in_process.run("ansible-playbook", "midonet.diagnostics.gather", "-i", "cut.ini", *options).code == 0
    _fetch, _round_1, round_2, _store = in_process.steps
    assert len(round_2.jobs["compute2"].params["tunnel_peers"]) == 7
