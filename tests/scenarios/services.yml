---
# ZooKeeper, Cassandra, the API, BGP daemons and service containers.

address-is-still-in-the-ring:
  about: cas2 was installed anew; the ring still knows its address
  guards_against: why a server ended or does not come up stands in the log that was read, and is not told (or only the line above it)
  base: lab
  edits:
    - {hosts: [cas2], command: cassandra.native_handshake, failure: refused}
    - {hosts: [cas2], command: agent.processes, stdout: '', exit_code: 1}
    - hosts: [cas2]
      command: cassandra.nodetool_status
      stdout: |
        nodetool: Failed to connect to '127.0.0.1:7199' - ConnectException: 'Connection refused (Connection refused)'.
      exit_code: 1
      state: failed
    - hosts: [cas2]
      command: cassandra.nodetool_details
      stdout: |
        ### info
        nodetool: Failed to connect to '127.0.0.1:7199' - ConnectException: 'Connection refused (Connection refused)'.
        ### tpstats
        nodetool: Failed to connect to '127.0.0.1:7199' - ConnectException: 'Connection refused (Connection refused)'.
        ### describecluster
        nodetool: Failed to connect to '127.0.0.1:7199' - ConnectException: 'Connection refused (Connection refused)'.
      exit_code: 1
      state: failed
    - hosts: [cas2]
      command: cassandra.log
      stdout: |
        1795598161 2026-11-25 09:16:01 +0000
        ### /var/log/cassandra/system.log
        ERROR [main] 2026-11-25 09:15:36,301 CassandraDaemon.java:465 - Exception encountered during startup
        java.lang.RuntimeException: A node with address /172.16.2.17 already exists, cancelling join. Use cassandra.replace_address if you want to replace this node.
        	at org.apache.cassandra.service.StorageService.checkForEndpointCollision(StorageService.java:523)
    - {hosts: [cas1], command: cassandra.nodetool_status, replace: [[UN  172.16.2.17, DN  172.16.2.17]]}
  truth: {outcome: faults, causes: [cassandra.process@cas2], says: [already exists]}

agent-asks-itself:
  about: 'midolman.conf as it is shipped: the agent looks for ZooKeeper on its own host'
  guards_against: a value that nobody set is the cause and is not told
  base: lab
  edits:
    - {hosts: [compute2], command: agent.config, replace: [['172.16.1.11:2181,172.16.2.12:2181,172.16.2.13:2181', '127.0.0.1:2181']]}
    - {hosts: [compute2], command: nsdb.sessions, stdout: ''}
    - {hosts: [compute2], command: nsdb.zookeeper_connect, stdout: "connect 127.0.0.1 2181 refused\n"}
  truth: {outcome: faults, causes: [agent.config.zk_hosts@compute2], says: [127.0.0.1]}

agent-session-refused-by-one:
  about: 'the firewall of one host rejects ZooKeeper''s port: the agent cannot connect to any server'
  guards_against: many servers are blamed for one client
  base: lab
  edits:
    - {hosts: [compute2], command: nsdb.sessions, stdout: ''}
    - {hosts: [compute2], command: nsdb.zookeeper_connect, regex: [[' open$', ' refused']]}
  truth:
    outcome: faults
    causes: [nsdb.zookeeper.connect@compute2]
    most_causes: 1
    says: [look for a firewall rule that rejects]
    never_says: [start the server]

agent-without-ports:
  about: one agent's list of servers leaves out the usual port
  guards_against: the same list in another form is another list
  base: lab
  edits:
    - {hosts: [compute2], command: agent.config, regex: [[':2181', '']]}
  truth: {outcome: healthy, causes: [], warnings: []}

answer-too-long-for-the-agent:
  about: the agent of compute2 connects and is thrown out again, every four seconds, because an answer is longer than it accepts
  guards_against: why a server ended or does not come up stands in the log that was read, and is not told (or only the line above it)
  base: lab
  edits:
    - hosts: [compute2]
      command: agent.log
      stdout: |
        1795598163 2026-11-25 09:16:03 +0000
        ### /var/log/midolman/midolman.log
        2026.11.25 09:15:46.461 WARN  [main-SendThread(172.16.1.11:2181)] o.a.z.ClientCnxn -  Session 0x3773fd9a99b0004 for server 172.16.1.11/172.16.1.11:2181, unexpected error, closing socket connection and attempting reconnect
        java.io.IOException: Packet len4315950 is out of range!
        	at org.apache.zookeeper.ClientCnxnSocket.readLength(ClientCnxnSocket.java:112)
        2026.11.25 09:15:50.461 WARN  [main-SendThread(172.16.1.11:2181)] o.a.z.ClientCnxn -  Session 0x3773fd9a99b0004 for server 172.16.1.11/172.16.1.11:2181, unexpected error, closing socket connection and attempting reconnect
        java.io.IOException: Packet len4315950 is out of range!
        	at org.apache.zookeeper.ClientCnxnSocket.readLength(ClientCnxnSocket.java:112)
        2026.11.25 09:15:54.461 WARN  [main-SendThread(172.16.1.11:2181)] o.a.z.ClientCnxn -  Session 0x3773fd9a99b0004 for server 172.16.1.11/172.16.1.11:2181, unexpected error, closing socket connection and attempting reconnect
        java.io.IOException: Packet len4315950 is out of range!
        	at org.apache.zookeeper.ClientCnxnSocket.readLength(ClientCnxnSocket.java:112)
    - {hosts: [compute2], command: nsdb.sessions, stdout: ''}
    - hosts: [api1]
      command: topology.nsdb
      nodes: [{kind: HostAlive, id: 065b9148, remove: true}, {kind: PortActive, id: 5acf856b, remove: true}]
  truth: {outcome: faults, says: [out of range]}

api-behind-a-proxy-without-backend:
  about: haproxy answers in place of the stopped API
  guards_against: an answer of whatever stands in front is the API's
  base: lab
  edits:
    - {hosts: [api1], command: api.http, stdout: !file outputs/services/api-behind-a-proxy-without-backend-api.http.txt}
    - {hosts: [api1], command: agent.processes, stdout: '', exit_code: 1}
  truth: {outcome: faults, causes: [api.process@api1]}

api-behind-tls:
  about: a proxy in front of the API sends everybody to https
  guards_against: an answer of whatever stands in front is the API's
  base: lab
  edits:
    - {hosts: [api1], command: api.http, stdout: !file outputs/services/api-behind-tls-api.http.txt}
  truth: {outcome: healthy, causes: []}

api-cannot-write:
  about: every write of the API fails on a lock in ZooKeeper, so no port can be made; reading works
  guards_against: a service that runs says in its log what it fails to do; the record has the line, and nobody is told, or only told a count
  base: lab
  edits:
    - {hosts: [api1], command: api.log, append: !file outputs/services/api-cannot-write-cluster-log.txt, stderr: ''}
  truth: {outcome: faults, says: [Acquiring lock]}

api-of-keystone-is-down:
  about: 'Keystone is down: the API says so in its answer'
  guards_against: a reason that the answer itself names is not told
  base: lab
  edits:
    - {hosts: [api1], command: api.http, stdout: !file outputs/services/api-of-keystone-is-down-api.http.txt}
  truth: {outcome: faults, causes: [api.http@api1], says: [Keystone]}

api-on-8080:
  about: ~/.midonetrc names the port, midonet-cli and the login over REST work, `ss` shows the listener
  guards_against: a service is asked only at a loopback address or a default port; where it listens elsewhere, the refusal counts as its death, against all other evidence
  base: lab
  edits:
    - {hosts: [api1], command: api.config, replace: [[':8181', ':8080']]}
    - {hosts: [api1], command: underlay.sockets, replace: [['0.0.0.0:8181 ', '127.0.0.1:8080 ']]}
    - {hosts: [api1], command: api.http, failure: refused}
  truth: {outcome: healthy, causes: []}

api-port-is-taken:
  about: 'another program has the API''s port: the cluster runs without its API'
  guards_against: why a server ended stands in the log that was read, and is not told
  base: lab
  edits:
    - {hosts: [api1], command: api.http, stdout: "HTTP/1.1 404 Not Found\r\nServer: nginx\r\nContent-Length: 0\r\n\r\n"}
    - hosts: [api1]
      command: api.log
      append: |
        ### /var/log/midonet-cluster/midonet-cluster.log
        2026.11.25 09:15:12.331 ERROR [main] rest-api -  Failed to start the REST API service
        java.net.BindException: Address already in use
        	at sun.nio.ch.Net.bind0(Native Method)
      stderr: ''
  truth: {outcome: faults, causes: [api.http@api1], says: [Address already in use, Stop the other program that is using the port]}

bgp-daemon-without-configuration:
  about: the agent started bgpd and gave it no configuration
  guards_against: a definite answer is taken for none
  base: lab
  edits:
    - {hosts: [gw1], command: [bgp.summary, bgp.sessions], regex: [['(?s)^(### \S+\n).*', '\1% BGP instance not found\n']]}
    - {hosts: [gw1], command: bgp.routes, regex: [['(?s)^(### \S+\n).*', '\1Default BGP instance not found\n']]}
    - {hosts: [gw1], command: bgp.config, regex: [['(?s)^router bgp .*?^exit\n', '']]}
    - {hosts: [gw1], command: underlay.sockets, remove_lines: ':179 '}
  truth: {outcome: faults, causes: [bgp.process@gw1], says: [has no AS number or peers]}

