---
# yamllint disable rule:line-length
# Faults of kinds that no check was written for, after public reports and troubleshooting articles. Most are about other software; the kind of
# fault is carried over to a generated fleet.
#   hosts, simulator   as in testbed/faults; the fault is on host A
#   says               a regular expression for the true cause, written down before the first run
#   first_try          the grade of that run, at 14 hosts: named, listed, host or missed (tests/support/fleets/grading.py). Never change it.
#   outcome            the verdict that the run must have
#   now                the grade that the tests hold, unless it is "named"

unit-hang:
  title: A network card hangs and resets
  source: https://github.com/Ysurac/openmptcprouter/issues/286
  says: 'Unit Hang|stopped sending'
  first_try: host
  outcome: faults
  hosts: {A: compute}
  simulator:
    - {host: A, set: missing_tools, to: []}
    - {host: A, set: machine.kernel_log, to: [[40, "e1000e 0000:00:19.0 eth1: Detected Hardware Unit Hang:"]]}
    - {host: A, set: lossy, to: true}

neighbour-table:
  title: The neighbour table overflows
  source: https://github.com/QubesOS/qubes-issues/issues/355
  says: 'neighbou?r table'
  first_try: named
  outcome: faults
  hosts: {A: compute}
  simulator:
    - {host: A, set: missing_tools, to: []}
    - {host: A, set: machine.kernel_log, to: [[40, "ipv4: Neighbour table overflow."]]}
    - {host: A, set: lossy, to: true}

soft-lockup:
  title: A CPU is stuck, and the watchdog kills the agent
  source: https://github.com/jnilo1/rtl8196e-gateway/issues/99
  says: 'lockup|stuck'
  first_try: listed
  outcome: faults
  hosts: {A: compute}
  simulator:
    - {host: A, set: missing_tools, to: []}
    - {host: A, set: machine.kernel_log, to: [[210, "watchdog: BUG: soft lockup - CPU#3 stuck for 22s! [java:2096]"]]}
    - {host: A, set: agent.restarts, to: [[2500, 137], [1900, 137], [1300, 137], [700, 137], [200, 137]]}
    - {host: A, set: agent.uptime_s, to: 199}
    - {host: A, set: agent.watchdog, to: true}

segfault:
  title: bgpd crashes
  source: https://github.com/open-ch/log-user-session/issues/15
  says: 'segfault|crashed'
  first_try: listed
  outcome: faults
  hosts: {A: gateway}
  simulator:
    - {host: A, set: missing_tools, to: []}
    - {host: A, set: machine.kernel_log, to: [[40, "bgpd[6629]: segfault at 0 ip 0000000000402669 sp 00007ffe203fb570 error 4 in bgpd[400000+5000]"]]}
    - {host: A, set: speakers.0.daemon, to: false}

transceiver:
  title: The driver rejects a transceiver
  source: https://github.com/harvester/docs/pull/407
  says: 'SFP|transceiver'
  first_try: host
  outcome: faults
  hosts: {A: compute}
  simulator:
    - {host: A, set: missing_tools, to: []}
    - {host: A, set: machine.kernel_log, to: [[600, "ixgbe 0000:04:00.1: failed to load because an unsupported SFP+ or QSFP module type was detected."]]}
    - {host: A, set: links.underlay.carrier, to: false}

offload:
  title: Tunnel offload corrupts the packets that one host sends
  source: https://github.com/projectcalico/calico/issues/7040
  says: 'udp.tnl|offload'
  first_try: host
  outcome: faults
  now: host
  hosts: {A: compute}
  simulator:
    - {host: A, set: missing_tools, to: []}
    - {host: A, set: links.underlay.driver, to: ixgbe}
    - {host: A, command: underlay.link_settings, regex: [['tx-udp_tnl-segmentation: .*', 'tx-udp_tnl-segmentation: on']]}
    - {host: A, drop_tunnels: all}

hypervisor:
  title: A hypervisor drops the tunnel packets of one host
  source: https://github.com/flannel-io/flannel/issues/2388
  says: 'tunnel packets'
  first_try: host  # the words fit, but the title blamed a kernel version
  outcome: faults
  hosts: {A: compute}
  simulator:
    - {host: A, drop_tunnels: all}

