causes:
- breaks: changes connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - agent.process.midolman@gw1
  lost_by_ports:
    changes connections dhcp outside tunnels: 35e08a34 a02cac13
    outside: 9fbc344f cfe13a5b
  symptoms:
    agent.bindings.port_active: gw1
    nsdb.zookeeper.session: gw1
    overlay.datapath.lost: gw1
    overlay.host.alive: gw1
exit_code: 2
functions:
  changes: broken on gw1
  connections: broken on gw1
  dhcp: broken on gw1
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
gaps: 2
not_checked:
  fleet:
    topology: load_balancers
  gw1:
    agent: jvm.memory log.errors metadata.requests
  nsdb1:
    underlay: kernel.log kernel.messages
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@nsdb1