bgp-default-in-two-halves:
  about: the provider announces two halves of the world in place of a default route
  guards_against: a setting has one form only
  base: lab
  edits:
    - hosts: [gw1, gw2]
      command: bgp.routes
      regex:
        - ['^(\*> )0\.0\.0\.0/0        (.*)$', "\\g<1>0.0.0.0/1        \\2\n\\g<1>128.0.0.0/1      \\2"]
        - [Displayed  3 routes and 3, Displayed  4 routes and 4]
  truth: {outcome: healthy, causes: [], warnings: []}

bgp-peer-restarts:
  about: 'the peer restarts gracefully: its routes are still in use'
  guards_against: a session that is to come back, with its routes in use, is reported as lost
  base: lab
  edits:
    - hosts: [gw1]
      command: bgp.summary
      regex: [['^(203\.0\.113\.2 .*) [0-9:]{8} +[0-9]+ +[0-9]+ .*$', '\1 00:00:41       Active        0 N/A']]
    - hosts: [gw1]
      command: bgp.sessions
      regex:
        - ['BGP state = Established, up for .*', BGP state = Active (NSF passive)]
        - ['  Last reset .*', '  Last reset 00:00:41,  NSF peer closed the session']
    - {hosts: [gw1], command: bgp.routes, regex: [['^\*> (\S+ +203\.0\.113\.2)', 'S> \1']]}
  truth: {outcome: incomplete, causes: [], screen_says: [its routes stay in use until the peer is back]}

