# Faults that are not in testbed/faults, each as the findings that it produces and the causes that must be reported.
#
# The fleet is that of tests/support/checks/broken_fleet.py. Findings are chosen by selectors of the form check@host>peer#name.
#   fail, warn      the findings that get this status. {select: SELECTOR, NAME: VALUE} also sets their values
#   subject_keys    by check: the key that the subjects of its failures share
#   causes          all causes, in any order. Each is a selector, or a list of selectors whose findings are grouped as one cause
#   warnings        the same for causes whose findings only warn
#   unexplained     all unexplained log messages, as check@host
#   title_says      a phrase in the title of the first cause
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
A default route to a missing router:
  fail:
    - "underlay.neigh.peers@compute1#gateway"
    - underlay.ping.peer@compute1
    - {select: "nsdb.zookeeper.connect@compute1>zk2", result: unreachable}
    - {select: "nsdb.cassandra.connect@compute1>cas1", result: unreachable}
  causes: ["underlay.neigh.peers@compute1#gateway"]
A clock that was set during collection:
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
An interface whose receive buffer overflows:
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
  fail: [{select: underlay.port.conflict@compute1, stops: [datapath]}, overlay.datapath.base_ports@compute1]
  warn: [overlay.tunnel.traffic@compute1]
  causes: [underlay.port.conflict@compute1]
A program on the JMX port:
  fail: [{select: underlay.port.conflict@compute1, stops: [agent]}, agent.process.midolman@compute1]
  causes: [underlay.port.conflict@compute1]
A program on the UDP port of tunnels, which does not make the agent exit:
  fail: [{select: underlay.port.conflict@compute1, stops: [datapath]}, agent.process.midolman@compute1]
  causes: [underlay.port.conflict@compute1, agent.process.midolman@compute1]
An agent that offers VMs a larger MTU than its interface allows:
  fail: [underlay.mtu.headroom@compute1, overlay.mtu.dhcp@compute1]
  causes: [underlay.mtu.headroom@compute1]
Routes that were learnt and are not installed:
  fail: [topology.router.routes]
  causes: [topology.router.routes@]
A virtual port is bound on two hosts:
  fail:
    - {select: "agent.bindings.unique@compute1#tap0", also_on: [compute2]}
    - {select: "agent.bindings.unique@compute2#tap0", also_on: [compute1]}
    - "vm.tap.name@compute2#tap0"
    - "overlay.datapath.bound_ports@compute2#tap0"
    - "agent.bindings.port_active@compute2#tap0"
  subject_keys: {agent.bindings.unique: one port, vm.tap.name: one port, overlay.datapath.bound_ports: one port, agent.bindings.port_active: one port}
  causes: [["agent.bindings.unique@compute1#tap0", "agent.bindings.unique@compute2#tap0"]]
One port is not in the datapath, and another is inactive for an unknown reason:
  fail: ["overlay.datapath.bound_ports@compute1#tap0", "agent.bindings.port_active@compute1#tap*"]
  causes: ["overlay.datapath.bound_ports@compute1#tap0", "agent.bindings.port_active@compute1#tap1"]
The agent's configuration is gone:
  fail: [agent.config.files@compute1, agent.process.midolman@compute1, overlay.host.alive@compute1, nsdb.zookeeper.session@compute1]
  causes: [agent.config.files@compute1]
The agent is stopped, and only logback.xml is gone:
  fail: [agent.process.midolman@compute1, overlay.host.alive@compute1]
  warn: [agent.config.files@compute1]
  causes: [agent.process.midolman@compute1]
  warnings: [agent.config.files@compute1]
An agent of another release:
  fail: [agent.version.fleet@compute1]
  warn: [agent.log.errors@compute1]
  causes: [agent.version.fleet@compute1]
The network blocks the election port of one server:
  fail: [zookeeper.peer_ports@zk1, zookeeper.mode@zk1]
  warn: [zookeeper.quorum, zookeeper.followers]
  causes: [zookeeper.peer_ports@zk1]
The election port of one server is closed, and the quorum is lost for another reason:
  fail: ["zookeeper.process@zk[23]", zookeeper.mode, zookeeper.quorum, overlay.host.alive]
  warn: [zookeeper.peer_ports@zk1]
  causes: [["zookeeper.process@zk2", "zookeeper.process@zk3"]]
  warnings: [zookeeper.peer_ports@zk1]
A voter lags behind the leader:
  warn: [zookeeper.followers, "zookeeper.latency@zk2", "zookeeper.outstanding@zk2"]
  causes: []
  warnings: [zookeeper.followers]
