# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Harmless anomalies that look like faults. The seed chooses their hosts, and no diagnosis may report them.

A decoy is a function of the fleet and a random generator. DECOYS names them all, and `generate.py --list` prints their docstrings.
"""

from __future__ import annotations

import random
from collections.abc import Callable, Iterable

from simulator.layout import centos, identity, mac
from simulator.model import Counters, Denial, Filesystem, Fleet, Host, Link, Peer, Rule, StaleHost, Zone

Decoy = Callable[[Fleet, random.Random], None]


def _sample_hosts(hosts: Iterable[Host], rng: random.Random, share: float) -> list[Host]:
    """Choose a fraction of the hosts at random, and at least one if there are any."""
    found = list(hosts)
    return rng.sample(found, max(1, round(len(found) * share))) if found else []


def other_tunnel_type(fleet: Fleet, rng: random.Random) -> None:
    """Zero some hosts' tunnel counters, like those of the unused protocol's port (f1, f2)."""
    for host in _sample_hosts(fleet.of("compute"), rng, 0.1):
        host.tunnel_rx, host.tunnel_tx = Counters(), Counters()


def lifetime_losses(fleet: Fleet, rng: random.Random) -> None:
    """Add packets that the datapath lost long ago, and millions of misses (f3)."""
    for host in _sample_hosts(fleet.agents, rng, 0.3):
        if host.datapath:
            host.datapath.lost, host.datapath.misses = rng.randint(1000, 90_000), 17_000_000


def very_many_flows(fleet: Fleet, rng: random.Random) -> None:
    """Give some datapaths as many flows as the guide's own example (f4)."""
    for host in _sample_hosts(fleet.agents, rng, 0.05):
        if host.datapath:
            host.datapath.flows = 1_340_149
        if host.agent:
            host.agent.max_flow_count = 2_000_000


def quiet_taps(fleet: Fleet, rng: random.Random) -> None:
    """Leave one VM receiving only broadcasts, and another receiving nothing (f5)."""
    for host in _sample_hosts(fleet.of("compute"), rng, 0.4):
        for place, vm in enumerate(host.vms[:2]):
            vm.rx = Counters()
            vm.tx = Counters(packets=190, size=60) if place else Counters()


def unused_links(fleet: Fleet, rng: random.Random) -> None:
    """Add an unplugged NIC, libvirt and Docker bridges with identical addresses, and drops on an unused NIC (f7, f8)."""
    for host in _sample_hosts(fleet.hosts.values(), rng, 0.6):
        host.links["eth3"] = Link("eth3", mac(3, host.number), carrier=False, carrier_changes=0)
    for host in fleet.of("compute"):
        host.links["virbr0"] = Link("virbr0", mac(4, host.number), ["192.168.122.1/24"], carrier=False, kind="bridge")
    for host in _sample_hosts(fleet.hosts.values(), rng, 0.2):
        host.links["docker0"] = Link("docker0", mac(5, host.number), ["172.31.255.1/24"], carrier=False, kind="bridge")
    for host in _sample_hosts(fleet.hosts.values(), rng, 0.2):
        counters = Counters(packets=5000, dropped=4000, more_packets=30, more_dropped=25)
        host.links["eth4"] = Link("eth4", mac(6, host.number), rx=counters)


def shut_session(fleet: Fleet, rng: random.Random) -> None:
    """Add deliberately shut BGP sessions beside working ones, some with a four-byte AS number that shifts the columns (f9)."""
    for number, host in enumerate(_sample_hosts(fleet.of("gateway"), rng, 0.5)):
        asn = 64777 if number % 2 else 4_200_000_777
        for speaker in host.speakers:
            base, last = speaker.address.split("/")[0].rsplit(".", 1)
            speaker.peers.append(Peer(f"{base}.{int(last) + 2}", asn, asn, mac(0xFB, host.number), shutdown=True))


def either_daemon(fleet: Fleet, rng: random.Random) -> None:
    """Mix Quagga gateways with FRR gateways, whose summary has more columns (f9)."""
    for host in _sample_hosts(fleet.of("gateway"), rng, 0.5):
        for speaker in host.speakers:
            speaker.software = "frr"


def ageing_neighbours(fleet: Fleet, rng: random.Random) -> None:
    """Add stale neighbour entries, a static entry, and a failed entry that nothing needs (f10)."""
    for host in _sample_hosts(fleet.hosts.values(), rng, 0.5):
        for address, (link, hardware, _state) in list(host.neighbours.items()):
            host.neighbours[address] = (link, hardware, rng.choice(("STALE", "DELAY", "PROBE", "REACHABLE")))
        host.neighbours["10.127.0.9"] = ("eth0", mac(7, host.number), "FAILED")
        host.neighbours["10.127.0.10"] = ("eth0", mac(8, host.number), "PERMANENT")


