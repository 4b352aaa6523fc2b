---
# Output of the releases of late 2026.

cassandra-6-is-healthy:
  about: Cassandra 6's describecluster, with counters as IDs
  guards_against: the output of a new release is misread
  base: lab
  edits:
    - {hosts: [cas1, cas2], command: cassandra.nodetool_details, regex: [['(?s)Cluster Information:.*', '']]}
    - hosts: [cas1, cas2]
      command: cassandra.nodetool_details
      append: !file outputs/releases-2026/cassandra-6-is-healthy-cassandra.nodetool_details-1.txt
    - hosts: [cas1, cas2]
      command: cassandra.nodetool_status
      replace: [[7f0cd6f3-2119-431d-aa89-2cf8c406481c, 6d194555-f6eb-41d0-c000-000000000001]]
    - hosts: [cas1]
      command: cassandra.nodetool_details
      replace: [[7f0cd6f3-2119-431d-aa89-2cf8c406481c, 6d194555-f6eb-41d0-c000-000000000001]]
    - hosts: [cas1, cas2]
      command: cassandra.nodetool_status
      replace: [[c16b6bf1-2374-413c-bf66-71c7d3049f4e, 6d194555-f6eb-41d0-c000-000000000002]]
    - hosts: [cas2]
      command: cassandra.nodetool_details
      replace: [[c16b6bf1-2374-413c-bf66-71c7d3049f4e, 6d194555-f6eb-41d0-c000-000000000002]]
  truth: {outcome: healthy, causes: [], warnings: []}

cassandra-6-reads-fail-on-a-host-in-tokyo:
  about: 'the same log on a host in JST: Cassandra writes UTC without saying so'
  base: lab
  edits:
    - {hosts: [cas1], command: cassandra.log, stdout: !file outputs/releases-2026/cassandra-6-reads-fail-on-a-host-in-tokyo-log.txt}
    - {hosts: all, command: underlay.clock, replace: [[+0000 UTC, +0900 JST]]}
  truth: {outcome: unexplained, unexplained: [cassandra.log.errors@cas1], says: [NullPointerException]}

cassandra-6-reads-fail-on-a-host-in-utc:
  about: 'must stay right: reads of a damaged table keep failing (one genuine record, repeated every 40 s)'
  base: lab
  edits:
    - {hosts: [cas1], command: cassandra.log, stdout: !file outputs/releases-2026/cassandra-6-reads-fail-on-a-host-in-utc-log.txt}
  truth: {outcome: unexplained, unexplained: [cassandra.log.errors@cas1], says: [NullPointerException]}

cassandra-6-with-a-node-down:
  about: Cassandra 6's nodetool on cas2 shows the hung cas1 as unreachable
  guards_against: the output of a new release is misread
  base: lab
  edits:
    - {hosts: [cas1, cas2], command: cassandra.nodetool_details, regex: [['(?s)Cluster Information:.*', '']]}
    - hosts: [cas1, cas2]
      command: cassandra.nodetool_details
      append: !file outputs/releases-2026/cassandra-6-is-healthy-cassandra.nodetool_details-1.txt
    - hosts: [cas1, cas2]
      command: cassandra.nodetool_status
      replace: [[7f0cd6f3-2119-431d-aa89-2cf8c406481c, 6d194555-f6eb-41d0-c000-000000000001]]
    - hosts: [cas1]
      command: cassandra.nodetool_details
      replace: [[7f0cd6f3-2119-431d-aa89-2cf8c406481c, 6d194555-f6eb-41d0-c000-000000000001]]
    - hosts: [cas1, cas2]
      command: cassandra.nodetool_status
      replace: [[c16b6bf1-2374-413c-bf66-71c7d3049f4e, 6d194555-f6eb-41d0-c000-000000000002]]
    - hosts: [cas2]
      command: cassandra.nodetool_details
      replace: [[c16b6bf1-2374-413c-bf66-71c7d3049f4e, 6d194555-f6eb-41d0-c000-000000000002]]
    - {hosts: [cas1], command: [cassandra.nodetool_status, cassandra.native_handshake], stdout: '', exit_code: 143, state: timeout}
    - {hosts: [cas1], command: cassandra.nodetool_details, stdout: "### info\n", exit_code: 143, state: timeout}
    - {hosts: [cas1], command: underlay.sockets, regex: [['^(tcp   LISTEN )0 {6}(\d+ +(?!\[::\])\S*:9042 )', '\g<1>9      \2']]}
    - {hosts: [cas1], command: underlay.sockets, regex: [['^(tcp   LISTEN )0 {6}(\d+ +(?!\[::\])\S*:7000 )', '\g<1>21     \2']]}
    - {hosts: [cas2], command: cassandra.nodetool_status, replace: [[UN  172.16.1.16, DN  172.16.1.16]]}
    - hosts: [cas2]
      command: cassandra.nodetool_details
      regex:
        - ['^(\t\t[-0-9a-f]{36}: ).*', '\1[172.16.2.17]\n\n\t\tUNREACHABLE: [172.16.1.16]']
        - ['Live: 2', 'Live: 1']
        - ['Unreachable: 0', 'Unreachable: 1']
        - ['#Down: 0', '#Down: 1']
    - hosts: [cas2]
      command: cassandra.log
      append: |
        2026-11-25 09:13:30 INFO  [GossipStage:1] Gossiper.java:1456 - InetAddress /172.16.1.16:7000 is now DOWN
    - hosts: [cas2]
      command: agent.files
      replace: [[1795597509 85370 644 root /var/log/cassandra/system.log, 1795598010 85475 644 root /var/log/cassandra/system.log]]
  truth: {outcome: faults, causes: [cassandra.*@cas1]}

