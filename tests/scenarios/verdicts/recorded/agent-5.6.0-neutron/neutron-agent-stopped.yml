causes:
- breaks: changes connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - agent.process.midolman@hv2
  lost_by_ports:
    changes connections dhcp metadata outside tunnels: 4022b702 5370c7bc cb2b702d
    outside: 12186fe8 9bd68af0
  symptoms:
    agent.bindings.port_active: hv2
    bgp.namespace: hv2
    bgp.redundancy: fleet
    nsdb.zookeeper.session: hv2
    overlay.datapath.lost: hv2
    overlay.host.alive: hv2
exit_code: 2
functions:
  changes: broken on hv2
  connections: broken on hv2
  dhcp: broken on hv2
  metadata: broken on hv2
  outside: broken on hv2
  tunnels: broken on hv2
not_checked:
  db1 db2 db3:
    underlay: kernel.log kernel.messages
  fleet:
    topology: containers load_balancers vpns
  hv1:
    overlay: tunnel.delivery tunnel.destination
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 5
warnings:
- agent.process.uptime@hv1
- api.auth@db1
