causes:
- breaks: connections dhcp tunnels
  certainty: inferred
  findings:
  - underlay.kernel.messages@compute01
  lost_by_ports:
    connections dhcp tunnels: 35ba4785 366bef66 4b1df920 71f34216 93504c56 d24101fc
      ead5db63
  quotes: underlay.kernel.log
  symptoms:
    agent.process.uptime: compute01
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute01
  dhcp: broken on compute01
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute01
not_checked:
  api1 compute02:
    underlay: time.offset
  compute03:
    underlay: link.speed
  compute04:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  gw2:
    overlay: flow.drops flow.output_port
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 7
  fine: 22
  not_running: 1
