---
id: S28
title: The agent of a compute host is configured for a ZooKeeper server that no longer exists
hosts: {A: compute}
expect: {outcome: faults, causes: [agent.config.zk_hosts@A], never: [nsdb.zookeeper.connect, zookeeper.process]}
simulator:
  - {host: A, set: agent.zookeeper, to: ["172.31.9.9:2181"]}
lab:
  hosts: {A: compute1}
  inject:
    - on: compute1
      run: >-
        cp /etc/midolman/midolman.conf /etc/midolman/midolman.conf.kept;
        sed -i 's/^zookeeper_hosts.*/zookeeper_hosts = 172.31.9.9:2181/' /etc/midolman/midolman.conf;
        /opt/lab/service midolman stop; /opt/lab/service midolman start
  undo:
    - on: compute1
      run: mv /etc/midolman/midolman.conf.kept /etc/midolman/midolman.conf; /opt/lab/service midolman stop; /opt/lab/service midolman start
  evidence:
    - on: compute1
      item: agent.config
      broken: '^zookeeper_hosts = 172\.31\.9\.9:2181$'
    - on: api1
      run: midonet-cli -e 'list host'
      healthy: ' name compute1 alive true '
      broken: ' name compute1 alive false '
  proof_shows: '172\.31\.9\.9'