A slow server beside a voter that lags:
  fail: [zookeeper.latency@zk2]
  warn: [zookeeper.followers, "zookeeper.outstanding@zk2"]
  causes: [zookeeper.latency@zk2]
  warnings: [zookeeper.followers]
An agent has no session, and no server lists it as a client:
  fail: [nsdb.zookeeper.session@compute1]
  warn: [zookeeper.clients_present@compute1]
  causes: [nsdb.zookeeper.session@compute1]
An agent has a session with an ensemble outside the inventory:
  warn: [zookeeper.clients_present@compute1]
  causes: []
  warnings: [zookeeper.clients_present@compute1]
One server logs that a stopped voter is unreachable, and another logs an unrelated error:
  fail: [zookeeper.process@zk1, zookeeper.mode@zk1]
  warn:
    - zookeeper.quorum
    - {select: zookeeper.log.errors@zk2, signature: zookeeper_peer_unreachable, other_host: zk1}
    - {select: zookeeper.log.errors@zk3, signature: zookeeper_corrupt_data}
  causes: [zookeeper.process@zk1]
  unexplained: [zookeeper.log.errors@zk3]
A full disk that ZooKeeper also logs:
  fail: [zookeeper.disk@zk1]
  warn: [{select: zookeeper.log.errors@zk1, signature: disk_full}]
  causes: [zookeeper.disk@zk1]
A Cassandra node that listens only on localhost:
  fail: [cassandra.config.cluster@cas1, {select: "nsdb.cassandra.connect@*>cas1", result: refused}]
  causes: [cassandra.config.cluster@cas1]
An unreachable Cassandra node that also has unusual seeds:
  fail: [{select: "nsdb.cassandra.connect@*>cas1", result: timeout}]
  warn: [cassandra.config.cluster@cas1]
  causes: [["nsdb.cassandra.connect@*>cas1"]]
  warnings: [cassandra.config.cluster@cas1]
Cassandra is stopped, and another node logs that it is down:
  fail: [cassandra.process@cas1, cassandra.native_port@cas1]
  warn:
    - cassandra.ring
    - {select: cassandra.log.errors@cas2, signature: cassandra_node_down, other_host: cas1}
  causes: [cassandra.process@cas1]
Sessions expire because a cable loses packets:
  fail: [underlay.ping.quality@compute1, underlay.ping.quality@*>compute1]
  warn: [nsdb.events.expired@compute1]
  causes: [[underlay.ping.quality@compute1, underlay.ping.quality@*>compute1]]
Sessions expire for an unknown reason:
  warn: [nsdb.events.expired@compute1, {select: api.log.errors@api1, signature: zookeeper_session_expired}]
  causes: []
  warnings: [nsdb.events.expired@compute1]
  unexplained: [api.log.errors@api1]
The API server has lost its session, and logs an error about a VTEP:
  fail: [nsdb.zookeeper.session@api1]
  warn: [{select: api.log.errors@api1, signature: vtep_error}]
  causes: [nsdb.zookeeper.session@api1]
A full disk, and a log that is not written:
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
The edge router is disabled:
  fail: [topology.router.state, bgp.session, bgp.redundancy]
  causes: [topology.router.state]
Three agents are configured with the same retired ZooKeeper server:
  fail:
    - {select: "agent.config.zk_hosts@compute[124]", nsdb.zookeeper_servers: ["10.9.9.9:2181"], nsdb.common_zookeeper_servers: ["10.0.0.1:2181"]}
    - {select: "nsdb.zookeeper.connect@compute[124]", result: timeout}
    - "overlay.host.alive@compute[124]"
  causes: [["agent.config.zk_hosts@compute[124]"]]
  title_says: zookeeper servers
Debug logging has filled the disk, and the clock is unsynchronised too:
  warn: [agent.log.level@compute1]
  fail: [underlay.resource.disk@compute1, overlay.datapath.lost@compute1, underlay.time.synced@compute1]
  causes: [underlay.time.synced@compute1]
  warnings: [agent.log.level@compute1]
A full connection tracking table:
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
Pings and path probes notice one host's loss on different paths:
  fail:
    - "underlay.ping.quality@compute1>compute2"
    - "underlay.ping.quality@compute1>gw1"
    - {select: "underlay.paths.delivery@compute1>compute3", loss: scattered}
  causes: [[underlay.ping.quality@compute1]]
A host loses a few pings, and one of its paths loses whole flows:
  fail:
    - "underlay.ping.quality@compute1>compute2"
    - "underlay.ping.quality@compute1>gw1"
    - {select: "underlay.paths.delivery@compute1>compute3", loss: whole_flows}
  causes: [[underlay.ping.quality@compute1, underlay.paths.delivery@compute1]]
