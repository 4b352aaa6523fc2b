"""Hand-written findings and causes, from which the tests build diagnoses and reports."""

from __future__ import annotations

import os
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import DiagnosisInput, HostSummary
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import (
    Cause,
    Evidence,
    Finding,
    Subject,
    Symptom,
    Waiver,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.comparison import Side
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.manifest import Run, Tool

from tests.support import TESTS

COMPUTES = tuple(f"compute{number}" for number in range(1, 9))
HOSTS = (*COMPUTES, "gateway1", "gateway2", "zk1", "zk2", "zk3", "cassandra1", "cassandra2", "api1")
TIMES = {"started": "2026-11-22T03:14:07+00:00", "finished": "2026-11-22T03:14:55+00:00", "seconds": 48}


def finding(check: str, host: str = "", status: str = "fail", message: str = "", layer: str = "underlay", **fields) -> Finding:
    """Build a finding, by default a failure. The keywords kind, name, peer and key belong to its subject; command_ids is its evidence."""
    subject = {key: fields.pop(key) for key in ("kind", "name", "peer", "key") if key in fields}
    return Finding(
        check=check,
        subject=Subject(**{"kind": "host", "host": host, **subject}),
        status=status,
        layer=layer,
        message=message or f"{check} {status}",
        evidence=tuple(Evidence(host, command_id) for command_id in fields.pop("command_ids", ())),
        **fields,
    )


def symptoms(findings, by: str, because: str = "it needs it") -> tuple[Symptom, ...]:
    """Return these findings as symptoms that the check `by` explains."""
    return tuple(Symptom(entry, by, because) for entry in findings)


def passes(check: str, hosts=HOSTS, layer: str = "underlay"):
    return [finding(check, host, "pass", layer=layer) for host in hosts]


ASSERTS = {
    "underlay.link.carrier": "Each link that is used has a carrier.",
    "underlay.mtu.consistent": "All tunnel links of a zone have the same MTU.",
    "underlay.mtu.path": "Full-size packets reach each peer.",
    "underlay.ping.peer": "Each peer answers ping.",
    "underlay.resource.disk": "No file system is full.",
    "zookeeper.process": "ZooKeeper runs.",
    "zookeeper.quorum": "The ensemble has a quorum.",
    "nsdb.zookeeper.connect": "Each server of the NSDB accepts connections.",
    "agent.process.midolman": "The agent runs.",
    "bgp.session": "Each BGP session is established.",
    "api.http": "The API responds.",
    "cassandra.ring": "All Cassandra nodes are up.",
    "meta.host.answered": "The host responded.",
    "underlay.time.offset": "The clock is right.",
}


def broken_fleet() -> DiagnosisInput:
    """Return a fleet with a ZooKeeper quorum lost for two reasons, a low MTU, a host that is down and a slow host."""
    disk = finding(
        "underlay.resource.disk", "zk2", message="/var/lib/zookeeper is 100 % full, 0 B free", kind="filesystem", name="/var/lib/zookeeper",
        remedy="Free space there.", values={"used_ratio": 1.0, "available_bytes": 0}, command_ids=("underlay.filesystems",),
    )  # fmt: skip
    stopped = finding(
        "zookeeper.process", "zk3", message="the process is not running", layer="simulation", command_ids=("agent.processes",)
    )
    quorum = finding("zookeeper.quorum", kind="ensemble", message="1 of 3 servers serves, 2 are needed", layer="simulation")
    sessions = [
        finding("nsdb.zookeeper.connect", host, layer="simulation", name=f"10.0.0.{number}:2181", peer=f"zk{number}", kind="pair")
        for host in ("compute1", "compute2", "compute3", "gateway1", "gateway2", "api1")
        for number in (2, 3)
    ]
    agents = [finding("agent.process.midolman", host, layer="simulation") for host in ("compute1", "compute2")]
    sessions_bgp = [finding("bgp.session", f"gateway{n}", layer="topology", kind="peer", name=f"203.0.113.{n}") for n in (1, 2)]
    api = finding("api.http", "api1", layer="topology", message="the API returns 503")
    mtu = finding(
        "underlay.mtu.consistent", "compute4", message="eth1 has MTU 1400, its 7 peers 1500", kind="link", name="eth1",
        remedy="ip link set eth1 mtu 1500 on compute4, and in its network configuration", values={"mtu": 1400, "wanted_mtu": 1500},
        command_ids=("underlay.ip_link",),
    )  # fmt: skip
    path = [
        finding("underlay.mtu.path", *ends, kind="pair", peer=peer)
        for ends, peer in ((("compute4",), "compute1"), (("compute1",), "compute4"), (("compute2",), "compute4"))
    ]
    down = finding("meta.host.answered", "compute7", message="ssh: connect to host 192.0.2.17 port 22: Connection timed out")
    pings = [
        finding("underlay.ping.peer", "zk1", kind="pair", peer="compute7"),
        finding("underlay.ping.peer", "compute2", kind="pair", peer="compute7"),
        finding("underlay.ping.peer", "compute2", "pass", kind="pair", peer="compute4"),
    ]
    slow = [
        finding(check, "cassandra1", "unknown", layer="simulation", reason="nodetool did not respond within 10 s")
        for check in ("cassandra.ring", "cassandra.schema", "cassandra.load", "cassandra.compaction")
    ]
    unresponsive = [
        finding(check, "compute7", "unknown", reason="the host was not reached") for check in ("underlay.link.carrier", "api.http")
    ]
    clocks = [finding("underlay.time.offset", host, "warn", message="the clock is 0.8 s off") for host in ("compute5", "compute6")]
    waived = finding("underlay.link.carrier", "compute8", name="eth3", kind="link", waiver=Waiver("spare port", "2027-01-31"))
    causes = [
        Cause(
            description="ZooKeeper has no quorum: zk2 and zk3 do not serve",
            findings=(disk, stopped),
            symptoms=symptoms([quorum, *sessions, *agents, *sessions_bgp, api], "zookeeper.process"),
            remedy="free space on zk2 (old snapshots: zkCleanup.sh), then start zookeeper on zk3",
            grouped_by="quorum",
        ),
        Cause(
            description="compute4 cannot take full-size packets: eth1 has MTU 1400, its 7 peers 1500",
            findings=(mtu,),
            symptoms=symptoms(path, "underlay.mtu.consistent"),
            remedy=mtu.remedy,
        ),
        Cause(description="compute7 does not respond", findings=(), certainty="inferred"),
    ][:2]
    everything = [
        disk, stopped, quorum, *sessions, *agents, *sessions_bgp, api, mtu, *path, down, *pings, *slow, *unresponsive, *clocks, waived,
        *passes("underlay.link.carrier", COMPUTES[:6]), *passes("zookeeper.process", ("zk1", "zk2"), "simulation"),
    ]  # fmt: skip
    states = {"compute7": ("not_reached", "ssh: connection timed out"), "cassandra1": ("partial", "round 1: 1 of 9 items timed out")}
    return DiagnosisInput(
        hosts=[HostSummary(host, ("compute",), *states.get(host, ("complete", ""))) for host in HOSTS],
        findings=everything,
        causes=causes,
        unconfirmed=[down, *pings[:2]],
        assertion_by_check=ASSERTS,
        run=Run(kind="troubleshoot", tool=Tool(version="0.1.0")),
        times=TIMES,
    )


def healthy_fleet(hosts=HOSTS) -> DiagnosisInput:
    """Return a fleet in which every check passes, except one that is skipped."""
    found = [entry for check in ASSERTS if check != "api.http" for entry in passes(check, hosts)]
    found += [finding("api.http", hosts[0], "skipped", reason="not in the group api", layer="topology")]
    return DiagnosisInput(
        hosts=[HostSummary(host) for host in hosts],
        findings=found,
        assertion_by_check=ASSERTS,
        run=Run(kind="troubleshoot", tool=Tool(version="0.1.0")),
        times=TIMES,
    )


def fleet_without_carrier(host_count: int, cause_count: int = 3, remedy: str = "plug in the cable") -> DiagnosisInput:
    """Return a fleet whose hosts have all lost their carrier, grouped into so many causes, with many symptoms, gaps and warnings."""
    names = [f"rack{index % 7}-compute{index}.example.net" for index in range(host_count)]
    roots = [
        [finding("underlay.link.carrier", name, name="eth0", kind="link", message="no carrier") for name in names[i::cause_count]]
        for i in range(cause_count)
    ]
    effects = [
        [finding(f"operator.check{check}", name, layer="overlay") for name in names[i::cause_count] for check in range(8)]
        for i in range(cause_count)
    ]
    causes = [
        Cause(
            f"{len(root)} hosts have lost their link, and more words",
            tuple(root),
            symptoms(effect, "underlay.link.carrier"),
            remedy=remedy,
        )
        for root, effect in zip(roots, effects, strict=True)
        if root
    ]
    unknown = [finding("a.b", name, "unknown", reason=f"reason {index}") for index, name in enumerate(names)]
    warned = [finding(f"w.w{index}", name, "warn", message="beware " * 50) for index, name in enumerate(names[:100])]
    summaries = [
        HostSummary(name, (), "not_reached" if index % 5 == 4 else "complete", f"ssh said {index}") for index, name in enumerate(names)
    ]
    flat = [entry for group in (*roots, *effects) for entry in group]
    return DiagnosisInput(hosts=summaries, findings=[*flat, *unknown, *warned], causes=causes, times={"seconds": 48})


def lines_that_must_fit(text: str) -> list[str]:
    """Return the lines that must fit the screen; paths and commands meant for copying are never cut."""
    return [line for line in text.splitlines() if "report.html" not in line and not line.startswith(("next    ", "    prove "))]


def side_of(inputs: DiagnosisInput, **fields: Any) -> Side:
    """Return the earlier or later side of a comparison, for a run with these findings and causes."""
    return Side("records/x", diagnosis(inputs), lambda: iter(inputs.findings), [host.name for host in inputs.hosts], **fields)


def assert_matches_golden(text: str, name: str) -> None:
    """Compare a screen with its file in tests/unit/controller/report/golden. GOLDEN_UPDATE=1 rewrites the file."""
    path = TESTS / "unit/controller/report/golden" / f"{name}.txt"
    if os.environ.get("GOLDEN_UPDATE"):
        path.write_text(text, "utf-8")
    assert text == path.read_text("utf-8")
