---
# Failures of our own probes, beside the outages that look alike.

first-datapath-sample-timed-out:
  about: the first sample of compute1's datapath timed out; the second has every port
  why: healthy; "not checked" is right for the counters
  guards_against: one command that timed out makes the run incomplete
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: overlay.datapath, readings: [0], rounds: [1], stdout: '', exit_code: 143, state: timeout}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
  truth: {outcome: healthy, causes: [], broken: []}

first-list-of-links-timed-out-on-the-gateway:
  about: the first of gw1's two lists of links timed out. The second has every link, tap and the uplink, as have the confirmation rounds
  why: healthy; "not checked" is right for the counters
  guards_against: one command that timed out makes the run incomplete
  base: nova-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [gw1], command: underlay.ip_link, readings: [0], rounds: [1], stdout: '', exit_code: 143, state: timeout}
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 100}
        ff07f526-2a18-4887-abc1-93133a275a13: {status: ACTIVE, host: compute1, unchanged_s: 100}
        6327ee33-dc19-4e34-9a3d-387886dfcb3c: {status: ACTIVE, host: gw1, unchanged_s: 100}
        181aa733-18cb-487c-adb2-8baa9654ed6c: {status: ACTIVE, host: gw1, unchanged_s: 100}
  truth: {outcome: healthy, causes: [], broken: [], affected_ports: 0}

legacy-firewall-drops-gre-and-its-listing-times-out:
  about: iptables on gw1 drops incoming GRE, and both samples of its firewall listing time out in every collection. Pings pass; compute1 sends 83 tunnel packets and gw1 receives none
  why: 'not healthy, and tunnels are not seen working: the counters still show the outage, and forgiving a time-out must not hide it. A cause or an incomplete run are both right (item 3)'
  base: 2015.06-gre-dropped
  confirmation_rounds: 3
  edits:
    - {hosts: [gw1], command: underlay.firewall, stdout: '', exit_code: 143, state: timeout}
  truth: {outcome: faults, functions: {tunnels: [not_tested, unknown, broken]}}

lookup-timed-out:
  about: the name server is slow, and the lookup of a ZooKeeper server did not end in time
  guards_against: what was not seen is taken for missing
  base: lab
  edits:
    - {hosts: [compute1], command: underlay.names, append: "### zk1.example.com\n", exit_code: null, state: timeout}
  truth: {outcome: healthy, causes: [], warnings: []}