firewalld-2.5-zone-admits-tunnels:
  about: eth1 is in the zone internal, which admits udp/6677
  base: lab
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/releases-2026/firewalld-2.5-zone-admits-tunnels-firewall.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

firewalld-2.5-zone-rejects-tunnels:
  about: eth1 is in the zone internal, which lacks udp/6677; only firewall-cmd can change that table
  guards_against: a fix that does not cure
  base: lab
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/releases-2026/firewalld-2.5-zone-rejects-tunnels-firewall.txt}
  truth: {outcome: faults, causes: [underlay.firewall.ports@compute1], says: [firewall-cmd, internal], never_says: [insert rule]}

frr-10.7-on-both-gateways:
  about: FRR 10.7 with restart bits on healthy sessions
  guards_against: the output of a new release is misread
  base: lab
  edits:
    - {hosts: [gw1], command: bgp.sessions, stdout: !file outputs/releases-2026/frr-10.7-on-both-gateways-bgp.sessions-0.txt}
    - {hosts: [gw1, gw2], command: bgp.config, replace: [[8.4.4, 10.7.1]]}
    - {hosts: [gw2], command: bgp.sessions, stdout: !file outputs/releases-2026/frr-10.7-on-both-gateways-bgp.sessions-2.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

gateways-with-ntpd-rs-and-frr-10.7:
  about: both gateways use ntpd-rs, and gw2 has FRR 10.7 already; all is healthy
  guards_against: the output of a new release is misread
  base: lab
  edits:
    - {hosts: [gw2], command: bgp.sessions, stdout: !file outputs/releases-2026/frr-10.7-on-both-gateways-bgp.sessions-2.txt}
    - {hosts: [gw2], command: bgp.config, replace: [[8.4.4, 10.7.1]]}
    - hosts: [gw1, gw2]
      command: underlay.time_daemon
      stdout: !file outputs/releases-2026/gateways-with-ntpd-rs-and-frr-10.7-underlay.time_daemon-2.txt
      exit_code: 0
      state: ok
    - {hosts: [gw1, gw2], command: underlay.sockets, remove_lines: chronyd}
  truth: {outcome: healthy, causes: [], warnings: []}

ntpd-rs-is-synchronised:
  about: 'healthy, must stay right: ntpd-rs sets the clock, and none of the asked clients is installed'
  base: lab
  edits:
    - hosts: [compute1]
      command: underlay.time_daemon
      stdout: !file outputs/releases-2026/gateways-with-ntpd-rs-and-frr-10.7-underlay.time_daemon-2.txt
      exit_code: 0
      state: ok
  truth: {outcome: healthy, causes: [], warnings: []}

zookeeper-3.10-asked-on-its-tls-port:
  about: 'healthy: every four-letter word went to the TLS port and got no answer, while all agents have sessions on the plain one'
  base: lab
  edits:
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.config
      regex: [['^clientPort=2181\n', ''], ['^(server\.\d=.*:3888)$', '\1;0.0.0.0:2181;0.0.0.0:2281']]
    - {hosts: [zk1, zk2, zk3], command: underlay.sockets, regex: [['^(tcp .* \*:)2181( .*)$', '\g<0>\n\g<1>2281\2']]}
    - hosts: [zk1, zk2, zk3]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      stdout: ''
      exit_code: 1
      state: failed
  truth: {outcome: incomplete, not_checked: [zookeeper.mode], causes: [], never_says: [no quorum, zookeeper restart]}