netem:
  title: A test left netem on the tunnel interface
  source: https://github.com/litmuschaos/litmus/issues/3530
  says: 'netem'
  first_try: host
  outcome: faults
  hosts: {A: compute}
  simulator:
    - {host: A, command: underlay.ip_link, regex: [['(eth1: .* qdisc )\S+', '\1netem']]}
    - {host: A, command: underlay.queues, append: "qdisc netem 8001: dev eth1 root refcnt 2 limit 1000 loss 10%\n Sent 90000 bytes 900 pkt (dropped 100, overlimits 0 requeues 0)\n"}
    - {host: A, set: lossy, to: true}

backlog:
  title: The kernel's input backlog overflows
  source: https://www.serverscout.ie/blog/tracing-phantom-packet-loss-three-day-network-investigation-softnet-stat-hidden-truth
  says: 'softirq|backlog'
  first_try: named
  outcome: faults
  hosts: {A: compute}
  simulator:
    - {host: A, set: machine.first_softirq, to: 0.8}
    - {host: A, set: lossy, to: true}

ring-buffer:
  title: A card's ring buffer overflows
  source: https://cr0x.net/en/linux-intermittent-packet-loss-debug
  says: 'missed'
  first_try: named
  outcome: faults
  hosts: {A: compute}
  simulator:
    - {host: A, set: links.underlay.more_missed, to: 150}
    - {host: A, set: lossy, to: true}

optics:
  title: Bad optics corrupt a few frames
  source: https://cr0x.net/en/linux-intermittent-packet-loss-debug
  says: 'errors'
  first_try: named
  outcome: faults
  hosts: {A: compute}
  simulator:
    - {host: A, set: links.underlay.rx.more_errors, to: 8}
    - {host: A, set: lossy, to: true}

listen-queue:
  title: The listen queue of ZooKeeper overflows
  source: https://www.besthub.dev/articles/why-your-linux-server-drops-packets-and-how-to-debug-it-step-by-step-8f615c19695c
  says: 'SYN flood|listen'
  first_try: missed
  outcome: faults
  hosts: {A: zookeeper}
  simulator:
    - {host: A, set: missing_tools, to: []}
    - {host: A, set: machine.kernel_log, to: [[40, "TCP: request_sock_TCP: Possible SYN flooding on port 2181. Dropping request.  Check SNMP counters."]]}
    - {host: A, set: filtered_ports, to: [2181]}

static-arp:
  title: A permanent ARP entry has a peer's old address
  source: https://github.com/cilium/cilium/issues/14962
  says: 'permanent|static'
  first_try: host
  outcome: faults
  hosts: {A: gateway, B: compute near A}
  simulator:
    - {host: A, command: underlay.ip_neigh, regex: [['^{$B.address} .*\n', '']]}
    - host: A
      command: underlay.ip_neigh
      append: |
        {$B.address} dev eth1 lladdr 52:54:99:00:00:01 PERMANENT
    - {host: A, set: dead_hops, to: [$B.address]}

static-arp-router:
  title: A permanent ARP entry has the router's old address
  source: https://github.com/cilium/cilium/issues/14322
  says: 'permanent|static'
  first_try: host
  outcome: faults
  hosts: {A: compute}
  simulator:
    - {host: A, command: underlay.ip_neigh, regex: [['^({$A.routes.0.via} dev eth1 lladdr) .*', '\1 52:54:99:00:00:01 PERMANENT']]}
    - {host: A, set: dead_hops, to: [$A.routes.0.via]}

docker-subnet:
  title: A Docker network overlaps the underlay
  source: https://github.com/moby/moby/issues/46615
  says: 'br-4fd4'
  first_try: named
  outcome: faults
  hosts: {A: compute}
  simulator:
    - {host: A, set: links.br-4fd482291b4b, to: {kind: bridge, mac: '02:42:00:00:00:01', addresses: [172.16.255.1/16]}}

