---
# A fault on one host of a generated fleet, with one of its possible effects. Each must be one cause on that host, and not just a possible one.
# testbed/simulator/inject.py describes the changes.

cpu-steal-makes-an-agent-restart:
  about: the hypervisor steals 60 % of the processor time of compute02, and its agent keeps restarting
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute02, set: machine.steal, to: 0.6}
      - {host: compute02, set: agent.restarts, to: [[900, 29], [600, 29], [300, 29], [120, 29], [4, 29]]}
      - {host: compute02, set: agent.uptime_s, to: 3}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@compute02"
    says: [steal]
    screen_never_says: ["possible cause:"]

missed-packets-make-an-agent-restart:
  about: the card of compute02 misses packets, so pings are lost and its agent keeps restarting
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute02, set: links.underlay.more_missed, to: 9000}
      - {host: compute02, set: lossy, to: true}
      - {host: compute02, set: agent.restarts, to: [[900, 29], [600, 29], [300, 29], [120, 29], [4, 29]]}
      - {host: compute02, set: agent.uptime_s, to: 3}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@compute02"
    says: [missed 9000]
    screen_never_says: ["possible cause:"]

agent-crashes-with-a-segmentation-fault:
  about: the agent of compute02 keeps ending with exit code 139
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute02, set: agent.restarts, to: [[900, 139], [600, 139], [300, 139], [120, 139], [4, 139]]}
      - {host: compute02, set: agent.uptime_s, to: 3}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@compute02"
    says: [signal 11]
    screen_never_says: ["possible cause:"]

agent-host-loses-packets:
  about: compute02 loses 40 % of its packets, for no visible reason
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute02, loss_to: 0.4}
      - {host: compute02, set: lossy, to: true}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@compute02"
    says: [were lost]
    screen_never_says: ["possible cause:"]

route-through-a-wrong-router:
  about: the first route of compute02 leads through 172.16.1.254
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute02, set: routes.0.via, to: 172.16.1.254}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@compute02"
    says: [via 172.16.1.254]
    screen_never_says: ["possible cause:"]

netem-loses-packets:
  about: a netem qdisc on the tunnel link of compute02 loses packets, and tc does not list its settings
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute02, command: underlay.ip_link, regex: [['(eth1: .*qdisc )\S+', '\1netem']]}
      - {host: compute02, set: lossy, to: true}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@compute02"
    says: [were lost]
    not_checked: [underlay.link.queue]
    screen_says: [First rule out the queueing discipline netem on eth1]

low-memory-ends-a-bgp-session:
  about: gw1 is out of memory, and the hold timer of its BGP session expires
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw1, set: machine.available_ratio, to: 0.004}
      - {host: gw1, set: speakers.0.peers.0.answers, to: false}
      - {host: gw1, command: bgp.neighbours, regex: [[" +FAILED", " lladdr 52:54:fd:00:00:00 REACHABLE"]]}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@gw1"
    says: [memory]
    screen_never_says: ["possible cause:"]

uplink-errors-end-a-bgp-session:
  about: the uplink of gw1 has receive errors, and the hold timer of its BGP session expires
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw1, set: links.uplink.rx.more_errors, to: 600}
      - {host: gw1, set: speakers.0.peers.0.answers, to: false}
      - {host: gw1, command: bgp.neighbours, regex: [[" +FAILED", " lladdr 52:54:fd:00:00:00 REACHABLE"]]}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@gw1"
    says: [600 receive]
    screen_never_says: ["possible cause:"]

malformed-update-ends-a-bgp-session:
  about: the BGP session of gw1 was reset because of a malformed AS path
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw1, set: speakers.0.peers.0.answers, to: false}
      - {host: gw1, command: bgp.neighbours, regex: [[" +FAILED", " lladdr 52:54:fd:00:00:00 REACHABLE"]]}
      - {host: gw1, command: "bgp.*", regex: [[Hold Timer Expired, UPDATE Message Error/Malformed AS_PATH]]}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@gw1"
    says: [Malformed AS_PATH]
    screen_never_says: ["possible cause:"]

blackhole-route-on-cassandra:
  about: cas1 has a blackhole route to another rack
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: cas1, append: routes, value: {destination: 172.16.2.0/24, type: blackhole}}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@cas1"
    says: [blackhole]
    screen_never_says: ["possible cause:"]

