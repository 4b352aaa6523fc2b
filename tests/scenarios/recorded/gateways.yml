---
# The real records in tests/recorded/gateways, as they were made.

ha-healthy:
  about: 'healthy (troubleshoot). New connections that worked: all'
  base: ha-healthy
  playbook: analyse
  truth: {outcome: healthy, causes: [], functions: {tunnels: seen_working, connections: seen_working, outside: seen_working}}

ha-healthy-2:
  about: 'healthy (troubleshoot; the tenant has deleted the rule that lets tcp/80 in to shop1). New connections that worked: all but shop1''s. gw1 drops the late packets of one old connection'
  base: ha-healthy-2
  playbook: analyse
  truth: {outcome: healthy, causes: [], functions: {tunnels: seen_working}}

ha-healthy-nodetool-slow:
  about: 'healthy (troubleshoot; nodetool runs into its time limit). New connections that worked: all'
  base: ha-healthy-nodetool-slow
  playbook: analyse
  truth: {outcome: healthy, causes: []}

ha-healthy-smoke:
  about: 'healthy (smoke). New connections that worked: all'
  base: ha-healthy-smoke
  playbook: analyse
  truth: {outcome: partial, causes: []}

ha-healthy-trace-in:
  about: 'healthy (trace from the outside to 203.0.113.21, tcp/80). New connections that worked: all'
  base: ha-healthy-trace-in
  playbook: trace
  vars: {midonet_from: external, midonet_to: 203.0.113.21, midonet_service: tcp/80}
  truth: {outcome: healthy}

ha-bgp-session-down:
  about: 'the upstream router has shut its session with gw2 down; the link is up (troubleshoot). New connections that worked: all'
  base: ha-bgp-session-down
  playbook: analyse
  truth: {outcome: faults, causes: [bgp.session@gw2], affected_vms: []}

ha-agent-stopped:
  about: 'the agent of gw2 was stopped (troubleshoot). New connections that worked: all'
  base: ha-agent-stopped
  playbook: analyse
  truth: {screen_never_says: [impact on VMs unknown], outcome: faults, causes: [agent.process.midolman@gw2], affected_vms: []}

ha-gateway-in-maintenance:
  about: 'healthy (smoke with midonet_maintenance=gw2, whose agent was stopped). New connections that worked: all'
  base: ha-gateway-in-maintenance
  playbook: analyse
  vars: {midonet_maintenance: gw2}
  truth: {outcome: partial, causes: []}

ha-tunnel-between-gateways:
  about: 'the switch drops udp/6677 between gw1 and gw2 (troubleshoot). New connections that worked: db1 to the outside 9 of 48; all others'
  base: ha-tunnel-between-gateways
  playbook: analyse
  truth: {outcome: faults, causes: [overlay.tunnel.delivery@gw1], affected_vms: [db1], functions: {tunnels: broken, outside: broken}}

ha-tunnel-to-one-gateway:
  about: 'the switch drops udp/6677 between compute1 and gw2 (troubleshoot). New connections that worked: to the floating IPs 0 of 96; to the outside: web1 0 of 48, app1 8 of 48, db1 48 of 48; between VMs all'
  base: ha-tunnel-to-one-gateway
  playbook: analyse
  truth:
    outcome: faults
    causes: [overlay.tunnel.delivery@compute1, overlay.tunnel.delivery@gw2]
    affected_vms: [app1, shop1, web1]
    functions: {tunnels: broken, outside: broken}

ha-uplink-not-in-group:
  about: 'gw2''s uplink was taken out of the edge router''s stateful port group (troubleshoot). New connections that worked: to the outside: web1 26 of 48, app1 19 of 48, db1 32 of 48; from the outside and between VMs all'
  base: ha-uplink-not-in-group
  playbook: analyse
  truth:
    outcome: faults
    causes: [topology.promises@]
    affected_vms: [app1, db1, shop1, web1]
    functions: {outside: broken}
    screen_says: [lacks uplink eth1 on gw2, some connections, add member port bddcd50f-ce22-402d-aef9-e363399072a3]

