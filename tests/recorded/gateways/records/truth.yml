---
# The fields are described in ../../agent-5.6.0/records/truth.yml.

ha-healthy:
  truth: >-
    healthy (troubleshoot). New connections that worked: all
  exit: 0
  functions: {tunnels: seen_working, connections: seen_working, outside: seen_working}
ha-healthy-2:
  truth: >-
    healthy (troubleshoot; the tenant has deleted the rule that lets tcp/80 in to shop1). New connections that worked: all but shop1's.
    gw1 drops the late packets of one old connection
  exit: 0
  functions: {tunnels: seen_working}
ha-healthy-nodetool-slow:
  truth: >-
    healthy (troubleshoot; nodetool runs into its time limit). New connections that worked: all
  exit: 0
ha-healthy-smoke:
  truth: >-
    healthy (smoke). New connections that worked: all
  exit: 0
ha-healthy-trace-in:
  truth: >-
    healthy (trace from the outside to 203.0.113.21, tcp/80). New connections that worked: all
  playbook: trace
  vars: {midonet_from: external, midonet_to: 203.0.113.21, midonet_service: tcp/80}
  exit: 0
ha-bgp-session-down:
  truth: >-
    the upstream router has shut its session with gw2 down; the link is up (troubleshoot). New connections that worked: all
  exit: 2
  causes: [bgp.session gw2]
  affected: []
ha-agent-stopped:
  truth: >-
    the agent of gw2 was stopped (troubleshoot). New connections that worked: all
  exit: 2
  causes: [agent.process.midolman gw2]
  affected: []
ha-gateway-in-maintenance:
  truth: >-
    healthy (smoke with midonet_maintenance=gw2, whose agent was stopped). New connections that worked: all
  vars: {midonet_maintenance: gw2}
  exit: 0
ha-tunnel-between-gateways:
  truth: >-
    the switch drops udp/6677 between gw1 and gw2 (troubleshoot). New connections that worked: db1 to the outside 9 of 48; all others
  exit: 2
  causes: [overlay.tunnel.delivery gw1]
  affected: [db1]
  functions: {tunnels: broken, outside: broken}
ha-tunnel-to-one-gateway:
  truth: >-
    the switch drops udp/6677 between compute1 and gw2 (troubleshoot). New connections that worked: to the floating IPs 0 of 96; to the
    outside: web1 0 of 48, app1 8 of 48, db1 48 of 48; between VMs all
  exit: 2
  causes: [overlay.tunnel.delivery compute1, overlay.tunnel.delivery gw2]
  affected: [app1, shop1, web1]
  functions: {tunnels: broken, outside: broken}
ha-uplink-not-in-group:
  truth: >-
    gw2's uplink was taken out of the edge router's stateful port group (troubleshoot). New connections that worked: to the outside:
    web1 26 of 48, app1 19 of 48, db1 32 of 48; from the outside and between VMs all
  exit: 2
  causes: [topology.promises]
  affected: [app1, db1, shop1, web1]    # shop1 did not try to open a connection
  says: [lacks uplink eth1 on gw2, some connections, add member port bddcd50f-ce22-402d-aef9-e363399072a3]
  functions: {outside: broken}
ha-uplink-not-in-group-trace:
  truth: >-
    gw2's uplink was taken out of the edge router's stateful port group; no tunnel packet is lost (trace from 10.0.2.12 to the outside,
    tcp/80, with a capture). New connections that worked: app1 to the outside 9 of 24
  playbook: trace
  vars: {midonet_from: 10.0.2.12, midonet_to: external, midonet_service: tcp/80}
  exit: 2
  says: [lacks their flow state, stateful port group]
  never: [lost in the tunnel]
ha-flow-state-blocked:
  truth: >-
    the switch drops all tunnel packets with the key 0xffffff (flow state) (troubleshoot). New connections that worked: to the outside:
    web1 0 of 24, app1 0 of 24, db1 12 of 24; web1 to db1 0 of 24; from the outside all
  exit: 2
  causes: [overlay.flow_state.delivery compute1]
  affected: [app1, db1, shop1, web1]    # shop1 did not try to open a connection
  functions: {connections: broken, outside: broken}
ha-uplink-black-hole:
  truth: >-
    the upstream router keeps its session with gw2, but forwards nothing to or from it (troubleshoot). New connections that worked: to
    the floating IPs 0 of 96; to the outside: web1 0 of 48, app1 9 of 48, db1 11 of 48; between VMs all
  exit: 2    # the record has no handshakes and one server outside, which is too little for a cause
  functions: {outside: unknown}
  says: [eth1 on gw2 may lose, midonet.diagnostics.connectivity]
ha-leader-killed:
  truth: >-
    ZooKeeper's leader, 192.0.2.33, is killed 25 s after the start (troubleshoot; the tenant has deleted the rule that lets tcp/80 in to
    shop1). New connections that worked: 41 of 48 in the seconds after, then all (without shop1)
  exit: 2
  causes: [zookeeper.process 192.0.2.33]
  affected: []
ha-cassandra-down:
  truth: >-
    Cassandra is stopped on all three servers; the upstream router refuses gw2's announcement (troubleshoot; ZooKeeper on 192.0.2.33 was
    started 4 minutes before, and is quick again). New connections that worked: all
  exit: 2
  causes: [cassandra.process 192.0.2.31, cassandra.process 192.0.2.32, cassandra.process 192.0.2.33]
  affected: []
ha-quorum-lost:
  truth: >-
    ZooKeeper is stopped on 192.0.2.31 and .32; the agents and the cluster end themselves (troubleshoot with midonet_maintenance=gw2,
    which is off). New connections that worked: none; open ones between VMs go on
  exit: 2
  causes: [zookeeper.process 192.0.2.31, zookeeper.process 192.0.2.32]
  affected: [app1, db1, shop1, web1]
ha2-black-hole:
  truth: the upstream router keeps its session with gw2, but forwards nothing to or from it (troubleshoot, with one confirmation round)
  exit: 2
  causes: [bgp.uplink.delivery gw2]
  affected: [app1, db1, shop1, web1]
  functions: {outside: broken}
ha2-black-hole-connectivity:
  truth: the same (connectivity, with 100.64.9.9:80 as the target)
  exit: 2
  causes: [connectivity.gateway.uplink gw2]
ha2-flow-state-blocked:
  truth: the switch drops all tunnel packets with the key 0xffffff (troubleshoot)
  exit: 2
  causes: [overlay.flow_state.delivery compute1]
  functions: {connections: broken, outside: broken}
ha2-healthy-one-way:
  truth: healthy; the upstream router sends everything to gw1 (troubleshoot)
  exit: 0
  functions: {connections: seen_working, outside: seen_working}
