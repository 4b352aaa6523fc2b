# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Duplicate addresses, clock and time zone differences, access denials, kernel errors and disk usage."""

from __future__ import annotations

import re
import statistics
from collections import Counter
from collections.abc import Iterable, Iterator
from sys import intern
from typing import Annotated, Any, TypedDict

from .....module_utils._host.facts.clock import Clock, is_own_clock
from .. import ip
from ..entry import HostEntry, PairEntry
from ..hosts import Entry, Facts, Fleet, Host, Lists, about, most_common
from .unknown_nics import unknown_cards


class Refusals(HostEntry):
    system: Annotated[str, "selinux or apparmor."]
    mode: Annotated[str | None, "enforcing, permissive or disabled (SELinux); enabled or disabled (AppArmor)."]
    refused: Annotated[list[str] | None, "Enforced denials: program, action, object."]
    noted: Annotated[list[str] | None, "Denials that were logged but not enforced."]
    programs: Annotated[list[str], "Whose programs were refused something: agent, bgp, vm, zookeeper, cassandra, api."]
    log_read: Annotated[bool, "The log was read, or a denial was found anyway."]


class KernelTroubles(HostEntry):
    killed: Annotated[list[str] | None, "Programs that were killed because memory ran out, with how long ago (in words)."]
    programs: Annotated[list[str] | None, "Whose programs they were: agent, bgp, vm, zookeeper, cassandra, api."]
    troubles: Annotated[list[str] | None, "Other trouble, in words: what, where, how long ago."]
    signatures: Annotated[list[str] | None, "Ids of the kernel's messages behind that trouble; also agent_crashed, bgp_crashed, …"]
    serious: Annotated[bool | None, "Some of it does not happen on healthy hosts."]
    log_read: Annotated[bool, "The kernel's log was read."]


class HeldAddress(PairEntry):
    key: Annotated[str, "The address."]
    link: Annotated[str | None, "Interface with the address."]
    address: Annotated[str | None, "The address; null when the host's addresses are not known."]
    holders: Annotated[int | None, "Hosts and unknown devices that have it, this one included."]
    others: Annotated[list[str] | None, "The other hosts that have it."]
    card: Annotated[str | None, "Hardware address that answers for it and is no network card of the fleet."]


class Identity(HostEntry):
    what: Annotated[str, "host name, host ID, ZooKeeper myid or address; empty if the host shares nothing."]
    value: Annotated[str, "The shared value."]
    others: Annotated[list[str] | None, "Other hosts that have it."]


class ClockOffset(HostEntry):
    skew_s: Annotated[float | None, "Seconds by which it is ahead of the controller."]
    error_s: Annotated[float | None, "Half the round trip of that measurement, in seconds."]
    apart_s: Annotated[float | None, "Seconds between it and the median of the fleet beyond the errors of both."]
    ahead: Annotated[bool | None, "Whether it is ahead of the median."]
    utc_offset_s: Annotated[int | None, "Offset of its time zone from UTC, in seconds."]
    common_utc_offset_s: Annotated[int | None, "The offset that most hosts have, in seconds."]
    timezone: Annotated[str | None, "Name or abbreviation of its time zone."]


class UsedFilesystem(HostEntry):
    mount: Annotated[str | None, "Mount point."]
    device: Annotated[str | None, "Device."]
    size_bytes: Annotated[int | None, "Size in bytes."]
    available_bytes: Annotated[int | None, "Bytes available to services."]
    used_ratio: Annotated[float | None, "Share of space in use, 0 to 1."]
    inodes_used_ratio: Annotated[float | None, "Share of inodes in use, 0 to 1."]
    used_for: Annotated[list[str] | None, "Services that write there: system, log, agent, zookeeper, cassandra."]


class CommonFacts(TypedDict):
    access_control: Annotated[
        list[Refusals],
        "SELinux and AppArmor denials for the cloud's services in the last hour, per host.",
    ]
    kernel_troubles: Annotated[list[KernelTroubles], "What the kernel of every host reported within the last hour."]
    addresses: Annotated[
        list[HeldAddress],
        "Every address that a host should have for itself alone, and the hardware addresses that several hosts have in one network.",
    ]
    identities: Annotated[list[Identity], "Values that should be unique and are shared; one empty entry for a host without any."]
    clocks: Annotated[list[ClockOffset], "The clock of every host against the middle of the fleet."]
    time_servers: Annotated[
        list[str],
        "Hosts with no time source but their own clock, which others of the fleet follow, as in a network without a way out.",
    ]
    used_filesystems: Annotated[list[UsedFilesystem], "File systems that the host's services write to."]