def lost_poll(fleet: Fleet, rng: random.Random) -> None:
    """Lose one poll of a time source, and vary the time daemons (f11)."""
    for host in _sample_hosts(fleet.hosts.values(), rng, 0.3):
        host.clock.reach = "367"
    for host in _sample_hosts(fleet.hosts.values(), rng, 0.2):
        host.clock.daemon = rng.choice(("ntpd", "chrony", "timesyncd"))


def observers(fleet: Fleet, rng: random.Random) -> None:
    """Add two ZooKeeper observers to a large fleet, and make some servers refuse ruok and show an old latency peak (f12)."""
    servers = fleet.of("zookeeper")
    spare = [host for host in fleet.of("compute") if len(fleet.hosts) >= 30][-2:]
    for place, host in enumerate(spare):
        _make_observer(fleet, host, len(servers) + 1 + place)
    for host in _sample_hosts(fleet.of("zookeeper"), rng, 0.5):
        if host.zookeeper:
            host.zookeeper.words_allowed = False
            host.zookeeper.latency_ms = (0, 2, 9183)


def _make_observer(fleet: Fleet, host: Host, number: int) -> None:
    """Turn a compute host into a ZooKeeper observer, before other decoys change it."""
    from simulator.model import ZooKeeper  # noqa: PLC0415

    host.groups = ("zookeeper",)
    host.agent = host.datapath = None
    host.vms = []
    host.links.pop("virbr0", None)
    for zone in fleet.zones:
        zone.members = [member for member in zone.members if member[1] != host.address]
    ensemble = [*next(one.zookeeper.servers for one in fleet.of("zookeeper") if one.zookeeper), (number, host.address, True)]
    host.zookeeper = ZooKeeper(number, ensemble)
    host.filesystems["/var/lib/zookeeper"] = Filesystem("/dev/sdc1", "/var/lib/zookeeper", 10190136, 0.11)
    for one in fleet.of("zookeeper"):
        if one.zookeeper:
            one.zookeeper.servers = list(ensemble)


def busy_moment(fleet: Fleet, rng: random.Random) -> None:
    """Queue ZooKeeper requests briefly, as happens while agents start (f13)."""
    for host in _sample_hosts(fleet.of("zookeeper"), rng, 0.3):
        if host.zookeeper:
            host.zookeeper.outstanding = rng.randint(5, 60)


def shared_device(fleet: Fleet, rng: random.Random) -> None:
    """Bind a second virtual port to an uplink's interface, with a miscopied ID that lacks a digit (f16)."""
    for host in _sample_hosts(fleet.of("gateway"), rng, 0.5):
        if host.agent:
            fleet.more_bindings.append((host.agent.host_id, host.uplink, identity(rng).replace("-", "", 1)[:-1]))


def unknown_shares(fleet: Fleet, rng: random.Random) -> None:
    """Give the Cassandra ring unknown ownership and uneven load (f14)."""
    for host in fleet.of("cassandra"):
        if host.cassandra:
            host.cassandra.owns = ""
            host.cassandra.load = rng.choice(("103.36 KB", "1.5 GB", "712.02 MB"))


def without_cassandra(fleet: Fleet, rng: random.Random) -> None:
    """Sometimes run the agents without Cassandra, which is optional from 5.2.1 on (f14)."""
    if fleet.generation == "v5" and rng.random() < 0.5:
        for host in fleet.agents:
            if host.agent:
                host.agent.cassandra = []


def decommissioned(fleet: Fleet, rng: random.Random) -> None:
    """Add decommissioned hosts that NSDB still lists as dead (f15)."""
    for number in range(rng.randint(1, 3)):
        fleet.stale.append(StaleHost(identity(rng), f"retired{number + 1}", [f"172.31.0.{number + 10}"]))


def hardware_zone(fleet: Fleet, rng: random.Random) -> None:
    """Add an empty tunnel zone for hardware VTEPs."""
    fleet.zones.append(Zone(identity(rng), "racks of hardware", "vtep"))


def no_watchdog(fleet: Fleet, rng: random.Random) -> None:
    """Disable some agents' watchdogs deliberately (f18)."""
    for host in _sample_hosts(fleet.agents, rng, 0.1):
        if host.agent:
            host.agent.watchdog, host.agent.watchdog_disabled = False, True


def modules(fleet: Fleet, rng: random.Random) -> None:
    """Build the openvswitch module into the kernel, or load it without the modules for unused protocols (f19)."""
    for host in _sample_hosts(fleet.agents, rng, 0.2):
        host.kernel.ovs_built_in = True
    for host in _sample_hosts(fleet.agents, rng, 0.3):
        host.kernel.helpers = ("vxlan", "libcrc32c")