bgp-peer-takes-no-more-prefixes:
  about: 'the peer''s limit is reached: it is this side that announces too much'
  guards_against: why a BGP session ended was collected and not reported
  base: lab
  edits:
    - hosts: [gw1]
      command: bgp.summary
      regex: [['^(203\.0\.113\.2 .*) [0-9:]{8} +[0-9]+ +[0-9]+ .*$', '\1 00:12:07         Idle        0 N/A']]
    - hosts: [gw1]
      command: bgp.sessions
      regex:
        - ['BGP state = Established, up for .*', BGP state = Idle]
        - ['  Last reset .*', '  Last reset 00:12:07,  Notification received (Cease/Maximum Number of Prefixes Reached)']
  truth: {outcome: faults, causes: [bgp.session@gw1], says: [the peer's prefix limit was exceeded, Announce fewer networks]}

bgp-shut-down-and-silent-since:
  about: after a shutdown the peer closes every new connection; only the log still has the reason
  guards_against: why a BGP session ended was collected and not reported
  base: lab
  edits:
    - hosts: [gw1]
      command: bgp.summary
      regex: [['^(203\.0\.113\.2 .*) [0-9:]{8} +[0-9]+ +[0-9]+ .*$', '\1 00:12:07       Active        0 N/A']]
    - hosts: [gw1]
      command: bgp.sessions
      regex:
        - ['BGP state = Established, up for .*', BGP state = Active]
        - ['  Last reset .*', '  Last reset 00:00:03,  Peer closed the session']
    - hosts: [gw1]
      command: bgp.log
      append: |
        2026/11/25 09:03:57 BGP: [HZN6M-XRM1G] %NOTIFICATION: received from neighbor 203.0.113.2 6/2 (Cease/Administrative Shutdown) "line card is replaced"
  truth: {outcome: faults, causes: [bgp.session@gw1], says: ['the peer''s operator shut it down (\"line card is replaced\")']}

bgp-shut-down-by-the-peer:
  about: the provider shuts the session down for maintenance and says so; FRR has his words in its JSON only
  guards_against: why a BGP session ended was collected and not reported
  base: lab
  edits:
    - hosts: [gw1]
      command: bgp.summary
      regex: [['^(203\.0\.113\.2 .*) [0-9:]{8} +[0-9]+ +[0-9]+ .*$', '\1 00:12:07       Active        0 N/A']]
    - hosts: [gw1]
      command: bgp.sessions
      regex:
        - ['BGP state = Established, up for .*', BGP state = Active]
        - ['  Last reset .*', '  Last reset 00:12:07,  Notification received (Cease/Administrative Shutdown/Hard Reset)']
      append: "  \"203.0.113.2\":{\n    \"lastShutdownDescription\":\"maintenance until noon\",\n"
  truth:
    outcome: faults
    causes: [bgp.session@gw1]
    says: ['the peer''s operator shut it down (\"maintenance until noon\")', Ask the peer's operator when it will be back]
    never_says: [heck the uplink]

bgp-stranger-dials-in:
  about: 'the peer has another AS number and only connects, it does not listen: the log alone tells that it is refused'
  guards_against: why a BGP session ended was collected and not reported
  base: lab
  edits:
    - hosts: [gw1]
      command: bgp.summary
      regex: [['^(203\.0\.113\.2 .*) [0-9:]{8} +[0-9]+ +[0-9]+ .*$', '\1 never          Active        0 N/A']]
    - hosts: [gw1]
      command: bgp.sessions
      regex:
        - ['BGP state = Established, up for .*', BGP state = Active]
        - ['  Last reset .*', '  Last reset 00:11:15,  No AFI/SAFI activated for peer']
    - hosts: [gw1]
      command: bgp.log
      append: |
        2026/11/25 09:15:58 BGP: [HTQD2-0R1WR][EC 33554451] bgp_process_packet: BGP OPEN receipt failed for peer: 203.0.113.2
  truth: {outcome: faults, causes: [bgp.session@gw1], says: [the peer connects and is refused, Compare AS numbers and router IDs]}

bgp-too-many-prefixes:
  about: the daemon's own limit is reached, which the summary shows as a state
  guards_against: why a BGP session ended was collected and not reported
  base: lab
  edits:
    - hosts: [gw1]
      command: bgp.summary
      regex: [['^(203\.0\.113\.2 .*) [0-9:]{8} +[0-9]+ +[0-9]+ .*$', '\1 00:12:07 Idle (PfxCt)        0 N/A']]
    - hosts: [gw1]
      command: bgp.sessions
      regex:
        - ['BGP state = Established, up for .*', BGP state = Idle]
        - ['  Last reset .*', '  Last reset 00:12:07,  Notification sent (Cease/Maximum Number of Prefixes Reached)']
  truth: {outcome: faults, causes: [bgp.session@gw1], says: [the peer exceeded the local prefix limit, maximum-prefix]}

bgp-wrong-password:
  about: 'the passwords differ: the kernel throws the peer''s packets away, and only its log says so'
  guards_against: 'why a BGP session ended stands where nobody looks: packets with a wrong password never reach the daemon'
  base: lab
  edits:
    - hosts: [gw1]
      command: bgp.summary
      regex: [['^(203\.0\.113\.2 .*) [0-9:]{8} +[0-9]+ +[0-9]+ .*$', '\1 00:12:07      Connect        0 N/A']]
    - hosts: [gw1]
      command: bgp.sessions
      regex:
        - ['BGP state = Established, up for .*', BGP state = Connect]
        - ['  Last reset .*', '  Last reset 00:12:07,  Notification sent (Hold Timer Expired)']
    - hosts: [gw1]
      command: bgp.routes
      remove_lines: '^\*> (0\.0\.0\.0/0|192\.0\.2\.0/24)'
      regex: [[Displayed  3 routes and 3 total paths, Displayed  1 routes and 1 total paths]]
    - hosts: [gw1]
      command: underlay.kernel_log
      append: |
        [20951.101112] TCP: MD5 Hash failed for (203.0.113.2, 179)->(203.0.113.31, 60820)
        [20959.101112] TCP: MD5 Hash failed for (203.0.113.2, 179)->(203.0.113.31, 60820)
  truth: {outcome: faults, causes: [bgp.session@gw1], says: [password]}

only-the-router-has-a-password:
  about: the router signs its BGP packets and gw2 does not. The kernel says so in the wording of its newer releases
  guards_against: a log line is known in one wording
  source: sonic-net/sonic-buildimage 19978
  base: ha-bgp-session-down
  edits:
    - {hosts: [gw2], command: bgp.summary, replace: [['Active     ', 'Connect    ']]}
    - {hosts: [gw2], command: bgp.sessions, replace: [[state = Active, state = Connect]]}
    - hosts: [gw2]
      command: underlay.kernel_log
      append: |
        [ 1984.100000] TCP: Unexpected MD5 Hash found for 198.51.100.5.43112->198.51.100.6.179 [S]
        [ 1992.100000] TCP: Unexpected MD5 Hash found for 198.51.100.5.44112->198.51.100.6.179 [S]
  truth: {outcome: faults, says: [password]}

busier-than-a-healthy-host:
  about: a slow ZooKeeper server's CPUs are 99% busy, and those of a healthy hypervisor 96%
  why: the server's load
  guards_against: a real clue is dropped because a healthy host has a different one
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: zk1, set: zookeeper.latency_ms, to: [0, 900, 14000]}
      - {host: zk1, set: machine.processors, to: 8}
      - {host: compute01, set: machine.processors, to: 8}
      - {host: zk1, set: machine.busy, to: 0.74}
      - {host: compute01, set: machine.busy, to: 0.72}
  truth: {outcome: faults, causes: [underlay.resource.load@zk1]}

cassandra-in-two-datacentres:
  about: the ring is printed once for each datacentre, with a note before it
  guards_against: a heading that is not known costs the rows below it
  base: lab
  edits:
    - hosts: [cas1, cas2]
      command: cassandra.nodetool_status
      regex:
        - - '(?s)^(UN  172\.16\.1\.16 [^\n]*\n)(UN  172\.16\.2\.17 [^\n]*\n)\n?'
          - '\1\nDatacenter: datacenter2\n=======================\nStatus=Up/Down\n|/ State=Normal/Leaving/Joining/Moving\n--  Address      Load        Tokens  Owns   Host ID                               Rack\n\2\nNote: Non-system keyspaces don''t have the same replication settings, effective ownership information is meaningless\n'
  truth: {outcome: healthy, causes: [], warnings: []}

cassandra-log-of-the-console:
  about: 'an error 20 s ago: the disk is full'
  guards_against: a row or record that is not understood vanishes, and the check that lives on it passes
  base: lab
  edits:
    - hosts: [cas2]
      command: cassandra.log
      stdout: |
        1795598161 2026-11-25 09:16:01 +0000
        ### /var/log/cassandra/cassandra.log
        ERROR 09:15:41 Exception in thread Thread[MemtableFlushWriter:12,5,main]
        org.apache.cassandra.io.FSWriteError: java.io.IOException: No space left on device
        	at org.apache.cassandra.io.util.SequentialWriter.flushData(SequentialWriter.java:264)
  truth: {outcome: unexplained, causes: [], warnings: [], unexplained: [cassandra.log.errors@cas2]}

cassandra-node-joins:
  about: a third node takes its data over from the others
  guards_against: a node that is joining is broken
  base: lab
  edits:
    - hosts: [cas1, cas2]
      command: cassandra.nodetool_status
      regex:
        - - '^(UN  172\.16\.2\.17 .*\n)'
          - '\1UJ  172.16.2.18  91.02 KiB  16      ?                 0d3b2f4e-51c0-4a77-8f3e-6a0b5c2f9d11  rack1\n'
  truth: {outcome: healthy, causes: []}

cassandra-of-datastax:
  about: 'DataStax Enterprise: the server''s class has another name'
  guards_against: a service is known by the name of its process alone, against its own answers
  base: lab
  edits:
    - hosts: [cas1, cas2]
      command: agent.processes
      regex: [['org\.apache\.cassandra\.service\.CassandraDaemon', com.datastax.bdp.DseModule]]
  truth: {outcome: healthy, causes: [], warnings: []}

cassandra-on-all-addresses:
  about: rpc_address 0.0.0.0 with another address for clients
  guards_against: an address that means all is a stranger's
  base: lab
  edits:
    - {hosts: [cas1, cas2], command: cassandra.config, regex: [['^rpc_address: (.*)$', 'rpc_address: 0.0.0.0\nbroadcast_rpc_address: \1']]}
  truth: {outcome: healthy, causes: [], warnings: []}

cassandra-on-an-interface:
  about: CQL listens on the address of eth1; `ss` and `nodetool info` say that it works
  guards_against: a service is asked only at a loopback address or a default port; where it listens elsewhere, the refusal counts as its death, against all other evidence
  base: lab
  edits:
    - {hosts: [cas1, cas2], command: cassandra.config, regex: [['^rpc_address:.*$', 'rpc_interface: eth1']]}
    - {hosts: [cas1, cas2], command: cassandra.native_handshake, failure: refused}
  truth: {outcome: incomplete, not_checked: [cassandra.native_port], causes: []}

cassandra-on-its-name:
  about: an empty value means the address of the host's name, not loopback
  guards_against: a service is asked only at a loopback address or a default port; where it listens elsewhere, the refusal counts as its death, against all other evidence
  base: lab
  edits:
    - {hosts: [cas1], command: cassandra.config, regex: [['^rpc_address:.*$', 'rpc_address:']]}
    - {hosts: [cas1], command: cassandra.native_handshake, failure: refused}
  truth: {outcome: incomplete, not_checked: [cassandra.native_port], causes: []}

cassandra-seeds-with-ports:
  about: from 4.0 on a seed may have a port
  guards_against: the same address in another form is another one
  base: lab
  edits:
    - {hosts: [cas1], command: cassandra.config, replace: [['172.16.1.16,172.16.2.17"', '172.16.1.16:7000,172.16.2.17:7000"']]}
  truth: {outcome: healthy, causes: [], warnings: []}

cassandra-stopped-itself:
  about: 'the disk was full for a moment: Cassandra stopped to serve and runs on'
  guards_against: why a server does not serve stands in the log that was read, and is not told
  base: lab
  edits:
    - {hosts: [cas2], command: cassandra.native_handshake, failure: refused}
    - {hosts: [cas2], command: underlay.sockets, remove_lines: ':9042 '}
    - hosts: [cas2]
      command: cassandra.nodetool_details
      replace:
        - ['Gossip active          : true', 'Gossip active          : false']
        - ['Native Transport active: true', 'Native Transport active: false']
    - {hosts: [cas1], command: cassandra.nodetool_status, replace: [[UN  172.16.2.17, DN  172.16.2.17]]}
    - hosts: [cas2]
      command: cassandra.log
      append: |
        ERROR [MemtableFlushWriter:7] 2026-11-25 09:10:31,204 JVMStabilityInspector.java:68 - Exception in thread Thread[MemtableFlushWriter:7,5,MemtableFlushWriter]
        org.apache.cassandra.io.FSWriteError: java.io.IOException: No space left on device
        	at org.apache.cassandra.io.util.SequentialWriter.flushData(SequentialWriter.java:200)
        Caused by: java.io.IOException: No space left on device
        ERROR [MemtableFlushWriter:7] 2026-11-25 09:10:31,301 StorageService.java:453 - Stopping gossiper
        ERROR [MemtableFlushWriter:7] 2026-11-25 09:10:33,302 StorageService.java:463 - Stopping native transport
  truth: {outcome: faults, causes: [cassandra.native_port@cas2], says: [No space left on device, Free space]}

cassandra-two-schemas:
  about: the two nodes disagree on the schema since an upgrade
  guards_against: facts that are read but never checked
  base: lab
  edits:
    - hosts: [cas1, cas2]
      command: cassandra.nodetool_details
      regex:
        - - 'd03783d7-b468-3c1a-82f1-8e30b2edde8b: \[172.16.1.16, 172.16.2.17\]'
          - |
            d03783d7-b468-3c1a-82f1-8e30b2edde8b: [172.16.1.16]

            		59adb24e-f3cd-3e02-97f0-5b395827453f: [172.16.2.17]
  truth: {outcome: healthy, causes: [], warnings: [[cassandra.ring@cas1, cassandra.ring@cas2]], says: [has a different schema]}

cassandra-unknown-settings:
  about: cassandra.yaml of cas2 comes from another release; the server names the settings that it does not know
  guards_against: masking takes out the one word that the operator needs
  base: lab
  edits:
    - {hosts: [cas2], command: cassandra.native_handshake, failure: refused}
    - {hosts: [cas2], command: agent.processes, stdout: '', exit_code: 1}
    - hosts: [cas2]
      command: [cassandra.nodetool_status, cassandra.nodetool_details]
      stdout: |
        nodetool: Failed to connect to '127.0.0.1:7199' - ConnectException: 'Connection refused (Connection refused)'.
      exit_code: 1
      state: failed
    - hosts: [cas2]
      command: cassandra.log
      stdout: |
        1795598168 2026-11-25 09:16:08 +0000
        ### /var/log/cassandra/system.log
        ERROR [main] 2026-11-25 09:15:42,788 DatabaseDescriptor.java (line 117) Fatal configuration error
        org.apache.cassandra.exceptions.ConfigurationException: Invalid yaml. Please remove properties [multithreaded_compaction, preheat_kernel_page_cache, compaction_preheat_key_cache] from your cassandra.yaml
        	at org.apache.cassandra.config.YamlConfigurationLoader.loadConfig(YamlConfigurationLoader.java:100)
    - {hosts: [cas1], command: cassandra.nodetool_status, replace: [[UN  172.16.2.17, DN  172.16.2.17]]}
  truth: {outcome: faults, causes: [cassandra.process@cas2], says: [multithreaded_compaction, preheat_kernel_page_cache]}

cassandra-with-other-tokens:
  about: an upgrade brought a new cassandra.yaml with another number of tokens
  guards_against: why a server ended stands in the log that was read, and is not told
  base: lab
  edits:
    - {hosts: [cas2], command: cassandra.native_handshake, failure: refused}
    - {hosts: [cas2], command: agent.processes, stdout: '', exit_code: 1}
    - hosts: [cas2]
      command: [cassandra.nodetool_status, cassandra.nodetool_details]
      stdout: |
        nodetool: Failed to connect to '127.0.0.1:7199' - ConnectException: 'Connection refused (Connection refused)'.
      exit_code: 1
      state: failed
    - {hosts: [cas1], command: cassandra.nodetool_status, replace: [[UN  172.16.2.17, DN  172.16.2.17]]}
    - hosts: [cas2]
      command: cassandra.log
      append: |
        ERROR [main] 2026-11-25 09:15:31,204 CassandraDaemon.java:911 - Fatal configuration error
        org.apache.cassandra.exceptions.ConfigurationException: Cannot change the number of tokens from 256 to 16
        	at org.apache.cassandra.service.StorageService.joinTokenRing(StorageService.java:1155)
  truth:
    outcome: faults
    causes: [cassandra.process@cas2]
    says: [Cannot change the number of tokens from 256 to 16, Set num_tokens back]

cluster-ends-without-a-quorum:
  about: the cluster shuts itself down after ZooKeeper has lost its quorum
  guards_against: false cause
  base: ha-quorum-lost
  truth: {outcome: faults, causes: [zookeeper.process@192.0.2.31, zookeeper.process@192.0.2.32]}

cluster-is-stopped-beside-a-lost-quorum:
  about: ZooKeeper has no quorum, and the cluster has stopped for another reason
  base: ha-quorum-lost
  edits:
    - {hosts: [controller], command: api.log, regex: [['^.*shutting down\n', '']]}
  truth: {outcome: faults, causes: [zookeeper.process@192.0.2.31, zookeeper.process@192.0.2.32, api.process@controller]}

data-restored-from-a-backup:
  about: after ZooKeeper's data was restored, the servers refuse the sessions of all agents; they tell so at INFO, which the item for the log leaves out
  guards_against: one fault at the servers is told as one cause for each client
  base: lab
  edits:
    - {hosts: [zk1, zk2, zk3], command: zookeeper.cons, stdout: " /127.0.0.1:40112[0](queued=0,recved=1,sent=0)\n\n"}
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.log
      stdout: |
        1795598161 2026-11-25 09:16:01 +0000
        ### /var/log/zookeeper/zookeeper.log
        2026-11-25 09:15:41,725 [myid:1] - INFO  [NIOWorkerThread-1:ZooKeeperServer@1024] - Refusing session request for client /172.16.1.41:57570 as it has seen zxid 0x500000134 our last zxid is 0x3b client must try another server
        2026-11-25 09:15:42,725 [myid:1] - INFO  [NIOWorkerThread-1:ZooKeeperServer@1024] - Refusing session request for client /172.16.1.42:57570 as it has seen zxid 0x500000134 our last zxid is 0x3b client must try another server
        2026-11-25 09:15:43,725 [myid:1] - INFO  [NIOWorkerThread-1:ZooKeeperServer@1024] - Refusing session request for client /172.16.1.43:57570 as it has seen zxid 0x500000134 our last zxid is 0x3b client must try another server
    - {hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2], command: nsdb.sessions, stdout: ''}
    - {hosts: [api1], command: topology.nsdb, nodes: [{kind: HostAlive, remove: true}]}
  truth: {outcome: faults, most_causes: 1, says: [efus]}

election-address-is-not-ours:
  about: 'zk2 cannot listen for elections: its name leads to an address that it does not have'
  guards_against: why a server ended or does not come up stands in the log that was read, and is not told (or only the line above it)
  base: lab
  edits:
    - hosts: [zk2]
      command: [zookeeper.srvr, zookeeper.mntr, zookeeper.cons]
      stdout: "This ZooKeeper instance is not currently serving requests\n"
    - {hosts: [zk2], command: zookeeper.isro, stdout: 'null'}
    - hosts: [zk2]
      command: zookeeper.log
      stdout: |
        1795598161 2026-11-25 09:16:01 +0000
        ### /var/log/zookeeper/zookeeper.log
        2026-11-25 09:15:41,101 [myid:2] - ERROR [zk2/192.0.2.12:3888:QuorumCnxManager$Listener@517] - Exception while listening
        java.net.BindException: Cannot assign requested address
        	at java.net.PlainSocketImpl.socketBind(Native Method)
        2026-11-25 09:15:51,989 [myid:2] - ERROR [QuorumPeerListener:QuorumCnxManager$Listener@981] - As I'm leaving the listener thread, I won't be able to participate in leader election any longer: zk2/192.0.2.12:3888
  truth: {outcome: faults, says: [leader election]}

follower-keeps-dead-ephemerals:
  about: 'one follower missed the end of a session: at the same zxid it has three ephemeral nodes more, so its clients take a dead host and its ports for alive'
  guards_against: the members of a cluster are checked one by one; what they say is not held against each other
  source: ZOOKEEPER-2355, 4837
  base: lab
  edits:
    - {hosts: [zk2], command: zookeeper.srvr, replace: [['count: 52', 'count: 55']]}
    - hosts: [zk2]
      command: zookeeper.mntr
      replace: [["znode_count\t52", "znode_count\t55"], ["ephemerals_count\t26", "ephemerals_count\t29"]]
  truth: {outcome: faults, says: [zk2], says_any: [nodes, ephemeral]}

frr-wants-a-policy:
  about: 'FRR takes and sends no route over eBGP without a policy (default since 7.5): the session is up, and nothing comes'
  guards_against: a word in place of a number makes the value unknown
  base: lab
  edits:
    - hosts: [gw1]
      command: bgp.summary
      regex: [['^(203\.0\.113\.2 .*) ([0-9:]{8}) +[0-9]+ +[0-9]+ .*$', '\1 \2     (Policy) (Policy) N/A']]
    - {hosts: [gw1], command: bgp.config, regex: [['^ no bgp ebgp-requires-policy\n', '']]}
    - hosts: [gw1]
      command: bgp.sessions
      regex:
        - - ^  2 accepted prefixes
          - "  Inbound updates discarded due to missing policy\n  Outbound updates discarded due to missing policy\n  0 accepted prefixes"
    - hosts: [gw1]
      command: bgp.routes
      remove_lines: '^\*> (0\.0\.0\.0/0|192\.0\.2)'
      regex: [[Displayed  3 routes and 3 total, Displayed  1 routes and 1 total]]
  truth: {outcome: faults, causes: [bgp.prefixes@gw1], warnings: [], says: [has no route policy]}

health-monitor-has-no-interface:
  about: 'the container of a health monitor is given to compute2 and did not start: its port is bound and inactive, its interface is missing'
  guards_against: an interface of a VM or container that is not called tap… is checked by nobody
  base: lab
  edits:
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: Router, add: {at: [9d0e1f2a-3b4c-4d5e-8f6a-7b8c9d0e1f2a], name: tenant-router, admin_state_up: true}}
        - kind: Port
          add:
            at: [6c1d2e3f-4a5b-4c6d-8e7f-0a1b2c3d4e5f]
            router_id: 9d0e1f2a-3b4c-4d5e-8f6a-7b8c9d0e1f2a
            host_id: 065b9148-17dc-583f-8bba-2580b03b08f5
            interface_name: hpx-6c1d2e3f
            port_address: 169.254.1.1
            port_mac: 02:bb:bb:00:01:01
            port_subnet: [169.254.1.1/30]
  truth: {outcome: faults, says: [hpx-6c1d2e3f, container]}

