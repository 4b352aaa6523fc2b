---
# Harmless log messages that real servers and kernels wrote.

bcache-registers-twice:
  about: a working OpenStack compute host registers its cached disks again, and the kernel calls that an error
  guards_against: what does not concern the network, or is over, is told as a warning
  base: lab
  edits:
    - hosts: [compute2]
      command: underlay.kernel_log
      append: |
        [20790.820866] bcache: register_bcache() error : device already registered (emitting change event)
        [20791.049094] bcache: register_bcache() error : device already registered
        [20791.078232] bcache: register_bcache() error : device already registered
        [20791.614598] bcache: register_bcache() error : device already registered (emitting change event)
        [20945.065543] bcache: register_bcache() error : device already registered (emitting change event)
        [20945.289923] bcache: register_bcache() error : device already registered
        [20945.338232] bcache: register_bcache() error : device already registered
        [20945.386078] bcache: register_bcache() error : device already registered
        [20946.001082] bcache: register_bcache() error : device already registered (emitting change event)
  truth: {outcome: healthy, causes: [], warnings: []}

cassandra-first-start:
  about: Cassandra 2.1 logs as errors that its directories don't exist, and makes them
  guards_against: what does not concern the network, or is over, is told as a warning
  base: lab
  edits:
    - hosts: [cas2]
      command: cassandra.log
      append: |
        ERROR [main] 2026-11-25 09:15:43,285 CassandraDaemon.java:266 - Directory /home/user/apache-cassandra-2.1.21/bin/../data/data doesn't exist
        ERROR [main] 2026-11-25 09:15:43,290 CassandraDaemon.java:266 - Directory /home/user/apache-cassandra-2.1.21/bin/../data/commitlog doesn't exist
        ERROR [main] 2026-11-25 09:15:43,291 CassandraDaemon.java:266 - Directory /home/user/apache-cassandra-2.1.21/bin/../data/saved_caches doesn't exist
  truth: {outcome: healthy, causes: [], warnings: []}

cassandra-refuses-a-query:
  about: a client sends a working Cassandra (DSE) a query that it must refuse, three times in three minutes
  guards_against: a message that repeats is made a cause although nothing that was measured has failed
  base: lab
  edits:
    - {hosts: [cas2], command: cassandra.log, append: !file outputs/noise/cassandra-refuses-a-query-cassandra-log.txt}
  truth: {outcome: unexplained, causes: []}

checksum-message-without-loss:
  about: a driver reports checksums wrongly; the kernel checks them itself and delivers the packets. No counter of discards grows
  guards_against: a message that repeats is made a cause although nothing that was measured has failed
  base: lab
  edits:
    - {hosts: [compute2], command: underlay.kernel_log, append: !file outputs/noise/checksum-message-without-loss-kernel_log.txt}
  truth: {outcome: unexplained, causes: []}

loop-device-error:
  about: a working Kubernetes master has logged one error of a loop device
  guards_against: what does not concern the network, or is over, is told as a warning
  base: lab
  edits:
    - hosts: [compute2]
      command: underlay.kernel_log
      append: |
        [20956.811848] blk_update_request: I/O error, dev loop11, sector 0 op 0x1:(WRITE) flags 0x800 phys_seg 0 prio class 0
  truth: {outcome: healthy, causes: [], warnings: []}

zookeeper-clients-come-and-go:
  about: 'guard: clients of a real ZooKeeper 3.8.0 vanish, let their sessions expire, and speak HTTP to it (a Len error without a session)'
  guards_against: a phrase of the harmless list hides a fault
  base: lab
  edits:
    - {hosts: [zk1], command: zookeeper.log, append: !file outputs/noise/zookeeper-clients-come-and-go-zookeeper-log.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

zookeeper-ports-are-probed:
  about: a monitor opens each port of a real ZooKeeper 3.8.0 once a minute; the leader logs an error each time, and serves all along
  guards_against: a message that repeats is made a cause although nothing that was measured has failed
  base: lab
  edits:
    - {hosts: [zk3], command: zookeeper.log, append: !file outputs/noise/zookeeper-ports-are-probed-zookeeper-log.txt}
  truth: {outcome: unexplained, causes: [], unexplained: [zookeeper.log.errors@zk3], says: [GOODBYE]}

zookeeper-refuses-large-writes:
  about: a real ZooKeeper 3.8.0 closes the session of the API's host at each write, which is larger than jute.maxbuffer
  guards_against: a phrase of the harmless list hides a fault
  base: lab
  edits:
    - {hosts: [zk1], command: zookeeper.log, append: !file outputs/noise/zookeeper-refuses-large-writes-zookeeper-log.txt}
  truth: {outcome: faults, causes: [zookeeper.log.errors@zk1], says: [Len error, session 0x100001c8b5d003e]}