# Uptime and clock are not sampled at the same instant, so allow this much drift.
_SAME_BOOT_S = 30
_DAY_S = 86400
_MOST_NAMESAKES = 20
# RFC 5798: the routers of a group have one hardware address.
_VIRTUAL_ROUTER = "00:00:5e:00:01:"


def build(fleet: Fleet) -> Lists:
    machines = _machines(fleet)
    addresses = fleet.new_list(_addresses(fleet, machines))
    return {
        "access_control": (_access_control(fleet), about("known", "", ("underlay.security", "underlay.kernel_log"))),
        "kernel_troubles": (_kernel_troubles(fleet), about("known", "", ("underlay.kernel_log",))),
        "addresses": (addresses, about("known", "", ("underlay.ip_addr", "underlay.ip_neigh"))),
        "identities": (_identities(fleet, machines, addresses), about("known", "", ("underlay.system",))),
        "clocks": (_clocks(fleet), about("known", "", ("underlay.clock",))),
        "time_servers": (_time_servers(fleet), about("known", "", ("underlay.time_daemon",))),
        "used_filesystems": (_filesystems(fleet), about("known", "", ("underlay.filesystems",))),
    }


# Services by process name, which the kernel limits to 15 characters. "java" is attributed by the host's roles.
_PROGRAMS = {
    "bgp": ("bgpd", "zebra", "vtysh", "watchquagga", "watchfrr", "staticd", "bgpd_io", "bgpd_ka"),
    "vm": ("qemu-kvm", "qemu-system-x86", "qemu-system-x8", "libvirtd", "virtqemud"),
    "agent": ("wdog", "midolman"),
}
_JAVA_OF_GROUP = {"compute": "agent", "gateway": "agent", "zookeeper": "zookeeper", "cassandra": "cassandra", "api": "api"}
_MACHINES = ("libvirt-", "svirt", "virt_")
# AppArmor profiles and SELinux types of containers, whose denials don't affect the host's services.
_CONTAINERS = re.compile(
    r"docker-default|containers-default|cri-containerd|crio-default|lxc-|lxd-|snap\.|container\w*_t$|spc_t$|svirt_lxc_net_t$"
)
_PROCESSES = {"agent": ("agent",), "zookeeper": ("zookeeper",), "cassandra": ("cassandra",), "api": ("cluster", "tomcat")}
_RECENT_S = 3600  # of refusals


def _access_control(fleet: Fleet) -> Iterator[Entry]:
    """Recent denials for the cloud's services: one SELinux and one AppArmor entry per host."""
    return (_refusals(host, system) for host in fleet.hosts for system in ("selinux", "apparmor"))


def _refusals(host: Host, system: str) -> Entry:
    security = host.section("security")
    told: Facts | None = security.get(system)
    strict = told and (told.get("mode") == "enforcing" if system == "selinux" else told.get("enabled") is True)
    # Without logs the result is unknown, unless nothing is enforced.
    complete = host.state("security") == "known" or (told is not None and strict is False)
    ours = [(one, programs) for one in security.get("denials") or () if one.get("system") == system and (programs := _programs(one, host))]
    recent = [(one, programs) for one, programs in ours if one.get("age_s") is not None and one["age_s"] <= _RECENT_S]
    enforced = [(one, programs) for one, programs in recent if one.get("enforced") or (one.get("enforced") is None and strict)]
    noted = [one for one, _unused in recent if one.get("enforced") is False]
    return {
        "host": host.name,
        "system": system,
        "mode": (told or {}).get("mode") if system == "selinux" else None if told is None else "enabled" if strict else "disabled",
        "refused": [_in_words(one) for one, _unused in enforced] if enforced or (told is not None and complete) else None,
        "noted": [_in_words(one) for one in noted] if noted or (told is not None and complete) else None,
        "programs": sorted({program for _unused, programs in enforced for program in programs}),
        "log_read": bool(enforced) or (told is not None and complete),
        "reason": None if told is not None and complete else host.why("security"),
    }


def _named_programs(command: str, host: Host) -> list[str]:
    """Which of the cloud's programs a process may be, by its name."""
    found = [program for program, names in _PROGRAMS.items() if command in names]
    if command == "java":
        found += [_JAVA_OF_GROUP[group] for group in host.groups if group in _JAVA_OF_GROUP]
    return found


