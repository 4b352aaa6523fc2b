---
# Many faults do harm through the same few mechanisms. Each one lists its effects once, and a check refers to it with
# `explains: [{through: [NAME], because: …}]`. The conditions here add to those of the check. See docs/reference/check-keys.md#cause-edges.

# The host responds late or not at all.
timeouts:
  - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
    join: centre
    when: [&no_answer {effect: result, in: [timeout, unreachable], or_missing: true}]
  - checks: &late_servers [nsdb.zookeeper.session, nsdb.events.expired, zookeeper.peer_ports, zookeeper.latency, zookeeper.outstanding,
                           cassandra.ring, zookeeper.replica.progress]
    join: same
  - checks: [agent.process.uptime]
    join: same
    when: [&session_expired {effect: last_exit_code, in: [29]}]
  - checks: [agent.process.midolman]
    join: same
    when: &shut_itself_down
      - &session_lost {effect: session_lost, in: [true]}
      - &not_killed {effect: ended_by, not_in: [signal, watchdog, request], or_missing: true}
      - &not_running {effect: running, in: [false], or_missing: true}
# Some other hosts cannot exchange packets with it.
isolation:
  - checks: [underlay.ping.peer, underlay.neigh.peers, overlay.tunnel.delivery]
    join: centre
  - checks: [cassandra.ring]    # it alone sees the other nodes as down
    join: all
    when: [{member: cassandra.process, where: cause.host}, {effect: down_views, in: [1]}]
  - checks: [zookeeper.peer_ports]
    join: all
    when: [{member: zookeeper.process, where: cause.host}, {effect: closed_count, in: [1]}]
packet_loss:
  - checks: [underlay.ping.quality, underlay.ping.server, overlay.tunnel.dropped, overlay.tunnel.errors]
    join: centre
  # Outages with a rhythm have a reason of their own.
  - checks: [underlay.watch.host]
    join: same
    when: [{effect: period_s, in: [0]}]
  - checks: [underlay.watch.path]
    join: centre
# It is on a hop of the traffic in its `used_for`, and so explains any loss of that traffic at either end (docs/internals/verdict.md#hops).
lost_on_hop:
  - checks: [underlay.neigh.peers]
    join: centre
    when: [{match: used_for}]
  - checks: [underlay.ping.peer, underlay.ping.quality, overlay.tunnel.delivery, overlay.tunnel.traffic, overlay.tunnel.dropped,
             overlay.tunnel.errors]
    join: centre
    when: [{cause: used_for, contains_any: [tunnel]}]
  - checks: [nsdb.zookeeper.connect]
    join: centre
    when: [{cause: used_for, contains_any: [zookeeper]}, *no_answer]
  - checks: [nsdb.cassandra.connect]
    join: centre
    when: [{cause: used_for, contains_any: [cassandra]}, *no_answer]
  - checks: [underlay.ping.server]
    join: centre
    when: [{cause: used_for, contains_any: [zookeeper, cassandra, default_route]}]
  # The remaining findings do not show which way their packets took.
  - checks: [underlay.watch.path]
    join: centre
    when: [&between_hosts {cause: used_for, contains_any: [tunnel, zookeeper, cassandra]}]
  - checks: [underlay.watch.host]
    join: same
    when: [*between_hosts, {effect: period_s, in: [0]}]
  - checks: *late_servers
    join: same
    when: [*between_hosts]
  - checks: [agent.process.uptime]
    join: same
    when: [*between_hosts, *session_expired]
  - checks: [agent.process.midolman]
    join: same
    when: [*between_hosts, *session_lost, *not_killed, *not_running]
  - checks: [cassandra.ring]
    join: all
    when: [*between_hosts, {member: cassandra.process, where: cause.host}, {effect: down_views, in: [1]}]
  - checks: [zookeeper.peer_ports]
    join: all
    when: [*between_hosts, {member: zookeeper.process, where: cause.host}, {effect: closed_count, in: [1]}]
# The send to the minion fails in the thread that handles the packet, and the agent then installs a flow that drops.
refused_sends:
  - checks: [agent.flows.topology, connectivity.agent.forwarding]
    join: same
  - checks: [agent.log.errors]
    join: same
    when: [{effect: signature, in: [send_refused]}]
uplink_loss:
  - checks: [bgp.session]
    join: same
    when:
      - &on_uplink {cause: used_for, contains_any: [uplink]}
      - effect: down_reason
        in: &hold_time [the peer heard nothing from this host within the hold time, nothing came from the peer within the hold time, BFD lost the peer]
        or_missing: true
  - checks: [bgp.session.stable]
    join: same
    when: [*on_uplink]
lost_keepalives:
  - checks: [bgp.session]
    join: same
    when: [{effect: down_reason, in: *hold_time}]
  - checks: [bgp.session.stable]
    join: same
expired_sessions:
  - checks: [nsdb.events.expired, nsdb.zookeeper.session]
    join: all
  - checks: [agent.process.uptime]
    join: all
    when: [*session_expired]
  - checks: [agent.process.midolman]
    join: all
    when: *shut_itself_down
no_local_answer:
  - checks: [zookeeper.ruok]
    join: same
    when: [{effect: ruok, in: [silent, timeout]}]
  - checks: [api.http]
    join: same
    when: [{effect: answers, in: [false]}]
  - checks: [cassandra.native_port]
    join: same
    when: [{effect: native_transport, in: [true], or_missing: true}]
# Its services do not get to run.
stall:
  - checks: [overlay.datapath.lost]
    join: same
  - checks: [agent.process.uptime]    # killed by its watchdog
    join: same
    when: [{effect: last_exit_code, in: [137], or_missing: true}]
# Its agent does not serve new ports or new flows.
idle_agent:
  - checks: [connectivity.agent.port, connectivity.agent.arp, connectivity.agent.dhcp, connectivity.agent.forwarding]
    join: same
# Its services log why their calls fail.
no_space:
  - checks: &service_logs [agent.log.errors, api.log.errors, cassandra.log.errors, zookeeper.log.errors]
    join: same
    when: [{effect: signature, in: [disk_full, cassandra_disk_failed]}]
no_descriptors:
  - checks: *service_logs
    join: same
    when: [{effect: signature, in: [out_of_files]}]
# A virtual object drops connections that the operator expects to work.
stopped_connection:
  - checks: [topology.expectations]
    join: all
    when: [{match: key}, &must_reach {effect: expect, in: [reaches]}]
# An edge router cannot send to external hosts.
no_way_out:
  - checks: [topology.expectations]
    join: all
    when: [{effect: is_decided_at_edge, in: [true]}, *must_reach]