leader-commits-nothing:
  about: requests wait on every server, and no zxid moves between the samples
  guards_against: the members of a cluster are checked one by one; what they say is not held against each other
  base: lab
  edits:
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.srvr
      regex: [['Outstanding: .*', 'Outstanding: 140'], ['Zxid: .*', 'Zxid: 0x100000077']]
  truth: {outcome: faults, causes: [zookeeper.replica.progress@zk3], warnings: [], says: [commits nothing]}

leader-takes-no-clients:
  about: the leader answers every word but ruok with one sentence, as a server without quorum does; the followers serve, one leader leads
  guards_against: '"not currently serving requests" always counts as out of the quorum, whatever the configuration says'
  base: lab
  edits:
    - {hosts: [zk1, zk2, zk3], command: zookeeper.config, replace: [["syncLimit=5\n", "syncLimit=5\nleaderServes=no\n"]]}
    - hosts: [zk3]
      command: [zookeeper.srvr, zookeeper.mntr, zookeeper.cons]
      stdout: "This ZooKeeper instance is not currently serving requests\n"
    - {hosts: [zk3], command: zookeeper.isro, stdout: 'null'}
  truth: {outcome: healthy, causes: [], never_says: [has no leader]}

minions-started-at-the-second-try:
  about: the second process of compute1's agent once found its port taken, and has now run for 35 minutes
  why: healthy
  guards_against: a threat or an oddity is graded as harm
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.log
      regex:
        - - '^(### .*minions.log\n)'
          - |
            \12027.01.01 03:58:26.362 ERROR [main] services -  Failure in Agent services startup
            java.net.BindException: Address already in use
  truth: {outcome: healthy}

no-host-takes-containers:
  about: 'every host has container weight 0: no VPN and no health monitor runs anywhere'
  guards_against: a service that runs says in its log what it fails to do; the record has the line, and nobody is told, or only told a count
  base: lab
  edits:
    - hosts: [api1]
      command: api.log
      append: |
        ### /var/log/midonet-cluster/midonet-cluster.log
        2026.11.25 09:14:15.896 WARN [containers-1] containers Cannot schedule container: no hosts available
        2026.11.25 09:14:35.759 WARN [containers-1] containers Cannot schedule container: no hosts available
        2026.11.25 09:14:55.622 WARN [containers-1] containers Cannot schedule container: no hosts available
        2026.11.25 09:15:15.485 WARN [containers-1] containers Cannot schedule container: no hosts available
        2026.11.25 09:15:35.348 WARN [containers-1] containers Cannot schedule container: no hosts available
        2026.11.25 09:15:55.211 WARN [containers-1] containers Cannot schedule container: no hosts available
      stderr: ''
  truth: {outcome: faults, says: [container]}

no-snapshot:
  about: zk2 ended 20 s ago, and said why in its last record
  guards_against: why a server ended or does not come up stands in the log that was read, and is not told (or only the line above it)
  base: lab
  edits:
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      failure: refused
    - {hosts: [zk2], command: agent.processes, stdout: '', exit_code: 1}
    - hosts: [api1, compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: nsdb.zookeeper_connect
      replace: [[172.16.2.12 2181 open, 172.16.2.12 2181 refused]]
    - hosts: [zk2]
      command: zookeeper.log
      stdout: |
        1795598161 2026-11-25 09:16:01 +0000
        ### /var/log/zookeeper/zookeeper.log
        2026-11-25 09:15:41,721 [myid:2] - ERROR [main:QuorumPeerMain@98] - Unexpected exception, exiting abnormally
        java.io.IOException: No snapshot found, but there are log entries. Something is broken!
        	at org.apache.zookeeper.server.persistence.FileTxnSnapLog.restore(FileTxnSnapLog.java:290)
  truth: {outcome: faults, causes: [zookeeper.process@zk2], says: [No snapshot found]}

one-name-for-three:
  about: one DNS name has the addresses of all ZooKeeper servers
  guards_against: lists of servers are compared as text
  base: lab
  edits:
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1]
      command: agent.config
      replace: [['172.16.1.11:2181,172.16.2.12:2181,172.16.2.13:2181', 'zookeeper.cloud.example:2181']]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: agent.settings
      replace: [['172.16.1.11:2181,172.16.2.12:2181,172.16.2.13:2181', 'zookeeper.cloud.example:2181']]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1]
      command: underlay.names
      append: |
        ### zookeeper.cloud.example
        172.16.1.11     zookeeper.cloud.example
        172.16.2.12     zookeeper.cloud.example
        172.16.2.13     zookeeper.cloud.example
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1]
      command: nsdb.zookeeper_connect
      stdout: "connect zookeeper.cloud.example 2181 open\n"
  truth: {outcome: healthy, causes: [], warnings: []}

