causes:
- breaks: changes connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - agent.process.midolman@hv1
  lost_by_ports:
    changes connections dhcp metadata outside tunnels: 12186fe8 9bd68af0
  symptoms:
    agent.bindings.port_active: hv1
    nsdb.zookeeper.session: hv1
    overlay.datapath.lost: hv1
    overlay.host.alive: hv1
exit_code: 2
functions:
  changes: broken on hv1
  connections: broken on hv1
  dhcp: broken on hv1
  metadata: broken on hv1
  outside: broken on hv1
  tunnels: broken on hv1
not_checked:
  db1 db2 db3:
    underlay: kernel.log kernel.messages
  db2:
    zookeeper: latency
  fleet:
    topology: containers load_balancers vpns
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 2
  fine: 3
warnings:
- api.auth@db1