vpn-routes:
  title: A VPN takes over all routes
  source: https://github.com/docker/for-linux/issues/217
  says: 'tun0'
  first_try: named
  outcome: faults
  hosts: {A: compute}
  simulator:
    - {host: A, set: links.tun0, to: {kind: tun, addresses: [10.8.0.6/24]}}
    - {host: A, append: routes, value: {destination: 128.0.0.0/1, via: 10.8.0.5, link: tun0}}

second-default:
  title: DHCP adds a better default route on another interface
  source: https://github.com/Salvoxia/docker-openvpn-tap/issues/5
  says: 'eth0'
  first_try: named
  outcome: faults
  hosts: {A: compute}
  simulator:
    - {host: A, set: routes.0.metric, to: 100}
    - {host: A, append: routes, value: {destination: default, via: 10.64.0.1, link: eth0}}

leader-epoch:
  title: A ZooKeeper server is ahead of its leader
  source: https://docs.google.com/document/d/e/2PACX-1vTmZ5BkCSb4B5SLU8XhMhVqyP5phPhI2DluicnwZgHsCEn6IHJZpx6Phd1DITPIJD3UgiQa-Rddx-6B/pub
  says: 'epoch'
  first_try: named
  outcome: faults
  hosts: {A: zookeeper}
  simulator:
    - {host: A, set: zookeeper.log, to: [[30, "ERROR", "QuorumPeer:Follower@71", "Leader epoch 23 is less than our epoch 24"]]}
    - {host: A, command: 'zookeeper.[sm][rn][vt]r', stdout: "This ZooKeeper instance is not currently serving requests\n"}

election-listener:
  title: The election listener gives up while DNS is down
  source: https://github.com/apache/zookeeper/pull/1033
  says: 'Unresolved'
  first_try: host
  outcome: faults
  hosts: {A: zookeeper, B: zookeeper, C: zookeeper}
  simulator:
    - {host: A, set: zookeeper.log, to: [[30, "ERROR", "QuorumCnxManager$Listener@958", "Exception while listening\njava.net.SocketException: Unresolved address"]]}
    - {host: A, set: filtered_ports, to: [3888]}
    - {host: B, command: zookeeper.peers, regex: [['3888 timeout', '3888 refused']]}
    - {host: C, command: zookeeper.peers, regex: [['3888 timeout', '3888 refused']]}

same-myid:
  title: Two ZooKeeper servers have one number
  source: https://github.com/31z4/zookeeper-docker/issues/115
  says: 'myid'
  first_try: named
  outcome: faults
  hosts: {A: zookeeper, B: zookeeper}
  simulator:
    - {host: A, set: zookeeper.my_id, to: $B.zookeeper.my_id}

slow-fsync:
  title: A slow disk queues up requests in ZooKeeper
  source: https://github.com/sitewhere/sitewhere/issues/966
  says: 'fsync'
  first_try: listed
  outcome: faults
  hosts: {A: zookeeper}
  simulator:
    - {host: A, set: zookeeper.log, to: [[30, "WARN", "SyncThread:2:FileTxnLog@338", "fsync-ing the write ahead log in SyncThread:2 took 3932ms which will adversely effect operation latency"]]}
    - {host: A, set: zookeeper.outstanding, to: 90}
    - {host: A, set: zookeeper.outstanding_again, to: 120}

len-error:
  title: ZooKeeper cuts off a client whose request is too long
  source: https://github.com/open-io/oio-docs/issues/111
  says: 'Len error'
  first_try: missed
  outcome: faults
  hosts: {A: zookeeper, B: compute}
  simulator:
    - {host: A, set: zookeeper.log, to: [[30, "WARN", "NIOServerCxn.Factory:NIOServerCnxn@362", "Exception causing close of session 0x15f due to java.io.IOException: Len error 1190245"]]}
    - {host: B, command: nsdb.sessions, regex: [['^.*:2181 .*\n', '']]}

snapshots:
  title: Snapshots fill ZooKeeper's disk
  source: https://github.com/bitnami/charts/issues/1097
  says: 'full'
  first_try: named
  outcome: faults
  hosts: {A: zookeeper}
  simulator:
    - {fault: S21, with: {Z: A}}