low-memory-stalls-cassandra:
  about: cas1 is out of memory, and its clients time out
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: cas1, set: machine.available_ratio, to: 0.004}
      - {host: cas1, command: cassandra.native_handshake, regex: [["(?s).+", ""]]}
      - {host: cas1, set: filtered_ports, to: [2181, 9042]}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@cas1"
    says: [memory]
    screen_never_says: ["possible cause:"]

full-disk-stops-a-bgp-daemon:
  about: the root file system of gw1 is full, and its BGP daemon is not running
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw1, set: filesystems./.used_ratio, to: 1.0}
      - {host: gw1, set: speakers.0.daemon, to: false}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@gw1"
    says: ["100% full"]
    screen_never_says: ["possible cause:"]

firewall-drops-gre:
  about: the tunnels use GRE, which the firewall of gw1 drops
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw1, tunnels: gre}
      - {host: gw1, packet_filter: {text: "-A INPUT -p gre -j DROP", stops: drop, protocol: gre}}
      - {host: gw1, set: tunnel_rx.more_packets, to: 0}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@gw1"
    says: [the firewall drops gre]
    screen_never_says: ["possible cause:"]

bus-error-takes-a-link-down:
  about: the card of gw1 has a fatal PCIe error, and its tunnel link has no carrier
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw1, set: machine.kernel_log, to: [[90, "ixgbe 0000:04:00.1: PCIe Bus Error: severity=Uncorrected (Fatal), type=Transaction Layer"]]}
      - {host: gw1, set: links.underlay.carrier, to: false}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@gw1"
    says: [PCIe]
    screen_never_says: ["possible cause:"]

api-host-loses-packets:
  about: api1 loses 30 % of its packets
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: api1, loss_to: 0.3}
  truth:
    outcome: faults
    most_causes: 1
    says: [were lost]
    screen_says: ["cause: api1: "]
    screen_never_says: ["possible cause:"]

api-distrusts-keystone:
  about: the API refuses logins, and logs that a certificate is not trusted
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: api1, set: api.accepts_login, to: false}
      - {host: api1, set: api.log, to: [[5, ERROR, auth, PKIX path validation failed]]}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@api1"
    says: [PKIX]
    screen_never_says: ["possible cause:"]

zookeeper-is-filtered-on-the-network:
  about: zk1 looks healthy, but connections to it time out
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: zk1, set: filtered_ports, to: [2181, 9042]}
  truth:
    outcome: faults
    most_causes: 1
    says: [zk1 is unreachable]
    screen_never_says: ["possible cause:"]

zookeeper-is-out-of-file-descriptors:
  about: zk1 has 4095 open files, and connections to it time out
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: zk1, command: zookeeper.mntr, regex: [['(open_file.*\t).*', '\g<1>4095']]}
      - {host: zk1, set: filtered_ports, to: [2181, 9042]}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@zk1"
    says: [4095 open files]
    screen_never_says: ["possible cause:"]

io-wait-slows-zookeeper:
  about: zk1 waits for its disk and responds slowly, and the agent of compute01 keeps restarting
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: zk1, set: machine.iowait, to: 0.7}
      - {host: zk1, set: zookeeper.latency_ms, to: [0, 900, 31000]}
      - {host: compute01, set: agent.restarts, to: [[900, 29], [600, 29], [300, 29], [120, 29], [4, 29]]}
      - {host: compute01, set: agent.uptime_s, to: 3}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@zk1"
    says: [I/O wait]
    screen_never_says: ["possible cause:"]

wrong-netmask-on-zookeeper:
  about: the address of zk1 has the prefix length 16
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: zk1, set: links.underlay.addresses, to: ["$zk1.address/16"]}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@zk1"
    says: [netmask]
    screen_never_says: ["possible cause:"]

read-only-disk-stops-zookeeper:
  about: the kernel of zk1 has remounted a file system read-only, and ZooKeeper is stopped
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: zk1, set: machine.kernel_log, to: [[9000, "EXT4-fs (sdc1): Remounting filesystem read-only"]]}
      - {host: zk1, set: zookeeper.running, to: false}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@zk1"
    says: [read-only]
    screen_never_says: ["possible cause:"]

cassandra-has-no-routes:
  about: cas1 has lost its routes
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: cas1, set: routes, to: []}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@cas1"
    says: [no default route]
    screen_never_says: ["possible cause:"]

unsynchronised-clock-is-ahead:
  about: the clock of cas1 is not synchronised, and is 47.5 s ahead
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: cas1, set: clock.skew_s, to: 47.5}
      - {host: cas1, set: clock.synced, to: false}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@cas1"
    says: [time sources]
    screen_never_says: ["possible cause:"]