own-line-0.0.0.0:
  about: each server has 0.0.0.0 in its own line, addresses in the others; the ensemble works
  guards_against: 'lists of servers are compared as text: one server written in two ways counts as two'
  base: lab
  edits:
    - {hosts: [zk1], command: zookeeper.config, replace: [['=172.16.1.11:', '=0.0.0.0:']]}
    - {hosts: [zk2], command: zookeeper.config, replace: [['=172.16.2.12:', '=0.0.0.0:']]}
    - {hosts: [zk3], command: zookeeper.config, replace: [['=172.16.2.13:', '=0.0.0.0:']]}
  truth: {outcome: healthy, causes: []}

pod-interface-is-down:
  about: under Kubernetes the interface of a pod is called mido…; that of compute3 is bound and switched off
  guards_against: an interface of a VM or container that is not called tap… is checked by nobody
  base: lab
  edits:
    - {hosts: [compute3], command: [underlay.ip_link, underlay.ip_addr, overlay.datapath], replace: [[tap6706d49f-d9, mido4f1c9a02be7]]}
    - hosts: [compute3]
      command: [underlay.ip_link, underlay.ip_addr]
      regex: [['^(\d+: mido4f1c9a02be7\S*) <BROADCAST,MULTICAST,UP,LOWER_UP>(.*)state UP', '\1 <BROADCAST,MULTICAST>\2state DOWN']]
    - hosts: [api1]
      command: topology.nsdb
      replace: [[tap6706d49f-d9, mido4f1c9a02be7]]
      nodes: [{kind: PortActive, id: 6706d49f, remove: true}]
  truth: {outcome: faults, causes: ['*@compute3'], says: [mido4f1c9a02be7], never_says: [used for the uplink]}

ring-node-without-id:
  about: cas2 is down for cas1, and its row has no Host ID
  guards_against: a row or record that is not understood vanishes, and the check that lives on it passes
  base: lab
  edits:
    - {hosts: [cas1], command: cassandra.nodetool_status, stdout: !file outputs/services/ring-node-without-id-status.txt}
  truth: {outcome: faults, causes: [cassandra.ring@cas2]}

ring-of-an-old-agent-is-not-read:
  about: nodetool times out, and the agents are older than legacy_push_state
  base: ha-healthy-nodetool-slow
  edits:
    - {hosts: [compute1, gw1, gw2], command: agent.packages, regex: [['5\.4\.6', 5.2.0]]}
  truth: {outcome: incomplete, causes: []}

semicolons-everywhere:
  about: every agent has semicolons between its ZooKeeper servers, so none differs from the others
  guards_against: a malformed value is not reported
  base: lab
  edits:
    - {hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2], command: agent.config, replace: [['2181,', 2181;]]}
  truth: {outcome: faults, causes: [agent.config.zk_hosts@*], says: [semicolons]}

servers-with-spaces:
  about: spaces around the equals sign, and the client's port behind each server (3.5)
  guards_against: one form of a line that is not read makes the server a stranger
  base: lab
  edits:
    - {hosts: [zk2], command: zookeeper.config, regex: [['^server\.(\d)=(\S+)$', 'server.\1 = \2:participant;0.0.0.0:2181']]}
  truth: {outcome: healthy, causes: [], warnings: []}

snapshots-filled-the-zookeeper-disk:
  about: the data disk of zk2 is full, and its server has ended
  why: one cause that affects no VM; ZooKeeper's own purge makes room
  guards_against: the fix is that of an effect, or leaves out a value that the record has
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: zk2, set: filesystems./var/lib/zookeeper.used_ratio, to: 1.0}
      - {host: zk2, set: zookeeper.running, to: false}
  truth:
    outcome: faults
    causes: ['*@zk2']
    most_causes: 1
    broken: []
    affected_ports: 0
    says: ['PATH=$PATH:/usr/share/zookeeper/bin:', zkCleanup.sh -n 3]
    never_says: [rm -, -delete]

static-uplink:
  about: 'no router speaks BGP, the gateways have static routes: MidoNet 5.x says asNumber -1 then'
  guards_against: a number that means "none" (-1) is taken for a value
  base: lab
  edits:
    - hosts: [gw1, gw2]
      command: [bgp.namespaces, bgp.links, bgp.addresses, bgp.neighbours, bgp.summary, bgp.config, bgp.sessions, bgp.routes, bgp.log]
      stdout: ''
    - {hosts: [gw1, gw2], command: agent.processes, remove_lines: bgpd|zebra}
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: Router, set: {as_number: -1}}
        - {kind: BgpPeer, remove: true}
        - {kind: BgpNetwork, remove: true}
        - {kind: BgpStatus, remove: true}
        - {kind: LearnedRoute, remove: true}
        - kind: Route
          add:
            at: [3a7c1e52-8b4d-4f60-9a21-5c6d7e8f9a0b]
            dst_subnet: 0.0.0.0/0
            next_hop: PORT
            next_hop_port_id: b1f04378-f985-57e9-8084-c8089e46fa42
            next_hop_gateway: 203.0.113.2
        - {kind: Port, id: b1f04378, set: {route_ids: [3a7c1e52-8b4d-4f60-9a21-5c6d7e8f9a0b]}}
  truth: {outcome: healthy, causes: []}

steal-time-on-a-healthy-host-too:
  about: a slow ZooKeeper server and a healthy hypervisor both lose 25% to steal time, and differ in their small softirq shares
  why: the slow server, without blaming its CPU
  guards_against: an unusual value that a healthy host shares is named as the cause
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: zk1, set: zookeeper.latency_ms, to: [0, 900, 14000]}
      - {host: zk1, set: machine.steal, to: 0.25}
      - {host: compute01, set: machine.steal, to: 0.25}
      - {host: zk1, set: machine.softirq, to: 0.03}
  truth: {outcome: faults, causes: [zookeeper.latency@zk1]}

stuck-migration-in-a-busy-cloud:
  about: every object was written 40 s ago, so only QEMU's age dates the stuck migration of a1
  guards_against: the account takes a weak sign for an answer
  base: nova-migration-stuck
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, set: {mtime: 1798698635, owner: 258}}]}
  truth: {outcome: faults, causes: [vm.transit@compute1]}

three-that-stand-alone:
  about: 'each answers "Mode: standalone" and takes writes: three databases, each with some of the agents'
  guards_against: several servers that each stand alone are told as servers that are down
  base: lab
  edits:
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.config
      stdout: |
        tickTime=2000
        initLimit=10
        syncLimit=5
        dataDir=/var/lib/zookeeper
        clientPort=2181
        4lw.commands.whitelist=*
    - {hosts: [zk1, zk2, zk3], command: zookeeper.srvr, regex: [['^Mode: .*', 'Mode: standalone']]}
    - {hosts: [zk1, zk2, zk3], command: zookeeper.mntr, stdout: "mntr is not executed because it is not in the whitelist.\n"}
    - {hosts: [zk1, zk2, zk3], command: zookeeper.conf, stdout: "conf is not executed because it is not in the whitelist.\n"}
  truth: {outcome: faults, says: [alone], never_says: [Bring back zk1]}

two-rings-of-one:
  about: each node is its own seed, so there are two databases of one node
  guards_against: servers that each stand alone are told as servers that are down
  base: lab
  edits:
    - {hosts: [cas1], command: cassandra.nodetool_status, remove_lines: '^UN  (?!172\.16\.1\.16)'}
    - {hosts: [cas2], command: cassandra.nodetool_status, remove_lines: '^UN  (?!172\.16\.2\.17)'}
    - hosts: [cas1]
      command: cassandra.nodetool_details
      replace:
        - ['[172.16.1.16, 172.16.2.17]', '[172.16.1.16]']
        - ['Live: 2', 'Live: 1']
        - ['#Nodes: 2', '#Nodes: 1']
        - ['[172.16.1.16:7000, 172.16.2.17:7000]', '[172.16.1.16:7000]']
    - hosts: [cas2]
      command: cassandra.nodetool_details
      replace:
        - ['[172.16.1.16, 172.16.2.17]', '[172.16.2.17]']
        - ['Live: 2', 'Live: 1']
        - ['#Nodes: 2', '#Nodes: 1']
        - ['[172.16.1.16:7000, 172.16.2.17:7000]', '[172.16.2.17:7000]']
    - {hosts: [cas1], command: cassandra.config, regex: [['seeds: .*', 'seeds: "172.16.1.16"']]}
    - {hosts: [cas2], command: cassandra.config, regex: [['seeds: .*', 'seeds: "172.16.2.17"']]}
  truth: {outcome: faults, causes: [cassandra.ring@cas1, cassandra.ring@cas2], warnings: [], says: [the same seeds]}

unused-ring-is-not-read:
  about: nodetool times out, and no agent writes to Cassandra
  guards_against: false alarm
  base: ha-healthy-nodetool-slow
  truth: {outcome: healthy, causes: []}

unused-ring-is-stopped:
  about: all Cassandra nodes are stopped, and no agent writes to them
  guards_against: false cause
  base: ha-cassandra-down
  truth:
    outcome: faults
    causes: [cassandra.process@192.0.2.31, cassandra.process@192.0.2.32, cassandra.process@192.0.2.33]
    most_causes: 1
    broken: []
    affected_ports: 0

