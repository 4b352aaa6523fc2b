# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts about sockets, resources, access control, the kernel log, nftables and time sources, built from command output."""

from __future__ import annotations

import pytest

from tests.support.hosts.host_facts import build_facts, command_output, fixture_text


def grep_output(path: str, text: str) -> str:
    """Format a file's text as `grep -H .` prints it."""
    return "".join(f"{path}:{line}\n" for line in text.splitlines() if line)


RESOURCES = (
    grep_output("/proc/meminfo", fixture_text("meminfo", "linux_6.18"))
    + "/proc/sys/net/netfilter/nf_conntrack_count:65000\n/proc/sys/net/netfilter/nf_conntrack_max:65536\n/proc/sys/net/ipv4/ip_forward:1\n"
    "/proc/sys/net/ipv4/conf/all/rp_filter:0\n/proc/sys/net/ipv4/conf/eth0.100/rp_filter:1\n/proc/sys/net/ipv4/conf/eth1/rp_filter:2\n"
    "### swapped\n/proc/77/status:VmSwap:\t       8 kB\n/proc/1440/status:VmSwap:\t    2048 kB\n"
    "### bond bond0\n" + fixture_text("bonding", "lacp_3.7.1")
)


def test_swapped_processes_are_sorted_by_size_and_only_services_are_summed() -> None:
    """In the output of ps, 1440 is the agent, and 77 is no known program."""
    memory = build_facts("compute", underlay__resources=RESOURCES, agent__processes=fixture_text("ps", "procps"))["memory"]
    assert memory["total_bytes"] == 25276502016
    assert memory["available_ratio"] == pytest.approx(0.911860)
    assert [(entry["pid"], entry["bytes"]) for entry in memory["swapped"]] == [(1440, 2048 * 1024), (77, 8192)]
    assert [entry["program"] for entry in memory["swapped"]] == ["agent", None]
    assert memory["services_swapped_bytes"] == 2048 * 1024


def test_available_memory_is_estimated_on_old_kernels() -> None:
    """Without MemAvailable, it is the sum of free memory, buffers and cache."""
    resources = grep_output("/proc/meminfo", "MemTotal: 16 kB\nMemFree: 1 kB\nBuffers: 2 kB\nCached: 4 kB")
    memory = build_facts("compute", underlay__resources=resources)["memory"]
    assert (memory["available_bytes"], memory["swap_total_bytes"]) == ((1 + 2 + 4) * 1024, None)


def test_a_cpu_mode_that_the_kernel_lacks_is_unknown() -> None:
    """User time grows by 1 tick and idle time by 3. The eighth column, steal time, is missing."""
    later = command_output("/proc/stat:cpu  2 0 0 4 0 0 0\n", started="2026-11-22T03:14:17Z")
    delta = build_facts("compute", underlay__activity="/proc/stat:cpu  1 0 0 1 0 0 0\n", underlay__activity_2=later)["processors"]["delta"]
    assert (delta["user_ratio"], delta["steal_ratio"]) == (0.25, None)


def test_an_empty_section_means_that_nothing_is_swapped_out() -> None:
    assert (
        build_facts("compute", underlay__resources=grep_output("/proc/meminfo", "MemTotal: 8 kB") + "### swapped\n")["memory"]["swapped"]
        == []
    )


HIDDEN = "processes of other users are hidden (hidepid)\n"


def test_with_hidepid_an_unlisted_agent_may_still_be_running() -> None:
    """With hidepid on /proc, users see only their own processes."""
    watchdog = " 812 1 02:00 /bin/sh /usr/bin/wdog -- java org.midonet.midolman.Midolman\n"
    found = build_facts("compute", agent__processes=command_output(watchdog, stderr=HIDDEN))
    assert found["agent"].items() >= {"running": None, "count": None, "watchdog": True}.items()
    assert "hidepid" in found["about"]["agent"]["reason"]
    assert [process["program"] for process in found["processes"]] == ["watchdog"]
    assert found["about"]["processes"]["cut"] == ["agent.processes"]