synchronised-clock-is-ahead:
  about: the clock of cas1 is 47.5 s ahead, although it claims to be synchronised
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: cas1, set: clock.skew_s, to: 47.5}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@cas1"
    says: [the clock is 47.]
    screen_never_says: ["possible cause:"]

gateway-agent-restarts-slowly:
  about: the agent of gw1 has restarted three times, and has now run for three minutes
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw1, set: agent.restarts, to: [[700, 29], [420, 29], [185, 29]]}
      - {host: gw1, set: agent.uptime_s, to: 180}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@gw1"
    says: [restarted 3 times]
    screen_never_says: ["possible cause:"]

prefix-limit-ends-a-bgp-session:
  about: the peer of gw1 sent too many prefixes, so the session is idle and the peer's ARP entry is gone
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw1, command: bgp.summary, regex: [[" 2$", " Idle (PfxCt)"]]}
      - {host: gw1, command: bgp.sessions, regex: [["Established.*", Idle]]}
      - {host: gw1, command: bgp.neighbours, regex: [["^203.*", ""]]}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@gw1"
    says: [prefix limit]
    screen_never_says: ["possible cause:"]

zookeeper-runs-standalone:
  about: the configuration of zk1 lists no servers, so it runs standalone
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: zk1, command: zookeeper.config, regex: [["^server.*", ""]]}
      - {host: zk1, command: "zookeeper.*", regex: [[follower, standalone]]}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@zk1"
    says: [standalone]
    screen_never_says: ["possible cause:"]

cassandra-ran-out-of-heap:
  about: Cassandra on cas1 is stopped, and has left a heap dump
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: cas1, set: cassandra.running, to: false}
      - {host: cas1, command: agent.files, regex: [['\Z', "1795317000 2100000000 600 cassandra /var/lib/cassandra/java_1794917247.hprof\n"]]}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@cas1"
    says: [heap dump]
    screen_never_says: ["possible cause:"]

tls-errors-split-the-ring:
  about: cas1 and the other nodes see each other as down, and cas1 logs failed TLS handshakes
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: cas1, command: cassandra.nodetool_status, regex: [["UN(  172.16.[12])", 'DN\1']]}
      - {host: cas2, command: cassandra.nodetool_status, regex: [[UN(  172.16.0), 'DN\1']]}
      - {host: cas3, command: cassandra.nodetool_status, regex: [[UN(  172.16.0), 'DN\1']]}
      - {host: cas1, set: cassandra.log, to: [[9, ERROR, A.java (line 1), SSL handshake error]]}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@cas1"
    says: [SSL handshake]
    screen_never_says: ["possible cause:"]

firewall-splits-the-ring:
  about: cas1 and the other nodes see each other as down, and the firewall of cas1 drops gossip
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: cas1, command: cassandra.nodetool_status, regex: [["UN(  172.16.[12])", 'DN\1']]}
      - {host: cas2, command: cassandra.nodetool_status, regex: [[UN(  172.16.0), 'DN\1']]}
      - {host: cas3, command: cassandra.nodetool_status, regex: [[UN(  172.16.0), 'DN\1']]}
      - {host: cas1, packet_filter: {text: "-A INPUT -p tcp --dport 7000 -j DROP", stops: drop, protocol: tcp, port: 7000}}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@cas1"
    says: [the firewall drops tcp/7000]
    screen_never_says: ["possible cause:"]

cassandra-has-its-own-schema:
  about: cas1 has another schema version than the other nodes, and logs an unknown table
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: cas1, command: cassandra.nodetool_details, regex: [['0\.12, ', "0.12]\n\t\t86afa796-d883-3932-aa73-6b017cef0d19: ["]]}
      - {host: cas2, command: cassandra.nodetool_details, regex: [['0\.12, ', "0.12]\n\t\t86afa796-d883-3932-aa73-6b017cef0d19: ["]]}
      - {host: cas3, command: cassandra.nodetool_details, regex: [['0\.12, ', "0.12]\n\t\t86afa796-d883-3932-aa73-6b017cef0d19: ["]]}
      - {host: cas1, set: cassandra.log, to: [[9, WARN, A.java (line 1), UnknownColumnFamilyException reading]]}
  truth:
    outcome: faults
    most_causes: 1
    first_cause: "*@cas1"
    says: [schema]
    screen_never_says: ["possible cause:"]