outage-all-zookeepers-hang:
  about: all three servers hang since half a minute. Clients timed out and hold new sockets that nobody accepts; nothing can be read
  guards_against: a real outage is suppressed as a failure of the probe
  base: lab
  edits:
    - {not_in_inventory: [gw1, gw2]}
    - hosts: [zk1, zk2, zk3]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      stdout: ''
      exit_code: 143
      state: timeout
    - {hosts: [zk1, zk2, zk3], command: underlay.sockets, regex: [['^(tcp   LISTEN )0 {6}(\d+ +(?!\[::\])\S*:2181 )', '\g<1>14     \2']]}
    - hosts: [zk1]
      command: agent.files
      replace: [[1795598164 36622 644 root /var/log/zookeeper/zookeeper.log, 1795598132 36622 644 root /var/log/zookeeper/zookeeper.log]]
    - hosts: [zk2]
      command: agent.files
      replace: [[1795598163 28230 644 root /var/log/zookeeper/zookeeper.log, 1795598132 28230 644 root /var/log/zookeeper/zookeeper.log]]
    - hosts: [zk3]
      command: agent.files
      replace: [[1795598163 42361 644 root /var/log/zookeeper/zookeeper.log, 1795598132 42361 644 root /var/log/zookeeper/zookeeper.log]]
    - hosts: [compute1]
      command: agent.log
      append: |
        2026.11.25 09:15:52.412 WARN  [main-SendThread(172.16.1.11:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x1000135b6380004
    - hosts: [compute1, compute3, compute4, compute6]
      command: agent.files
      replace: [[1795597491 197 644 root /var/log/midolman/midolman.log, 1795598153 373 644 root /var/log/midolman/midolman.log]]
    - {hosts: [compute1], command: nsdb.sessions, regex: [[':\d{5}  \S+:2181', ':47100  172.16.2.13:2181']]}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, api1]
      command: agent.settings
      remove_lines: ^(?!###)
      stderr: "no ZooKeeper server answers\n"
    - hosts: [compute2]
      command: agent.log
      append: |
        2026.11.25 09:15:52.412 WARN  [main-SendThread(172.16.2.13:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x3000135b65c0000
    - hosts: [compute2, compute5]
      command: agent.files
      replace: [[1795597491 198 644 root /var/log/midolman/midolman.log, 1795598153 374 644 root /var/log/midolman/midolman.log]]
    - {hosts: [compute2], command: nsdb.sessions, regex: [[':\d{5}  \S+:2181', ':47102  172.16.1.11:2181']]}
    - hosts: [compute3]
      command: agent.log
      append: |
        2026.11.25 09:15:52.412 WARN  [main-SendThread(172.16.1.11:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x1000135b6380002
    - {hosts: [compute3], command: nsdb.sessions, regex: [[':\d{5}  \S+:2181', ':47104  172.16.2.13:2181']]}
    - hosts: [compute4]
      command: agent.log
      append: |
        2026.11.25 09:15:52.412 WARN  [main-SendThread(172.16.1.11:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x1000135b6380000
    - {hosts: [compute4], command: nsdb.sessions, regex: [[':\d{5}  \S+:2181', ':47106  172.16.2.13:2181']]}
    - hosts: [compute5]
      command: agent.log
      append: |
        2026.11.25 09:15:52.412 WARN  [main-SendThread(172.16.2.13:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x3000135b65c0002
    - {hosts: [compute5], command: nsdb.sessions, regex: [[':\d{5}  \S+:2181', ':47108  172.16.1.11:2181']]}
    - hosts: [compute6]
      command: agent.log
      append: |
        2026.11.25 09:15:52.412 WARN  [main-SendThread(172.16.1.11:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x1000135b6380003
    - {hosts: [compute6], command: nsdb.sessions, regex: [[':\d{5}  \S+:2181', ':47110  172.16.2.13:2181']]}
    - hosts: [api1]
      command: api.log
      append: |
        ### /var/log/midonet-cluster/midonet-cluster.log
        2026.11.25 09:15:38.412 WARN  [main-SendThread(172.16.2.13:2181)] ClientCnxn -  Client session timed out, have not heard from server in 6668ms for sessionid 0x3000135b65c0003
      stderr: ''
    - hosts: [api1]
      command: agent.files
      append: |
        1795598139 41375 644 root /var/log/midonet-cluster/midonet-cluster.log
    - {hosts: [api1], command: nsdb.sessions, regex: [[':\d{5}  \S+:2181', ':47116  172.16.1.11:2181']]}
    - {hosts: [api1], command: topology.nsdb, stdout: '', exit_code: 143, state: timeout}
    - hosts: [api1]
      command: topology.rest
      stdout: |
        ### login
        HTTP/1.1 200 OK
        ### /hosts
      exit_code: 143
      state: timeout
  truth: {outcome: faults, causes: [zookeeper.*@*]}

outage-api-hangs:
  about: 'the API accepts nothing: its backlog is full, and root and login time out. Its ZooKeeper session lives on'
  guards_against: a real outage is suppressed as a failure of the probe
  base: lab
  edits:
    - {hosts: [api1], command: api.http, stdout: '', exit_code: 143, state: timeout}
    - {hosts: [api1], command: topology.rest, stdout: "### login\n", exit_code: 143, state: timeout}
    - {hosts: [api1], command: underlay.sockets, regex: [['^(tcp   LISTEN )0 {6}(\d+ +(?!\[::\])\S*:8181 )', '\g<1>6      \2']]}
  truth: {outcome: faults, causes: [api.*@api1]}

outage-bgpd-hangs:
  about: bgpd of gw2 answers neither us nor the agent, the connections of its peer wait unaccepted, and NSDB has no status or route from it
  guards_against: a real outage is suppressed as a failure of the probe
  base: lab
  edits:
    - hosts: [gw2]
      command: [bgp.summary, bgp.config, bgp.sessions, bgp.routes]
      remove_lines: ^(?!###)
      exit_code: 143
      state: timeout
    - {hosts: [gw2], command: underlay.sockets, regex: [['^(tcp   LISTEN )0 {6}(\d+ +(?!\[::\])\S*:179 )', '\g<1>5      \2']]}
    - {hosts: [gw2], command: underlay.sockets, regex: [['^(tcp   LISTEN )0 {6}(\d+ +(?!\[::\])\S*:2605 )', '\g<1>4      \2']]}
    - hosts: [api1]
      command: topology.nsdb
      replace:
        - - '[{"bgpStatus":"BGP neighbor is 203.0.113.2, remote AS 64512, local AS 64513, external link\n  Local Role: undefined\n  Remote Role: undefined\nHostname: rtr1\n  BGP version 4, remote router ID 203.0.113.2, local router ID 203.0.113.31\n  BGP state = Established, up for 00:11:08\n  Last read 00:00:02, Last write 00:00:02\n  Hold time is 9 seconds, keepalive interval is 3 seconds\n  Configured hold time is 9 seconds, keepalive interval is 3 seconds\n  Configured conditional advertisements interval is 60 seconds\n  Neighbor capabilities:\n    4 Byte AS: advertised and received\n    Extended Message: advertised and received\n    AddPath:\n      IPv4 Unicast: RX advertised and received\n    Long-lived Graceful Restart: advertised and received\n      Address families by peer:\n    Route refresh: advertised and received(old & new)\n    Enhanced Route Refresh: advertised and received\n    Address Family IPv4 Unicast: advertised and received\n    Hostname Capability: advertised (name: bgp-b1f0437,domain name: n/a) received (name: rtr1,domain name: n/a)\n    Graceful Restart Capability: advertised and received\n      Remote Restart timer is 120 seconds\n      Address families by peer:\n        none\n  Graceful restart information:\n    End-of-RIB send: IPv4 Unicast\n    End-of-RIB received: IPv4 Unicast\n    Local GR Mode: Helper*\n    Remote GR Mode: Helper\n    R bit: True\n    N bit: True\n    Timers:\n      Configured Restart Time(sec): 120\n      Received Restart Time(sec): 120\n    IPv4 Unicast:\n      F bit: False\n      End-of-RIB sent: Yes\n      End-of-RIB sent after update: Yes\n      End-of-RIB received: Yes\n      Timers:\n        Configured Stale Path Time(sec): 360\n  Message statistics:\n    Inq depth is 0\n    Outq depth is 0\n                         Sent       Rcvd\n    Opens:                  1          1\n    Notifications:          0          0\n    Updates:                3          3\n    Keepalives:           223        223\n    Route Refresh:          0          0\n    Capability:             0          0\n    Total:                227        227\n  Minimum time between advertisement runs is 0 seconds\n\n For address family: IPv4 Unicast\n  Update group 1, subgroup 1\n  Packet Queue length 0\n  Community attribute sent to this neighbor(all)\n  2 accepted prefixes\n\n  Connections established 1; dropped 0\n  Last reset 00:11:10,  Waiting for peer OPEN\n  External BGP neighbor may be up to 1 hops away.\nLocal host: 203.0.113.31, Local port: 60820\nForeign host: 203.0.113.2, Foreign port: 179\nNexthop: 203.0.113.31\nNexthop global: fe80::781f:aaff:fef1:83b0\nNexthop local: fe80::781f:aaff:fef1:83b0\nBGP connection: shared network\nBGP Connect Retry Timer in Seconds: 120\nEstimated round trip time: 2 ms\nRead thread: on  Write thread: on  FD used: 19\n\n\n","at":["1538307e-4248-58fe-9e8e-ced3147dfde0","b1f04378-f985-57e9-8084-c8089e46fa42"]},{"bgpStatus":"BGP neighbor is 203.0.113.2, remote AS 64512, local AS 64513, external link\n  Local Role: undefined\n  Remote Role: undefined\nHostname: rtr1\n  BGP version 4, remote router ID 203.0.113.2, local router ID 203.0.113.32\n  BGP state = Established, up for 00:11:08\n  Last read 00:00:02, Last write 00:00:02\n  Hold time is 9 seconds, keepalive interval is 3 seconds\n  Configured hold time is 9 seconds, keepalive interval is 3 seconds\n  Configured conditional advertisements interval is 60 seconds\n  Neighbor capabilities:\n    4 Byte AS: advertised and received\n    Extended Message: advertised and received\n    AddPath:\n      IPv4 Unicast: RX advertised and received\n    Long-lived Graceful Restart: advertised and received\n      Address families by peer:\n    Route refresh: advertised and received(old & new)\n    Enhanced Route Refresh: advertised and received\n    Address Family IPv4 Unicast: advertised and received\n    Hostname Capability: advertised (name: bgp-59b26e7,domain name: n/a) received (name: rtr1,domain name: n/a)\n    Graceful Restart Capability: advertised and received\n      Remote Restart timer is 120 seconds\n      Address families by peer:\n        none\n  Graceful restart information:\n    End-of-RIB send: IPv4 Unicast\n    End-of-RIB received: IPv4 Unicast\n    Local GR Mode: Helper*\n    Remote GR Mode: Helper\n    R bit: True\n    N bit: True\n    Timers:\n      Configured Restart Time(sec): 120\n      Received Restart Time(sec): 120\n    IPv4 Unicast:\n      F bit: False\n      End-of-RIB sent: Yes\n      End-of-RIB sent after update: Yes\n      End-of-RIB received: Yes\n      Timers:\n        Configured Stale Path Time(sec): 360\n  Message statistics:\n    Inq depth is 0\n    Outq depth is 0\n                         Sent       Rcvd\n    Opens:                  1          1\n    Notifications:          0          0\n    Updates:                3          3\n    Keepalives:           223        223\n    Route Refresh:          0          0\n    Capability:             0          0\n    Total:                227        227\n  Minimum time between advertisement runs is 0 seconds\n\n For address family: IPv4 Unicast\n  Update group 1, subgroup 1\n  Packet Queue length 0\n  Community attribute sent to this neighbor(all)\n  2 accepted prefixes\n\n  Connections established 1; dropped 0\n  Last reset 00:11:09,  Waiting for peer OPEN\n  External BGP neighbor may be up to 1 hops away.\nLocal host: 203.0.113.32, Local port: 50748\nForeign host: 203.0.113.2, Foreign port: 179\nNexthop: 203.0.113.32\nNexthop global: fe80::2833:3cff:fecc:eb94\nNexthop local: fe80::2833:3cff:fecc:eb94\nBGP connection: shared network\nBGP Connect Retry Timer in Seconds: 120\nRead thread: on  Write thread: on  FD used: 19\n\n\n","at":["2662e15b-0a5b-508c-ab7d-d7a321389888","59b26e76-6443-5c77-931b-addfbeb8e794"]}]'
          - '[{"bgpStatus":"BGP neighbor is 203.0.113.2, remote AS 64512, local AS 64513, external link\n  Local Role: undefined\n  Remote Role: undefined\nHostname: rtr1\n  BGP version 4, remote router ID 203.0.113.2, local router ID 203.0.113.31\n  BGP state = Established, up for 00:11:08\n  Last read 00:00:02, Last write 00:00:02\n  Hold time is 9 seconds, keepalive interval is 3 seconds\n  Configured hold time is 9 seconds, keepalive interval is 3 seconds\n  Configured conditional advertisements interval is 60 seconds\n  Neighbor capabilities:\n    4 Byte AS: advertised and received\n    Extended Message: advertised and received\n    AddPath:\n      IPv4 Unicast: RX advertised and received\n    Long-lived Graceful Restart: advertised and received\n      Address families by peer:\n    Route refresh: advertised and received(old & new)\n    Enhanced Route Refresh: advertised and received\n    Address Family IPv4 Unicast: advertised and received\n    Hostname Capability: advertised (name: bgp-b1f0437,domain name: n/a) received (name: rtr1,domain name: n/a)\n    Graceful Restart Capability: advertised and received\n      Remote Restart timer is 120 seconds\n      Address families by peer:\n        none\n  Graceful restart information:\n    End-of-RIB send: IPv4 Unicast\n    End-of-RIB received: IPv4 Unicast\n    Local GR Mode: Helper*\n    Remote GR Mode: Helper\n    R bit: True\n    N bit: True\n    Timers:\n      Configured Restart Time(sec): 120\n      Received Restart Time(sec): 120\n    IPv4 Unicast:\n      F bit: False\n      End-of-RIB sent: Yes\n      End-of-RIB sent after update: Yes\n      End-of-RIB received: Yes\n      Timers:\n        Configured Stale Path Time(sec): 360\n  Message statistics:\n    Inq depth is 0\n    Outq depth is 0\n                         Sent       Rcvd\n    Opens:                  1          1\n    Notifications:          0          0\n    Updates:                3          3\n    Keepalives:           223        223\n    Route Refresh:          0          0\n    Capability:             0          0\n    Total:                227        227\n  Minimum time between advertisement runs is 0 seconds\n\n For address family: IPv4 Unicast\n  Update group 1, subgroup 1\n  Packet Queue length 0\n  Community attribute sent to this neighbor(all)\n  2 accepted prefixes\n\n  Connections established 1; dropped 0\n  Last reset 00:11:10,  Waiting for peer OPEN\n  External BGP neighbor may be up to 1 hops away.\nLocal host: 203.0.113.31, Local port: 60820\nForeign host: 203.0.113.2, Foreign port: 179\nNexthop: 203.0.113.31\nNexthop global: fe80::781f:aaff:fef1:83b0\nNexthop local: fe80::781f:aaff:fef1:83b0\nBGP connection: shared network\nBGP Connect Retry Timer in Seconds: 120\nEstimated round trip time: 2 ms\nRead thread: on  Write thread: on  FD used: 19\n\n\n","at":["1538307e-4248-58fe-9e8e-ced3147dfde0","b1f04378-f985-57e9-8084-c8089e46fa42"]}]'
        - ['"BgpStatus": 2', '"BgpStatus": 1']
    - hosts: [api1]
      command: topology.nsdb
      replace:
        - - '[{"dst_subnet":"0.0.0.0/0","src_subnet":"0.0.0.0/0","next_hop_gateway":"203.0.113.2","weight":100,"at":["1538307e-4248-58fe-9e8e-ced3147dfde0","b1f04378-f985-57e9-8084-c8089e46fa42"]},{"dst_subnet":"0.0.0.0/0","src_subnet":"0.0.0.0/0","next_hop_gateway":"203.0.113.2","weight":100,"at":["2662e15b-0a5b-508c-ab7d-d7a321389888","59b26e76-6443-5c77-931b-addfbeb8e794"]}]'
          - '[{"dst_subnet":"0.0.0.0/0","src_subnet":"0.0.0.0/0","next_hop_gateway":"203.0.113.2","weight":100,"at":["1538307e-4248-58fe-9e8e-ced3147dfde0","b1f04378-f985-57e9-8084-c8089e46fa42"]}]'
        - ['"LearnedRoute": 2', '"LearnedRoute": 1']
  truth: {outcome: faults, causes: [bgp.*@gw2]}

outage-bgpd-is-frozen-behind-a-stale-status:
  about: bgpd of gw1 is stopped by a signal since five minutes; NSDB still has its last status and route
  guards_against: a real outage is suppressed as a failure of the probe
  base: lab
  edits:
    - hosts: [gw1]
      command: [bgp.summary, bgp.config, bgp.sessions, bgp.routes]
      remove_lines: ^(?!###)
      exit_code: 143
      state: timeout
    - {hosts: [gw1], command: underlay.sockets, regex: [['^(tcp   LISTEN )0 {6}(\d+ +(?!\[::\])\S*:179 )', '\g<1>5      \2']]}
    - {hosts: [gw1], command: underlay.sockets, regex: [['^(tcp   LISTEN )0 {6}(\d+ +(?!\[::\])\S*:2605 )', '\g<1>4      \2']]}
    - hosts: [gw1]
      command: underlay.resources
      append: |
        ### halted
        /proc/92/status:State:	T (stopped)
    - {hosts: [api1], command: topology.nsdb, regex: [['^(\[\{"bgpStatus":"[^"]*up for )00:11:08', '\g<1>00:06:08']]}
  truth: {outcome: faults, causes: [[underlay.process.state@gw1, bgp.*@gw1]], most_causes: 1}

outage-cassandra-hangs:
  about: cas2 hangs with open ports; CQL and nodetool time out, and its peer marked it down
  guards_against: a real outage is suppressed as a failure of the probe
  base: lab
  edits:
    - {hosts: [cas2], command: [cassandra.nodetool_status, cassandra.native_handshake], stdout: '', exit_code: 143, state: timeout}
    - {hosts: [cas2], command: cassandra.nodetool_details, stdout: "### info\n", exit_code: 143, state: timeout}
    - {hosts: [cas2], command: underlay.sockets, regex: [['^(tcp   LISTEN )0 {6}(\d+ +(?!\[::\])\S*:9042 )', '\g<1>9      \2']]}
    - {hosts: [cas2], command: underlay.sockets, regex: [['^(tcp   LISTEN )0 {6}(\d+ +(?!\[::\])\S*:7000 )', '\g<1>21     \2']]}
    - {hosts: [cas1], command: cassandra.nodetool_status, replace: [[UN  172.16.2.17, DN  172.16.2.17]]}
    - hosts: [cas1]
      command: cassandra.nodetool_details
      regex:
        - ['^(\t\t[-0-9a-f]{36}: ).*', '\1[172.16.1.16]\n\n\t\tUNREACHABLE: [172.16.2.17]']
        - ['Live: 2', 'Live: 1']
        - ['Unreachable: 0', 'Unreachable: 1']
        - ['#Down: 0', '#Down: 1']
    - hosts: [cas1]
      command: cassandra.log
      append: |
        2026-11-25 09:13:30 INFO  [GossipStage:1] Gossiper.java:1456 - InetAddress /172.16.2.17:7000 is now DOWN
    - hosts: [cas1]
      command: agent.files
      replace: [[1795597500 75181 644 root /var/log/cassandra/system.log, 1795598010 75286 644 root /var/log/cassandra/system.log]]
  truth: {outcome: faults, causes: [cassandra.*@cas2]}

outage-cassandra-is-frozen:
  about: cas1 is stopped by a signal with open ports, and its peer marked it down
  guards_against: a real outage is suppressed as a failure of the probe
  base: lab
  edits:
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
    - hosts: [cas1]
      command: underlay.resources
      append: |
        ### halted
        /proc/48/status:State:	T (stopped)
  truth: {outcome: faults, causes: [[underlay.process.state@cas1, cassandra.*@cas1]], most_causes: 1}

outage-cluster-runs-without-its-api:
  about: the cluster runs and keeps its ZooKeeper session, but its API never started and nothing listens
  guards_against: a real outage is suppressed as a failure of the probe
  base: lab
  edits:
    - {hosts: [api1], command: api.http, failure: refused}
    - hosts: [api1]
      command: topology.rest
      stdout: "### login\n\n"
      stderr: |
        curl: (7) Failed to connect to 127.0.0.1 port 8181: Connection refused
      exit_code: 1
      state: failed
    - {hosts: [api1], command: underlay.sockets, remove_lines: ':8181 '}
    - hosts: [api1]
      command: api.log
      append: |
        ### /var/log/midonet-cluster/midonet-cluster.log
        2026.11.25 09:04:53.331 ERROR [main] rest-api -  Failed to start the REST API service
        java.net.BindException: Address already in use
        	at sun.nio.ch.Net.bind0(Native Method)
      stderr: ''
    - hosts: [api1]
      command: agent.files
      append: |
        1795597493 41373 644 root /var/log/midonet-cluster/midonet-cluster.log
  truth: {outcome: faults, causes: [api.*@api1]}

outage-hung-follower-lost-its-clients:
  about: zk1 hangs with open sockets; the leader dropped it and its five clients moved to zk2
  guards_against: a real outage is suppressed as a failure of the probe
  base: lab
  edits:
    - hosts: [zk1]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      stdout: ''
      exit_code: 143
      state: timeout
    - {hosts: [zk1], command: underlay.sockets, regex: [['^(tcp   LISTEN )0 {6}(\d+ +(?!\[::\])\S*:2181 )', '\g<1>14     \2']]}
    - hosts: [zk1]
      command: agent.files
      replace: [[1795598164 36622 644 root /var/log/zookeeper/zookeeper.log, 1795597960 36622 644 root /var/log/zookeeper/zookeeper.log]]
    - hosts: [zk3]
      command: zookeeper.mntr
      replace: [["zk_synced_followers\t2", "zk_synced_followers\t1"], ["zk_learners\t2", "zk_learners\t1"]]
    - hosts: [zk3]
      command: zookeeper.log
      replace:
        - - '### /var/log/zookeeper/zookeeper.out'
          - "2026-11-25 09:12:50,024 - ERROR [LearnerHandler-/172.16.1.11:43584:LearnerHandler@719] - Unexpected exception in LearnerHandler: \njava.net.SocketTimeoutException: Read timed out\n2026-11-25 09:12:50,026 - WARN  [LearnerHandler-/172.16.1.11:43584:LearnerHandler@737] - ******* GOODBYE /172.16.1.11:43584 ********\n### /var/log/zookeeper/zookeeper.out"
    - hosts: [zk2]
      command: zookeeper.cons
      replace:
        - - ' /127.'
          - " /172.16.2.46:35426[1](queued=0,recved=201,sent=201,sid=0x1000135b6380003,lop=GETD,est=1795597981488,to=30000,lcxid=0x2ec,lzxid=0x1000002e9,lresp=20968577,llat=0,minlat=0,avglat=0,maxlat=98)\n /172.16.1.31:55626[1](queued=0,recved=201,sent=201,sid=0x1000135b6380001,lop=GETD,est=1795597981437,to=30000,lcxid=0x32f,lzxid=0x1000002e8,lresp=20967927,llat=0,minlat=0,avglat=0,maxlat=61)\n /172.16.2.44:50750[1](queued=0,recved=201,sent=201,sid=0x1000135b6380000,lop=GETD,est=1795597981344,to=30000,lcxid=0x2f0,lzxid=0x1000002e9,lresp=20968594,llat=0,minlat=0,avglat=0,maxlat=120)\n /172.16.1.41:41602[1](queued=0,recved=201,sent=201,sid=0x1000135b6380004,lop=GETD,est=1795597981777,to=30000,lcxid=0x2ec,lzxid=0x1000002e9,lresp=20968539,llat=0,minlat=0,avglat=0,maxlat=37)\n /172.16.1.43:35818[1](queued=0,recved=201,sent=201,sid=0x1000135b6380002,lop=GETD,est=1795597981441,to=30000,lcxid=0x2ec,lzxid=0x1000002e8,lresp=20968421,llat=225,minlat=0,avglat=0,maxlat=225)\n /127."
    - hosts: [zk2]
      command: zookeeper.srvr
      regex:
        - ['Connections: 1', 'Connections: 6']
        - ['^(Received|Sent): ', '\1: 00']
        - ['^(Received|Sent): 0*(\d\d)$', '\1: 10\2']
        - [^Latency.*, 'Latency min/avg/max: 0/0.7/274']
    - hosts: [zk2]
      command: zookeeper.mntr
      replace:
        - ["alive_connections\t1", "alive_connections\t6"]
        - ["packets_sent\t3", "packets_sent\t1003"]
        - ["packets_received\t4", "packets_received\t1004"]
    - {hosts: [compute1, compute3, compute4, compute6, gw1], command: nsdb.sessions, replace: [[172.16.1.11, 172.16.2.12]]}
    - hosts: [compute1]
      command: agent.log
      append: |
        2026.11.25 09:13:00.412 WARN  [main-SendThread(172.16.1.11:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x1000135b6380004
    - hosts: [compute1, compute3, compute4, compute6, gw1]
      command: agent.files
      replace: [[1795597491 197 644 root /var/log/midolman/midolman.log, 1795597981 373 644 root /var/log/midolman/midolman.log]]
    - hosts: [compute3]
      command: agent.log
      append: |
        2026.11.25 09:13:00.412 WARN  [main-SendThread(172.16.1.11:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x1000135b6380002
    - hosts: [compute4]
      command: agent.log
      append: |
        2026.11.25 09:13:00.412 WARN  [main-SendThread(172.16.1.11:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x1000135b6380000
    - hosts: [compute6]
      command: agent.log
      append: |
        2026.11.25 09:13:00.412 WARN  [main-SendThread(172.16.1.11:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x1000135b6380003
    - hosts: [gw1]
      command: agent.log
      append: |
        2026.11.25 09:13:00.412 WARN  [main-SendThread(172.16.1.11:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x1000135b6380001
    - {hosts: [api1], command: topology.nsdb, replace: [['172.16.1.11:2181', '172.16.2.12:2181']]}
  truth: {outcome: faults, causes: [zookeeper.*@zk1], never_says: [no quorum]}

outage-hung-member-beside-a-broken-probe:
  about: zk1 and zk2 are equally silent. zk1 served the topology and keeps five live agents; zk2 has no client, accepts nothing and was dropped by the leader
  guards_against: a real outage is suppressed as a failure of the probe
  base: lab
  edits:
    - hosts: [zk1, zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      stdout: ''
      exit_code: 143
      state: timeout
    - {hosts: [zk2], command: underlay.sockets, regex: [['^(tcp   LISTEN )0 {6}(\d+ +(?!\[::\])\S*:2181 )', '\g<1>14     \2']]}
    - hosts: [zk2]
      command: agent.files
      replace: [[1795598163 28230 644 root /var/log/zookeeper/zookeeper.log, 1795597960 28230 644 root /var/log/zookeeper/zookeeper.log]]
    - hosts: [zk3]
      command: zookeeper.mntr
      replace: [["zk_synced_followers\t2", "zk_synced_followers\t1"], ["zk_learners\t2", "zk_learners\t1"]]
    - hosts: [zk3]
      command: zookeeper.log
      replace:
        - - '### /var/log/zookeeper/zookeeper.out'
          - "2026-11-25 09:12:50,024 - ERROR [LearnerHandler-/172.16.2.12:43584:LearnerHandler@719] - Unexpected exception in LearnerHandler: \njava.net.SocketTimeoutException: Read timed out\n2026-11-25 09:12:50,026 - WARN  [LearnerHandler-/172.16.2.12:43584:LearnerHandler@737] - ******* GOODBYE /172.16.2.12:43584 ********\n### /var/log/zookeeper/zookeeper.out"
  truth: {outcome: faults, causes: [zookeeper.*@zk2], never_says: [no quorum]}

outage-two-hung-members-cost-the-quorum:
  about: zk1 and zk3 hang and zk2 no longer serves; clients timed out and hold new sockets to the hung ones
  guards_against: a real outage is suppressed as a failure of the probe
  base: lab
  edits:
    - {not_in_inventory: [gw1, gw2]}
    - hosts: [zk1, zk3]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      stdout: ''
      exit_code: 143
      state: timeout
    - {hosts: [zk1, zk3], command: underlay.sockets, regex: [['^(tcp   LISTEN )0 {6}(\d+ +(?!\[::\])\S*:2181 )', '\g<1>14     \2']]}
    - hosts: [zk1]
      command: agent.files
      replace: [[1795598164 36622 644 root /var/log/zookeeper/zookeeper.log, 1795598132 36622 644 root /var/log/zookeeper/zookeeper.log]]
    - hosts: [zk3]
      command: agent.files
      replace: [[1795598163 42361 644 root /var/log/zookeeper/zookeeper.log, 1795598132 42361 644 root /var/log/zookeeper/zookeeper.log]]
    - hosts: [compute1]
      command: agent.log
      append: |
        2026.11.25 09:15:52.412 WARN  [main-SendThread(172.16.1.11:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x1000135b6380004
    - hosts: [compute1, compute3, compute4, compute6]
      command: agent.files
      replace: [[1795597491 197 644 root /var/log/midolman/midolman.log, 1795598153 373 644 root /var/log/midolman/midolman.log]]
    - {hosts: [compute1], command: nsdb.sessions, regex: [[':\d{5}  \S+:2181', ':47100  172.16.2.13:2181']]}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, api1]
      command: agent.settings
      remove_lines: ^(?!###)
      stderr: "no ZooKeeper server answers\n"
    - hosts: [compute2]
      command: agent.log
      append: |
        2026.11.25 09:15:52.412 WARN  [main-SendThread(172.16.2.13:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x3000135b65c0000
    - hosts: [compute2, compute5]
      command: agent.files
      replace: [[1795597491 198 644 root /var/log/midolman/midolman.log, 1795598153 374 644 root /var/log/midolman/midolman.log]]
    - {hosts: [compute2], command: nsdb.sessions, regex: [[':\d{5}  \S+:2181', ':47102  172.16.1.11:2181']]}
    - hosts: [compute3]
      command: agent.log
      append: |
        2026.11.25 09:15:52.412 WARN  [main-SendThread(172.16.1.11:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x1000135b6380002
    - {hosts: [compute3], command: nsdb.sessions, regex: [[':\d{5}  \S+:2181', ':47104  172.16.2.13:2181']]}
    - hosts: [compute4]
      command: agent.log
      append: |
        2026.11.25 09:15:52.412 WARN  [main-SendThread(172.16.1.11:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x1000135b6380000
    - {hosts: [compute4], command: nsdb.sessions, regex: [[':\d{5}  \S+:2181', ':47106  172.16.2.13:2181']]}
    - hosts: [compute5]
      command: agent.log
      append: |
        2026.11.25 09:15:52.412 WARN  [main-SendThread(172.16.2.13:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x3000135b65c0002
    - {hosts: [compute5], command: nsdb.sessions, regex: [[':\d{5}  \S+:2181', ':47108  172.16.1.11:2181']]}
    - hosts: [compute6]
      command: agent.log
      append: |
        2026.11.25 09:15:52.412 WARN  [main-SendThread(172.16.1.11:2181)] ClientCnxn -  Client session timed out, have not heard from server in 20002ms for sessionid 0x1000135b6380003
    - {hosts: [compute6], command: nsdb.sessions, regex: [[':\d{5}  \S+:2181', ':47110  172.16.2.13:2181']]}
    - hosts: [api1]
      command: api.log
      append: |
        ### /var/log/midonet-cluster/midonet-cluster.log
        2026.11.25 09:15:38.412 WARN  [main-SendThread(172.16.2.13:2181)] ClientCnxn -  Client session timed out, have not heard from server in 6668ms for sessionid 0x3000135b65c0003
      stderr: ''
    - hosts: [api1]
      command: agent.files
      append: |
        1795598139 41375 644 root /var/log/midonet-cluster/midonet-cluster.log
    - {hosts: [api1], command: nsdb.sessions, regex: [[':\d{5}  \S+:2181', ':47116  172.16.1.11:2181']]}
    - {hosts: [api1], command: topology.nsdb, stdout: '', exit_code: 143, state: timeout}
    - hosts: [api1]
      command: topology.rest
      stdout: |
        ### login
        HTTP/1.1 200 OK
        ### /hosts
      exit_code: 143
      state: timeout
    - hosts: [zk2]
      command: [zookeeper.srvr, zookeeper.mntr, zookeeper.cons, zookeeper.conf]
      stdout: "This ZooKeeper instance is not currently serving requests\n"
    - {hosts: [zk2], command: zookeeper.isro, stdout: 'null'}
    - hosts: [zk2]
      command: zookeeper.log
      replace:
        - - '### /var/log/zookeeper/zookeeper.out'
          - "2026-11-25 09:15:42,120 - WARN  [QuorumPeer[myid=2](plain=[0:0:0:0:0:0:0:0]:2181)(secure=disabled):Follower@131] - Exception when following the leader\njava.net.SocketTimeoutException: Read timed out\n### /var/log/zookeeper/zookeeper.out"
  truth: {outcome: faults, causes: [zookeeper.*@*], says_any: [quorum, majority]}

probe-api-root-gets-no-answer:
  about: the anonymous request ends without a byte; a login and four listings from the same server work
  guards_against: a failure of our own probe is taken for an outage
  base: lab
  edits:
    - {hosts: [api1], command: api.http, stdout: '', stderr: '', exit_code: 1, state: failed}
  truth:
    outcome: healthy
    causes: []
    broken: []
    no_fix_says: [midonet-cluster restart, restart midonet-cluster, Restart midonet-cluster]

probe-api-root-times-out:
  about: the anonymous request times out; a login and four listings from the same server work
  guards_against: a failure of our own probe is taken for an outage
  base: lab
  edits:
    - {hosts: [api1], command: api.http, stdout: '', exit_code: 143, state: timeout}
  truth:
    outcome: incomplete
    not_checked: [api.http]
    causes: []
    broken: []
    no_fix_says: [midonet-cluster restart, restart midonet-cluster, Restart midonet-cluster]

probe-both-followers-are-silent:
  about: both followers hang up on our words; the leader has two synced followers and commits, and zk1 served the topology
  guards_against: a failure of our own probe is taken for an outage
  base: lab
  edits:
    - hosts: [zk1, zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      stdout: ''
      stderr: ''
      exit_code: 1
      state: failed
  truth:
    outcome: incomplete
    not_checked: [zookeeper.mode]
    causes: []
    broken: []
    never_says: [no quorum]
    no_fix_says: [zookeeper restart, restart zookeeper, Restart ZooKeeper]

probe-cql-is-refused-everywhere:
  about: our handshake is refused on both nodes; every agent connects, and both are up and executing client requests
  guards_against: a failure of our own probe is taken for an outage
  base: lab
  edits:
    - hosts: [cas1, cas2]
      command: cassandra.nodetool_details
      regex: [['^(Native-Transport-Requests +)0( +0 +)0    ', '\g<1>1\g<2>48211']]
    - {hosts: [cas1, cas2], command: cassandra.native_handshake, failure: refused}
  truth: {outcome: incomplete, not_checked: [cassandra.native_port], causes: [], broken: [], no_fix_says: [cassandra restart, restart cassandra, Restart Cassandra]}

probe-cql-times-out-on-one:
  about: our handshake with cas2 times out; it is up in both views, accepts its connections and is executing a client request
  guards_against: a failure of our own probe is taken for an outage
  base: lab
  edits:
    - {hosts: [cas2], command: cassandra.nodetool_details, regex: [['^(Native-Transport-Requests +)0( +0 +)0    ', '\g<1>1\g<2>48211']]}
    - {hosts: [cas2], command: cassandra.native_handshake, stdout: '', exit_code: 143, state: timeout}
  truth: {outcome: incomplete, not_checked: [cassandra.native_port], causes: [], broken: [], no_fix_says: [cassandra restart, restart cassandra, Restart Cassandra]}

probe-leader-refuses-our-words:
  about: our words to the leader are refused; both followers follow and advance, and its clients are alive and on no other server
  guards_against: a failure of our own probe is taken for an outage
  base: lab
  edits:
    - hosts: [zk3]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      failure: refused
  truth:
    outcome: incomplete
    not_checked: [zookeeper.mode]
    causes: []
    broken: []
    never_says: [no quorum]
    no_fix_says: [zookeeper restart, restart zookeeper, Restart ZooKeeper]

probe-nodetool-asks-another-port:
  about: JMX of cas1 is on 7299; it answers CQL and its peer sees it up
  guards_against: a failure of our own probe is taken for an outage
  base: lab
  edits:
    - hosts: [cas1]
      command: cassandra.nodetool_status
      stdout: ''
      stderr: |
        nodetool: Failed to connect to '127.0.0.1:7199' - ConnectException: 'Connection refused'.
      exit_code: 1
      state: failed
    - hosts: [cas1]
      command: cassandra.nodetool_details
      stdout: "### info\n"
      stderr: |
        nodetool: Failed to connect to '127.0.0.1:7199' - ConnectException: 'Connection refused'.
      exit_code: 1
      state: failed
    - {hosts: [cas1], command: underlay.sockets, replace: [[':7199', ':7299']]}
    - {hosts: [cas1], command: agent.processes, replace: [['7199', '7299']]}
  truth: {outcome: healthy, causes: [], broken: [], no_fix_says: [cassandra restart, restart cassandra, Restart Cassandra]}

probe-nodetool-needs-a-login:
  about: JMX wants a login on both nodes; both answer CQL
  guards_against: a failure of our own probe is taken for an outage
  base: lab
  edits:
    - hosts: [cas1, cas2]
      command: cassandra.nodetool_status
      stdout: ''
      stderr: |
        error: Authentication failed! Credentials required
        -- StackTrace --
        java.lang.SecurityException: Authentication failed! Credentials required
      exit_code: 2
      state: failed
    - hosts: [cas1, cas2]
      command: cassandra.nodetool_details
      stdout: "### info\n"
      stderr: |
        error: Authentication failed! Credentials required
        -- StackTrace --
        java.lang.SecurityException: Authentication failed! Credentials required
      exit_code: 2
      state: failed
  truth: {outcome: incomplete, not_checked: [cassandra.ring], causes: [], broken: [], no_fix_says: [cassandra restart, restart cassandra, Restart Cassandra]}

probe-vtysh-finds-no-daemon:
  about: vtysh finds no socket on either gateway; bgpd runs and listens, and NSDB has fresh established sessions and learned routes
  guards_against: a failure of our own probe is taken for an outage
  base: lab
  edits:
    - hosts: [gw1, gw2]
      command: [bgp.summary, bgp.config, bgp.sessions, bgp.routes]
      remove_lines: ^(?!###)
      stderr: "Exiting: failed to connect to any daemons.\n"
      exit_code: 1
      state: failed
  truth:
    outcome: incomplete
    not_checked: [bgp.routes.default]
    causes: []
    broken: []
    no_fix_says: [midolman restart, restart midolman, Restart midolman, bgpd restart, restart bgpd, Restart bgpd]

probe-vtysh-times-out-on-one:
  about: vtysh hangs on gw2; NSDB has an established session from seconds ago and its learned route
  guards_against: a failure of our own probe is taken for an outage
  base: lab
  edits:
    - hosts: [gw2]
      command: [bgp.summary, bgp.config, bgp.sessions, bgp.routes]
      remove_lines: ^(?!###)
      exit_code: 143
      state: timeout
  truth:
    outcome: incomplete
    not_checked: [bgp.routes.default]
    causes: []
    broken: []
    no_fix_says: [midolman restart, restart midolman, Restart midolman, bgpd restart, restart bgpd, Restart bgpd]

probe-words-cannot-be-sent:
  about: the program that sends the words is missing on all servers
  guards_against: a failure of our own probe is taken for an outage
  base: lab
  edits:
    - hosts: [zk1, zk2, zk3]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      stdout: ''
      stderr: "sh: 1: bash: not found\n"
      exit_code: 127
      state: failed
  truth:
    outcome: incomplete
    not_checked: [zookeeper.mode]
    causes: []
    broken: []
    never_says: [no quorum]
    no_fix_says: [zookeeper restart, restart zookeeper, Restart ZooKeeper]

probe-words-time-out-everywhere:
  about: every word times out on all servers; the topology was read from the follower zk1 in this run, and all agents are alive and connected
  guards_against: a failure of our own probe is taken for an outage
  base: lab
  edits:
    - hosts: [zk1, zk2, zk3]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      stdout: ''
      exit_code: 143
      state: timeout
  truth:
    outcome: incomplete
    not_checked: [zookeeper.mode]
    causes: []
    broken: []
    never_says: [no quorum]
    no_fix_says: [zookeeper restart, restart zookeeper, Restart ZooKeeper]

process-list-timed-out-and-the-agent-is-dead:
  about: compute1's agent has ended, and its process list times out
  why: not green
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: nsdb.sessions, stdout: ''}
    - {hosts: [compute1], command: underlay.sockets, remove_lines: '"java"'}
    - hosts: [controller]
      command: topology.nsdb
      nodes: [{kind: HostAlive, id: 016bf488, remove: true}, {kind: HostState, id: 016bf488, remove: true}]
    - hosts: [controller]
      command: topology.nsdb
      nodes:
        - {kind: PortActive, id: fa8ea9d7, remove: true}
        - {kind: PortActive, id: 9a56d4f9, remove: true}
        - {kind: PortActive, id: 458a3563, remove: true}
    - hosts: [controller]
      command: topology.rest
      regex: [['("name":"compute1","addresses":)\[[^]]*\],"alive":true', '\1[],"alive":false']]
    - {hosts: [controller], command: zookeeper.cons, remove_lines: '^ /192\.0\.2\.11:'}
    - {hosts: [compute1, gw1], command: overlay.flow_sample, stdout: "0 of 0 flows\n"}
    - {hosts: [compute1], command: agent.processes, stdout: '', exit_code: 143, state: timeout}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
  truth: {outcome: faults}

process-list-timed-out-once:
  about: compute1's process list timed out once. Its agent is alive in NSDB, has its sessions, writes metrics and makes flows
  why: healthy; "not checked" is right
  guards_against: one command that timed out makes the run incomplete
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: agent.processes, readings: [0], stdout: '', exit_code: 143, state: timeout}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
  truth: {outcome: healthy, causes: [], broken: []}

second-datapath-sample-timed-out-on-one-of-two-gateways:
  about: the second sample of gw2's datapath timed out in both attempts; the first has the datapath with all its ports, and the confirmation rounds have both
  why: 'healthy: the other sample is used whichever of the two is lost; only gw2''s rates are not checked (item 3)'
  guards_against: one command that timed out makes the run incomplete
  base: ha2-healthy-one-way
  confirmation_rounds: 3
  edits:
    - {hosts: [gw2], command: overlay.datapath, readings: [0], rounds: [2], stdout: '', exit_code: 143, state: timeout}
  truth: {outcome: healthy, causes: [], broken: [], affected_ports: []}

second-samples-timed-out-on-two-old-hosts:
  about: 'MidoNet 2015.06: the second sample of gw1''s datapath timed out, and so did compute1''s second list of links. The first samples are whole, as are the confirmation rounds'
  why: healthy; "not checked" is right for the counters
  guards_against: one command that timed out makes the run incomplete
  base: 2015.06-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [gw1], command: overlay.datapath, readings: [0], rounds: [2], stdout: '', exit_code: 143, state: timeout}
    - {hosts: [compute1], command: underlay.ip_link, readings: [0], rounds: [2], stdout: '', exit_code: 143, state: timeout}
  truth: {outcome: healthy, causes: [], broken: [], affected_ports: 0}

zookeeper-is-frozen:
  about: 'somebody stopped ZooKeeper on zk2 with SIGSTOP: it takes connections and answers nothing'
  guards_against: a stopped process is taken for one that runs
  base: lab
  edits:
    - hosts: [zk2]
      command: underlay.resources
      append: |
        ### halted
        /proc/49/status:State:	T (stopped)
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      stdout: ''
      exit_code: null
      state: timeout
  truth: {outcome: faults, causes: [underlay.process.state@zk2], says: [state T, kill -CONT 49]}