def test_with_hidepid_an_empty_process_list_is_unknown() -> None:
    found = build_facts("compute", agent__processes=command_output(stderr=HIDDEN, exit_code=1))
    assert (found["agent"], found["processes"]) == (None, None)
    assert "hidepid" in found["about"]["agent"]["reason"]


def test_swapped_memory_of_hidden_processes_is_unknown() -> None:
    none = grep_output("/proc/meminfo", "MemTotal: 8 kB") + "### swapped\n"
    found = build_facts("compute", underlay__resources=command_output(none, stderr=HIDDEN))
    assert found["memory"]["swapped"] is None
    assert "hidepid" in found["about"]["memory"]["reason"]


def test_conntrack_usage_is_computed_and_not_applicable_without_its_files() -> None:
    assert build_facts("compute", underlay__resources=RESOURCES)["conntrack"] == {
        "count": 65000,
        "limit": 65536,
        "used_ratio": pytest.approx(0.991821),
    }
    about = build_facts("compute", underlay__resources=grep_output("/proc/meminfo", "MemTotal: 8 kB"))["about"]["conntrack"]
    assert about["state"] == "not_applicable"


def test_bonds_have_their_names() -> None:
    (bond,) = build_facts("compute", underlay__resources=RESOURCES)["bonds"]
    assert (bond["name"], bond["aggregator"], [member["aggregator"] for member in bond["members"]]) == ("bond0", 1, [1, 2])


def activity(iowait: int, drops: int, changes: int) -> str:
    """Return the output of underlay.activity with these ticks of I/O wait, reverse path drops and carrier changes."""
    stat = f"/proc/stat:cpu  100 0 50 1000 {iowait} 0 0 0 0 0\n/proc/stat:cpu0 1 0 0 1 0 0 0 0 0 0\n/proc/stat:btime 1795358555\n"
    netstat = f"/proc/net/netstat:TcpExt: SyncookiesSent IPReversePathFilter\n/proc/net/netstat:TcpExt: 0 {drops}\n"
    return stat + netstat + f"/sys/class/net/eth1/carrier_changes:{changes}\n"


def test_two_samples_give_the_growth_of_iowait_drops_and_carrier_changes() -> None:
    """The samples are 10 s apart. Of the processor's ticks only I/O wait grows, so its ratio is 1."""
    later = command_output(activity(iowait=300, drops=12, changes=7), started="2026-11-22T03:14:17Z")
    found = build_facts(
        "compute", underlay__resources=RESOURCES, underlay__activity=activity(iowait=200, drops=9, changes=2), underlay__activity_2=later
    )
    assert found["processors"]["count"] == 1
    assert (found["processors"]["delta"]["seconds"], found["processors"]["delta"]["iowait_ratio"]) == (10.0, 1.0)
    stack = found["stack"]
    assert stack["ip_forward"] is True
    assert stack["reverse_path_filter"] == [
        {"link": "eth0.100", "own": 1, "effective": 1},
        {"link": "eth1", "own": 2, "effective": 2},
    ]
    assert (stack["counters"]["reverse_path_drops"], stack["delta"]["reverse_path_drops"]) == (9, 3)
    assert stack["carrier_changes"] == [{"link": "eth1", "changes": 2, "delta": 5}]


def test_one_sample_has_no_delta() -> None:
    found = build_facts("compute", underlay__activity=activity(iowait=200, drops=9, changes=2))
    assert (found["processors"]["delta"], found["stack"]["delta"], found["stack"]["carrier_changes"][0]["delta"]) == (None, None, None)
    assert found["about"]["stack"]["state"] == "partial"  # the settings were not collected


def test_each_socket_has_its_namespace_or_none_for_the_host() -> None:
    sockets = build_facts(
        "compute", underlay__sockets=fixture_text("listening", "ss-6.1") + "### bgp-0a1b2c3\n" + fixture_text("listening", "ss-3.12")
    )["sockets"]
    assert [(socket["namespace"], socket["port"]) for socket in sockets if socket["port"] in (2181, 179)] == [
        (None, 2181),
        ("bgp-0a1b2c3", 2181),
        ("bgp-0a1b2c3", 179),
    ]