used-ring-is-not-read:
  about: nodetool times out, and one agent has legacy_push_state on
  base: ha-healthy-nodetool-slow
  edits:
    - {hosts: [gw1], command: agent.settings, regex: [[(legacy_push_state"=)false, '\1true']]}
  truth: {outcome: incomplete, causes: []}

vpn-container-on-a-compute-host:
  about: a VPN container runs on compute2
  base: lab
  edits:
    - {hosts: [compute2], command: underlay.ip_link, append: !file outputs/services/vpn-container-on-a-compute-host-ip_link.txt}
    - hosts: [compute2]
      command: underlay.ip_addr
      append: |
        21: vpn-6c1d2e3f@if22: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue master br-overlay state UP qlen 1000
            link/ether 5a:10:00:00:00:15 brd ff:ff:ff:ff:ff:ff
    - hosts: [compute2]
      command: overlay.datapath
      append: |
        Port #9 'vpn-6c1d2e3f' NetDev Stats{rxPackets=48, txPackets=41, rxBytes=4120, txBytes=3980, rxErrors=0, txErrors=0, rxDropped=0, txDropped=0}
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: Router, add: {at: [9d0e1f2a-3b4c-4d5e-8f6a-7b8c9d0e1f2a], name: tenant-router, admin_state_up: true}}
        - kind: Port
          add:
            at: [6c1d2e3f-4a5b-4c6d-8e7f-0a1b2c3d4e5f]
            router_id: 9d0e1f2a-3b4c-4d5e-8f6a-7b8c9d0e1f2a
            host_id: 065b9148-17dc-583f-8bba-2580b03b08f5
            interface_name: vpn-6c1d2e3f
            port_address: 169.254.1.1
            port_mac: 02:bb:bb:00:01:01
            port_subnet: [169.254.1.1/30]
        - {kind: PortActive, add: {at: [065b9148-17dc-583f-8bba-2580b03b08f5, 6c1d2e3f-4a5b-4c6d-8e7f-0a1b2c3d4e5f]}}
  truth: {outcome: healthy, causes: [], warnings: []}

vtep-tables-not-updated:
  about: 'the cluster cannot write the MAC addresses of VMs into a hardware VTEP: servers behind it reach no new VM'
  guards_against: a service that runs says in its log what it fails to do; the record has the line, and nobody is told, or only told a count
  base: lab
  edits:
    - {hosts: [api1], command: api.log, append: !file outputs/services/vtep-tables-not-updated-cluster-log.txt, stderr: ''}
  truth: {outcome: faults, says: [MAC tables]}

zookeeper-answers-srvr-only:
  about: 'the default of ZooKeeper 3.5 and later: of the four-letter words only srvr is answered'
  guards_against: a word that is not allowed is a fault
  base: lab
  edits:
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.ruok
      regex: [['(?s)\A.+\Z', "ruok is not executed because it is not in the whitelist.\n"]]
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.mntr
      regex: [['(?s)\A.+\Z', "mntr is not executed because it is not in the whitelist.\n"]]
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.isro
      regex: [['(?s)\A.+\Z', "isro is not executed because it is not in the whitelist.\n"]]
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.cons
      regex: [['(?s)\A.+\Z', "cons is not executed because it is not in the whitelist.\n"]]
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.conf
      regex: [['(?s)\A.+\Z', "conf is not executed because it is not in the whitelist.\n"]]
  truth: {outcome: healthy, causes: [], warnings: []}

zookeeper-behind-a-balancer:
  about: agents know ZooKeeper by the one address of a load balancer
  guards_against: lists of servers are compared as text
  base: lab
  edits:
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1]
      command: agent.config
      replace: [['172.16.1.11:2181,172.16.2.12:2181,172.16.2.13:2181', '172.16.1.200:2181']]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: agent.settings
      replace: [['172.16.1.11:2181,172.16.2.12:2181,172.16.2.13:2181', '172.16.1.200:2181']]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1]
      command: nsdb.sessions
      regex: [['172\.16\.\d\.1[123]:2181', '172.16.1.200:2181']]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1]
      command: nsdb.zookeeper_connect
      stdout: "connect 172.16.1.200 2181 open\n"
  truth: {outcome: healthy, causes: [], warnings: []}

zookeeper-empty-transaction-log:
  about: a disk that was full has left an empty transaction log; the reason is the last error but one, and the remedy for it is in our table
  guards_against: why a service does not start stands in the record, in words that are not on our list, and is not told
  base: lab
  edits:
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      failure: refused
    - {hosts: [zk2], command: agent.processes, stdout: '', exit_code: 1}
    - hosts: [api1, compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: nsdb.zookeeper_connect
      replace: [[172.16.2.12 2181 open, 172.16.2.12 2181 refused]]
    - {hosts: [zk2], command: zookeeper.log, stdout: !file outputs/services/zookeeper-empty-transaction-log-log.txt}
  truth: {outcome: faults, causes: [zookeeper.process@zk2], says: [version-2]}

zookeeper-epoch-is-too-old:
  about: the disk was full while the server noted a new epoch; it cannot start since
  guards_against: why a server ended stands in the log that was read, and is not told
  base: lab
  edits:
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      failure: refused
    - {hosts: [zk2], command: agent.processes, stdout: '', exit_code: 1}
    - {hosts: [zk2], command: underlay.sockets, remove_lines: ':(2181|3888|2888) '}
    - hosts: [zk2]
      command: zookeeper.log
      append: "2026-11-25 09:15:40,112 - ERROR [main:QuorumPeer@1183] - Unable to load database on disk\njava.io.IOException: The current epoch, 1, is older than the last zxid, 8589934593\n\tat org.apache.zookeeper.server.quorum.QuorumPeer.loadDataBase(QuorumPeer.java:1162)\n\tat org.apache.zookeeper.server.quorum.QuorumPeer.start(QuorumPeer.java:1109)\n2026-11-25 09:15:40,115 - ERROR [main:QuorumPeerMain@114] - Unexpected exception, exiting abnormally\njava.lang.RuntimeException: Unable to run quorum server \n\tat org.apache.zookeeper.server.quorum.QuorumPeer.loadDataBase(QuorumPeer.java:1204)\n\tat org.apache.zookeeper.server.quorum.QuorumPeer.start(QuorumPeer.java:1109)\nCaused by: java.io.IOException: The current epoch, 1, is older than the last zxid, 8589934593\n"
  truth:
    outcome: faults
    causes: [zookeeper.process@zk2]
    says: [is older than the last zxid, 'Move dataDir/version-2 away as a backup, and dataLogDir/version-2 too']

zookeeper-files-of-root:
  about: somebody started ZooKeeper once as root; since then it may not write its own files
  guards_against: why a server ended is told, and not what helps
  base: lab
  edits:
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      failure: refused
    - {hosts: [zk2], command: agent.processes, stdout: '', exit_code: 1}
    - {hosts: [zk2], command: underlay.sockets, remove_lines: ':(2181|3888|2888) '}
    - hosts: [zk2]
      command: zookeeper.log
      append: |
        2026-11-25 09:15:40,112 [myid:2] - ERROR [main:o.a.z.s.q.QuorumPeerMain@106] - Unable to access datadir, exiting abnormally
        org.apache.zookeeper.server.persistence.FileTxnSnapLog$DatadirException: Cannot write to data directory /var/lib/zookeeper/version-2
        	at org.apache.zookeeper.server.persistence.FileTxnSnapLog.<init>(FileTxnSnapLog.java:138)
        	at org.apache.zookeeper.server.quorum.QuorumPeerMain.runFromConfig(QuorumPeerMain.java:165)
  truth: {outcome: faults, causes: [zookeeper.process@zk2], says: [Cannot write to data directory, Give the service's user]}

zookeeper-for-itself-alone:
  about: after hardening zk2 takes clients on 127.0.0.1 only
  guards_against: a service is believed dead because it listens elsewhere
  base: lab
  edits:
    - {hosts: [zk2], command: zookeeper.config, regex: [[^(clientPort=2181)$, '\1\nclientPortAddress=127.0.0.1']]}
    - {hosts: [zk2], command: underlay.sockets, regex: [['       \*:2181 ', '127.0.0.1:2181 ']]}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1]
      command: nsdb.zookeeper_connect
      replace: [[connect 172.16.2.12 2181 open, connect 172.16.2.12 2181 refused]]
  truth:
    outcome: faults
    causes: [nsdb.zookeeper.connect@*]
    most_causes: 1
    says: [Check its listen address]
    never_says: [start the server]

zookeeper-host-is-dead:
  about: the machine zk2 is off; the other two have a quorum
  why: 'one cause: zk2 is down'
  source: SWITCHengines, outage of 2016-06-05 (our form)
  base: lab
  edits:
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1]
      command: nsdb.zookeeper_connect
      replace: [[172.16.2.12 2181 open, 172.16.2.12 2181 timeout]]
    - hosts: [zk3]
      command: zookeeper.mntr
      replace: [["zk_synced_followers\t2", "zk_synced_followers\t1"], ["zk_learners\t2", "zk_learners\t1"]]
    - {unreachable: [zk2]}
  truth: {outcome: faults, causes: ['*@zk2'], most_causes: 1}

zookeeper-is-half-upgraded:
  about: one server still runs 3.4.8, which has no /zookeeper/config
  base: lab
  edits:
    - {hosts: [zk2], command: zookeeper.srvr, replace: [[3.8.0, 3.4.8], ['count: 52', 'count: 51']]}
  truth: {outcome: healthy, causes: [], warnings: []}

zookeeper-is-slow-everywhere:
  about: in a smoke run, all servers are slow, and their averages are still low
  base: ha-healthy-smoke
  edits:
    - {hosts: [192.0.2.31, 192.0.2.32, 192.0.2.33], command: zookeeper.cons, regex: [['llat=\d+', llat=900]]}
  truth:
    outcome: faults
    causes: [zookeeper.latency@192.0.2.31, zookeeper.latency@192.0.2.32, zookeeper.latency@192.0.2.33]
    most_causes: 1

zookeeper-killed-by-the-kernel:
  about: memory ran out and the kernel killed ZooKeeper; its log just ends
  guards_against: who ended a server is read and not told
  base: lab
  edits:
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      failure: refused
    - {hosts: [zk2], command: agent.processes, stdout: '', exit_code: 1}
    - {hosts: [zk2], command: underlay.sockets, remove_lines: ':(2181|3888|2888) '}
    - hosts: [zk2]
      command: underlay.kernel_log
      append: |
        [21000.101112] Out of memory: Killed process 4711 (java) total-vm:4194304kB, anon-rss:1048576kB, file-rss:0kB, shmem-rss:0kB, UID:0 pgtables:2400kB oom_score_adj:0
  truth: {outcome: faults, causes: [underlay.kernel.messages@zk2], says: [memory ran out]}

zookeeper-list-in-a-file-of-its-own:
  about: 'dynamic configuration: the server lines stand in another file, of which conf tells'
  guards_against: a list that stands elsewhere is empty
  base: lab
  edits:
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.config
      remove_lines: '^server\.'
      regex: [['^clientPort=2181\n', "dynamicConfigFile=/etc/zookeeper/conf/zoo.cfg.dynamic.100000000\n"]]
  truth: {outcome: healthy, causes: [], warnings: []}

zookeeper-loses-nodes-while-sessions-open:
  about: a server lacks nodes, and sessions were opened between the first samples of the servers
  base: ha-healthy
  edits:
    - {hosts: [192.0.2.31], command: zookeeper.srvr, rounds: [1], regex: [['Zxid: .*', 'Zxid: 0x100000500']]}
    - {hosts: [192.0.2.31, 192.0.2.32, 192.0.2.33], command: zookeeper.srvr, rounds: [2], regex: [['Zxid: .*', 'Zxid: 0x100000700']]}
    - {hosts: [192.0.2.31], command: zookeeper.srvr, regex: [['Node count: .*', 'Node count: 100']]}
  truth: {outcome: faults, causes: [zookeeper.replica.data@192.0.2.31]}

zookeeper-names-with-domain:
  about: server lines with names that only the hosts' own resolver knows
  guards_against: names beside addresses are other servers
  base: lab
  edits:
    - hosts: [zk2]
      command: zookeeper.config
      replace:
        - ['172.16.1.11:', 'zk1.cloud.example.net:']
        - ['172.16.2.12:', 'zk2.cloud.example.net:']
        - ['172.16.2.13:', 'zk3.cloud.example.net:']
  truth: {outcome: healthy, causes: [], warnings: []}

zookeeper-observer-is-stopped:
  about: the observer zk2 is stopped; both voters serve all clients
  guards_against: ZooKeeper as it is deployed is misdiagnosed
  base: lab
  edits:
    - {hosts: [zk1, zk2, zk3], command: zookeeper.config, replace: [['2.12:2888:3888', '2.12:2888:3888:observer']]}
    - {hosts: [zk2], command: zookeeper.config, replace: [[clientPort, "peerType=observer\nclientPort"]]}
    - {hosts: [zk1, zk2, zk3], command: zookeeper.conf, replace: [['2.12:2888:3888:participant', '2.12:2888:3888:observer']]}
    - {hosts: [zk1, zk2, zk3], command: zookeeper.mntr, replace: [["quorum_size\t3", "quorum_size\t2"]]}
    - hosts: [zk3]
      command: zookeeper.mntr
      replace: [["synced_followers\t2", "synced_followers\t1"], ["zk_learners\t2", "zk_learners\t1"]]
    - {hosts: [zk2], command: zookeeper.log, remove_lines: Follower@169}
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      failure: refused
    - {hosts: [zk2], command: agent.processes, stdout: '', exit_code: 1}
    - {hosts: [zk2], command: underlay.sockets, remove_lines: '"java"'}
    - hosts: [zk2]
      command: agent.files
      replace: [[1795598163 28230 644 root /var/log/zookeeper/zookeeper.log, 1795597960 28230 644 root /var/log/zookeeper/zookeeper.log]]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1]
      command: nsdb.zookeeper_connect
      replace: [[2.12 2181 open, 2.12 2181 refused]]
  truth: {outcome: faults, most_causes: 1, broken: [], says: [zookeeper.process, zk2], never_says: [no quorum, zookeeper.followers]}

