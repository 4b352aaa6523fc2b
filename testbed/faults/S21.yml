---
id: S21
title: The disk of a ZooKeeper server is full, and the server has exited
hosts: {Z: zookeeper}
expect: {outcome: faults, causes: [zookeeper.disk@Z], never: [zookeeper.process, zookeeper.mode, nsdb.zookeeper.connect]}
simulator:
  - {host: Z, set: filesystems./var/lib/zookeeper.used_ratio, to: 1.0}
  - {host: Z, set: zookeeper.running, to: false}
lab:
  hosts: {Z: zk2}
  inject:
    - on: zk2
      run: dd if=/dev/zero of=/var/lib/zookeeper/fill bs=1M 2>/dev/null; /opt/lab/service zookeeper stop; sleep 1; /opt/lab/service zookeeper start
  undo:
    - on: zk2
      run: rm -f /var/lib/zookeeper/fill; /opt/lab/service zookeeper stop; sleep 1; /opt/lab/service zookeeper start
  evidence:
    - on: zk2
      item: underlay.filesystems
      broken: ' 100% /var/lib/zookeeper$'
    - on: zk2
      item: zookeeper.srvr
      healthy: '^Mode: (leader|follower)$'
  settle_seconds: 15
  proof_shows: ' 100% /var/lib/zookeeper'
