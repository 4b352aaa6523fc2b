causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - agent.process.midolman@compute05
  lost_by_ports:
    changes connections dhcp tunnels: 1fd787b4 426d9240 4d474e28 df6a77bc f7034dc0
  symptoms:
    agent.bindings.port_active: compute05
    nsdb.zookeeper.session: compute05
    overlay.host.alive: compute05
exit_code: 2
functions:
  changes: broken on compute05
  connections: broken on compute05
  dhcp: broken on compute05
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute05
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
  affected: 5
  fine: 28
  not_running: 1
warnings:
- underlay.time.timezone@compute05
