# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Another project's parsers (PyPI: jc) as an oracle, where they read the same text."""

from __future__ import annotations

import jc
import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import (
    filesystems,
    iptables,
    kernel,
    listening,
    memory,
    ping,
    probes,
    routes,
    time_daemons,
)

from tests.support.hosts.host_facts import fixture_text


def test_df_agrees_with_jc() -> None:
    text = fixture_text("df", "coreutils_9.1")
    theirs = [(row["filesystem"], row["mounted_on"], row["used"], row["available"]) for row in jc.parse("df", text, quiet=True)]
    assert [(row["device"], row["mount"], row["used"], row["available"]) for row in filesystems.parse_df(text).data] == theirs


def test_ntpq_agrees_with_jc() -> None:
    """Jc keeps the peer's offset in ms. We report our own offset from the peer, in seconds."""
    text = fixture_text("ntpq", "guide")
    theirs = [(row["remote"], row["st"], row["offset"]) for row in jc.parse("ntpq", text, quiet=True)]
    ours = [(peer["name"], peer["stratum"], round(-1000 * (peer["offset_s"] or 0), 3)) for peer in time_daemons.parse_ntpq(text).data]
    assert ours == theirs


def test_lsmod_agrees_with_jc() -> None:
    text = fixture_text("proc_modules", "lsmod")
    theirs = [(row["module"], row["used"], row.get("by", [])) for row in jc.parse("lsmod", text, quiet=True)]
    assert [(module["name"], module["references"], module["used_by"]) for module in kernel.parse_proc_modules(text).data] == theirs


def test_ping_agrees_with_jc() -> None:
    """The collector's heading and exit code are removed first."""
    text = fixture_text("ping", "iputils_small").split("\n", 1)[1].rsplit("rc=", 1)[0]
    theirs = jc.parse("ping", text, quiet=True)
    ours = ping.parse_one(text).data
    assert (ours["sent"], ours["received"], ours["rtt_avg_ms"]) == (
        theirs["packets_transmitted"],
        theirs["packets_received"],
        theirs["round_trip_ms_avg"],
    )


def test_timedatectl_agrees_with_jc() -> None:
    text = fixture_text("timedatectl", "systemd_252")
    theirs = jc.parse("timedatectl", text, quiet=True)
    ours = time_daemons.parse_timedatectl(text).data
    assert ours["synchronized"] == theirs["system_clock_synchronized"]
    assert ours["ntp_enabled"] == (theirs["ntp_service"] == "active")


def test_meminfo_agrees_with_jc() -> None:
    text = fixture_text("meminfo", "linux_6.18")
    theirs = jc.parse("proc_meminfo", text, quiet=True)
    ours = memory.parse_meminfo(text).data
    names = ("MemTotal", "MemFree", "MemAvailable", "SwapTotal")
    assert [ours[name] for name in names] == [theirs[name] * 1024 for name in names]


def test_netstats_routes_agree_with_jc() -> None:
    text = fixture_text("netstat_routes", "net-tools-1.60")
    # jc keeps the placeholders for empty values.
    theirs = [
        [None if row[name] in ("0.0.0.0", "*", "-") else row[name] for name in ("gateway", "iface")]
        for row in jc.parse("route", text, quiet=True)
    ]
    assert [[route["gateway"], route["link"]] for route in routes.parse_netstat_routes(text).data] == theirs


def test_iptables_agrees_with_jc() -> None:
    text = fixture_text("iptables_list", "1.8.9_legacy")
    chains = jc.parse("iptables", text, quiet=True)
    theirs = [(chain["chain"], row["target"] or None, row["pkts"], row["bytes"]) for chain in chains for row in chain["rules"]]
    ours = iptables.parse_iptables_list(text).data
    assert [(rule["chain"], rule["target"], rule["packets"], rule["bytes"]) for rule in ours["rules"]] == theirs
    assert [chain["name"] for chain in ours["chains"]] == [chain["chain"] for chain in chains]


def test_listening_sockets_agree_with_jc() -> None:
    text = fixture_text("listening", "ss-6.1")
    theirs = [(row["netid"], row.get("local_port_num")) for row in jc.parse("ss", text, quiet=True)]
    assert [(socket["protocol"], socket["port"]) for socket in listening.parse(text).data] == theirs


@pytest.mark.parametrize("case", ["iputils_reached", "iputils_small_mtu"])
def test_tracepath_agrees_with_jc(case: str) -> None:
    text = fixture_text("tracepath", case)
    theirs = jc.parse("tracepath", text, quiet=True)
    ours = probes.parse_tracepath(text).data
    assert (ours["path_mtu_bytes"], ours["reached"]) == (theirs["pmtu"], theirs["hops"][-1]["reached"])
    # For a hop without an address, jc returns the placeholder [LOCALHOST].
    assert ours["hops"] == [row["host"] if row["host"] and row["host"][0].isdigit() else None for row in theirs["hops"]]
