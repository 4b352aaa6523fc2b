exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute02 compute03 compute04 compute05 gw1 gw2
outcome: healthy
vms:
  fine: 29
waived:
- cassandra.native_port@cas2
- cassandra.process@cas2
- cassandra.ring@cas2#172.16.1.12
- nsdb.cassandra.connect@compute01>cas2#172.16.1.12:9042
- nsdb.cassandra.connect@compute02>cas2#172.16.1.12:9042
- nsdb.cassandra.connect@compute03>cas2#172.16.1.12:9042
- nsdb.cassandra.connect@compute04>cas2#172.16.1.12:9042
- nsdb.cassandra.connect@compute05>cas2#172.16.1.12:9042
- nsdb.cassandra.connect@gw1>cas2#172.16.1.12:9042
- nsdb.cassandra.connect@gw2>cas2#172.16.1.12:9042
waived_causes:
- certainty: direct evidence
  findings:
  - cassandra.process@cas2
  symptoms:
    cassandra.native_port: cas2
    cassandra.ring: cas2
    nsdb.cassandra.connect: compute01 compute02 compute03 compute04 compute05 gw1
      gw2
