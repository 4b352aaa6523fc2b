# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The data model of a fleet. layout builds it, decoys and faults change it, and simulate and the printers read it.

Sizes are bytes, times seconds; addresses are text, those of interfaces with their prefix length ("172.16.0.11/24").
"""

from __future__ import annotations

import hashlib
import ipaddress
from collections.abc import Iterable
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any, Literal, NamedTuple

from formats.flow_masks import Packet

from simulator.output_edits import OutputEdit

Generation = Literal["legacy", "v5"]
# These letters are part of the random seeds, so changing them would change every generated fleet.
SEED_LETTERS = {"legacy": "A", "v5": "B"}
VERSION = {"legacy": "2015.06.1", "v5": "5.2.2"}
GROUPS = ("compute", "gateway", "zookeeper", "cassandra", "api")
# Small losses that a single sample can show: a few pings on one path, or one packet in a counter.
MISHAPS = ("pings", "link_error", "link_drop", "upcall", "tunnel_error", "tunnel_drop")

STARTED = 1795317247  # 2026-11-22T03:14:07Z: the wall clock of the controller when the run begins
BETWEEN_ROUNDS = 10  # seconds from the first to the second sample of a counter


def drawn(*words: object) -> float:
    """Hash the arguments to a number in [0, 1), which is independent of any other random choice."""
    return int.from_bytes(hashlib.blake2b(" ".join(map(str, words)).encode(), digest_size=6).digest(), "big") / 2**48


def drawn_between(low: int, high: int, *words: object) -> int:
    """Hash `words` to an integer from `low` to `high` inclusive."""
    return low + int(drawn(*words) * (high - low + 1))


@lru_cache(maxsize=65536)
def network_of(address: str) -> str:
    """Return the network of an interface address, such as "10.0.0.0/24" for "10.0.0.5/24"."""
    return str(ipaddress.ip_interface(address).network)


@dataclass
class Counters:
    """The counters for one direction of an interface, and their deltas (`more_*`) between the two samples."""

    packets: int = 0
    errors: int = 0
    dropped: int = 0
    more_packets: int = 0
    more_errors: int = 0
    more_dropped: int = 0
    size: int = 420  # bytes per packet

    def at(self, round: int) -> tuple[int, int, int, int]:
        """Return (bytes, packets, errors, dropped) as sampled in a round.

        Packets and bytes never fall below 0 after a counter reset.
        """
        late = round - 1
        packets = max(0, self.packets + late * self.more_packets)
        return packets * self.size, packets, self.errors + late * self.more_errors, self.dropped + late * self.more_dropped


@dataclass
class Link:
    """One interface. `kind` is loopback, ether or a type of `ip link`. The driver and ethtool fields only apply to ether."""

    name: str
    mac: str = "00:00:00:00:00:00"
    addresses: list[str] = field(default_factory=list)
    mtu: int = 1500
    admin_up: bool = True
    carrier: bool = True
    kind: str = "ether"
    rx: Counters = field(default_factory=Counters)
    tx: Counters = field(default_factory=Counters)
    driver: str = "ixgbe"  # virtio_net reports neither speed nor duplex
    speed_mbps: int = 10_000
    duplex: str = "Full"
    large_receive_offload: bool = False
    carrier_changes: int = 2
    more_carrier_changes: int = 0  # between the samples
    more_missed: int = 0  # received packets, between the samples
    master: str = ""
    parent: str = ""  # what `ip` prints after "@"
    multicast: bool = True
    udp_port: int = 0  # of a VXLAN device
    number: int = 0  # in `ip link` and in the datapath; 0: by its position

    @property
    def works(self) -> bool:
        return self.admin_up and self.carrier


@dataclass
class Route:
    """A route in the main table, other than a connected route."""

    destination: str
    via: str = ""
    link: str = ""
    type: str = "unicast"
    metric: int = 0


@dataclass
class Rule:
    """An INPUT rule in iptables-save syntax, and the traffic that it blocks in the simulation."""

    text: str
    packets: int = 0
    stops: str = ""  # "drop" or "reject"; empty if the rule blocks no simulated traffic
    protocol: str = ""
    port: int = 0


@dataclass
class Firewall:
    """The filter table: whether it is loaded, the policy and rules of INPUT, and other programs' chains."""

    loaded: bool = False
    policy: str = "ACCEPT"
    rules: list[Rule] = field(default_factory=list)
    extra_chains: list[str] = field(default_factory=list)


