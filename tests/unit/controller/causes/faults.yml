# Faults that are not in testbed/faults, as the findings that they make, and the roots that must be named.
#
# The fleet is healthy (broken_fleet.py) but for what is listed; a selector is check@host>peer#name.
# causes: what the cards must be, in any order; a card is one root or a list of several in one. No other card may fail.
An uplink's port is switched off in the API:
  fail: [topology.port.admin@gw1, bgp.uplink.plugged@gw1, agent.bindings.port_active@gw1, bgp.session@gw1]
  warn: [bgp.redundancy]
  causes: [topology.port.admin@gw1]
The agent of one host may not connect to ZooKeeper:
  fail:
    - "underlay.firewall.ports@compute1#zookeeper"
    - {select: "nsdb.zookeeper.connect@compute1>*", result: timeout}
    - nsdb.zookeeper.session@compute1
    - overlay.host.alive@compute1
  causes: ["underlay.firewall.ports@compute1#zookeeper"]
A default route to a router that is not there:
  fail:
    - "underlay.neigh.peers@compute1#gateway"
    - underlay.ping.peer@compute1
    - {select: "nsdb.zookeeper.connect@compute1>zk2", result: unreachable}
    - {select: "nsdb.cassandra.connect@compute1>cas1", result: unreachable}
  causes: ["underlay.neigh.peers@compute1#gateway"]
a clock that was set during collection:
  fail: [underlay.time.fleet@compute1]
  warn: [meta.evidence.age@compute1]
  causes: [underlay.time.fleet@compute1]
Memory ran out on a ZooKeeper server:
  fail: [{select: underlay.kernel.messages@zk1, programs: [zookeeper]}, zookeeper.process@zk1, zookeeper.ruok@zk1, zookeeper.mode@zk1]
  causes: [underlay.kernel.messages@zk1]
Memory ran out for another program than the one that is missing:
  fail: [{select: underlay.kernel.messages@zk1, programs: [vm]}, zookeeper.process@zk1]
  causes: [underlay.kernel.messages@zk1, zookeeper.process@zk1]
Two ZooKeeper servers hang:
  fail: [zookeeper.ruok@zk1, zookeeper.mode@zk1, zookeeper.ruok@zk2, zookeeper.mode@zk2, zookeeper.quorum]
  causes: [[zookeeper.ruok@zk1, zookeeper.ruok@zk2]]
