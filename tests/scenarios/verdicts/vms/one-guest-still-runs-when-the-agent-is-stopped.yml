causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - agent.process.midolman@compute02
  lost_by_ports:
    changes connections dhcp tunnels: cfdf0e9a
  symptoms:
    agent.bindings.port_active: compute02
    nsdb.zookeeper.session: compute02
    overlay.host.alive: compute02
exit_code: 2
functions:
  changes: broken on compute02
  connections: broken on compute02
  dhcp: broken on compute02
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute02
notes: overlay.tunnel.tested
out_of_service: compute02
outcome: faults
vms:
  affected: 1
  fine: 25
  not_running: 3