@dataclass
class Filesystem:
    device: str
    mount: str
    size_kb: int
    used_ratio: float
    inodes_used_ratio: float = 0.03


@dataclass
class Clock:
    """A host's clock and time daemon.

    Attributes:
        daemon: ntpd, chrony or timesyncd.
        offset_s: How far the clock is ahead of its time source.
        skew_s: The skew that the controller measures.
    """

    daemon: str = "ntpd"
    synced: bool = True
    source: str = ""
    offset_s: float = 0.0004
    skew_s: float = 0.002
    skew_error_s: float = 0.03
    zone: str = "UTC"
    zone_offset_s: int = 0
    reach: str = "377"
    reachable: bool = True  # the time source responded recently
    now_s: int = STARTED  # the true time of the collection


@dataclass
class Kernel:
    release: str
    version: str
    ovs_loaded: bool = True
    ovs_built_in: bool = False
    ovs_release: str = ""  # the kernel that the module on disk was built for; empty: the running one
    ovs_file: bool = True
    helpers: tuple[str, ...] = ("vxlan", "gre", "libcrc32c")


@dataclass
class Machine:
    """CPUs and memory. The CPU shares apply between the two samples."""

    processors: int = 8
    memory_kb: int = 65_861_632
    available_ratio: float = 0.6
    swapped_kb: dict[str, int] = field(default_factory=dict)  # by program
    busy: float = 0.15
    iowait: float = 0.004
    softirq: float = 0.01
    first_softirq: float = 0.0  # what the first processor spends on packets, if it differs from the others
    steal: float = 0.0
    tracked: int = 900  # connections, where the packet filter tracks them
    tracked_limit: int = 262_144
    reverse_path_filter: int = 1
    reverse_path_drops: int = 0  # between the samples
    reassembly_failures: int = 0  # between the samples
    kernel_log: list[tuple[int, str]] = field(default_factory=list)  # seconds ago, message


@dataclass
class Denial:
    """An SELinux or AppArmor denial, which was only logged unless `enforced`. `subject` is a context or profile."""

    ago_s: int
    system: str  # selinux or apparmor
    enforced: bool
    command: str
    action: str
    subject: str
    target: str


@dataclass
class Security:
    """The state of SELinux and AppArmor.

    Attributes:
        selinux: "enforcing", "permissive", or empty if the kernel has no SELinux.
        profiles: The (name, mode) of each AppArmor profile.
    """

    selinux: str = ""
    apparmor: bool = True
    profiles: list[tuple[str, str]] = field(default_factory=list)
    denials: list[Denial] = field(default_factory=list)


@dataclass
class Agent:
    """The MidoNet agent.

    Attributes:
        listed_id: The ID under which NSDB lists the host and its ports, if the host's ID has since changed.
        restarts: (seconds ago, exit status) for each restart.
        log: (seconds ago, level, logger, message) for each entry.
    """

    host_id: str
    zookeeper: list[str] = field(default_factory=list)
    cassandra: list[str] = field(default_factory=list)
    root_key: str = "/midonet"
    running: bool = True
    watchdog: bool = True
    watchdog_disabled: bool = False  # by its start script
    uptime_s: int = 0
    registered: bool = True  # it has an entry in NSDB
    listed_id: str = ""
    restarts: list[tuple[int, int]] = field(default_factory=list)
    log: list[tuple[int, str, str, str]] = field(default_factory=list)
    trace_log: bool = False  # there is an empty mm-trace.log
    events: list[tuple[int, str, str, str]] = field(default_factory=list)  # of the event log: seconds ago, level, logger, message
    max_flow_count: int = 20_000
    overlay_port: int = 6677
    log_level: str = "INFO"
    version: str = ""  # of its package; empty: that of its generation
    metrics: bool = False  # it writes midolman.metrics.log
    on_hold: int = 0
    htb_drops_per_s: float = 0.0


@dataclass
class Datapath:
    index: int = 5
    flows: int = 0
    hits: int = 0
    misses: int = 0
    lost: int = 0
    more_flows: int = 0
    more_hits: int = 0
    more_misses: int = 0
    more_lost: int = 0
    user_features: int = 1
    exists: bool = True


