causes:
- breaks: changes connections dhcp tunnels
  certainty: inferred
  findings:
  - underlay.resource.iowait@zk1
  lost_by_ports:
    changes connections dhcp tunnels: 35ba4785 366bef66 4b1df920 71f34216 93504c56
      d24101fc ead5db63
  symptoms:
    agent.bindings.port_active: compute01
    agent.process.uptime: compute01
    nsdb.zookeeper.session: compute01
    overlay.host.alive: compute01
    zookeeper.latency: zk1
exit_code: 2
functions:
  changes: broken on compute01
  connections: broken on compute01
  dhcp: broken on compute01
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute01
outcome: faults
vms:
  affected: 7
  fine: 22
