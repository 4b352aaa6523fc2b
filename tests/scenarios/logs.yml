---
# Log messages that matter.

agent-in-utc-in-hawaii:
  about: the hosts are in HST (-1000), and the agent log of compute3 is in UTC+0; its errors go on now
  guards_against: a log is read in the wrong time zone
  base: lab
  edits:
    - hosts: [api1, cas1, cas2, compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, zk1, zk2, zk3]
      command: [agent.files, underlay.security, underlay.kernel_log]
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-24 23:16\2 -1000']]
    - {hosts: [api1], command: api.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-24 23:16\2 -1000']]}
    - {hosts: [cas1, cas2], command: cassandra.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-24 23:16\2 -1000']]}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: [agent.watchdog_log, agent.log, agent.metrics]
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-24 23:16\2 -1000']]
    - {hosts: [gw1, gw2], command: bgp.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-24 23:16\2 -1000']]}
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.log
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-24 23:16\2 -1000']]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1, zk1, zk2, zk3, cas1, cas2]
      command: underlay.clock
      replace: [[+0000 UTC, -1000 HST]]
    - {hosts: [zk1], command: zookeeper.log, stdout: !file outputs/logs/agent-in-utc-in-hawaii-zookeeper.log-11.txt}
    - {hosts: [zk2], command: zookeeper.log, stdout: !file outputs/logs/agent-in-utc-in-hawaii-zookeeper.log-12.txt}
    - {hosts: [zk3], command: zookeeper.log, stdout: !file outputs/logs/agent-in-utc-in-hawaii-zookeeper.log-13.txt}
    - {hosts: [cas1], command: cassandra.log, stdout: !file outputs/logs/agent-in-utc-in-hawaii-cassandra.log-14.txt}
    - {hosts: [cas2], command: cassandra.log, stdout: !file outputs/logs/agent-in-utc-in-hawaii-cassandra.log-15.txt}
    - {hosts: [compute3], command: agent.log, append: !file outputs/logs/agent-in-utc-in-hawaii-agent.log-16.txt}
    - hosts: [compute3]
      command: agent.files
      replace: [[1795597491 197 644 root /var/log/midolman/midolman.log, 1795598154 1707 644 root /var/log/midolman/midolman.log]]
  truth: {outcome: unexplained, causes: [], unexplained: [agent.log.errors@compute3], says: [dangling interior port], never_says: [last -]}

agent-in-utc-in-india:
  about: the hosts are in IST (+0530), and the agent log of compute2 is in UTC+0; its errors go on now
  guards_against: a log is read in the wrong time zone
  base: lab
  edits:
    - hosts: [api1, cas1, cas2, compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, zk1, zk2, zk3]
      command: [agent.files, underlay.security, underlay.kernel_log]
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 14:46\2 +0530']]
    - {hosts: [api1], command: api.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 14:46\2 +0530']]}
    - {hosts: [cas1, cas2], command: cassandra.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 14:46\2 +0530']]}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: [agent.watchdog_log, agent.log, agent.metrics]
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 14:46\2 +0530']]
    - {hosts: [gw1, gw2], command: bgp.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 14:46\2 +0530']]}
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.log
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 14:46\2 +0530']]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1, zk1, zk2, zk3, cas1, cas2]
      command: underlay.clock
      replace: [[+0000 UTC, +0530 IST]]
    - {hosts: [zk1], command: zookeeper.log, stdout: !file outputs/logs/agent-in-utc-in-india-zookeeper.log-11.txt}
    - {hosts: [zk2], command: zookeeper.log, stdout: !file outputs/logs/agent-in-utc-in-india-zookeeper.log-12.txt}
    - {hosts: [zk3], command: zookeeper.log, stdout: !file outputs/logs/agent-in-utc-in-india-zookeeper.log-13.txt}
    - {hosts: [cas1], command: cassandra.log, stdout: !file outputs/logs/agent-in-utc-in-india-cassandra.log-14.txt}
    - {hosts: [cas2], command: cassandra.log, stdout: !file outputs/logs/agent-in-utc-in-india-cassandra.log-15.txt}
    - {hosts: [compute2], command: agent.config, replace: [['%d{yyyy-MM-dd HH:mm:ss,SSS}', '%d{"yyyy-MM-dd HH:mm:ss,SSS", UTC}']]}
    - {hosts: [compute2], command: agent.log, append: !file outputs/logs/agent-in-utc-in-hawaii-agent.log-16.txt}
    - hosts: [compute2]
      command: agent.files
      replace: [[1795597491 198 644 root /var/log/midolman/midolman.log, 1795598154 1708 644 root /var/log/midolman/midolman.log]]
  truth: {outcome: unexplained, causes: [], unexplained: [agent.log.errors@compute2], says: [dangling interior port], never_says: [last -]}

agent-old-errors-in-local-time:
  about: the hosts are in EET (+0200), and the agent log of compute5 is in UTC+2; its errors ended 2 hours ago, before the last start
  guards_against: a log is read in the wrong time zone
  base: lab
  edits:
    - hosts: [api1, cas1, cas2, compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, zk1, zk2, zk3]
      command: [agent.files, underlay.security, underlay.kernel_log]
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 11:16\2 +0200']]
    - {hosts: [api1], command: api.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 11:16\2 +0200']]}
    - {hosts: [cas1, cas2], command: cassandra.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 11:16\2 +0200']]}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: [agent.watchdog_log, agent.log, agent.metrics]
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 11:16\2 +0200']]
    - {hosts: [gw1, gw2], command: bgp.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 11:16\2 +0200']]}
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.log
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 11:16\2 +0200']]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1, zk1, zk2, zk3, cas1, cas2]
      command: underlay.clock
      replace: [[+0000 UTC, +0200 EET]]
    - {hosts: [zk1], command: zookeeper.log, stdout: !file outputs/logs/agent-old-errors-in-local-time-zookeeper.log-11.txt}
    - {hosts: [zk2], command: zookeeper.log, stdout: !file outputs/logs/agent-old-errors-in-local-time-zookeeper.log-12.txt}
    - {hosts: [zk3], command: zookeeper.log, stdout: !file outputs/logs/agent-old-errors-in-local-time-zookeeper.log-13.txt}
    - {hosts: [cas1], command: cassandra.log, stdout: !file outputs/logs/agent-old-errors-in-local-time-cassandra.log-14.txt}
    - {hosts: [cas2], command: cassandra.log, stdout: !file outputs/logs/agent-old-errors-in-local-time-cassandra.log-15.txt}
    - {hosts: [compute5], command: agent.log, append: !file outputs/logs/agent-in-utc-in-hawaii-agent.log-16.txt}
    - hosts: [compute5]
      command: agent.files
      replace: [[1795597491 198 644 root /var/log/midolman/midolman.log, 1795597491 1708 644 root /var/log/midolman/midolman.log]]
  truth: {outcome: healthy, causes: [], warnings: []}

agent-old-errors-in-utc-in-new-york:
  about: 'the hosts are in EST (-0500), and the agent log of compute4 is in UTC+0; its errors ended 5 hours ago, before the last start. The last edit was added later: it is the line from which the zone is measured'
  guards_against: a log is read in the wrong time zone
  base: lab
  edits:
    - hosts: [api1, cas1, cas2, compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, zk1, zk2, zk3]
      command: [agent.files, underlay.security, underlay.kernel_log]
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 04:16\2 -0500']]
    - {hosts: [api1], command: api.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 04:16\2 -0500']]}
    - {hosts: [cas1, cas2], command: cassandra.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 04:16\2 -0500']]}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: [agent.watchdog_log, agent.log, agent.metrics]
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 04:16\2 -0500']]
    - {hosts: [gw1, gw2], command: bgp.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 04:16\2 -0500']]}
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.log
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 04:16\2 -0500']]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1, zk1, zk2, zk3, cas1, cas2]
      command: underlay.clock
      replace: [[+0000 UTC, -0500 EST]]
    - {hosts: [zk1], command: zookeeper.log, stdout: !file outputs/logs/agent-old-errors-in-utc-in-new-york-zookeeper.log-11.txt}
    - {hosts: [zk2], command: zookeeper.log, stdout: !file outputs/logs/agent-old-errors-in-utc-in-new-york-zookeeper.log-12.txt}
    - {hosts: [zk3], command: zookeeper.log, stdout: !file outputs/logs/agent-old-errors-in-utc-in-new-york-zookeeper.log-13.txt}
    - {hosts: [cas1], command: cassandra.log, stdout: !file outputs/logs/agent-old-errors-in-utc-in-new-york-cassandra.log-14.txt}
    - {hosts: [cas2], command: cassandra.log, stdout: !file outputs/logs/agent-old-errors-in-utc-in-new-york-cassandra.log-15.txt}
    - {hosts: [compute4], command: agent.config, replace: [['%d{yyyy-MM-dd HH:mm:ss,SSS}', '%d{"yyyy-MM-dd HH:mm:ss,SSS", UTC}']]}
    - {hosts: [compute4], command: agent.log, append: !file outputs/logs/agent-old-errors-in-utc-in-new-york-agent.log-17.txt}
    - hosts: [compute4]
      command: agent.files
      replace: [[1795597491 197 644 root /var/log/midolman/midolman.log, 1795597491 1707 644 root /var/log/midolman/midolman.log]]
    - hosts: [compute4]
      command: agent.log
      replace: [['### /var/log/midolman/midolman.log', "### modified 1795597491, last entry 09:04:51\n### /var/log/midolman/midolman.log"]]
  truth: {outcome: healthy, causes: [], warnings: []}

api-client-lacks-a-project:
  about: a client keeps logging in without naming a project
  guards_against: a healthy service keeps logging what its clients do
  base: lab
  edits:
    - {hosts: [api1], command: api.log, append: !file outputs/logs/api-client-lacks-a-project-api-log.txt, stderr: ''}
  truth: {outcome: healthy, causes: [], warnings: []}

api-in-indian-time-on-utc:
  about: the hosts are in UTC (+0000), and the api log of api1 is in UTC+5.5; its errors go on now
  guards_against: a log is read in the wrong time zone
  base: lab
  edits:
    - {hosts: [api1], command: api.log, append: !file outputs/logs/api-in-indian-time-on-utc-api.log-0.txt, stderr: ''}
    - hosts: [api1]
      command: agent.files
      append: |
        1795598154 44200 644 root /var/log/midonet-cluster/midonet-cluster.log
  truth: {outcome: faults, says: [Acquiring lock], never_says: [last -]}

api-in-utc-in-california:
  about: the hosts are in PST (-0800), and the api log of api1 is in UTC+0; its errors go on now
  guards_against: a log is read in the wrong time zone
  base: lab
  edits:
    - hosts: [api1, cas1, cas2, compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, zk1, zk2, zk3]
      command: [agent.files, underlay.security, underlay.kernel_log]
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 01:16\2 -0800']]
    - {hosts: [api1], command: api.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 01:16\2 -0800']]}
    - {hosts: [cas1, cas2], command: cassandra.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 01:16\2 -0800']]}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: [agent.watchdog_log, agent.log, agent.metrics]
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 01:16\2 -0800']]
    - {hosts: [gw1, gw2], command: bgp.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 01:16\2 -0800']]}
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.log
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 01:16\2 -0800']]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1, zk1, zk2, zk3, cas1, cas2]
      command: underlay.clock
      replace: [[+0000 UTC, -0800 PST]]
    - {hosts: [zk1], command: zookeeper.log, stdout: !file outputs/logs/api-in-utc-in-california-zookeeper.log-11.txt}
    - {hosts: [zk2], command: zookeeper.log, stdout: !file outputs/logs/api-in-utc-in-california-zookeeper.log-12.txt}
    - {hosts: [zk3], command: zookeeper.log, stdout: !file outputs/logs/api-in-utc-in-california-zookeeper.log-13.txt}
    - {hosts: [cas1], command: cassandra.log, stdout: !file outputs/logs/api-in-utc-in-california-cassandra.log-14.txt}
    - {hosts: [cas2], command: cassandra.log, stdout: !file outputs/logs/api-in-utc-in-california-cassandra.log-15.txt}
    - {hosts: [api1], command: api.log, append: !file outputs/logs/api-in-utc-in-california-api.log-16.txt, stderr: ''}
    - hosts: [api1]
      command: agent.files
      append: |
        1795598154 44200 644 root /var/log/midonet-cluster/midonet-cluster.log
  truth: {outcome: faults, says: [Acquiring lock], never_says: [last -]}

api-is-scanned:
  about: a scanner speaks TLS to the HTTP port
  guards_against: a healthy service keeps logging what its clients do
  base: lab
  edits:
    - {hosts: [api1], command: api.log, append: !file outputs/logs/api-is-scanned-api-log.txt, stderr: ''}
  truth: {outcome: unexplained, causes: [], says: [Illegal character]}

apparmor-noise-of-qemu:
  about: on Ubuntu 16.04 AppArmor refuses qemu a look at udev's data of a USB device; the VM's tap works, as the record shows
  guards_against: something that real healthy hosts have is taken for a fault
  base: lab
  edits:
    - hosts: [compute2]
      command: underlay.security
      regex: [[^N$, "Y\nlibvirt-3b0c7a52-6a41-4c0e-9f55-0d1e2f3a4b5c (enforce)\n/usr/sbin/libvirtd (enforce)"]]
    - hosts: [compute2]
      command: underlay.kernel_log
      append: |
        [20958.104211] audit: type=1400 audit(1795598101.412:88): apparmor="DENIED" operation="open" profile="libvirt-3b0c7a52-6a41-4c0e-9f55-0d1e2f3a4b5c" name="/run/udev/data/c189:1" pid=7712 comm="qemu-system-x86" requested_mask="r" denied_mask="r" fsuid=64055 ouid=0
        [20962.105124] audit: type=1400 audit(1795598101.412:88): apparmor="DENIED" operation="open" profile="libvirt-3b0c7a52-6a41-4c0e-9f55-0d1e2f3a4b5c" name="/run/udev/data/c189:1" pid=7712 comm="qemu-system-x86" requested_mask="r" denied_mask="r" fsuid=64055 ouid=0
  truth: {outcome: healthy, causes: []}

busy-and-healthy:
  about: packets for a VM that is shut off, missing user data, clients that hang up, large batches
  guards_against: healthy services repeat warnings, too
  base: lab
  edits:
    - {hosts: [compute1], command: agent.log, append: !file outputs/logs/busy-and-healthy-log.txt}
    - hosts: [zk1]
      command: zookeeper.log
      append: |
        2026-11-25 09:14:20,100 [myid:1] - WARN  [NIOServerCxn.Factory:0.0.0.0/0.0.0.0:2181:NIOServerCnxn@362] - Exception causing close of session 0x0 due to java.io.IOException: Connection reset by peer
        2026-11-25 09:14:40,100 [myid:1] - WARN  [NIOServerCxn.Factory:0.0.0.0/0.0.0.0:2181:NIOServerCnxn@362] - Exception causing close of session 0x0 due to java.io.IOException: Connection reset by peer
        2026-11-25 09:15:00,100 [myid:1] - WARN  [NIOServerCxn.Factory:0.0.0.0/0.0.0.0:2181:NIOServerCnxn@362] - Exception causing close of session 0x0 due to java.io.IOException: Connection reset by peer
        2026-11-25 09:15:20,100 [myid:1] - WARN  [NIOServerCxn.Factory:0.0.0.0/0.0.0.0:2181:NIOServerCnxn@362] - Exception causing close of session 0x0 due to java.io.IOException: Connection reset by peer
        2026-11-25 09:15:40,100 [myid:1] - WARN  [NIOServerCxn.Factory:0.0.0.0/0.0.0.0:2181:NIOServerCnxn@362] - Exception causing close of session 0x0 due to java.io.IOException: Connection reset by peer
        2026-11-25 09:15:58,100 [myid:1] - WARN  [NIOServerCxn.Factory:0.0.0.0/0.0.0.0:2181:NIOServerCnxn@362] - Exception causing close of session 0x0 due to java.io.IOException: Connection reset by peer
    - hosts: [cas1]
      command: cassandra.log
      append: |
        WARN  [SharedPool-Worker-1] 2026-11-25 09:14:20,100 BatchStatement.java:287 - Batch of prepared statements for [midonet.flows] is of size 6120, exceeding specified threshold of 5120 by 1000.
        WARN  [SharedPool-Worker-1] 2026-11-25 09:14:40,100 BatchStatement.java:287 - Batch of prepared statements for [midonet.flows] is of size 6120, exceeding specified threshold of 5120 by 1000.
        WARN  [SharedPool-Worker-1] 2026-11-25 09:15:00,100 BatchStatement.java:287 - Batch of prepared statements for [midonet.flows] is of size 6120, exceeding specified threshold of 5120 by 1000.
        WARN  [SharedPool-Worker-1] 2026-11-25 09:15:20,100 BatchStatement.java:287 - Batch of prepared statements for [midonet.flows] is of size 6120, exceeding specified threshold of 5120 by 1000.
        WARN  [SharedPool-Worker-1] 2026-11-25 09:15:40,100 BatchStatement.java:287 - Batch of prepared statements for [midonet.flows] is of size 6120, exceeding specified threshold of 5120 by 1000.
        WARN  [SharedPool-Worker-1] 2026-11-25 09:15:58,100 BatchStatement.java:287 - Batch of prepared statements for [midonet.flows] is of size 6120, exceeding specified threshold of 5120 by 1000.
  truth: {outcome: healthy, causes: [], warnings: []}

card-keeps-hanging:
  about: the transmit queue of a card hangs, and is reset again and again
  guards_against: what the kernel keeps logging is told, known or not
  base: lab
  edits:
    - hosts: [compute3]
      command: underlay.kernel_log
      append: |
        [20814.360000] ixgbe 0000:04:00.1 eth1: Detected Tx Unit Hang
        [20814.360200] ixgbe 0000:04:00.1 eth1: Reset adapter
        [20844.360000] ixgbe 0000:04:00.1 eth1: Detected Tx Unit Hang
        [20844.360200] ixgbe 0000:04:00.1 eth1: Reset adapter
        [20874.360000] ixgbe 0000:04:00.1 eth1: Detected Tx Unit Hang
        [20874.360200] ixgbe 0000:04:00.1 eth1: Reset adapter
        [20904.360000] ixgbe 0000:04:00.1 eth1: Detected Tx Unit Hang
        [20904.360200] ixgbe 0000:04:00.1 eth1: Reset adapter
        [20934.360000] ixgbe 0000:04:00.1 eth1: Detected Tx Unit Hang
        [20934.360200] ixgbe 0000:04:00.1 eth1: Reset adapter
        [20964.360000] ixgbe 0000:04:00.1 eth1: Detected Tx Unit Hang
        [20964.360200] ixgbe 0000:04:00.1 eth1: Reset adapter
  truth: {outcome: faults, causes: [underlay.kernel.messages@compute3], says: [Tx Unit Hang]}

card-spoils-checksums:
  about: the kernel finds the checksums of a card wrong
  guards_against: a service keeps logging what it fails to do, in words that are on no list
  base: lab
  edits:
    - hosts: [compute5]
      command: underlay.kernel_log
      append: |
        [20920.104211] eth1: hw csum failure
        [20930.104211] eth1: hw csum failure
        [20940.104211] eth1: hw csum failure
        [20950.104211] eth1: hw csum failure
        [20960.104211] eth1: hw csum failure
  truth: {outcome: unexplained, causes: [], unexplained: [overlay.datapath.messages@compute5], says: ['eth1: hw csum failure']}

cassandra-cannot-save-hints:
  about: a Cassandra node that runs cannot open any more files
  guards_against: a service keeps logging what it fails to do, in words that are on no list
  base: lab
  edits:
    - hosts: [cas1]
      command: cassandra.log
      append: |
        WARN  [ACCEPT-/172.16.1.16] 2026-11-25 09:14:20,100 MessagingService.java:1018 - Error reading the socket
        java.net.SocketException: Too many open files
        WARN  [ACCEPT-/172.16.1.16] 2026-11-25 09:14:40,100 MessagingService.java:1018 - Error reading the socket
        java.net.SocketException: Too many open files
        WARN  [ACCEPT-/172.16.1.16] 2026-11-25 09:15:00,100 MessagingService.java:1018 - Error reading the socket
        java.net.SocketException: Too many open files
        WARN  [ACCEPT-/172.16.1.16] 2026-11-25 09:15:20,100 MessagingService.java:1018 - Error reading the socket
        java.net.SocketException: Too many open files
        WARN  [ACCEPT-/172.16.1.16] 2026-11-25 09:15:40,100 MessagingService.java:1018 - Error reading the socket
        java.net.SocketException: Too many open files
        WARN  [ACCEPT-/172.16.1.16] 2026-11-25 09:15:58,100 MessagingService.java:1018 - Error reading the socket
        java.net.SocketException: Too many open files
  truth: {outcome: faults, causes: [cassandra.log.errors@cas1], says: [Too many open files, open file limit]}

cassandra-gives-advice:
  about: Cassandra remarks on large batches, tombstones and pauses
  guards_against: a healthy service keeps logging what its clients do
  base: lab
  edits:
    - {hosts: [cas1], command: cassandra.log, append: !file outputs/logs/cassandra-gives-advice-cassandra-log.txt}
  truth: {outcome: unexplained, causes: []}

cassandra-in-utc-in-darwin:
  about: the hosts are in ACST (+0930), and the cassandra log of cas2 is in UTC+0; its errors go on now
  guards_against: a log is read in the wrong time zone
  base: lab
  edits:
    - hosts: [api1, cas1, cas2, compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, zk1, zk2, zk3]
      command: [agent.files, underlay.security, underlay.kernel_log]
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 18:46\2 +0930']]
    - {hosts: [api1], command: api.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 18:46\2 +0930']]}
    - {hosts: [cas1, cas2], command: cassandra.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 18:46\2 +0930']]}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: [agent.watchdog_log, agent.log, agent.metrics]
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 18:46\2 +0930']]
    - {hosts: [gw1, gw2], command: bgp.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 18:46\2 +0930']]}
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.log
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 18:46\2 +0930']]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1, zk1, zk2, zk3, cas1, cas2]
      command: underlay.clock
      replace: [[+0000 UTC, +0930 ACST]]
    - {hosts: [zk1], command: zookeeper.log, stdout: !file outputs/logs/cassandra-in-utc-in-darwin-zookeeper.log-11.txt}
    - {hosts: [zk2], command: zookeeper.log, stdout: !file outputs/logs/cassandra-in-utc-in-darwin-zookeeper.log-12.txt}
    - {hosts: [zk3], command: zookeeper.log, stdout: !file outputs/logs/cassandra-in-utc-in-darwin-zookeeper.log-13.txt}
    - {hosts: [cas1], command: cassandra.log, stdout: !file outputs/logs/cassandra-in-utc-in-darwin-cassandra.log-14.txt}
    - {hosts: [cas2], command: cassandra.log, stdout: !file outputs/logs/cassandra-in-utc-in-darwin-cassandra.log-15.txt}
    - {hosts: [cas2], command: cassandra.log, append: !file outputs/logs/cassandra-in-utc-in-darwin-cassandra.log-16.txt}
    - hosts: [cas2]
      command: agent.files
      replace: [[1795597509 85370 644 root /var/log/cassandra/system.log, 1795598154 93270 644 root /var/log/cassandra/system.log]]
  truth: {outcome: unexplained, causes: [], unexplained: [cassandra.log.errors@cas2], says: [NullPointerException], never_says: [last -]}

cassandra-old-errors-in-newfoundland:
  about: the hosts are in NST (-0330), and the cassandra log of cas2 is in UTC+0; its errors ended 3.5 hours ago, before the last start
  guards_against: a log is read in the wrong time zone
  base: lab
  edits:
    - hosts: [api1, cas1, cas2, compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, zk1, zk2, zk3]
      command: [agent.files, underlay.security, underlay.kernel_log]
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 05:46\2 -0330']]
    - {hosts: [api1], command: api.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 05:46\2 -0330']]}
    - {hosts: [cas1, cas2], command: cassandra.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 05:46\2 -0330']]}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: [agent.watchdog_log, agent.log, agent.metrics]
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 05:46\2 -0330']]
    - {hosts: [gw1, gw2], command: bgp.log, regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 05:46\2 -0330']]}
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.log
      regex: [['^(\d{10}) 2026-11-25 09:16(:\d\d) \+0000$', '\1 2026-11-25 05:46\2 -0330']]
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1, zk1, zk2, zk3, cas1, cas2]
      command: underlay.clock
      replace: [[+0000 UTC, -0330 NST]]
    - {hosts: [zk1], command: zookeeper.log, stdout: !file outputs/logs/cassandra-old-errors-in-newfoundland-zookeeper.log-11.txt}
    - {hosts: [zk2], command: zookeeper.log, stdout: !file outputs/logs/cassandra-old-errors-in-newfoundland-zookeeper.log-12.txt}
    - {hosts: [zk3], command: zookeeper.log, stdout: !file outputs/logs/cassandra-old-errors-in-newfoundland-zookeeper.log-13.txt}
    - {hosts: [cas1], command: cassandra.log, stdout: !file outputs/logs/cassandra-old-errors-in-newfoundland-cassandra.log-14.txt}
    - {hosts: [cas2], command: cassandra.log, stdout: !file outputs/logs/cassandra-old-errors-in-newfoundland-cassandra.log-15.txt}
    - hosts: [cas2]
      command: cassandra.log
      replace:
        - - "/var/log/cassandra/system.log\n"
          - |
            /var/log/cassandra/system.log
            ERROR [SharedPool-Worker-1] 2026-11-25T05:42:09,396 JVMStabilityInspector.java:75 - Exception in thread Thread[#43,SharedPool-Worker-1,5,SharedPool]
            java.lang.RuntimeException: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            	at org.apache.cassandra.service.StorageProxy$DroppableRunnable.run(StorageProxy.java:3159)
            	at org.apache.cassandra.concurrent.ExecutionFailure$2.run(ExecutionFailure.java:168)
            	at org.apache.cassandra.concurrent.SEPExecutor.maybeExecuteImmediately(SEPExecutor.java:218)
            	at org.apache.cassandra.concurrent.Stage.maybeExecuteImmediately(Stage.java:130)
            Caused by: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            ERROR [SharedPool-Worker-1] 2026-11-25T05:42:34,396 JVMStabilityInspector.java:75 - Exception in thread Thread[#43,SharedPool-Worker-1,5,SharedPool]
            java.lang.RuntimeException: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            	at org.apache.cassandra.service.StorageProxy$DroppableRunnable.run(StorageProxy.java:3159)
            	at org.apache.cassandra.concurrent.ExecutionFailure$2.run(ExecutionFailure.java:168)
            	at org.apache.cassandra.concurrent.SEPExecutor.maybeExecuteImmediately(SEPExecutor.java:218)
            	at org.apache.cassandra.concurrent.Stage.maybeExecuteImmediately(Stage.java:130)
            Caused by: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            ERROR [SharedPool-Worker-1] 2026-11-25T05:42:59,396 JVMStabilityInspector.java:75 - Exception in thread Thread[#43,SharedPool-Worker-1,5,SharedPool]
            java.lang.RuntimeException: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            	at org.apache.cassandra.service.StorageProxy$DroppableRunnable.run(StorageProxy.java:3159)
            	at org.apache.cassandra.concurrent.ExecutionFailure$2.run(ExecutionFailure.java:168)
            	at org.apache.cassandra.concurrent.SEPExecutor.maybeExecuteImmediately(SEPExecutor.java:218)
            	at org.apache.cassandra.concurrent.Stage.maybeExecuteImmediately(Stage.java:130)
            Caused by: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            ERROR [SharedPool-Worker-1] 2026-11-25T05:43:24,396 JVMStabilityInspector.java:75 - Exception in thread Thread[#43,SharedPool-Worker-1,5,SharedPool]
            java.lang.RuntimeException: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            	at org.apache.cassandra.service.StorageProxy$DroppableRunnable.run(StorageProxy.java:3159)
            	at org.apache.cassandra.concurrent.ExecutionFailure$2.run(ExecutionFailure.java:168)
            	at org.apache.cassandra.concurrent.SEPExecutor.maybeExecuteImmediately(SEPExecutor.java:218)
            	at org.apache.cassandra.concurrent.Stage.maybeExecuteImmediately(Stage.java:130)
            Caused by: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            ERROR [SharedPool-Worker-1] 2026-11-25T05:43:49,396 JVMStabilityInspector.java:75 - Exception in thread Thread[#43,SharedPool-Worker-1,5,SharedPool]
            java.lang.RuntimeException: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            	at org.apache.cassandra.service.StorageProxy$DroppableRunnable.run(StorageProxy.java:3159)
            	at org.apache.cassandra.concurrent.ExecutionFailure$2.run(ExecutionFailure.java:168)
            	at org.apache.cassandra.concurrent.SEPExecutor.maybeExecuteImmediately(SEPExecutor.java:218)
            	at org.apache.cassandra.concurrent.Stage.maybeExecuteImmediately(Stage.java:130)
            Caused by: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            ERROR [SharedPool-Worker-1] 2026-11-25T05:44:14,396 JVMStabilityInspector.java:75 - Exception in thread Thread[#43,SharedPool-Worker-1,5,SharedPool]
            java.lang.RuntimeException: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            	at org.apache.cassandra.service.StorageProxy$DroppableRunnable.run(StorageProxy.java:3159)
            	at org.apache.cassandra.concurrent.ExecutionFailure$2.run(ExecutionFailure.java:168)
            	at org.apache.cassandra.concurrent.SEPExecutor.maybeExecuteImmediately(SEPExecutor.java:218)
            	at org.apache.cassandra.concurrent.Stage.maybeExecuteImmediately(Stage.java:130)
            Caused by: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            ERROR [SharedPool-Worker-1] 2026-11-25T05:44:39,396 JVMStabilityInspector.java:75 - Exception in thread Thread[#43,SharedPool-Worker-1,5,SharedPool]
            java.lang.RuntimeException: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            	at org.apache.cassandra.service.StorageProxy$DroppableRunnable.run(StorageProxy.java:3159)
            	at org.apache.cassandra.concurrent.ExecutionFailure$2.run(ExecutionFailure.java:168)
            	at org.apache.cassandra.concurrent.SEPExecutor.maybeExecuteImmediately(SEPExecutor.java:218)
            	at org.apache.cassandra.concurrent.Stage.maybeExecuteImmediately(Stage.java:130)
            Caused by: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            ERROR [SharedPool-Worker-1] 2026-11-25T05:45:04,396 JVMStabilityInspector.java:75 - Exception in thread Thread[#43,SharedPool-Worker-1,5,SharedPool]
            java.lang.RuntimeException: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            	at org.apache.cassandra.service.StorageProxy$DroppableRunnable.run(StorageProxy.java:3159)
            	at org.apache.cassandra.concurrent.ExecutionFailure$2.run(ExecutionFailure.java:168)
            	at org.apache.cassandra.concurrent.SEPExecutor.maybeExecuteImmediately(SEPExecutor.java:218)
            	at org.apache.cassandra.concurrent.Stage.maybeExecuteImmediately(Stage.java:130)
            Caused by: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            ERROR [SharedPool-Worker-1] 2026-11-25T05:45:29,396 JVMStabilityInspector.java:75 - Exception in thread Thread[#43,SharedPool-Worker-1,5,SharedPool]
            java.lang.RuntimeException: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            	at org.apache.cassandra.service.StorageProxy$DroppableRunnable.run(StorageProxy.java:3159)
            	at org.apache.cassandra.concurrent.ExecutionFailure$2.run(ExecutionFailure.java:168)
            	at org.apache.cassandra.concurrent.SEPExecutor.maybeExecuteImmediately(SEPExecutor.java:218)
            	at org.apache.cassandra.concurrent.Stage.maybeExecuteImmediately(Stage.java:130)
            Caused by: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            ERROR [SharedPool-Worker-1] 2026-11-25T05:45:54,396 JVMStabilityInspector.java:75 - Exception in thread Thread[#43,SharedPool-Worker-1,5,SharedPool]
            java.lang.RuntimeException: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
            	at org.apache.cassandra.service.StorageProxy$DroppableRunnable.run(StorageProxy.java:3159)
            	at org.apache.cassandra.concurrent.ExecutionFailure$2.run(ExecutionFailure.java:168)
            	at org.apache.cassandra.concurrent.SEPExecutor.maybeExecuteImmediately(SEPExecutor.java:218)
            	at org.apache.cassandra.concurrent.Stage.maybeExecuteImmediately(Stage.java:130)
            Caused by: java.lang.NullPointerException: Cannot invoke "org.apache.cassandra.io.util.FileDataInput.getPath()" because "file" is null
  truth: {outcome: healthy, causes: [], warnings: []}

cassandra-port-is-probed:
  about: a health check resets its connections to the Thrift port
  guards_against: a healthy service keeps logging what its clients do
  base: lab
  edits:
    - {hosts: [cas1], command: cassandra.log, append: !file outputs/logs/cassandra-port-is-probed-cassandra-log.txt}
  truth: {outcome: healthy, causes: []}

cassandra-warns-with-an-exception:
  about: reads fail on a corrupt table, which Cassandra logs as a mere warning
  guards_against: a warning with an exception is no advice
  base: lab
  edits:
    - {hosts: [cas2], command: cassandra.log, append: !file outputs/logs/cassandra-warns-with-an-exception-cassandra-log.txt}
  truth: {outcome: faults, causes: [cassandra.log.errors@cas2], says: [corruption detected]}

dangling-port-on-two-hosts:
  about: two agents send packets to an interior port that has lost its peer
  guards_against: a service keeps logging what it fails to do, in words that are on no list
  base: lab
  edits:
    - hosts: [compute1, compute4]
      command: agent.log
      append: |
        2026.11.25 09:14:20.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Packet sent to dangling interior port 6c1d2e3f-4a5b-4c6d-8e7f-0a1b2c3d4e5f
        2026.11.25 09:14:40.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Packet sent to dangling interior port 6c1d2e3f-4a5b-4c6d-8e7f-0a1b2c3d4e5f
        2026.11.25 09:15:00.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Packet sent to dangling interior port 6c1d2e3f-4a5b-4c6d-8e7f-0a1b2c3d4e5f
        2026.11.25 09:15:20.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Packet sent to dangling interior port 6c1d2e3f-4a5b-4c6d-8e7f-0a1b2c3d4e5f
        2026.11.25 09:15:40.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Packet sent to dangling interior port 6c1d2e3f-4a5b-4c6d-8e7f-0a1b2c3d4e5f
        2026.11.25 09:15:58.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Packet sent to dangling interior port 6c1d2e3f-4a5b-4c6d-8e7f-0a1b2c3d4e5f
  truth:
    outcome: unexplained
    causes: []
    unexplained: [agent.log.errors@compute1, agent.log.errors@compute4]
    says: ['compute1, compute4', dangling interior port, 6 times]

haproxy-is-not-deployed:
  about: the agent cannot start the health monitor of a load balancer; the reason is the innermost exception
  guards_against: a service keeps logging what it fails to do, in words that are on no list
  base: lab
  edits:
    - {hosts: [compute3], command: agent.log, append: !file outputs/logs/haproxy-is-not-deployed-log.txt}
  truth: {outcome: faults, causes: [agent.log.errors@compute3], says: [Error deploying HaProxy, 'IOException: error=2, No such file']}

kernel-chatters:
  about: martians, rules that log, guests that read MSRs, containers that come and go
  guards_against: the words that mark a message as harmless survive the redaction
  base: lab
  edits:
    - {hosts: [compute1], command: underlay.kernel_log, append: !file outputs/logs/kernel-chatters-underlay-kernel_log.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

message-beside-another-fault:
  about: an unknown message of a healthy host is unexplained; exhausted NAT ports are a fault of their own
  guards_against: a service keeps logging what it fails to do, in words that are on no list
  base: lab
  edits:
    - hosts: [compute1]
      command: agent.log
      append: |
        2026.11.25 09:14:20.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Failed to get MAC to emit local packet
        2026.11.25 09:14:40.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Failed to get MAC to emit local packet
        2026.11.25 09:15:00.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Failed to get MAC to emit local packet
        2026.11.25 09:15:20.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Failed to get MAC to emit local packet
        2026.11.25 09:15:40.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Failed to get MAC to emit local packet
        2026.11.25 09:15:58.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Failed to get MAC to emit local packet
    - hosts: [gw1]
      command: agent.log
      append: |
        2026.11.25 09:14:20.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Exception while processing packet
        org.midonet.midolman.state.NatLeaser$NoNatBindingException$: null
        2026.11.25 09:14:40.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Exception while processing packet
        org.midonet.midolman.state.NatLeaser$NoNatBindingException$: null
        2026.11.25 09:15:00.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Exception while processing packet
        org.midonet.midolman.state.NatLeaser$NoNatBindingException$: null
        2026.11.25 09:15:20.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Exception while processing packet
        org.midonet.midolman.state.NatLeaser$NoNatBindingException$: null
        2026.11.25 09:15:40.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Exception while processing packet
        org.midonet.midolman.state.NatLeaser$NoNatBindingException$: null
        2026.11.25 09:15:58.100 WARN  [packet-worker-0] packet-processor - [cookie:7] Exception while processing packet
        org.midonet.midolman.state.NatLeaser$NoNatBindingException$: null
    - hosts: [compute2]
      command: underlay.ip_link
      regex: [['^(\d+: tap5acf856b-22\S*) <BROADCAST,MULTICAST,UP,LOWER_UP>(.*)state \w+', '\1 <BROADCAST,MULTICAST>\2state DOWN']]
  truth:
    outcome: faults
    causes: ['*@compute2', agent.log.errors@gw1]
    warnings: []
    unexplained: [agent.log.errors@compute1]
    says: [Failed to get MAC]

minion-failed-in-an-earlier-process:
  about: a minion failed to start, and its process has been replaced since
  guards_against: a threat or an oddity is graded as harm
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.log
      regex:
        - - '^(### .*minions.log\n)'
          - |
            \g<1>2027.01.01 03:58:26.362 ERROR [main] services -  Minion failed to start
            java.net.BindException: Address already in use
  truth: {outcome: healthy}

minion-failed-in-this-process:
  about: a minion failed to start in the process that still runs
  guards_against: a part of a process that has given up is tolerated
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.log
      regex:
        - - '^(### .*minions.log\n)'
          - |
            \g<1>2027.01.01 03:59:26.362 ERROR [main] services -  Minion failed to start
            java.net.BindException: Address already in use
  truth: {outcome: incomplete, causes: []}

minions-exited-earlier:
  about: the second process failed three times, but the agent went on and ended later
  guards_against: why a service does not start stands in a log that is not read
  base: lab
  edits:
    - {hosts: [compute2], command: agent.processes, stdout: '', exit_code: 1}
    - {hosts: [compute2], command: nsdb.sessions, stdout: ''}
    - hosts: [compute2]
      command: agent.log
      append: |
        2026.11.25 09:05:11.204 WARN  [process-exit] Midolman - Process ``/usr/share/midolman/minions-start`` exited with error code 255
        2026.11.25 09:05:17.930 WARN  [process-exit] Midolman - Process ``/usr/share/midolman/minions-start`` exited with error code 255
        2026.11.25 09:05:24.611 WARN  [process-exit] Midolman - Process ``/usr/share/midolman/minions-start`` exited with error code 255
        2026.11.25 09:15:24.640 ERROR [main] Midolman - Unhandled exception in main method
    - hosts: [api1]
      command: topology.nsdb
      nodes: [{kind: HostAlive, id: 065b9148, remove: true}, {kind: PortActive, id: 5acf856b, remove: true}]
  truth: {outcome: faults, causes: [agent.*@compute2], says: [Unhandled exception], never_says: [kept exiting]}

minions-log-has-the-reason:
  about: the agent gave up on its second process; its own last error is only about shutting down
  guards_against: why a service does not start stands in a log that is not read
  base: lab
  edits:
    - {hosts: [compute2], command: agent.processes, stdout: '', exit_code: 1}
    - {hosts: [compute2], command: nsdb.sessions, stdout: ''}
    - {hosts: [compute2], command: agent.log, append: !file outputs/logs/minions-log-has-the-reason-log.txt}
    - hosts: [api1]
      command: topology.nsdb
      nodes: [{kind: HostAlive, id: 065b9148, remove: true}, {kind: PortActive, id: 5acf856b, remove: true}]
  truth:
    outcome: faults
    most_causes: 1
    says: [kept exiting, Too many open files; Failure in Agent services startup, open file limit, minions.log]

minions-never-started:
  about: the agent's second process failed to start, and is not running
  guards_against: a part of a process that has given up is tolerated
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.log
      regex:
        - - '^(### .*minions.log\n)'
          - |
            \g<1>2027.01.01 03:58:26.362 ERROR [main] services -  Failure in Agent services startup
            java.net.BindException: Address already in use
    - {hosts: [compute1], command: agent.processes, remove_lines: '^ +2713 '}
  truth: {outcome: incomplete, causes: []}

minions-stopped-with-the-agent:
  about: the agent was restarted twice and then stopped, which ends its second process each time
  guards_against: why a service does not start stands in a log that is not read
  base: lab
  edits:
    - {hosts: [compute2], command: agent.processes, stdout: '', exit_code: 1}
    - {hosts: [compute2], command: nsdb.sessions, stdout: ''}
    - hosts: [compute2]
      command: agent.log
      append: |
        2026.11.25 09:15:11.204 WARN  [process-exit] Midolman - Process ``/usr/share/midolman/minions-start`` exited with error code 143
        2026.11.25 09:15:17.930 WARN  [process-exit] Midolman - Process ``/usr/share/midolman/minions-start`` exited with error code 143
        2026.11.25 09:15:24.611 WARN  [process-exit] Midolman - Process ``/usr/share/midolman/minions-start`` exited with error code 143
    - hosts: [api1]
      command: topology.nsdb
      nodes: [{kind: HostAlive, id: 065b9148, remove: true}, {kind: PortActive, id: 5acf856b, remove: true}]
  truth: {outcome: faults, causes: [agent.*@compute2], never_says: [kept exiting]}

output-of-an-old-start:
  about: the agent printed a complaint at its start, and worked for ten minutes after it
  guards_against: an old line is taken for the reason
  base: lab
  edits:
    - {hosts: [compute2], command: agent.processes, stdout: '', exit_code: 1}
    - {hosts: [compute2], command: nsdb.sessions, stdout: ''}
    - hosts: [compute2]
      command: agent.watchdog_log
      append: |
        [wdog] 2026-11-25 09:05:01 Spawned child process with pid:4121
        cp: cannot stat '/etc/midolman/old.conf': No such file or directory
        [wdog] 2026-11-25 09:15:41 Child died with status 2
    - hosts: [api1]
      command: topology.nsdb
      nodes: [{kind: HostAlive, id: 065b9148, remove: true}, {kind: PortActive, id: 5acf856b, remove: true}]
  truth: {outcome: faults, causes: [agent.process.*@compute2], never_says: [cannot stat]}

start-script-gives-up:
  about: the start script ends before Java runs, with a message that is on no list
  guards_against: why a service does not start is in its standard error
  base: lab
  edits:
    - {hosts: [compute2], command: agent.processes, stdout: '', exit_code: 1}
    - {hosts: [compute2], command: nsdb.sessions, stdout: ''}
    - hosts: [compute2]
      command: agent.watchdog_log
      append: |
        + MAX_HEAP_SIZE=2048M
        SLF4J: Class path contains multiple SLF4J bindings.
        /usr/share/midolman/midolman-start: 31: /etc/midolman/midolman-env.sh: Syntax error: Unterminated quoted string
    - hosts: [api1]
      command: topology.nsdb
      nodes: [{kind: HostAlive, id: 065b9148, remove: true}, {kind: PortActive, id: 5acf856b, remove: true}]
  truth: {outcome: faults, causes: [agent.process.*@compute2], says: [Syntax error], never_says: [MAX_HEAP_SIZE, SLF4J]}

tap-cannot-be-freed:
  about: a leaked reference blocks the removal of a tap
  guards_against: what the kernel keeps logging is told, known or not
  base: lab
  edits:
    - hosts: [compute3]
      command: underlay.kernel_log
      append: |
        [20914.360000] unregister_netdevice: waiting for tap5e1f0a2b-77 to become free. Usage count = 1
        [20924.360000] unregister_netdevice: waiting for tap5e1f0a2b-77 to become free. Usage count = 1
        [20934.360000] unregister_netdevice: waiting for tap5e1f0a2b-77 to become free. Usage count = 1
        [20944.360000] unregister_netdevice: waiting for tap5e1f0a2b-77 to become free. Usage count = 1
        [20954.360000] unregister_netdevice: waiting for tap5e1f0a2b-77 to become free. Usage count = 1
        [20964.360000] unregister_netdevice: waiting for tap5e1f0a2b-77 to become free. Usage count = 1
  truth: {outcome: unexplained, warnings: [], unexplained: [underlay.kernel.log@compute3], says: [unregister_netdevice]}

uplink-floods-foreign-frames:
  about: the uplink's switch floods frames for other routers
  guards_against: a healthy service keeps logging what its clients do
  base: lab
  edits:
    - hosts: [gw1]
      command: agent.log
      append: |
        2026.11.25 09:15:10.137 WARN  [packet-worker-1] packet-processor - [cookie:5135] Destination MAC 00:1c:73:aa:10:0f is neither broadcast nor ingress port MAC (ac:ca:ba:00:07:00): dropping
        2026.11.25 09:15:20.120 WARN  [packet-worker-1] packet-processor - [cookie:43702] Destination MAC 00:1c:73:aa:10:0f is neither broadcast nor ingress port MAC (ac:ca:ba:00:07:00): dropping
        2026.11.25 09:15:30.807 WARN  [packet-worker-1] packet-processor - [cookie:59544] Destination MAC 00:1c:73:aa:10:0f is neither broadcast nor ingress port MAC (ac:ca:ba:00:07:00): dropping
        2026.11.25 09:15:40.399 WARN  [packet-worker-1] packet-processor - [cookie:1138] Destination MAC 00:1c:73:aa:10:0f is neither broadcast nor ingress port MAC (ac:ca:ba:00:07:00): dropping
        2026.11.25 09:15:50.456 WARN  [packet-worker-1] packet-processor - [cookie:39741] Destination MAC 00:1c:73:aa:10:0f is neither broadcast nor ingress port MAC (ac:ca:ba:00:07:00): dropping
        2026.11.25 09:16:00.104 WARN  [packet-worker-1] packet-processor - [cookie:2667] Destination MAC 00:1c:73:aa:10:0f is neither broadcast nor ingress port MAC (ac:ca:ba:00:07:00): dropping
  truth: {outcome: healthy, causes: [], warnings: []}

zookeeper-cannot-purge:
  about: a ZooKeeper server that serves cannot write its snapshots
  guards_against: a service keeps logging what it fails to do, in words that are on no list
  base: lab
  edits:
    - hosts: [zk1]
      command: zookeeper.log
      append: |
        2026-11-25 09:14:20,100 [myid:1] - WARN  [SyncThread:1:SyncRequestProcessor@148] - Too busy to snap, skipping
        2026-11-25 09:14:40,100 [myid:1] - WARN  [SyncThread:1:SyncRequestProcessor@148] - Too busy to snap, skipping
        2026-11-25 09:15:00,100 [myid:1] - WARN  [SyncThread:1:SyncRequestProcessor@148] - Too busy to snap, skipping
        2026-11-25 09:15:20,100 [myid:1] - WARN  [SyncThread:1:SyncRequestProcessor@148] - Too busy to snap, skipping
        2026-11-25 09:15:40,100 [myid:1] - WARN  [SyncThread:1:SyncRequestProcessor@148] - Too busy to snap, skipping
        2026-11-25 09:15:58,100 [myid:1] - WARN  [SyncThread:1:SyncRequestProcessor@148] - Too busy to snap, skipping
  truth: {outcome: unexplained, causes: [], unexplained: [zookeeper.log.errors@zk1], says: [Too busy to snap]}

zookeeper-follower-rejoins:
  about: a follower was restarted three times, and says the same each time it joins
  guards_against: a healthy service logs a routine event as a warning
  base: lab
  edits:
    - hosts: [zk1]
      command: zookeeper.log
      stdout: |
        1798281146 2026-12-26 10:32:26 +0000
        ### /var/log/zookeeper/zookeeper.log
        2026-12-26 10:31:04,348 - WARN  [QuorumPeer[myid=1](plain=[0:0:0:0:0:0:0:0]:2181)(secure=disabled):Follower@169] - Got zxid 0x500000001 expected 0x1
        2026-12-26 10:31:46,117 - WARN  [QuorumPeer[myid=1](plain=[0:0:0:0:0:0:0:0]:2181)(secure=disabled):Learner@637] - Got zxid 0x500000033 expected 0x1
        2026-12-26 10:31:46,161 - WARN  [QuorumPeer[myid=1](plain=[0:0:0:0:0:0:0:0]:2181)(secure=disabled):Follower@169] - Got zxid 0x500000036 expected 0x1
        2026-12-26 10:32:15,285 - WARN  [QuorumPeer[myid=1](plain=[0:0:0:0:0:0:0:0]:2181)(secure=disabled):Learner@637] - Got zxid 0x500000060 expected 0x1
        2026-12-26 10:32:15,449 - WARN  [QuorumPeer[myid=1](plain=[0:0:0:0:0:0:0:0]:2181)(secure=disabled):Follower@169] - Got zxid 0x500000062 expected 0x1
  truth: {outcome: healthy, causes: [], warnings: []}

zookeeper-in-new-york-time-on-utc:
  about: 'the hosts are in UTC (+0000), and the zookeeper log of zk1 is in UTC-5; its errors go on now. The last edit was added later: it is the line from which the zone is measured'
  guards_against: a log is read in the wrong time zone
  base: lab
  edits:
    - {hosts: [zk1], command: zookeeper.log, stdout: !file outputs/logs/zookeeper-in-new-york-time-on-utc-zookeeper.log-0.txt}
    - hosts: [zk1]
      command: zookeeper.log
      replace:
        - - '### /var/log/zookeeper/zookeeper.out'
          - "2026-11-25 04:12:09,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping\n2026-11-25 04:12:34,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping\n2026-11-25 04:12:59,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping\n2026-11-25 04:13:24,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping\n2026-11-25 04:13:49,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping\n2026-11-25 04:14:14,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping\n2026-11-25 04:14:39,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping\n2026-11-25 04:15:04,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping\n2026-11-25 04:15:29,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping\n2026-11-25 04:15:54,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping\n### /var/log/zookeeper/zookeeper.out"
    - hosts: [zk1]
      command: zookeeper.log
      replace:
        - ['### /var/log/zookeeper/zookeeper.log', "### modified 1795598164, last entry 04:16:04\n### /var/log/zookeeper/zookeeper.log"]
  truth: {outcome: unexplained, causes: [], unexplained: [zookeeper.log.errors@zk1], says: [Too busy to snap], never_says: [last -]}

zookeeper-is-scanned:
  about: a scanner sends HTTP requests to the client port
  guards_against: a healthy service keeps logging what its clients do
  base: lab
  edits:
    - {hosts: [zk1], command: zookeeper.log, stdout: !file outputs/logs/zookeeper-is-scanned-zookeeper-log.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

zookeeper-monitor-hangs-up:
  about: a monitor closes its connection before it has read the answer
  guards_against: a healthy service keeps logging what its clients do
  base: lab
  edits:
    - {hosts: [zk1], command: zookeeper.log, stdout: !file outputs/logs/zookeeper-monitor-hangs-up-zookeeper-log.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

zookeeper-old-errors-in-berlin-time-on-utc:
  about: 'the hosts are in UTC (+0000), and the zookeeper log of zk1 is in UTC+1; its errors ended 1 hours ago, before the last start. The last edit was added later: it is the line from which the zone is measured'
  guards_against: a log is read in the wrong time zone
  base: lab
  edits:
    - {hosts: [zk1], command: zookeeper.log, stdout: !file outputs/logs/zookeeper-old-errors-in-berlin-time-on-utc-zookeeper.log-0.txt}
    - {hosts: [zk1], command: agent.processes, replace: [[' -cp ', ' -Duser.timezone=Europe/Berlin -cp ']]}
    - hosts: [zk1]
      command: zookeeper.log
      replace:
        - - "/var/log/zookeeper/zookeeper.log\n"
          - |
            /var/log/zookeeper/zookeeper.log
            2026-11-25 09:12:09,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping
            2026-11-25 09:12:34,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping
            2026-11-25 09:12:59,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping
            2026-11-25 09:13:24,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping
            2026-11-25 09:13:49,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping
            2026-11-25 09:14:14,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping
            2026-11-25 09:14:39,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping
            2026-11-25 09:15:04,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping
            2026-11-25 09:15:29,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping
            2026-11-25 09:15:54,100 - WARN  [SyncThread:1:SyncRequestProcessor@190] - Too busy to snap, skipping
    - hosts: [zk1]
      command: zookeeper.log
      replace:
        - ['### /var/log/zookeeper/zookeeper.log', "### modified 1795598164, last entry 10:16:04\n### /var/log/zookeeper/zookeeper.log"]
  truth: {outcome: healthy, causes: [], warnings: []}
