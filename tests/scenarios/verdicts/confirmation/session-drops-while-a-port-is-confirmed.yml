causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.session@gw1#198.51.100.1
  lost_by_ports:
    outside: 13b4ab58 458a3563 489150ca 9a56d4f9 c9d32325 fa8ea9d7
  symptoms:
    bgp.redundancy: fleet
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: broken on gw1
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed overlay.datapath.bound_ports
outcome: faults
provisional:
- agent.bindings.port_active@gw1#tapc9d32325-ac
- overlay.datapath.bound_ports@gw1#tapc9d32325-ac
- vm.tap.datapath@gw1#tapc9d32325-ac
vms:
  affected: 6