An interface without room for all packets:
  fail: [underlay.link.drops@compute1#eth1, "underlay.ping.quality@compute1>compute2"]
  causes: ["underlay.link.drops@compute1#eth1"]
The name of a ZooKeeper server has no address:
  fail: [underlay.name.resolves@compute1, {select: "nsdb.zookeeper.connect@compute1>zk1", result: unresolved}]
  causes: [underlay.name.resolves@compute1]
A BGP daemon that does not listen:
  fail: [bgp.listen@gw1, bgp.session@gw1, bgp.prefixes@gw1]
  warn: [bgp.redundancy]
  causes: [bgp.listen@gw1]
A tap that another program put into its bridge:
  fail:
    - "underlay.conflict.ovs_vswitchd@compute1#tap0"
    - {select: "overlay.datapath.bound_ports@compute1#tap0", interface: tap0}
    - {select: "vm.tap.datapath@compute1#tap0", interface: tap0}
  causes: ["underlay.conflict.ovs_vswitchd@compute1#tap0"]
A program on the UDP port of tunnels:
  fail: [underlay.port.conflict@compute1, overlay.datapath.base_ports@compute1]
  warn: [overlay.tunnel.traffic@compute1]
  causes: [underlay.port.conflict@compute1]
An agent that does not look at its small interface:
  fail: [underlay.mtu.headroom@compute1, overlay.mtu.dhcp@compute1]
  causes: [underlay.mtu.headroom@compute1]
Routes that were learnt and are not installed:
  fail: [topology.router.routes]
  causes: [topology.router.routes@]
a virtual port is bound on two hosts:
  fail:
    - {select: "agent.bindings.unique@compute1#tap0", also_on: [compute2]}
    - {select: "agent.bindings.unique@compute2#tap0", also_on: [compute1]}
    - "vm.tap.name@compute2#tap0"
    - "overlay.datapath.bound_ports@compute2#tap0"
    - "agent.bindings.port_active@compute2#tap0"
  key: {agent.bindings.unique: one port, vm.tap.name: one port, overlay.datapath.bound_ports: one port, agent.bindings.port_active: one port}
  causes: [["agent.bindings.unique@compute1#tap0", "agent.bindings.unique@compute2#tap0"]]
a port is not plugged, and of another nobody knows why:
  fail: ["overlay.datapath.bound_ports@compute1#tap0", "agent.bindings.port_active@compute1#tap*"]
  causes: ["overlay.datapath.bound_ports@compute1#tap0", "agent.bindings.port_active@compute1#tap1"]
the agent's configuration is gone:
  fail: [agent.config.files@compute1, agent.process.midolman@compute1, overlay.host.alive@compute1, nsdb.zookeeper.session@compute1]
  causes: [agent.config.files@compute1]
the agent is stopped, and only logback.xml is gone:
  fail: [agent.process.midolman@compute1, overlay.host.alive@compute1]
  warn: [agent.config.files@compute1]
  causes: [agent.process.midolman@compute1]
  warnings: [agent.config.files@compute1]
an agent of another release:
  fail: [agent.version.fleet@compute1]
  warn: [agent.log.errors@compute1]
  causes: [agent.version.fleet@compute1]
the way to the election port of one server is closed on the network:
  fail: [zookeeper.peer_ports@zk1, zookeeper.mode@zk1]
  warn: [zookeeper.quorum, zookeeper.followers]
  causes: [zookeeper.peer_ports@zk1]
the election port of one server is closed, and the quorum is lost for another reason:
  fail: ["zookeeper.process@zk[23]", zookeeper.mode, zookeeper.quorum, overlay.host.alive]
  warn: [zookeeper.peer_ports@zk1]
  causes: [["zookeeper.process@zk2", "zookeeper.process@zk3"]]
  warnings: [zookeeper.peer_ports@zk1]
a voter lags behind the leader:
  warn: [zookeeper.followers, "zookeeper.latency@zk2", "zookeeper.outstanding@zk2"]
  causes: []
  warnings: [zookeeper.followers]
a slow server beside a voter that lags:
  fail: [zookeeper.latency@zk2]
  warn: [zookeeper.followers, "zookeeper.outstanding@zk2"]
  causes: [zookeeper.latency@zk2]
  warnings: [zookeeper.followers]
an agent is nobody's client:
  fail: [nsdb.zookeeper.session@compute1]
  warn: [zookeeper.clients_present@compute1]
  causes: [nsdb.zookeeper.session@compute1]
an agent talks to an ensemble that nobody knows:
  warn: [zookeeper.clients_present@compute1]
  causes: []
  warnings: [zookeeper.clients_present@compute1]
what servers say of a voter that is stopped, and of something else:
  fail: [zookeeper.process@zk1, zookeeper.mode@zk1]
  warn:
    - zookeeper.quorum
    - {select: zookeeper.log.errors@zk2, signature: zookeeper_peer_unreachable, other_host: zk1}
    - {select: zookeeper.log.errors@zk3, signature: zookeeper_corrupt_data}
  causes: [zookeeper.process@zk1]
  unexplained: [zookeeper.log.errors@zk3]
a full disk, of which ZooKeeper speaks:
  fail: [zookeeper.disk@zk1]
  warn: [{select: zookeeper.log.errors@zk1, signature: disk_full}]
  causes: [zookeeper.disk@zk1]
a Cassandra node that listens for itself alone:
  fail: [cassandra.config.cluster@cas1, {select: "nsdb.cassandra.connect@*>cas1", result: refused}]
  causes: [cassandra.config.cluster@cas1]
a Cassandra node with strange seeds, and no way to it:
  fail: [{select: "nsdb.cassandra.connect@*>cas1", result: timeout}]
  warn: [cassandra.config.cluster@cas1]
  causes: [["nsdb.cassandra.connect@*>cas1"]]
  warnings: [cassandra.config.cluster@cas1]
Cassandra is stopped, and the others say what they miss:
  fail: [cassandra.process@cas1, cassandra.native_port@cas1]
  warn:
    - cassandra.ring
    - {select: cassandra.log.errors@cas2, signature: cassandra_node_down, other_host: cas1}
  causes: [cassandra.process@cas1]
sessions that are lost on a lossy cable:
  fail: [underlay.ping.quality@compute1, underlay.ping.quality@*>compute1]
  warn: [nsdb.events.expired@compute1]
  causes: [[underlay.ping.quality@compute1, underlay.ping.quality@*>compute1]]
sessions that are lost, and nobody knows why:
  warn: [nsdb.events.expired@compute1, {select: api.log.errors@api1, signature: zookeeper_session_expired}]
  causes: []
  warnings: [nsdb.events.expired@compute1]
  unexplained: [api.log.errors@api1]
the API server lost its session, and a VTEP is away:
  fail: [nsdb.zookeeper.session@api1]
  warn: [{select: api.log.errors@api1, signature: vtep_error}]
  causes: [nsdb.zookeeper.session@api1]
a full disk, and a log that is not written:
  fail: [underlay.resource.disk@compute1]
  warn: [agent.log.files@compute1]
  causes: [underlay.resource.disk@compute1]
zoo.cfg is gone:
  fail: [zookeeper.config.files@zk1, zookeeper.process@zk1, zookeeper.mode@zk1, {select: "nsdb.zookeeper.connect@*>zk1", result: refused}]
  warn: [zookeeper.quorum]
  causes: [zookeeper.config.files@zk1]
cassandra.yaml is gone:
  fail: [cassandra.config.files@cas1, cassandra.process@cas1, cassandra.native_port@cas1]
  causes: [cassandra.config.files@cas1]
Tomcat runs and the web application of the API has not started:
  fail: [api.http@api1, nsdb.zookeeper.session@api1]
  causes: [api.http@api1]
midonet.conf is gone:
  fail: [api.config.files@api1, api.process@api1, api.http@api1]
  causes: [api.config.files@api1]
edge router switched off:
  fail: [topology.router.state, bgp.session, bgp.redundancy]
  causes: [topology.router.state]
three agents given the same retired ZooKeeper:
  fail:
    - {select: "agent.config.zk_hosts@compute[124]", nsdb.zookeeper_servers: ["10.9.9.9:2181"], nsdb.common_zookeeper_servers: ["10.0.0.1:2181"]}
    - {select: "nsdb.zookeeper.connect@compute[124]", result: timeout}
    - "overlay.host.alive@compute[124]"
  causes: [["agent.config.zk_hosts@compute[124]"]]
  title: zookeeper servers
A log of every detail that filled the disk:
  warn: [agent.log.level@compute1]
  fail: [underlay.resource.disk@compute1, overlay.datapath.lost@compute1, underlay.time.synced@compute1]
  causes: [underlay.time.synced@compute1]
  warnings: [agent.log.level@compute1]
A full table of connections:
  warn: [{select: underlay.kernel.messages@compute1, signatures: [conntrack_full]}]
  fail:
    - underlay.ping.peer@*>compute1
    - {select: "nsdb.zookeeper.connect@compute1>zk2", result: timeout}
  causes: []
  warnings: [underlay.kernel.messages@compute1]
A disk that became read-only:
  warn: [{select: underlay.kernel.messages@zk1, signatures: [read_only_file_system]}]
  fail: [zookeeper.process@zk1]
  causes: []
  warnings: [underlay.kernel.messages@zk1]
A disk that is too slow for ZooKeeper:
  warn: [{select: zookeeper.log.errors@zk1, signature: zookeeper_slow_disk}, zookeeper.latency@zk1]
  fail: [nsdb.zookeeper.session@compute1, nsdb.zookeeper.session@gw1]
  causes: []
  warnings: [zookeeper.log.errors@zk1]