@dataclass
class Vm:
    """A VM with its tap, the virtual port that is bound to the tap, and its address in the tenant's network."""

    port: str
    tap: str
    address: str = ""
    exists: bool = True
    admin_up: bool = True
    carrier: bool = True
    in_datapath: bool = True
    rx: Counters = field(default_factory=Counters)  # from the VM
    tx: Counters = field(default_factory=Counters)
    bound_to: str = ""  # the host ID of the binding in NSDB; empty: the host that runs the VM
    bound: bool = True
    port_admin_up: bool = True  # a port that is administratively down stays plugged in and active
    active: bool | None = None  # in NSDB, where that lags behind the datapath
    number: int = 0  # of its tap: see Link
    is_of_tenant: bool = False  # its port is in Fleet.neutron, and not in the fleet's one network
    guest: str = ""  # its state (printers/libvirt.py); empty: running if its tap has a carrier, else unknown to libvirt
    uuid: str = ""  # Nova's ID
    name: str | None = None
    project: str | None = None
    project_name: str | None = None
    in_nova: dict[str, Any] | None = None  # its state, as a record stores it; None: Nova gives no answer

    @property
    def is_plugged(self) -> bool:
        """Whether the tap is a port of the datapath."""
        return self.bound and self.in_datapath and self.exists and self.admin_up

    @property
    def server(self) -> str:
        """Nova's ID of the VM."""
        return self.uuid or self.port[:8][::-1] + self.port[8:]

    @property
    def mac(self) -> str:
        """The VM's MAC address. Its tap has the same address, but beginning with fe."""
        return "fa:16:3e:" + ":".join(f"{int(self.port[at : at + 2], 16):02x}" for at in (0, 2, 4))


@dataclass
class Conversation:
    """Tunnel flows to (`sent`) or from another host, with the packet count at the first sample and the delta at the second."""

    peer: str  # tunnel address
    sent: bool
    packets: int
    more_packets: int
    size: int  # bytes per packet
    dropped: bool = False  # the receiver has no port for them


@dataclass
class Traffic:
    """The TCP connections between VMs and the outside (connections.py), and what the networks do to them. Hosts are given by name."""

    active_vms: int | None = None  # None: all
    every_s: int = 8  # the interval at which each active VM opens a connection, and each floating IP receives one
    clients: int = 4  # outside
    servers: int = 4  # outside
    dead_servers: int = 0  # how many of the servers never reply
    upstream_prefers: str = ""  # the gateway that gets everything; empty: the upstream router hashes
    upstream_drops_from: str = ""
    upstream_drops_to: str = ""
    flow_state_dropped_from: str = ""  # or "all"
    dropped_share: float = 1.0  # of the packets, in the three places above


class Segment(NamedTuple):
    """A TCP packet, sent `time` seconds after the first sample."""

    time: float
    flags: int
    size: int


class Flow(NamedTuple):
    """A flow that rewrites `received` to `sent`, or drops it. Without `received`, it takes all that `peer` tunnels to the port."""

    received: Packet | None
    sent: Packet | None = None
    out_port: int = 0  # on the last host
    peer: str = ""  # tunnel address

    @property
    def lifetime_s(self) -> int:
        return 60 if self.received else 300


@dataclass
class Peer:
    """One BGP session: the local configuration and the peer's actual state."""

    address: str
    remote_as: int
    actual_as: int
    mac: str
    answers: bool = True  # the router's interface is up
    shutdown: bool = False
    advertises: int = 2
    uptime_s: int = 86400
    down_s: int = 600  # how long the session has been down, if it is down
    listed_as: int = 0  # in NSDB, where it is not what the daemon was configured with


@dataclass
class Speaker:
    """A BGP daemon with its namespace and the uplink port that it speaks through."""

    namespace: str
    link: str  # the inner veth
    address: str
    asn: int
    port: str  # the virtual port
    interface: str  # of the host, bound to that port
    networks: list[str]
    peers: list[Peer]
    daemon: bool = True
    link_up: bool = True
    plugged: bool = True
    bound: bool = True
    in_port_group: bool = True  # the edge router's stateful one
    software: str = "quagga"
    vty: int = 2605
    log: list[tuple[int, str]] = field(default_factory=list)  # seconds ago, message

    @property
    def outer_link(self) -> str:
        """The host's end of the veth pair."""
        return self.link.removesuffix("_m")


@dataclass
class ZooKeeper:
    """One server. servers: (id, address, observer) as its zoo.cfg has them."""

    my_id: int
    servers: list[tuple[int, str, bool]]
    data_dir: str = "/var/lib/zookeeper"
    running: bool = True
    can_write: bool = True
    words_allowed: bool = True
    leader_serves: bool = True  # leaderServes; else clients are refused while it leads
    version: str = "3.4.5--1, built on 06/10/2013 17:26 GMT"
    latency_ms: tuple[float, float, float] = (0, 1, 40)
    outstanding: int = 0  # queued requests
    outstanding_again: int = 0  # queued requests at the second sample
    max_client_connections: int = 60
    more_connections: list[str] = field(default_factory=list)  # addresses of clients beside agents and API servers
    log: list[tuple[int, str, str, str]] = field(default_factory=list)  # seconds ago, level, place, message