_ESTABLISHED = Rule("-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT", 120_000)
_SSH = Rule("-A INPUT -p tcp -m tcp --dport 22 -j ACCEPT", 400)
_ICMP = Rule("-A INPUT -p icmp -j ACCEPT", 900)
_LOOPBACK = Rule("-A INPUT -i lo -j ACCEPT", 5000)


def firewalls(fleet: Fleet, rng: random.Random) -> None:
    """Add firewalls that drop only irrelevant traffic or allow only the necessary ports, and other programs' chains (f20)."""
    for host in _sample_hosts(fleet.hosts.values(), rng, 0.5):
        host.firewall.loaded = True
        if rng.random() < 0.5:
            host.firewall.rules = [_ESTABLISHED, Rule("-A INPUT -s 198.51.100.0/24 -j DROP", rng.randint(0, 900)), _SSH]
        else:
            host.firewall.policy = "DROP"
            host.firewall.rules = [
                _ESTABLISHED,
                _LOOPBACK,
                _ICMP,
                _SSH,
                *(Rule(text, rng.randint(1, 9000)) for text in _required_rules(host)),
            ]
        host.firewall.extra_chains = ["DOCKER"] if "docker0" in host.links else []


def _required_rules(host: Host) -> list[str]:
    """Return the firewall rules that accept the traffic for the host's roles."""
    wanted = []
    if host.is_agent:
        wanted.append("-A INPUT -p udp -m udp --dport 6677 -j ACCEPT" if host.tunnel_type == "vxlan" else "-A INPUT -p gre -j ACCEPT")
    if host.zookeeper:
        wanted.append("-A INPUT -p tcp -m multiport --dports 2181,2888,3888 -j ACCEPT")
    if host.cassandra:
        wanted.append("-A INPUT -p tcp -m multiport --dports 7000,7199,9042 -j ACCEPT")
    if host.api:
        wanted.append("-A INPUT -p tcp -m multiport --dports 8080,8181 -j ACCEPT")
    return wanted


def jumbo(fleet: Fleet, rng: random.Random) -> None:
    """Sometimes raise the MTU of the underlay, but not of the management network (f22)."""
    if rng.random() < 0.5:
        size = rng.choice((1550, 9000))
        for host in fleet.hosts.values():
            host.links[host.underlay].mtu = size


def lone_lost_packet(fleet: Fleet, rng: random.Random) -> None:
    """Lose a single ping packet between two hosts (f23)."""
    agents = fleet.agents
    if len(agents) > 1:
        # In a large fleet, a host probes the next hosts in name order and few others.
        place = rng.randrange(len(agents))
        fleet.lone_lost.add((agents[place - 1].name, agents[place].address))


def starting_machines(fleet: Fleet, rng: random.Random) -> None:
    """Add drop flows, shown by `--flows`, for booting VMs' early, IPv6 and mDNS requests (f24)."""
    for host in _sample_hosts(fleet.of("compute"), rng, 0.2):
        host.booting = True


def one_way_traffic(fleet: Fleet, rng: random.Random) -> None:
    """Make a standby gateway receive traffic but send none (f25)."""
    for host in _sample_hosts(fleet.of("gateway"), rng, 0.3):
        host.links[host.uplink].tx = Counters(packets=1200)
        host.links[host.uplink].rx = Counters(packets=900_000, more_packets=500)


def counter_reset(fleet: Fleet, rng: random.Random) -> None:
    """Reset counters between the two samples (f26)."""
    for host in _sample_hosts(fleet.agents, rng, 0.05):
        if host.datapath:
            host.datapath.more_hits, host.datapath.more_misses = 40 - host.datapath.hits, 20 - host.datapath.misses
        host.tunnel_rx.more_packets, host.tunnel_tx.more_packets = -host.tunnel_rx.packets, -host.tunnel_tx.packets
        host.tunnel_rx.more_dropped = 0


def zone_names(fleet: Fleet, rng: random.Random) -> None:
    """Use different names for the same time zone (f27)."""
    for host in _sample_hosts(fleet.hosts.values(), rng, 0.3):
        host.clock.zone = rng.choice(("+09", "JST", "KST"))


def host_daemon(fleet: Fleet, rng: random.Random) -> None:
    """Run a routing daemon that belongs to the host rather than to MidoNet (f28)."""
    for host in _sample_hosts(fleet.of("gateway"), rng, 0.5):
        host.host_daemon = True


def virtual_hosts(fleet: Fleet, rng: random.Random) -> None:
    """Give some hosts virtual NICs that report no speed, and make unused NICs slow and half-duplex (f6)."""
    for host in _sample_hosts([host for host in fleet.hosts.values() if not host.is_agent], rng, 0.4):
        for link in host.links.values():
            link.driver = "virtio_net"
    for link in [host.links["eth4"] for host in fleet.hosts.values() if "eth4" in host.links]:
        if link.driver != "virtio_net":
            link.speed_mbps, link.duplex = 10, "Half"


