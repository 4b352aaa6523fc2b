---
id: S38
title: A ZooKeeper server allows only two connections per host
hosts: {Z: zookeeper, A: compute}
expect: {outcome: faults, causes: [zookeeper.connections@Z], never: [nsdb.zookeeper.session]}
simulator:
  - {host: Z, set: zookeeper.max_client_connections, to: 2}
  - {host: Z, set: zookeeper.more_connections, to: [$A.address, $A.address]}
  - host: Z
    append: zookeeper.log
    value: [40, WARN, "NIOServerCxn.Factory:0.0.0.0/0.0.0.0:2181:NIOServerCnxnFactory@193", "Too many connections from /{$A.address} - max is 2"]
lab:
  hosts: {Z: zk1}
  inject:
    - {on: zk1, run: echo maxClientCnxns=2 >>/etc/zookeeper/conf/zoo.cfg; /opt/lab/service zookeeper stop; sleep 1; /opt/lab/service zookeeper start}
    - on: compute2
      run: |
        setsid -f python3 -c '
        import logging, time
        from kazoo.client import KazooClient
        logging.disable(logging.CRITICAL)
        clients = [KazooClient(hosts="172.16.1.11:2181", timeout=30) for _ in range(4)]
        for one in clients:
            one.start_async()
        time.sleep(3600)  # many-clients
        ' </dev/null >/dev/null 2>&1
  undo:
    - {on: compute2, run: pkill -f many-clients}
    - {on: zk1, run: sed -i '/^maxClientCnxns=/d' /etc/zookeeper/conf/zoo.cfg; /opt/lab/service zookeeper stop; sleep 1; /opt/lab/service zookeeper start}
  evidence:
    - on: zk1
      item: zookeeper.conf
      broken: '^maxClientCnxns=2$'
    # A further connection is closed without a response.
    - on: compute2
      run: for try in 1 2 3; do printf srvr | nc -w 2 172.16.1.11 2181; done
      healthy: '^Zookeeper version'
  settle_seconds: 15
  proof_shows: '"172\.16\.1\.42",\s+"connections": 2'
