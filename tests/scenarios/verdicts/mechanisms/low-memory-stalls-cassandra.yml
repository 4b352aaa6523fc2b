causes:
- certainty: direct evidence
  findings:
  - underlay.resource.memory@cas1
  only_capacity: true
  symptoms:
    cassandra.native_port: cas1
    nsdb.cassandra.connect: compute01 compute02 compute03 compute04 compute05 gw1
      gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: unknown
gaps: 1
not_checked:
  fleet:
    underlay: paths.tested
outcome: faults
provisional:
- underlay.paths.tested@#tz1
vms:
  fine: 29
