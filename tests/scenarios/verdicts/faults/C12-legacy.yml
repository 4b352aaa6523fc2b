causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - agent.process.midolman@compute04
  lost_by_ports:
    changes connections dhcp tunnels: 522070e0 5d7fe680 651f9ce5 77060f44 cdd7fbd8
      f45eed6e
  symptoms:
    agent.bindings.port_active: compute04
    nsdb.zookeeper.session: compute04
    overlay.host.alive: compute04
exit_code: 2
functions:
  changes: broken on compute04
  connections: broken on compute04
  dhcp: broken on compute04
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute04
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
  affected: 6
  fine: 27
  not_running: 1