def spare_taps(fleet: Fleet, rng: random.Random) -> None:
    """Add a leftover tap with no binding and no VM (f6)."""
    for host in _sample_hosts(fleet.of("compute"), rng, 0.1):
        name = f"tap{identity(rng)[:11]}"
        host.links[name] = Link(name, mac(9, host.number), carrier=False, kind="tun", rx=Counters(packets=40), tx=Counters(packets=900))


def trace_logs(fleet: Fleet, rng: random.Random) -> None:
    """Leave an empty mm-trace.log on some hosts only; the files also differ between generations (f17)."""
    for host in _sample_hosts(fleet.agents, rng, 0.5):
        if host.agent:
            host.agent.trace_log = True


def security_at_work(fleet: Fleet, rng: random.Random) -> None:
    """Enable SELinux with no denials or only unrelated ones, and add AppArmor profiles in complain mode (f21)."""
    for number, host in enumerate(_sample_hosts(fleet.hosts.values(), rng, 0.2)):
        centos(host)
        if number % 3 == 0:
            ages = [rng.randint(20, 3000) for _unused in range(3)]
            host.security.denials = [Denial(ago, "selinux", True, "logrotate", "getattr", "logrotate_t", "munin-node.log") for ago in ages]
        elif number % 3 == 1:
            host.security.selinux = "permissive"
    for host in _sample_hosts([host for host in fleet.hosts.values() if host.security.apparmor], rng, 0.4):
        host.security.profiles.append(("/usr/sbin/dnsmasq", "complain"))
        host.security.denials = [Denial(rng.randint(20, 3000), "apparmor", False, "dnsmasq", "open", "/usr/sbin/dnsmasq", "/etc/localtime")]


def other_namespaces(fleet: Fleet, rng: random.Random) -> None:
    """Add the namespaces of Neutron's own agents (f29)."""
    for host in _sample_hosts(fleet.of("gateway"), rng, 0.6):
        host.namespaces = [f"{kind}-{identity(rng)}" for kind in ("qdhcp", "qrouter", "vpn")[: rng.randint(1, 3)]]


def missing_tools(fleet: Fleet, rng: random.Random) -> None:
    """Remove ethtool or deny access to the kernel log, which makes results unknown rather than failed (f30)."""
    for tool, share in (("ethtool", 0.1), ("dmesg", 0.1)):
        for host in _sample_hosts(fleet.hosts.values(), rng, share):
            host.missing_tools.add(tool)


def quiet_tunnels(fleet: Fleet, rng: random.Random) -> None:
    """Sometimes stop all VM traffic between hosts, leaving the tunnels healthy but untested (f31)."""
    fleet.quiet_tunnels = rng.random() < 0.4


def filtered_pings(fleet: Fleet, rng: random.Random) -> None:
    """Make some servers drop pings while they still accept connections (f32)."""
    for host in _sample_hosts([*fleet.of("zookeeper"), *fleet.of("cassandra")], rng, 0.2):
        if not host.is_agent:
            host.firewall.loaded = True
            host.firewall.rules.append(Rule("-A INPUT -p icmp -j DROP", packets=240, stops="drop", protocol="icmp"))


def idle_servers(fleet: Fleet, rng: random.Random) -> None:
    """Pause VMs or stop them, with or without their taps, leaving each host's first VM for the faults (f33)."""
    for number, host in enumerate(_sample_hosts([host for host in fleet.of("compute") if len(host.vms) > 1], rng, 0.4)):
        vm = host.vms[-1]
        vm.guest, vm.exists, vm.carrier = (("stopped", False, False), ("paused", True, True), ("stopped", True, False))[number % 3]
        vm.rx, vm.tx = Counters(), Counters()


# The order matters: a decoy may depend on the changes of earlier ones.
DECOYS: dict[str, Decoy] = {
    decoy.__name__: decoy
    for decoy in (
        observers, other_tunnel_type, lifetime_losses, very_many_flows, quiet_taps, unused_links, shut_session, either_daemon, ageing_neighbours,
        lost_poll, busy_moment, shared_device, unknown_shares, without_cassandra, decommissioned, hardware_zone, no_watchdog, modules, firewalls, jumbo, lone_lost_packet,
        one_way_traffic, counter_reset, zone_names, host_daemon, virtual_hosts, spare_taps, trace_logs, security_at_work,
        other_namespaces, missing_tools, starting_machines, quiet_tunnels, filtered_pings, idle_servers,
    )
}  # fmt: skip


def lay(fleet: Fleet, names: Iterable[str]) -> None:
    """Apply the named decoys.

    Each has its own random generator, so that adding a decoy does not change the random numbers of the others.
    """
    wanted = set(names)
    for name, decoy in DECOYS.items():
        if name in wanted:
            decoy(fleet, random.Random(f"trap {fleet.seed} {name}"))
