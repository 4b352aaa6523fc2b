"""What long runs need: slices, early causes, Ctrl-C, and a limit on the number of records."""

from __future__ import annotations

import json
import os
import signal

from .shop import ROOT

DEMO = ("-i", str(ROOT / "inventories" / "demo"))
HEALTHY = ("-e", f"midonet_replay={ROOT / 'inventories' / 'demo-healthy'}")
EXTENT = "configured: traffic between hosts, new connections, the way out and in, DHCP, making changes"


def test_slices_share_one_plan(shop):
    """One slice of ours, and the rest without any server, as AWX may cut it."""
    gather = ("ansible-playbook", "midonet.diagnostics.gather", *DEMO, *HEALTHY, "-e", "midonet_keep_records=1")
    assert shop.run(*gather, "-e", "midonet_slice=1/2").code == 0
    assert shop.run(*gather, "--limit", "compute2,compute4,compute6,gw2", "-e", "midonet_plan=records").code == 0
    first, second = shop.records()
    assert not (first / "hosts" / "compute2").exists()
    for file in (first / "plan/params/compute1.json", second / "plan/params/compute2.json"):
        assert len(json.loads(file.read_text())["tunnel_peers"]) == 7
    # AWX passes the artifacts of an earlier job on as variables.
    options = "midonet_records=records midonet_keep_records=1 midonet_outcome=x midonet_unexplained=x"
    ended = shop.run("ansible-playbook", "midonet.diagnostics.merge", "-e", options)
    assert (ended.code, ended.lines[-1]) == (0, f"healthy ({EXTENT})"), ended.output
    assert [(path / "report.html").exists() for path in shop.records()] == [True]


def test_ctrl_c_ends_with_a_diagnosis(shop):
    with shop.start("ansible-playbook", "midonet.diagnostics.troubleshoot", *DEMO) as process:
        assert any(line.startswith(b"found") and b"eth1 has no carrier" in line for line in iter(process.stdout.readline, b""))
        os.killpg(process.pid, signal.SIGINT)
        output = process.communicate(timeout=240)[0].decode()
    assert process.returncode == 2, output
    assert "eth1 has no carrier" in output.partition("interrupted")[2] and "Traceback" not in output, output
    assert (shop.records()[0] / "report.html").exists()