zookeeper-old-error:
  about: yesterday's full disk, and today's lost connection between the servers
  guards_against: an old line of the log is told as the reason
  base: lab
  edits:
    - hosts: [zk2]
      command: [zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons]
      stdout: "This ZooKeeper instance is not currently serving requests\n"
    - hosts: [zk2]
      command: agent.processes
      regex: [['(?m)^( +\d+ +1 +)11:1\d', '\g<1>30-11:16:00']]
    - hosts: [zk2]
      command: zookeeper.log
      regex:
        - - '(?s)^(### .*?\n).*\Z'
          - |
            \g<1>2026-11-24 21:12:40,112 - ERROR [SyncThread:2:ZooKeeperCriticalThread@49] - Severe unrecoverable error, from thread : SyncThread:2
            java.io.IOException: No space left on device
            	at java.base/java.io.FileOutputStream.writeBytes(Native Method)
  truth: {outcome: faults, causes: [zookeeper.mode@zk2], never_says: [No space left, Free space]}

zookeeper-on-one-address:
  about: each server listens on its underlay address only; agents are connected, `ss` shows the listener, all hosts reach port 2181
  guards_against: a service is asked only at a loopback address or a default port; where it listens elsewhere, the refusal counts as its death, against all other evidence
  base: lab
  edits:
    - {hosts: [zk1], command: zookeeper.config, replace: [["clientPort=2181\n", "clientPort=2181\nclientPortAddress=172.16.1.11\n"]]}
    - {hosts: [zk2], command: zookeeper.config, replace: [["clientPort=2181\n", "clientPort=2181\nclientPortAddress=172.16.2.12\n"]]}
    - {hosts: [zk3], command: zookeeper.config, replace: [["clientPort=2181\n", "clientPort=2181\nclientPortAddress=172.16.2.13\n"]]}
    - {hosts: [zk1], command: underlay.sockets, regex: [['\*:2181 ', '[::ffff:172.16.1.11]:2181 ']]}
    - {hosts: [zk2], command: underlay.sockets, regex: [['\*:2181 ', '[::ffff:172.16.2.12]:2181 ']]}
    - {hosts: [zk3], command: underlay.sockets, regex: [['\*:2181 ', '[::ffff:172.16.2.13]:2181 ']]}
    - hosts: [zk1, zk2, zk3]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      failure: refused
  truth: {outcome: incomplete, not_checked: [zookeeper.mode], causes: [], never_says: [voters are serving]}

zookeeper-out-of-connections:
  about: one host holds all connections that a server takes from one address
  guards_against: seen and not told
  base: lab
  edits:
    - hosts: [zk1]
      command: zookeeper.log
      append: |
        2026-11-25 09:16:00,112 - WARN  [NIOServerCxn.Factory:0.0.0.0/0.0.0.0:2181:NIOServerCnxnFactory@288] - Error accepting new connection: Too many connections from /172.16.1.42 - max is 60
  truth: {outcome: healthy, causes: [], warnings: [zookeeper.connections@zk1], says: [recently refused more]}

zookeeper-out-of-memory:
  about: 'the heap is full: the process is there, takes connections and does not answer'
  guards_against: why a server does not serve stands in the log that was read, and is not told
  base: lab
  edits:
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      stdout: ''
      stderr: ''
      exit_code: 1
      state: failed
    - hosts: [zk2]
      command: zookeeper.log
      append: |
        2026-11-25 09:12:40,112 - ERROR [NIOWorkerThread-3:NIOServerCnxnFactory$1@92] - Thread Thread[NIOWorkerThread-3,5,main] died
        java.lang.OutOfMemoryError: Java heap space
  truth: {outcome: faults, causes: [[zookeeper.ruok@zk2, zookeeper.mode@zk2]], says: [OutOfMemoryError, larger heap]}

zookeeper-own-name-on-loopback:
  about: 'zoo.cfg has names, and Ubuntu''s /etc/hosts gives zk2''s own name 127.0.1.1: it takes votes on loopback only'
  guards_against: why a service does not start stands in the record, in words that are not on our list, and is not told
  base: lab
  edits:
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.config
      replace: [['=172.16.1.11:', '=zk1:'], ['=172.16.2.12:', '=zk2:'], ['=172.16.2.13:', '=zk3:']]
    - {hosts: [zk2], command: underlay.names, replace: [[172.16.2.12     zk2, 127.0.1.1       zk2]]}
    - {hosts: [zk2], command: underlay.sockets, replace: [['172.16.2.12]:3888', '127.0.1.1]:3888']]}
    - hosts: [zk2]
      command: [zookeeper.srvr, zookeeper.mntr, zookeeper.cons]
      stdout: "This ZooKeeper instance is not currently serving requests\n"
    - {hosts: [zk2], command: zookeeper.isro, stdout: 'null'}
    - {hosts: [zk3], command: zookeeper.mntr, regex: [['^(zk_(?:synced_followers|learners|followers))\t2', "\\1\t1"]]}
    - hosts: [zk3]
      command: zookeeper.log
      append: |
        2026-11-25 09:15:50,812 [myid:3] - WARN  [WorkerSender[myid=3]:QuorumCnxManager@588] - Cannot open channel to 2 at election address zk2/172.16.2.12:3888
        java.net.ConnectException: Connection refused (Connection refused)
  truth: {outcome: faults, causes: ['*@zk2'], says: [127.0.1.1, /etc/hosts]}

