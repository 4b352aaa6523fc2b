causes:
- breaks: changes connections dhcp tunnels
  certainty: inferred
  findings:
  - agent.process.uptime@compute02
  lost_by_ports:
    changes connections dhcp tunnels: 17081496 58433096 843a6375 cfdf0e9a
  symptoms:
    agent.bindings.port_active: compute02
    overlay.host.alive: compute02
exit_code: 2
functions:
  changes: broken on compute02
  connections: broken on compute02
  dhcp: broken on compute02
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute02
outcome: faults
vms:
  affected: 4
  fine: 25
