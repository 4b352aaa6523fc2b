---
id: S37
title: A ZooKeeper server has no server list and runs standalone
hosts: {Z: zookeeper}
expect: {outcome: faults, causes: [zookeeper.config.ensemble@Z], never: [zookeeper.mode, zookeeper.followers]}
simulator:
  - {host: Z, set: zookeeper.servers, to: []}
lab:
  hosts: {Z: zk3}
  inject:
    - on: zk3
      run: >-
        cp /etc/zookeeper/conf/zoo.cfg /etc/zookeeper/conf/zoo.cfg.kept; sed -i '/^server\./d' /etc/zookeeper/conf/zoo.cfg;
        /opt/lab/service zookeeper stop; sleep 1; /opt/lab/service zookeeper start
  undo:
    # What it wrote by itself must not go into the ensemble.
    - on: zk3
      run: >-
        mv /etc/zookeeper/conf/zoo.cfg.kept /etc/zookeeper/conf/zoo.cfg; /opt/lab/service zookeeper stop; sleep 1;
        rm -rf /var/lib/zookeeper/version-2; /opt/lab/service zookeeper start
  evidence:
    - on: zk3
      item: zookeeper.config
      healthy: '^server\.1='
    - on: zk3
      item: zookeeper.srvr
      healthy: '^Mode: (leader|follower)$'
      broken: '^Mode: standalone$'
  settle_seconds: 15
  proof_shows: '"servers": \[\]'
