causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - agent.process.midolman@compute05
  lost_by_ports:
    changes connections dhcp tunnels: 0cdb4b15 18f28bee 2c0498f0 71e2dd79 842d3da9
      902ddef2 9c0c8427 c0fed2b6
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
  affected: 8
  fine: 21
  not_running: 1
