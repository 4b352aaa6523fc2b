causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.session@gw1#203.0.113.2
  - bgp.session@gw2#203.0.113.2
  grouped_by: object
  lost_by_ports:
    outside: 225eafb0 800becb2 8726c7b6 b46a9646 cbfc62d7 ce1f2e71
  symptoms:
    bgp.redundancy: fleet
- breaks: connections dhcp outside tunnels
  certainty: inferred
  findings:
  - agent.process.uptime@compute3
  lost_by_ports:
    connections dhcp outside tunnels: ce1f2e71
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute3
  dhcp: broken on compute3
  metadata: not_offered
  outside: broken on compute3 gw1 gw2
  tunnels: broken on compute3
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 6
