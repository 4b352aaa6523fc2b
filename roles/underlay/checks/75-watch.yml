---
# Links, paths and processes throughout a watch.
checks:
  - id: underlay.watch.link
    asserts: Links in use keep their carrier throughout a watch.
    subjects: fleet.watched
    subject: {kind: link, name: name}
    where: kind == 'link'
    none_reason: no link was watched
    skip_when: not ever_good
    skip_reason: the link was down throughout, which is a state that other checks report
    fails_when: times > 0
    message: "{name} on {host} goes down {pattern}{meanwhile}"
    remedy: >-
      Replace the cable or transceiver of {name} on {host}, then try another switch port. If the kernel log shows no lost link, look for a
      job that resets it.
    report:
      label: intermittent links
      caption: goes down at times
      rate: true
      needed_for: [tunnels]
      proof: {run: 'ip -s -s link show {name}', output: underlay.watch}
    explains:
      - checks: [underlay.link.flaps, underlay.link.carrier, underlay.link.admin_up, underlay.link.oper_up, underlay.link.errors,
                 underlay.link.drops]
        join: same
        because: The link keeps going down.
      - checks: [underlay.watch.host, bgp.watch.session]
        join: same
        because: Nothing passes while the link is down.
        when: [{effect: alongside, contains_any: [link]}]
      - checks: [underlay.watch.path]
        join: pair
        because: Nothing passes while the link is down.
        when: [{effect: alongside, contains_any: [link]}]

  - id: underlay.watch.host
    asserts: No host loses several others at once during a watch.
    subjects: fleet.watched
    subject: {kind: host}
    where: kind == 'host'
    none_reason: no pings were sent during the watch
    skip_when: not ever_good
    skip_reason: the host was cut off throughout, which is a state that other checks report
    fails_when: times > 0
    message: "{host} drops off the network {pattern}{meanwhile}"
    remedy:
      - when: "'link' in alongside"
        text: A link went down at the same moments. Check it first, then the switch port of {host}.
      - when: period_s > 0
        text: >-
          Look for what runs on {host} every {period_s} s, such as a job that reloads its firewall or network (`systemctl --no-pager list-timers`,
          cron), and read the log of its switch port.
      - Read the kernel log of {host} and the log and counters of its switch port for those times.
    report:
      stops_service: true
      label: hosts that drop off the network
      caption: drops off the network
      rate: true
      needed_for: [tunnels]
      proof: {run: 'systemctl --no-pager list-timers --all', output: underlay.watch}
    causes:
      effect: true
    explains:
      - checks: [underlay.watch.path]
        join: pair
        because: Pings from and to the host are lost while it is off the network.
      - checks: [nsdb.watch.session, bgp.watch.session, zookeeper.watch.serving]
        join: same
        because: Connections time out while the host is off the network.
      - checks: [underlay.ping.quality, underlay.ping.server, underlay.mtu.path, underlay.mtu.server, overlay.tunnel.dropped,
                 overlay.tunnel.errors]
        join: pair
        because: Packets are lost while the host is off the network.
      - through: [isolation, timeouts]
        because: Packets are lost while the host is off the network.

  - id: underlay.watch.path
    asserts: Pings between hosts are answered throughout a watch.
    subjects: fleet.watched
    subject: {kind: pair, name: name, peer: peer}
    where: kind == 'path'
    none_reason: no pings were sent during the watch
    skip_when: not ever_good
    skip_reason: no ping was answered, which is a state that other checks report
    fails_when: >-
      longest > limit('underlay_watch_bad_in_a_row')
      or (times >= limit('underlay_ping_loss_least') and bad_ratio >= limit('underlay_watch_loss_ratio'))
    warns_when: longest >= limit('underlay_watch_bad_in_a_row') or (times >= 3 and bad_ratio >= limit('underlay_watch_loss_ratio'))
    keeps: [name]
    message: "{label} are lost {pattern}{meanwhile}"
    remedy:
      - when: "'link' in alongside"
        text: A link went down at the same moments. Check it first, then the switches and routers between {host} and {name}.
      - Read the logs and counters of the switches and routers between {host} and {name} for those times.
    report:
      label: intermittent paths
      caption: fails at times
      rate: true
      needed_for: [tunnels]
      proof: {run: 'ping -n -c 120 {name}', output: underlay.watch}
    causes:
      effect: true
    explains:
      - checks: [underlay.ping.peer, underlay.ping.quality, underlay.ping.server, underlay.mtu.path, underlay.mtu.server,
                 overlay.tunnel.delivery, nsdb.zookeeper.connect, nsdb.cassandra.connect, nsdb.watch.session]
        join: pair
        because: The path loses packets at times.

  - id: underlay.watch.process
    asserts: MidoNet's processes and Cassandra keep running throughout a watch.
    layer: simulation    # it is about MidoNet's services, unlike the rest of this role
    subjects: fleet.watched
    subject: {kind: process, name: name}
    where: kind == 'process'
    none_reason: no such process ran during the watch
    skip_when: not ever_good
    skip_reason: the process never ran, which is a state that other checks report
    fails_when: times > 0
    message:
      - when: state == 'stopped'
        text: "{name} on {host} is suspended {pattern}{meanwhile}"
      - "{name} on {host} ends or restarts: it is gone {pattern}{meanwhile}"
    remedy:
      - when: state == 'stopped'
        text: Find what sends SIGSTOP to {name} on {host}, such as a backup job, a debugger or a CPU limiter.
      - Read the log of {name} and the kernel log on {host} for those times.
    report:
      label: processes that pause or end
      caption: pauses or ends
      stops_service: true
      rate: true
      needed_for: [connections, changes]
      proof: {run: 'ps -C java -o pid,stat,lstart', output: underlay.watch}
    explains:
      - checks: [nsdb.watch.session, bgp.watch.session, underlay.process.state, agent.process.midolman, agent.process.uptime,
                 cassandra.process, cassandra.native_port, api.process, api.http]
        join: same
        because: The process does no work while it is suspended or gone.
