causes:
- breaks: connections dhcp metadata outside
  certainty: direct evidence
  findings:
  - overlay.datapath.upcalls@hv1
  lost_by_ports:
    connections dhcp metadata outside: 12186fe8 9bd68af0
  quotes: agent.log.errors
  symptoms:
    overlay.datapath.lost: hv1
exit_code: 2
functions:
  changes: unknown on hv1
  connections: broken on hv1
  dhcp: broken on hv1
  metadata: broken on hv1
  outside: broken on hv1
  tunnels: not_tested
gaps: 2
not_checked:
  db1:
    api: log.errors
    zookeeper: log.errors
  db1 db2 db3:
    underlay: kernel.log kernel.messages
  fleet:
    topology: containers load_balancers vpns
  hv1 hv2:
    agent: log.errors metadata.requests
outcome: faults
vms:
  affected: 2
  fine: 3
warnings:
- agent.process.uptime@hv1
- agent.process.uptime@hv2
- api.auth@db1