ha-uplink-not-in-group-trace:
  about: 'gw2''s uplink was taken out of the edge router''s stateful port group; no tunnel packet is lost (trace from 10.0.2.12 to the outside, tcp/80, with a capture). New connections that worked: app1 to the outside 9 of 24'
  base: ha-uplink-not-in-group-trace
  playbook: trace
  vars: {midonet_from: 10.0.2.12, midonet_to: external, midonet_service: tcp/80}
  truth: {outcome: faults, screen_says: [lacks their flow state, stateful port group], screen_never_says: [lost in the tunnel]}

ha-flow-state-blocked:
  about: 'the switch drops all tunnel packets with the key 0xffffff (flow state) (troubleshoot). New connections that worked: to the outside: web1 0 of 24, app1 0 of 24, db1 12 of 24; web1 to db1 0 of 24; from the outside all'
  base: ha-flow-state-blocked
  playbook: analyse
  truth:
    outcome: faults
    causes: [overlay.flow_state.delivery@compute1]
    affected_vms: [app1, db1, shop1, web1]
    functions: {connections: broken, outside: broken}

ha-uplink-black-hole:
  about: 'the upstream router keeps its session with gw2, but forwards nothing to or from it (troubleshoot). New connections that worked: to the floating IPs 0 of 96; to the outside: web1 0 of 48, app1 9 of 48, db1 11 of 48; between VMs all'
  base: ha-uplink-black-hole
  playbook: analyse
  truth:
    outcome: incomplete
    causes: []
    functions: {outside: unknown}
    screen_says: [eth1 on gw2 may lose, midonet.diagnostics.connectivity]

ha-leader-killed:
  about: 'ZooKeeper''s leader, 192.0.2.33, is killed 25 s after the start (troubleshoot; the tenant has deleted the rule that lets tcp/80 in to shop1). New connections that worked: 41 of 48 in the seconds after, then all (without shop1)'
  base: ha-leader-killed
  playbook: analyse
  truth: {outcome: faults, causes: [zookeeper.process@192.0.2.33], affected_vms: []}

ha-cassandra-down:
  about: 'Cassandra is stopped on all three servers; the upstream router refuses gw2''s announcement (troubleshoot; ZooKeeper on 192.0.2.33 was started 4 minutes before, and is quick again). New connections that worked: all'
  base: ha-cassandra-down
  playbook: analyse
  truth:
    outcome: faults
    causes: [cassandra.process@192.0.2.31, cassandra.process@192.0.2.32, cassandra.process@192.0.2.33]
    affected_vms: []

ha-quorum-lost:
  about: 'ZooKeeper is stopped on 192.0.2.31 and .32; the agents and the cluster end themselves (troubleshoot with midonet_maintenance=gw2, which is off). New connections that worked: none; open ones between VMs go on'
  base: ha-quorum-lost
  playbook: analyse
  truth: {outcome: faults, causes: [zookeeper.process@192.0.2.31, zookeeper.process@192.0.2.32], affected_vms: [app1, db1, shop1, web1]}

ha2-black-hole:
  about: the upstream router keeps its session with gw2, but forwards nothing to or from it (troubleshoot, with one confirmation round)
  base: ha2-black-hole
  playbook: analyse
  truth: {outcome: faults, causes: [bgp.uplink.delivery@gw2], affected_vms: [app1, db1, shop1, web1], functions: {outside: broken}}

ha2-black-hole-connectivity:
  about: the same (connectivity, with 100.64.9.9:80 as the target)
  base: ha2-black-hole-connectivity
  playbook: analyse
  truth: {outcome: faults, causes: [connectivity.gateway.uplink@gw2]}

ha2-flow-state-blocked:
  about: the switch drops all tunnel packets with the key 0xffffff (troubleshoot)
  base: ha2-flow-state-blocked
  playbook: analyse
  truth: {outcome: faults, causes: [overlay.flow_state.delivery@compute1], functions: {connections: broken, outside: broken}}

ha2-healthy-one-way:
  about: healthy; the upstream router sends everything to gw1 (troubleshoot)
  base: ha2-healthy-one-way
  playbook: analyse
  truth: {outcome: healthy, causes: [], functions: {connections: seen_working, outside: seen_working}}