# Kernel log signatures that indicate a current problem, with their descriptions.
_TROUBLES = {
    "netdev_watchdog": "the network card {} stopped sending",
    "card_failed": "the network card {} overheated or had a PCIe failure",
    "hung_task": "{} hung",
    "soft_lockup": "a CPU was stuck (soft lockup)",
    "kernel_oops": "a kernel oops occurred",
    "conntrack_full": "the conntrack table is full",
    "neighbour_table_full": "the neighbour table is full",
    "read_only_file_system": "a file system became read-only",
    "disk_error": "I/O errors on {}",
    "tcp_memory_full": "TCP is out of memory",
    "file_table_full": "the open file limit (fs.file-max) was reached",
}
# Healthy hosts also log these, so they only count if they explain a failure.
_CLUES = {
    "segfault": "{} crashed (segfault)",
    "syn_flood": "the listen queue of port {} overflowed",
    "transceiver_rejected": "a driver rejected a transceiver (unsupported SFP module)",
    "allocation_failed": "the kernel could not allocate memory",
}
_MEANINGS = {**_TROUBLES, **_CLUES}


def _kernel_troubles(fleet: Fleet) -> Iterator[Entry]:
    """One entry per host: OOM kills and other kernel problems in the last hour."""
    return (_troubles_of(host) for host in fleet.hosts)


def _troubles_of(host: Host) -> Entry:
    log = host.facts["kernel_log"]
    recent = [event for event in (log["events"] if log else ()) if event["age_s"] is not None and event["age_s"] <= _RECENT_S]
    if log is None:
        unknown = dict.fromkeys(("killed", "programs", "troubles", "signatures", "serious"))
        return {**unknown, "host": host.name, "log_read": False, "reason": host.why("kernel_log")}
    # Older events still count while a service is down.
    stopped = any(host.is_in(name) and host.section(name).get("running") is False for name in ("zookeeper", "cassandra", "api"))
    older = [event for event in log["events"] if _RECENT_S < (event["age_s"] or 0) <= _DAY_S]
    if older and (stopped or (host.is_agent and host.agent["running"] is False)):
        recent += [
            one
            for one in older
            if one["signature"] == "read_only_file_system" or (one["signature"], one["subject"]) == ("oom_kill", "java")
        ]
    killed = [event for event in recent if event["signature"] == "oom_kill" and event["subject"]]
    others = [event for event in recent if event["signature"] in _MEANINGS]
    crashed = {f"{program}_crashed" for event in others if event["signature"] == "segfault" for program in _killed_programs(event, host)}
    return {
        "host": host.name,
        "killed": [f"{event['subject']} {_ago(event)}" for event in killed],
        "programs": sorted({program for event in killed for program in _killed_programs(event, host)}),
        "troubles": [f"{_MEANINGS[event['signature']].format(event['subject'] or 'one')} {_ago(event)}" for event in others],
        "signatures": sorted({event["signature"] for event in others} | crashed),
        "serious": any(event["signature"] in _TROUBLES for event in others),
        "log_read": True,
        "reason": None,
    }


def _killed_programs(event: Facts, host: Host) -> list[str]:
    """The services that a killed process may have been, excluding any that have been running since before the kill."""
    ages = {process["program"]: process["age_s"] or 0 for process in host.facts["processes"] or ()}
    return [
        program
        for program in _named_programs(str(event["subject"]), host)
        if not any(ages.get(name, 0) > event["age_s"] for name in _PROCESSES.get(program, ()))
    ]


def _ago(event: Facts) -> str:
    return f"{max(0.0, event['age_s']) / 60:.0f} min ago"


def _programs(denial: Facts, host: Host) -> list[str]:
    """The cloud services affected by a denial; empty if none."""
    command, subject = str(denial.get("command") or ""), str(denial.get("subject") or "")
    if any(_CONTAINERS.match(part) for part in subject.split(":")):
        return []
    found = _named_programs(command, host)
    if command == "ip" and host.is_in("gateway"):
        found.append("bgp")
    if host.is_in("compute") and any(part.startswith(_MACHINES) for part in subject.split(":")):
        found.append("vm")
    return sorted(set(found))


def _in_words(denial: Facts) -> str:
    return " ".join(str(part) for part in (denial.get("command"), denial.get("action"), denial.get("object")) if part)


def _own_values(host: Host) -> dict[str, object]:
    """Values other than addresses that must be unique to a host. Names only matter where Nova and Neutron look them up."""
    config = host.zookeeper_config
    agent = {"host name": host.hostname, "host ID": host.host_id} if host.is_in("compute", "gateway") else {}
    return {**agent, "ZooKeeper myid": config["my_id"] if config["servers"] else None}


