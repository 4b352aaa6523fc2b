causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - agent.process.midolman@compute01
  lost_by_ports:
    changes connections dhcp tunnels: 35ba4785 366bef66 4b1df920 71f34216 93504c56
      d24101fc ead5db63
  symptoms:
    agent.bindings.port_active: compute01
    nsdb.zookeeper.session: compute01
    overlay.host.alive: compute01
exit_code: 2
functions:
  changes: broken on compute01
  connections: broken on compute01
  dhcp: broken on compute01
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute01
not_checked:
  api1 cas2:
    underlay: time.offset
  cas3:
    underlay: access.selinux
  cas3 compute03:
    underlay: kernel.log kernel.messages
  compute01:
    overlay: flow.drops flow.output_port
  compute03:
    overlay: datapath.messages
    underlay: access.apparmor
  compute03 compute04:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 7
  fine: 29
  not_running: 1