data-directory:
  title: ZooKeeper's data directory is gone after a reboot
  source: https://github.com/scionproto/scion/issues/386
  says: 'myid file'
  first_try: named
  outcome: faults
  hosts: {A: zookeeper}
  simulator:
    - {host: A, set: zookeeper.log, to: [[30, "ERROR", "main:QuorumPeerMain@85", "Invalid config, exiting abnormally\nCaused by: java.lang.IllegalArgumentException: /run/shm/zk/myid file is missing"]]}
    - {host: A, set: zookeeper.running, to: false}

open-files:
  title: An agent runs out of file descriptors
  source: https://github.com/mesosphere-backup/etcd-mesos/issues/99
  says: 'open files'
  first_try: named
  outcome: faults
  hosts: {A: compute}
  simulator:
    - {host: A, set: agent.log, to: [[30, "ERROR", "ClientCnxnSocketNIO", "Unable to open socket\njava.net.SocketException: Too many open files"]]}
    - {host: A, command: nsdb.sessions, regex: [['^.*:2181 .*\n', '']]}

jvm-option:
  title: A newer Java rejects an option of the agent
  source: https://github.com/Sunbird-Lern/userorg-service/issues/871
  says: 'Unrecognized VM option'
  first_try: host
  outcome: faults
  hosts: {A: compute}
  simulator:
    - host: A
      command: agent.watchdog_log
      append: |
        Unrecognized VM option 'UseParNewGC'
        Error: Could not create the Java Virtual Machine.
        Error: A fatal exception has occurred. Program will exit.
    - {host: A, set: agent.running, to: false}
    - {host: A, set: agent.watchdog, to: false}

java-update:
  title: Cassandra does not start after a Java update
  source: https://github.com/linode/docs/issues/1518
  says: 'AbstractMethodError'
  first_try: named
  outcome: faults
  hosts: {A: cassandra}
  simulator:
    - {host: A, set: cassandra.log, to: [[30, "ERROR", "CassandraDaemon.java (line 747)", "Exception encountered during startup\njava.lang.AbstractMethodError: org.apache.cassandra.utils.JMXServerUtils$Exporter.exportObject"]]}
    - {host: A, set: cassandra.running, to: false}

gc-pauses:
  title: Long GC pauses get a Cassandra node marked down
  source: https://www.netdata.cloud/guides/cassandra/cassandra-gc-death-spiral/
  says: '\bGC'
  first_try: listed
  outcome: faults
  now: host
  hosts: {A: cassandra, B: cassandra, C: cassandra}
  simulator:
    - {host: A, set: cassandra.log, to: [[30, "WARN", "GCInspector.java (line 282)", "G1 Old Generation GC in 24310ms.  G1 Old Gen: 8321499136 -> 8210350080"]]}
    - {host: B, command: cassandra.nodetool_status, regex: [['^UN(  {$A.address} )', 'DN\1']]}
    - {host: C, command: cassandra.nodetool_status, regex: [['^UN(  {$A.address} )', 'DN\1']]}

cassandra-swaps:
  title: A Cassandra node is swapped out and freezes
  source: http://docs.datastax.com/en/cassandra/1.2/cassandra/troubleshooting/trblshootNodeFreeze_r.html
  says: 'swap'
  first_try: listed
  outcome: faults
  hosts: {A: cassandra, B: cassandra, C: cassandra}
  simulator:
    - {host: A, set: machine.swapped_kb.cassandra, to: 3000000}
    - {host: B, command: cassandra.nodetool_status, regex: [['^UN(  {$A.address} )', 'DN\1']]}
    - {host: C, command: cassandra.nodetool_status, regex: [['^UN(  {$A.address} )', 'DN\1']]}

cassandra-cpu:
  title: Other programs leave a Cassandra node no CPU
  source: https://www.fixwikihub.com/articles/cassandra-gossip-protocol-node-marked-down-incorrectly
  says: 'CPU|processors'
  first_try: host
  outcome: faults
  hosts: {A: cassandra, B: cassandra, C: cassandra}
  simulator:
    - {host: A, set: machine.busy, to: 0.74}
    - {host: B, command: cassandra.nodetool_status, regex: [['^UN(  {$A.address} )', 'DN\1']]}
    - {host: C, command: cassandra.nodetool_status, regex: [['^UN(  {$A.address} )', 'DN\1']]}