def test_sockets_are_partly_known_if_a_namespace_cannot_be_entered() -> None:
    found = build_facts(
        "compute", underlay__sockets=command_output(fixture_text("listening", "ss-6.1") + "### bgp-0a1b2c3\n", "Operation not permitted\n")
    )
    assert found["sockets"]
    assert found["about"]["sockets"]["state"] == "partial"
    assert found["about"]["sockets"]["reason"] == "underlay.sockets: Operation not permitted; underlay.sockets: no output for bgp-0a1b2c3"


def test_the_firewall_is_unknown_without_root() -> None:
    found = build_facts("compute", underlay__firewall=command_output("### nft\n", "only root can list the loaded iptables tables\n"))
    assert found["firewall"] is None
    assert found["about"]["firewall"]["reason"].endswith(": only root can list the loaded iptables tables")


def test_sockets_are_unknown_without_ss_or_netstat() -> None:
    found = build_facts("compute", underlay__sockets=command_output(stderr="sh: netstat: not found\n", exit_code=127))
    assert found["sockets"] is None
    assert found["about"]["sockets"]["state"] == "unknown"


def test_link_settings_have_the_driver_duplex_speed_and_lro_from_ethtool() -> None:
    first, second = build_facts("compute", underlay__link_settings=fixture_text("ethtool", "3.13_ixgbe"))["link_settings"]
    assert (first["driver"], first["duplex"], first["large_receive_offload"]) == ("ixgbe", "Half", True)
    assert (second["name"], second["speed_mbps"], second["large_receive_offload"]) == ("p1p2", None, False)
    assert build_facts("compute", underlay__link_settings="")["link_settings"] == []


NOW = "1437614500 2015-07-23 10:21:40 +0900\n"


def test_security_facts_have_the_selinux_mode_apparmor_profiles_and_denials() -> None:
    text = (
        NOW
        + "### selinux\n1\n### apparmor\n"
        + fixture_text("apparmor", "sysfs")
        + "### audit\n"
        + fixture_text("access_denials", "both_systems")
    )
    security = build_facts("compute", underlay__security=text, underlay__kernel_log=NOW)["security"]
    assert security["selinux"] == {"mode": "enforcing"}
    assert security["apparmor"]["complaining"] == ["/usr/lib/NetworkManager/nm-dhcp-client.action"]
    java = next(denial for denial in security["denials"] if denial["command"] == "java")
    assert (java["system"], java["enforced"], java["count"], java["age_s"]) == ("selinux", True, 1, pytest.approx(566.877))


def test_denials_are_also_counted_in_the_kernels_log() -> None:
    text = NOW + "### selinux\nDisabled\n### apparmor\nY\n### audit\n"
    line = next(line for line in fixture_text("access_denials", "both_systems").splitlines() if 'apparmor="DENIED"' in line)
    security = build_facts("compute", underlay__security=text, underlay__kernel_log=f"{NOW}{line}\n{line}\n")["security"]
    assert [(denial["command"], denial["count"]) for denial in security["denials"]] == [("qemu-system-x86", 2)]


def test_known_kernel_messages_become_events_with_a_subject_age_and_count() -> None:
    text = fixture_text("kernel_log", "faults")
    events = {event["signature"]: event for event in build_facts("compute", underlay__kernel_log=text)["kernel_log"]["events"]}
    assert (events["oom_kill"]["subject"], events["oom_kill"]["age_s"]) == ("java", pytest.approx(1335.37))
    assert events["conntrack_full"]["count"] == 1


def test_an_unreadable_kernel_log_is_unknown_and_not_empty() -> None:
    refused = command_output(NOW, stderr="dmesg: read kernel buffer failed: Operation not permitted\n")
    assert build_facts("compute", underlay__kernel_log=refused)["kernel_log"] is None
    assert build_facts("compute", underlay__kernel_log=NOW)["kernel_log"] == {"events": [], "datapath": [], "messages": []}