def _identities(fleet: Fleet, machines: dict[str, str], addresses: Iterable[Entry]) -> list[Entry]:
    held = [(host.name, what, str(value)) for host in fleet.hosts for what, value in _own_values(host).items() if value]
    held += [(one["host"], "address", one["address"]) for one in addresses if one["others"]]
    holders: dict[tuple[str, str], list[str]] = {}
    for name, what, value in held:
        holders.setdefault((what, value), []).append(name)
    entries: list[Entry] = [
        {"host": name, "what": what, "value": value, "others": others, "reason": None}
        for name, what, value in held
        if (others := [other for other in holders[what, value][:_MOST_NAMESAKES] if machines[other] != machines[name]])
    ]
    sharing = {one["host"] for one in entries}
    for host in fleet.hosts:
        if host.name not in sharing:
            reason = None if host.hostname else host.why("host")
            entries.append({"host": host.name, "what": "", "value": "", "others": None if reason else [], "reason": reason})
    return entries


def _addresses(fleet: Fleet, machines: dict[str, str]) -> Iterator[Entry]:
    """One entry per address that should be unique, and a null entry for each host whose addresses are unknown."""
    holders: dict[str, list[str]] = {}
    mine: list[tuple[str, str, str, bool]] = []
    cards = unknown_cards(fleet)
    for host in fleet.hosts:
        if (not host.sources and host.facts["addresses"] is None) or not host.is_complete("addresses"):
            unknown = dict.fromkeys(("link", "address", "holders", "others", "card"))
            yield {**unknown, "host": host.name, "peer": "", "key": "", "reason": host.why("addresses")}
        seen = set()
        for address, link, _length, mac in host.facts["own_addresses"]:
            if address not in seen:
                seen.add(address)
                holders.setdefault(address, []).append(host.name)
                mine.append((host.name, intern(link), address, bool(mac)))
    for name, link, address, has_mac in mine:
        others = [other for other in holders[address] if other != name and machines[other] != machines[name]]
        card = cards.get(address)
        yield _held(name, link, address, others, card if card and has_mac and fleet.by_name[name].is_complete("links") else None)
    yield from _cards(fleet, machines, holders)


def _held(name: str, link: str, address: str, others: list[str], card: str | None = None) -> Entry:
    return {
        "host": name,
        "peer": others[0] if others else "",
        "key": address,
        "link": link,
        "address": address,
        "holders": len(others) + (2 if card else 1),
        "others": others,
        "card": card,
        "reason": None,
    }


def _cards(fleet: Fleet, machines: dict[str, str], holders: dict[str, list[str]]) -> list[Entry]:
    """MAC addresses that several hosts use in one network. Hosts that also share an IP address are reported for that instead."""
    by_card: dict[tuple[str, str], list[tuple[str, str, str]]] = {}
    uses = Counter(mac for host in fleet.hosts for mac in set(host.facts["macs"]))
    for host in fleet.hosts:
        for address, link, length, mac in host.facts["own_addresses"]:
            if mac and uses[mac] > 1 and not mac.startswith(_VIRTUAL_ROUTER) and (network := _shared_network(address, length)):
                by_card.setdefault((network, mac), []).append((host.name, link, address))
    entries = []
    for (_network, mac), found in sorted(by_card.items()):
        told = set()
        for name, link, address in found:
            others = [
                other
                for other, _link, theirs in found
                if machines[other] != machines[name] and other not in holders[address] and name not in holders[theirs]
            ]
            if others and name not in told:
                told.add(name)
                entries.append(_held(name, link, mac, list(dict.fromkeys(others))))
    return entries


def _shared_network(address: str, prefix_length: Any) -> str:
    """The address's network; empty for a host address and for IPv6."""
    return ip.subnet(address, prefix_length) if ip.ipv4(address) and prefix_length != 32 else ""


def _machines(fleet: Fleet) -> dict[str, str]:
    """Map each host to the first inventory name of the same machine, so that aliases don't cause address conflicts.

    Aliases share a host name, NICs and boot time. A clone has a different boot time.
    """
    first: dict[tuple[str, frozenset[str]], list[tuple[float, str]]] = {}
    found: dict[str, str] = {}
    uses = Counter(host.hostname for host in fleet.hosts)
    for host in fleet.hosts:
        found[host.name] = host.name
        if len(uses) == len(fleet.hosts) or uses[host.hostname] == 1:
            continue
        hostname, uptime, now = host.hostname, host.own_info["uptime_s"], host.clock["epoch_s"]
        cards = frozenset(host.facts["macs"])
        if not hostname or uptime is None or now is None or not cards:
            continue
        known = first.setdefault((hostname, cards), [])
        booted = now - uptime
        found[host.name] = next((name for then, name in known if abs(then - booted) <= _SAME_BOOT_S), host.name)
        known.append((booted, found[host.name]))
    return found