@dataclass
class Cassandra:
    address: str
    seeds: list[str]
    host_id: str
    rpc_address: str = ""  # empty: its own
    running: bool = True
    native: bool = True
    owns: str = ""
    load: str = "103.36 KB"
    tokens: int = 256
    uptime_s: int = 400_000
    dropped: int = 0  # mutations
    log: list[tuple[int, str, str, str]] = field(default_factory=list)  # seconds ago, level, place, message


@dataclass
class Api:
    running: bool = True
    accepts_login: bool = True
    log: list[tuple[int, str, str, str]] = field(default_factory=list)  # seconds ago, level, logger, message


@dataclass
class Host:
    """One host. underlay and uplink name its links; rack is a number."""

    name: str
    groups: tuple[str, ...]
    number: int
    rack: int
    management: str
    address: str  # in the underlay
    generation: Generation
    kernel: Kernel
    os_release: str
    uptime_s: int
    links: dict[str, Link] = field(default_factory=dict)
    routes: list[Route] = field(default_factory=list)
    neighbours: dict[str, tuple[str, str, str]] = field(default_factory=dict)  # address: link, mac, state
    filesystems: dict[str, Filesystem] = field(default_factory=dict)
    clock: Clock = field(default_factory=Clock)
    firewall: Firewall = field(default_factory=Firewall)
    agent: Agent | None = None
    datapath: Datapath | None = None
    vms: list[Vm] = field(default_factory=list)
    libvirt_version: str = "7.0.0"
    conversations: list[Conversation] = field(default_factory=list)
    segments: dict[Flow, list[Segment]] | None = None  # only with Fleet.traffic
    speakers: list[Speaker] = field(default_factory=list)
    zookeeper: ZooKeeper | None = None
    cassandra: Cassandra | None = None
    api: Api | None = None
    underlay: str = "eth1"
    uplink: str = ""
    powered: bool = True
    tunnel_rx: Counters = field(default_factory=Counters)
    tunnel_tx: Counters = field(default_factory=Counters)
    base_ports: bool = True
    tunnel_type: str = "vxlan"
    lossy: bool = False  # one packet of many gets lost on its tunnel interface
    host_daemon: bool = False  # a routing daemon of the host itself, in no namespace
    redhat_release: str = ""  # /etc/redhat-release, where there is one; packages are rpm's then
    security: Security = field(default_factory=Security)
    machine: Machine = field(default_factory=Machine)
    namespaces: list[str] = field(default_factory=list)  # of other programs, as `ip netns list` shows them
    booting: bool = False  # its VMs have just been started
    dead_hops: list[str] = field(default_factory=list)  # next hops for which it has a wrong hardware address
    missing_tools: set[str] = field(default_factory=set)
    missing_files: list[str] = field(default_factory=list)
    filtered_ports: list[int] = field(default_factory=list)  # TCP ports that the network blocks for all other hosts
    edits: list[OutputEdit] = field(default_factory=list)  # changes to its commands' output

    @property
    def is_agent(self) -> bool:
        return "compute" in self.groups or "gateway" in self.groups

    @property
    def version(self) -> str:
        """The version of its agent."""
        if self.agent and self.agent.version:
            return self.agent.version
        return VERSION[self.generation]

    def link_of(self, address: str) -> Link | None:
        """Return the link that has an address, or None."""
        return next((link for link in self.links.values() if any(own.split("/")[0] == address for own in link.addresses)), None)

    def table(self, links: Iterable[Link] | None = None) -> list[Route]:
        """Return the main routing table: static routes, and the connected routes of `links` (by default the host's own).

        Links that are administratively down have no routes.
        """
        own = [
            Route(network_of(address), "", link.name)
            for link in links or self.links.values()
            if link.admin_up and link.kind != "loopback"
            for address in link.addresses
        ]
        more = [route for route in self.routes if not route.link or (route.link in self.links and self.links[route.link].admin_up)]
        return [*more, *own]


@dataclass
class Zone:
    """A tunnel zone with its members: host id and address."""

    id: str
    name: str
    type: str
    members: list[tuple[str, str]] = field(default_factory=list)


@dataclass
class StaleHost:
    """A host that no longer exists, but that NSDB still lists."""

    id: str
    name: str
    addresses: list[str]


