---
# Our own query of a server fails. Other evidence must decide whether the server is down, or only could not be queried.

zookeeper-replies-later-as-an-observer:
  about: zk2 does not reply in round 1, and serves as an observer in round 2
  base: lab
  edits:
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      rounds: [1]
      stdout: ''
      exit_code: 1
      state: failed
    - {hosts: [zk2], command: zookeeper.srvr, replace: [[follower, observer]]}
  truth: {outcome: incomplete, causes: []}

zookeeper-replies-later-as-read-only:
  about: zk2 does not reply in round 1, and is read-only in round 2, which does not count as serving
  base: lab
  edits:
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      rounds: [1]
      stdout: ''
      exit_code: 1
      state: failed
    - {hosts: [zk2], command: zookeeper.srvr, replace: [[follower, read-only]]}
  truth: {outcome: faults}

silent-follower-that-the-leader-counts:
  about: zk1 does not reply, but has sessions, and the leader counts both followers
  base: lab
  edits:
    - hosts: [zk1]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      stdout: ''
      exit_code: 1
      state: failed
    - {hosts: [api1], command: topology.nsdb, replace: [['172.16.1.11:2181', '172.16.2.12:2181']]}  # NSDB was read from zk2
    - {hosts: [zk3], command: zookeeper.mntr, replace: [["synced_followers\t2", "synced_followers\t02"]]}
  truth: {outcome: incomplete, causes: []}

silent-follower-that-the-leader-has-lost:
  about: zk1 does not reply and still has sessions, but the leader counts only one follower
  base: lab
  edits:
    - hosts: [zk1]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      stdout: ''
      exit_code: 1
      state: failed
    - {hosts: [api1], command: topology.nsdb, replace: [['172.16.1.11:2181', '172.16.2.12:2181']]}  # NSDB was read from zk2
    - {hosts: [zk3], command: zookeeper.mntr, replace: [["synced_followers\t2", "synced_followers\t01"]]}
  truth: {outcome: faults, causes: [zookeeper.ruok@zk1], most_causes: 1}

cassandra-that-no-client-reaches:
  about: cas1 does not answer the handshake, and no agent can connect, although nodetool shows it as up
  base: lab
  edits:
    - {hosts: [cas1], command: cassandra.native_handshake, stdout: '', exit_code: 1, state: failed}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: nsdb.cassandra_connect
      replace: [[1.16 9042 open, 1.16 9042 timeout]]
  truth: {outcome: faults, causes: [cassandra.native_port@cas1], most_causes: 1}

vtysh-reaches-another-daemon:
  about: vtysh finds no BGP instance, but bgpd listens
  base: lab
  edits:
    - {hosts: [gw1], command: bgp.summary, regex: [['(?s)(### \S+\n).*', \1% BGP instance not found\n]]}
  truth: {outcome: incomplete, causes: [], screen_says: [could not query bgpd]}

vtysh-finds-no-bgpd:
  about: vtysh finds no BGP instance, and nothing listens on the BGP port
  base: lab
  edits:
    - {hosts: [gw1], command: bgp.summary, regex: [['(?s)(### \S+\n).*', \1% BGP instance not found\n]]}
    - {hosts: [gw1], command: underlay.sockets, remove_lines: ':179 '}
  truth: {outcome: faults, causes: [bgp.process@gw1], most_causes: 1, screen_never_says: [could not query bgpd]}

tunnel-address-is-lost:
  about: a host has lost its tunnel address, and the fix must not offer its management address instead
  base: lab
  edits:
    - {hosts: [compute1], command: underlay.ip_addr, regex: [['^.*inet 172.16.1.41/.*\n(?: +valid.*\n)?', '']]}
  truth: {outcome: faults, says: [address ADDRESS]}
