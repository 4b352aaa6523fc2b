---
# ZooKeeper throughout a watch.
checks:
  - id: zookeeper.watch.answers
    asserts: ZooKeeper responds within a second throughout a watch.
    subjects: fleet.watched
    subject: {kind: server}
    where: kind == 'zookeeper'
    none_reason: no ZooKeeper server was watched
    skip_when: not ever_good
    skip_reason: the server never responded, which is a state that other checks report
    fails_when: longest >= limit('zookeeper_watch_bad_in_a_row')
    message: "ZooKeeper on {host} stops responding {pattern}{meanwhile}"
    remedy: On {host}, look for long garbage collections, slow writes to the transaction log, swapping, snapshots of the machine or restarts at those times.
    report:
      label: ZooKeeper servers that pause
      caption: ZooKeeper pauses
      rate: true
      needed_for: [changes]
      redundant: true
      proof: {run: 'grep -i -e fsync -e pause -e shutdown /var/log/zookeeper/zookeeper.log | tail', output: underlay.watch}
    explains:
      - checks: [zookeeper.process, zookeeper.ruok, zookeeper.mode, zookeeper.latency, zookeeper.outstanding, zookeeper.watch.serving,
                 underlay.process.state]
        join: same
        because: The server does no work while it pauses.
      - checks: [zookeeper.watch.serving, nsdb.watch.session]
        join: all
        because: Clients and other servers give up on a server that does not respond.
        when: [{effect: alongside, contains_any: [zookeeper]}]

  - id: zookeeper.watch.serving
    asserts: ZooKeeper stays in its quorum throughout a watch.
    subjects: fleet.watched
    subject: {kind: server}
    where: kind == 'quorum'
    none_reason: no ZooKeeper server was watched
    skip_when: not ever_good
    skip_reason: the server never served, which is a state that other checks report
    fails_when: times > 0
    message: "ZooKeeper on {host} stops serving {pattern}{meanwhile}"
    remedy:
      - when: "'zookeeper' in alongside"
        text: A ZooKeeper server stopped responding at the same moments. Check it first.
      - Read ZooKeeper's log on {host} and on the leader for those times, to see which server left the quorum first.
    report:
      label: ZooKeeper servers that lose the quorum
      caption: loses the quorum at times
      rate: true
      needed_for: [changes]
      redundant: true
      proof: {run: 'grep -e LOOKING -e LEADING -e FOLLOWING /var/log/zookeeper/zookeeper.log | tail', output: underlay.watch}
    causes:
      effect: true
    explains:
      - checks: [nsdb.watch.session]
        join: all
        because: A server without a quorum closes the connections of its clients.
        when: [{effect: alongside, contains_any: [quorum]}]
