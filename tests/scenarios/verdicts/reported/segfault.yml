causes:
- certainty: inferred
  findings:
  - underlay.kernel.messages@gw2
  only_capacity: true
  quotes: underlay.kernel.log
  symptoms:
    bgp.process: gw2
    bgp.redundancy: fleet
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  api1 compute02:
    underlay: time.offset
  compute03:
    underlay: link.speed
  compute04:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  gw2:
    bgp: neigh peer.address prefixes session session.stable
    overlay: flow.drops flow.output_port
notes: overlay.tunnel.tested
outcome: faults
vms:
  fine: 29
  not_running: 1