zookeeper-purge-interval-overflows-on-one:
  about: 'ZooKeeper 3.10.0: 744 hours overflow on zk2, while 596 work on the others'
  guards_against: ZooKeeper as it is deployed is misdiagnosed
  base: lab
  edits:
    - {hosts: [zk1, zk2, zk3], command: [zookeeper.srvr, zookeeper.mntr], replace: [[3.8.0-, 3.10.0-]]}
    - {hosts: [zk2], command: zookeeper.config, replace: [[purgeInterval=12, purgeInterval=744]]}
    - {hosts: [zk1, zk3], command: zookeeper.config, replace: [[purgeInterval=12, purgeInterval=596]]}
  truth: {outcome: healthy, causes: [], warnings: [zookeeper.*@zk2], says: [purgeInterval]}

zookeeper-purging-is-off:
  about: 'a purge interval of 0 on all servers: nothing is purged'
  guards_against: ZooKeeper as it is deployed is misdiagnosed
  base: lab
  edits:
    - {hosts: [zk1, zk2, zk3], command: zookeeper.config, replace: [[purgeInterval=12, purgeInterval=0]]}
  truth: {outcome: healthy, causes: [], says: [purgeInterval]}

zookeeper-requires-sasl:
  about: zoo.cfg of zk2 requires SASL, which no client has
  guards_against: a server that answers ruok and refuses every client is healthy
  base: lab
  edits:
    - {hosts: [zk2], command: zookeeper.config, replace: [[clientPort=, "sessionRequireClientSASLAuth=true\nclientPort="]]}
  truth: {outcome: faults, causes: [zookeeper.access@zk2]}

zookeeper-requires-sasl-by-log:
  about: only the log of zk2 shows that it requires SASL (lines of ZooKeeper 3.8.0, with other times)
  guards_against: a server that answers ruok and refuses every client is healthy
  base: lab
  edits:
    - hosts: [zk2]
      command: zookeeper.log
      append: |
        2026-11-25 09:15:44,053 - ERROR [NIOWorkerThread-1:AuthenticationHelper@121] - Client authentication scheme(s) [ip] does not match with any of the expected authentication scheme [sasl], closing session.
        2026-11-25 09:15:44,315 - ERROR [NIOWorkerThread-3:AuthenticationHelper@121] - Client authentication scheme(s) [ip] does not match with any of the expected authentication scheme [sasl], closing session.
  truth: {outcome: faults, causes: [zookeeper.access@zk2]}

zookeeper-requires-sasl-by-option:
  about: a Java option of zk2 requires SASL, which no client has
  guards_against: a server that answers ruok and refuses every client is healthy
  base: lab
  edits:
    - hosts: [zk2]
      command: agent.processes
      replace: [[' org.apache.zookeeper', ' -Dzookeeper.sessionRequireClientSASLAuth=true org.apache.zookeeper']]
  truth: {outcome: faults, causes: [zookeeper.access@zk2]}

zookeeper-slow-disk:
  about: the disk of the leader takes seconds for each write, and sessions expire
  guards_against: seen and not told
  base: lab
  edits:
    - hosts: [zk3]
      command: zookeeper.log
      append: |
        2026-11-25 09:15:58,112 - WARN  [SyncThread:3:FileTxnLog@398] - fsync-ing the write ahead log in SyncThread:3 took 9127ms which will adversely effect operation latency.File size is 67108880 bytes. See the ZooKeeper troubleshooting guide
  truth: {outcome: unexplained, causes: [], warnings: [], unexplained: [zookeeper.log.errors@zk3], says: [9127ms]}

zookeeper-stopped-by-hand:
  about: somebody stopped the server; what its log said at its start has nothing to do with it
  guards_against: an old line of the log is told as the reason
  base: lab
  edits:
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      failure: refused
    - {hosts: [zk2], command: agent.processes, stdout: '', exit_code: 1}
    - {hosts: [zk2], command: underlay.sockets, remove_lines: ':(2181|3888|2888) '}
  truth: {outcome: faults, causes: [zookeeper.process@zk2], never_says: [ZooKeeperServer not running]}

zookeeper-tls-only:
  about: the follower zk2 has only a secure port, and compute2 still tries the plain one
  guards_against: a working server is to be restarted
  base: lab
  edits:
    - {hosts: [zk2], command: zookeeper.config, replace: [[clientPort=2181, secureClientPort=2281]]}
    - {hosts: [zk2], command: underlay.sockets, replace: [[':2181', ':2281']]}
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      failure: refused
    - {hosts: [compute2], command: nsdb.zookeeper_connect, replace: [[2.12 2181 open, 2.12 2181 refused]]}
  truth: {outcome: healthy, causes: [], says: [accepts only TLS]}

zookeeper-tls-only-on-2181:
  about: the follower zk2 speaks only TLS on the usual port (log lines of ZooKeeper 3.8.0, with other times)
  guards_against: a working server is to be restarted
  base: lab
  edits:
    - {hosts: [zk2], command: zookeeper.config, replace: [[clientPort=, secureClientPort=]]}
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      stdout: ''
      exit_code: 1
      state: failed
    - hosts: [zk2]
      command: zookeeper.log
      append: |
        2026-11-25 09:15:38,818 - ERROR [nioEventLoopGroup-4-1:NettyServerCnxnFactory$CertificateVerifier@468] - Unsuccessful handshake with session 0x0
        2026-11-25 09:15:40,844 - ERROR [nioEventLoopGroup-4-2:NettyServerCnxnFactory$CertificateVerifier@468] - Unsuccessful handshake with session 0x0
        2026-11-25 09:15:42,871 - ERROR [nioEventLoopGroup-4-3:NettyServerCnxnFactory$CertificateVerifier@468] - Unsuccessful handshake with session 0x0
        2026-11-25 09:15:42,982 - ERROR [nioEventLoopGroup-4-4:NettyServerCnxnFactory$CertificateVerifier@468] - Unsuccessful handshake with session 0x0
        2026-11-25 09:15:43,219 - WARN  [nioEventLoopGroup-4-4:NettyServerCnxnFactory$CnxnChannelHandler@304] - Exception caught
        io.netty.handler.codec.DecoderException: io.netty.handler.ssl.NotSslRecordException: not an SSL/TLS record: 0000002c000000
        2026-11-25 09:15:43,291 - ERROR [nioEventLoopGroup-4-1:NettyServerCnxnFactory$CertificateVerifier@468] - Unsuccessful handshake with session 0x0
        2026-11-25 09:15:43,295 - WARN  [nioEventLoopGroup-4-1:NettyServerCnxnFactory$CnxnChannelHandler@304] - Exception caught
        io.netty.handler.codec.DecoderException: io.netty.handler.ssl.NotSslRecordException: not an SSL/TLS record: 0000002c00
  truth: {outcome: healthy, causes: [], warnings: []}

zookeeper-with-an-observer:
  about: zk2 is a healthy observer, so the leader has one follower. A warning about two voters is fair
  guards_against: ZooKeeper as it is deployed is misdiagnosed
  base: lab
  edits:
    - {hosts: [zk1, zk2, zk3], command: zookeeper.config, replace: [['2.12:2888:3888', '2.12:2888:3888:observer']]}
    - {hosts: [zk2], command: zookeeper.config, replace: [[clientPort, "peerType=observer\nclientPort"]]}
    - {hosts: [zk1, zk2, zk3], command: zookeeper.conf, replace: [['2.12:2888:3888:participant', '2.12:2888:3888:observer']]}
    - {hosts: [zk1, zk2, zk3], command: zookeeper.mntr, replace: [["quorum_size\t3", "quorum_size\t2"]]}
    - hosts: [zk3]
      command: zookeeper.mntr
      replace: [["synced_followers\t2", "synced_followers\t1"], ["synced_observers\t0", "synced_observers\t1"]]
    - {hosts: [zk2], command: zookeeper.log, remove_lines: Follower@169}
    - {hosts: [zk2], command: zookeeper.conf, replace: [[peerType=0, peerType=1]]}
    - {hosts: [zk2], command: zookeeper.srvr, replace: [[follower, observer]]}
    - {hosts: [zk2], command: zookeeper.mntr, replace: [["state\tfollower", "state\tobserver"], ['following - ', 'observing - ']]}
  truth: {outcome: healthy, causes: [], broken: [], never_says: [zookeeper.followers]}

zookeeper-with-two-addresses:
  about: from 3.6 on a server may have several addresses, one for each network
  guards_against: one form of a line that is not read makes the server a stranger
  base: lab
  edits:
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.config
      regex: [['^server\.(\d)=(\S+?):2888:3888$', 'server.\1=\2:2888:3888|192.0.2.1\1:2888:3888']]
  truth: {outcome: healthy, causes: [], warnings: []}

zxid-has-rolled-over:
  about: the zxid's counter ran out and forced an election; nothing was written since, so the leader tells the new epoch and the followers the last write
  source: ZOOKEEPER-2789
  base: lab
  edits:
    - {hosts: [zk1, zk2], command: zookeeper.srvr, regex: [['Zxid: .*', 'Zxid: 0x1fffffffe']]}
    - {hosts: [zk3], command: zookeeper.srvr, regex: [['Zxid: .*', 'Zxid: 0x200000000']]}
  truth: {outcome: healthy, causes: [], warnings: []}
