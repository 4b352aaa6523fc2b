---
# The room for ZooKeeper's data.
checks:
  - id: zookeeper.disk
    asserts: ZooKeeper has room for its data and transaction log.
    subjects: fleet.used_filesystems
    subject: {kind: filesystem, name: mount}
    none_reason: no file system is known to hold ZooKeeper's data
    where: "'zookeeper' in used_for"
    fails_when: filesystem.used_ratio >= limit('zookeeper_disk_fail_ratio') or filesystem.inodes_used_ratio >= limit('zookeeper_disk_fail_ratio')
    warns_when: filesystem.used_ratio >= limit('zookeeper_disk_warn_ratio') or filesystem.inodes_used_ratio >= limit('zookeeper_disk_warn_ratio')
    message:
      - when: filesystem.inodes_used_ratio > filesystem.used_ratio
        text: ZooKeeper's data disk {mount} has used {filesystem.inodes_used_ratio:.0%} of its inodes
      - ZooKeeper's data disk {mount} is {filesystem.used_ratio:.0%} full
    remedy: >-
      Free space on {mount} of {host}; `du -xah {mount} | sort -h | tail` shows what fills it. If that is old snapshots,
      `PATH=$PATH:/usr/share/zookeeper/bin:/usr/lib/zookeeper/bin:/opt/zookeeper/bin zkCleanup.sh -n 3` deletes all but the newest three;
      if ZooKeeper is installed elsewhere, add its bin directory. Never delete any by hand. Then restart ZooKeeper if it is not serving.
    report:
      label: ZooKeeper disk full
      proof: {output: underlay.filesystems, run: 'df -h {name}; df -i {name}', line: '\b([5-9]\d|100)% +{name}$'}
    causes:
      conclusive: true
      ruled_out_by: [zookeeper.mode]
    explains:
      - checks: [zookeeper.process, zookeeper.mode, zookeeper.latency, zookeeper.replica.progress]
        join: same
        because: ZooKeeper writes each change to disk before replying, and stops when it cannot.
      # Seen on ZooKeeper 3.8.0 with a full data directory.
      - checks: [zookeeper.ruok]
        join: same
        because: A server that cannot write accepts connections but does not reply.
      # A voter that is running but not serving counts as down.
      - checks: [zookeeper.quorum]
        join: same
        because: A voter that cannot write its transaction log stops serving.
        when: [{failed: zookeeper.mode, where: cause.host}]
      - through: [no_space]
        because: Writes to a full disk fail.
