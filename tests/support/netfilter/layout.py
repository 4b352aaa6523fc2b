"""The links, addresses and routes that every set-up starts from."""

from tests.support.netfilter.namespace import Namespace
from tests.support.netfilter.setup import Setup
from tests.support.netfilter.traffic import (
    ETH0_ADDRESS,
    ETH0_GATEWAY,
    ETH2_ADDRESS,
    GATEWAY,
    HOST,
    HOST_MAC,
    OTHER_PEER,
    PEER,
    ROUTED_PEER,
    STRANGER,
    WORLD_MAC,
)

_NEIGHBOURS = (GATEWAY, PEER, OTHER_PEER, STRANGER)
_NOBODYS_MAC = "02:00:00:00:99:99"
# Otherwise, a veth gets a queue for each possible processor, and waits for RCU while it gives them up.
_ONE_QUEUE = "numtxqueues 1 numrxqueues 1"

# A new namespace inherits its IPv4 settings from the machine.
_INHERITED = ("rp_filter", "forwarding", "accept_local", "route_localnet", "src_valid_mark", "ignore_routes_with_linkdown", "arp_ignore")
_SETTINGS = {f"ipv4/conf/{scope}/{name}": 0 for scope in ("all", "default") for name in _INHERITED} | {
    # IPv6 would send packets of its own, which use up limits and quotas.
    "ipv6/conf/default/disable_ipv6": 1,
    "ipv4/fib_multipath_hash_seed": 1,
}


def build(host: Namespace, world: Namespace, setup: Setup) -> None:
    # The world answers ARP only for the addresses of the link that asks: not on the wrong way, and not for the routed peer.
    world.configure(_SETTINGS | {"ipv4/conf/all/arp_ignore": 1})
    host.configure(_SETTINGS | {"bridge/bridge-nf-call-iptables": int(setup.bridge_calls_iptables)})
    _batch(world, _world(host, setup))
    _batch(host, _host(setup))


def _batch(namespace: Namespace, commands: list[str]) -> None:
    result = namespace.run(["ip", "-batch", "-"], "\n".join([*commands, ""]).encode())
    if result.returncode:
        raise RuntimeError(f"cannot build the layout: {result.stderr.decode()}")


def _world(host: Namespace, setup: Setup) -> list[str]:
    on_host = f"{_ONE_QUEUE} netns {host.path}"
    return [
        "link set lo up",
        f"link add wrong up {_ONE_QUEUE} type veth peer eth0 {on_host}",
        f"link add underlay up address {WORLD_MAC} {_ONE_QUEUE} type veth peer eth1 address {HOST_MAC} {on_host}",
        f"link add unplugged {_ONE_QUEUE} type veth peer eth2 {on_host}",
        *(f"address add {address}/24 dev underlay" for address in _NEIGHBOURS),
        f"address add {ROUTED_PEER}/32 dev lo",
        *([f"neighbour add {HOST} lladdr {HOST_MAC} dev underlay"] if setup.static_neighbours else []),
    ]


def _host(setup: Setup) -> list[str]:
    underlay = "br0" if setup.bridged else "eth1"
    bridge = [f"link add br0 up address {HOST_MAC} type bridge mcast_snooping 0", "link set eth1 master br0"]
    links = ("lo", "eth0", "eth1", "eth2")
    return [
        *(bridge if setup.bridged else []),
        *(f"link set {link} up" for link in links),
        # A link's state follows its carrier with a delay, unless somebody asks for it.
        *(f"link show {link}" for link in (*links, underlay)),
        f"address add {HOST}/24 dev {underlay}",
        f"address add {ETH0_ADDRESS}/24 dev eth0",
        f"address add {ETH2_ADDRESS}/24 dev eth2",
        f"route add default via {GATEWAY}",
        f"neighbour add {ETH0_GATEWAY} lladdr {_NOBODYS_MAC} dev eth0",
        *(f"neighbour add {address} lladdr {WORLD_MAC} dev {underlay}" for address in _NEIGHBOURS if setup.static_neighbours),
    ]