def test_each_name_has_its_addresses_and_the_first_is_the_hosts_own() -> None:
    text = "### zk1\n127.0.1.1       zk1.example.com zk1\n### zk2\n### zk3\n10.0.0.13       zk3\n"
    names = build_facts("compute", underlay__names=command_output(text, exit_code=2, state="failed"))["names"]
    assert [(name["name"], name["own"], name["resolves"], name["addresses"]) for name in names] == [
        ("zk1", True, True, ["127.0.1.1"]),
        ("zk2", False, False, []),
        ("zk3", False, True, ["10.0.0.13"]),
    ]


NO_IPTABLES = "# table filter is not loaded\n### nft\n"


def test_nftables_chains_and_rules_are_read_without_iptables() -> None:
    firewall = build_facts("compute", underlay__firewall=NO_IPTABLES + fixture_text("nft", "1.0.6_simple"))["firewall"]
    assert firewall["loaded"] is False
    chain = firewall["nftables"]["chains"][1]
    assert (chain["name"], chain["hook"], chain["policy"]) == ("inet firewall input", "input", "DROP")
    targets = [rule["target"] for rule in firewall["nftables"]["rules"] if rule["chain"] == "inet firewall input"]
    assert targets == ["ACCEPT", "ACCEPT", "ACCEPT", "ACCEPT", "inet firewall cas", "ACCEPT", "REJECT"]


def test_iptables_rules_are_not_reported_twice() -> None:
    """With the nf_tables backend, nft lists the same 11 rules as iptables-save."""
    text = fixture_text("iptables_save", "nft_with_counters_1.8.9") + "### nft\n" + fixture_text("nft", "1.0.6_of_iptables")
    firewall = build_facts("compute", underlay__firewall=text)["firewall"]
    assert len(firewall["rules"]) == 11
    assert firewall["nftables"] == {"chains": [], "rules": []}


def test_nftables_is_empty_if_not_loaded_and_unknown_without_usable_output() -> None:
    assert build_facts("compute", underlay__firewall=NO_IPTABLES + "# nf_tables is not loaded\n")["firewall"]["nftables"] == {
        "chains": [],
        "rules": [],
    }
    assert build_facts("compute", underlay__firewall=NO_IPTABLES)["firewall"]["nftables"] is None
    assert (
        build_facts("compute", underlay__firewall=command_output(NO_IPTABLES + "nothing that nft prints\n", exit_code=1))["firewall"][
            "nftables"
        ]
        is None
    )


def test_the_sources_of_chrony_and_ntpd_get_the_same_states() -> None:
    """Chrony marks its five sources with ?, +, x, ~ and -. "answered" counts the replies to the last eight polls."""
    chrony = (
        "### chronyc\n" + fixture_text("chronyc", "tracking_4.3") + "### chronyc_sources\n" + fixture_text("chronyc_sources", "many_states")
    )
    sources = build_facts("compute", underlay__time_daemon=chrony + "### ntpq\n### timedatectl\n")["clock"]["sources"]
    assert [(source["state"], source["answered"]) for source in sources] == [
        ("unreachable", 0),
        ("candidate", 8),
        ("falseticker", 7),
        ("rejected", 1),
        ("rejected", 8),
    ]
    starting = build_facts("compute", underlay__time_daemon="### chronyc\n### ntpq\n" + fixture_text("ntpq", "starting"))["clock"][
        "sources"
    ]
    assert {source["state"] for source in starting} <= {"unreachable", "candidate", "rejected"}


SUBSYSTEMS = ("sockets", "link_settings", "bonds", "memory", "processors", "conntrack", "stack", "security", "kernel_log", "names")


@pytest.mark.parametrize("text", ["", "garbage\n", "### \n###\n", "### nft\n{", "\x00\x1b[31m", "/proc/meminfo:"])
def test_garbage_gives_unknown_facts(text: str) -> None:
    commands = [f"underlay.{name}" for name in ("resources", "activity", "sockets", "security", "kernel_log")]
    found = build_facts("compute", **dict.fromkeys(commands, text))
    for name in ("memory", "processors", "stack", "security", "sockets"):
        assert found[name] is None, name
    for name in SUBSYSTEMS:
        if found[name] is None:
            assert found["about"][name]["state"] in ("unknown", "not_applicable"), name