def _clocks(fleet: Fleet) -> Iterator[Entry]:
    clocks = [host.clock for host in fleet.hosts]
    skews = [(one["skew_s"], one["skew_error_s"] or 0.0) for one in clocks if one["skew_s"] is not None]
    middle = None
    if len(skews) > 1:
        middle = statistics.median_low(skew - error for skew, error in skews), statistics.median_low(skew + error for skew, error in skews)
    zone = most_common(one["utc_offset_s"] for one in clocks if one["utc_offset_s"] is not None)
    return (_clock(host, middle, zone) for host in fleet.hosts)


def _clock(host: Host, middle: tuple[float, float] | None, zone: int | None) -> Entry:
    """middle: the least and the greatest value that the fleet's median skew can have, given each host's margin of error."""
    clock = host.clock
    skew, error = clock["skew_s"], clock["skew_error_s"]
    apart = None
    if skew is not None and middle is not None:
        apart = round(max(0.0, max(skew - middle[1], middle[0] - skew) - (error or 0.0)), 6)
    return {
        "host": host.name,
        "skew_s": skew,
        "error_s": error,
        "apart_s": apart,
        "ahead": None if skew is None or middle is None else 2 * skew > sum(middle),
        "utc_offset_s": clock["utc_offset_s"],
        "common_utc_offset_s": zone,
        "timezone": clock["timezone"],
        "reason": None if host.facts["clock"] else host.why("clock"),
    }


def _time_servers(fleet: Fleet) -> list[str]:
    followed = {fleet.named(str(source)) for source in {host.clock["source"] for host in fleet.hosts}}
    return [host.name for host in fleet.hosts if host.name in followed and _is_by_itself(host.clock)]


def _is_by_itself(clock: Clock) -> bool:
    """Whether the time daemon has no source other than the local clock."""
    return clock["synced"] is False and clock["sources"] is not None and all(is_own_clock(source["name"]) for source in clock["sources"])


# --- file systems


def _paths(host: Host) -> list[tuple[str, str]]:
    """The directories that services of this host write to, with the service."""
    found = [("/", "system"), ("/var/log", "log")]
    if host.is_agent:
        found += [("/var/log/midolman", "log"), ("/var/lib/midolman", "agent")]
    if host.is_in("zookeeper"):
        data = host.zookeeper_config["data_dir"] or "/var/lib/zookeeper"
        found += [(data, "zookeeper"), (host.zookeeper_config["data_log_dir"] or data, "zookeeper")]
    if host.is_in("cassandra"):
        found += [("/var/lib/cassandra", "cassandra")]
    return found


def _filesystems(fleet: Fleet) -> Iterator[Entry]:
    return (entry for host in fleet.hosts for entry in _used_filesystems(host))


def _used_filesystems(host: Host) -> list[Entry]:
    table = host.facts["filesystems"]
    if table is None:
        services = sorted({service for _unused, service in _paths(host)})
        return [{**_filesystem({}, services), "host": host.name, "reason": host.why("filesystems")}]
    mounts: dict[str, Facts] = {row["mount"]: row for row in table}
    uses: dict[str, set[str]] = {}
    for path, service in _paths(host):
        mount = _mount_of(path, mounts)
        if mount:
            uses.setdefault(mount, set()).add(service)
    return [{**_filesystem(mounts[mount], sorted(uses[mount])), "host": host.name, "reason": None} for mount in sorted(uses)]


def _filesystem(row: Facts, used_for: list[str]) -> Entry:
    fields: tuple[str, ...] = ("mount", "device", "size_bytes", "available_bytes", "used_ratio", "inodes_used_ratio")
    entry: dict[str, Any] = {name: row.get(name) for name in fields}
    return {**entry, "used_for": used_for}


def _mount_of(path: str, mounts: dict[str, Facts]) -> str:
    """The mount point that contains a directory; empty if it is not listed."""
    while path not in mounts:
        if path in ("/", ""):
            return ""
        path = path.rsplit("/", 1)[0] or "/"
    return path
