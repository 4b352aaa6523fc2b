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
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1 gw2
  tunnels: seen_working on compute1 compute2 compute3 compute4 compute5 compute6 gw1
    gw2
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 6
