---
# A healthy lab: the entries of a fault's evidence (testbed/faults/README.md), with the roles of hosts in the place of one host.
- each: zookeeper
  item: zookeeper.srvr
  healthy: '^Mode: (leader|follower|standalone)$'
- each: cassandra
  item: cassandra.native_handshake
  healthy: 'CQL_VERSION'
- each: api
  run: midonet-cli -e 'list host'
  healthy: ' alive true '
  broken: ' alive false '
- each: gateway
  item: bgp.routes
  healthy: '^ *\*>? +0\.0\.0\.0/0 '
- each: [compute, gateway]
  item: agent.processes
  healthy: 'org\.midonet\.midolman\.Midolman'
# Findings about down sessions are suppressed in an agent's first two minutes, so a BGP fault needs older agents.
- each: gateway
  item: agent.processes
  healthy: '^ *\d+ +\d+ +(\d+-)?(\d+:)?(?!0[01]:)\d+:\d+ .*org\.midonet\.midolman\.Midolman'
- each: [compute, gateway]
  item: nsdb.sessions
  healthy: ':2181\s'
- each: [compute, gateway]
  item: nsdb.zookeeper_connect
  healthy: ' open$'
  broken: '^connect \S+ \S+ (?!open)'
- each: [compute, gateway]
  item: underlay.ping
  healthy: ' 0% packet loss'
  broken: '\b[1-9]\d*% packet loss|100% packet loss'
- each: [compute, gateway, zookeeper, cassandra, api]
  item: underlay.ip_neigh
  broken: '\b(FAILED|INCOMPLETE)\b'