@dataclass
class Rack:
    """A segment of the underlay, with its router.

    Attributes:
        path_mtu: The largest packet that its switch and router forward.
        uplink: False if its hosts can only reach each other.
    """

    number: int
    subnet: str
    gateway: str
    mac: str
    path_mtu: int = 9216
    uplink: bool = True


class Loss(NamedTuple):
    """The share of packets that a path loses, among those of at least `least_bytes`."""

    share: float
    least_bytes: int = 0
    spares_pings: bool = False  # it lies in the tunnel's ports, which only the VMs' packets pass


@dataclass(frozen=True)
class Noise:
    """Failures by chance, which are independent of each other and drawn again in each collection."""

    seed: int = 0
    ping_loss: float = 0.0  # the chance that a ping of any kind gets no reply
    timeouts: float = 0.0  # the chance that an attempt to run a command times out
    mishaps: frozenset[tuple[str, str]] = frozenset()  # (host, one of MISHAPS), for the first collection only

    def times_out(self, command_id: str, attempt: int, *call: object) -> bool:
        """Return whether an attempt to run a command times out. `call` tells the calls to hosts apart."""
        return self.timeouts > 0 and drawn("timeout", self.seed, *call, command_id, attempt) < self.timeouts


@dataclass
class Fleet:
    seed: int
    generation: Generation
    hosts: dict[str, Host] = field(default_factory=dict)
    racks: dict[int, Rack] = field(default_factory=dict)
    zones: list[Zone] = field(default_factory=list)
    stale: list[StaleHost] = field(default_factory=list)
    router_id: str = ""
    tenant_router_id: str = ""
    tenant_port_id: str = ""
    router_name: str = "MidoNet Provider Router"
    asn: int = 64513
    bridge_id: str = ""
    tenant_id: str = ""
    group_id: str = ""  # the security group of all VMs
    neutron: dict[str, list[dict[str, Any]]] = field(default_factory=dict)  # the objects of a public cloud by kind (tenants.py)
    left_addresses: list[tuple[str, str]] = field(default_factory=list)  # group and address of deleted ports, which MidoNet keeps
    networks_elsewhere: list[tuple[str, str]] = field(default_factory=list)  # (ID, name) of networks that only Neutron has
    announced: tuple[str, ...] = ("198.51.100.0/24",)  # the networks that NSDB has for the edge router to announce
    group_admits: tuple[str, ...] = ("icmp", "tcp", "udp")
    source_nat: bool = False  # the tenant's router links its network to the edge router
    dhcp_mtu: int = 0  # of the tenant's subnet; 0: whatever the agents work out
    lone_lost: set[tuple[str, str]] = field(
        default_factory=set
    )  # (host, address) for each ping that loses one packet in the first collection
    more_bindings: list[tuple[str, str, str]] = field(default_factory=list)  # extra bindings: (host ID, interface, virtual port)
    quiet_tunnels: bool = False  # idle tunnels: no traffic between VMs on different hosts
    more_talks: set[tuple[str, str]] = field(default_factory=set)  # extra pairs of hosts whose VMs exchange traffic
    # By (source host, destination host): the network drops tunnel packets of at least this many bytes.
    dropped_tunnels: dict[tuple[str, str], int] = field(default_factory=dict)
    misled_tunnels: dict[tuple[str, str], str] = field(default_factory=dict)  # by (source, destination): the actual receiver
    loss_to: dict[str, float] = field(default_factory=dict)  # host: the share of packets that is lost on the way to it
    path_loss: dict[tuple[str, str], Loss] = field(default_factory=dict)  # by (source host, destination host)
    noise: Noise = Noise()
    traffic: Traffic | None = None  # replaces the drawn conversations
    routers_drop_pings: bool = False
    age_s: int = 600  # how long faults have been there

    def loss(self, source: str, destination: str, size: int, of_vms: bool = False) -> float:
        """Return the share of the packets of `size` bytes that are lost on the way from one host to another."""
        loss = self.path_loss.get((source, destination))
        if loss is None or size < loss.least_bytes or (loss.spares_pings and not of_vms):
            return 0.0
        return loss.share

    def of(self, group: str) -> list[Host]:
        """Return the hosts of a group, sorted by name."""
        return [self.hosts[name] for name in sorted(self.hosts) if group in self.hosts[name].groups]

    @property
    def agents(self) -> list[Host]:
        return [self.hosts[name] for name in sorted(self.hosts) if self.hosts[name].is_agent]
