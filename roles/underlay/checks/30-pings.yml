---
# Pings to tunnel peers and to servers.
checks:
  - id: underlay.ping.peer
    asserts: Tunnel peers answer pings.
    guide: [G04, G23]
    subjects: fleet.tunnel_pairs
    subject: {kind: pair, name: to_address}
    suspects: {traffic: [tunnel]}
    none_reason: no host has a tunnel peer to probe
    skip_when: filtered == 'all'
    skip_reason: a firewall drops pings between the two hosts, which is not a fault
    # Other hosts' pings may have used up the peer's limit.
    fails_when: ping.loss_ratio >= 1 and not may_have_bad_path and not is_overruled and not (filtered == 'some' and other_path_answered)
    warns_when: ping.loss_ratio >= limit('underlay_ping_loss_warn_ratio') and not may_have_bad_path
    unknown_when: may_have_bad_path
    unknown_reason: ping gave no result
    keeps: [other_path_answered]
    message:
      - when: may_have_bad_path
        text: >-
          some hosts lose their pings while other packets cross the same routers, so ICMP may be limited, or one of several equal-cost paths
          may be dead
      - when: is_overruled
        text: pings are lost, but UDP gets through on many paths; {received} of {ping.sent} from {from_address} to {to_address} were answered
      - when: other_path_answered
        text: "{received} of {ping.sent} pings from {from_address} to {to_address} were answered, but another ping between the two was"
      - when: answers_arp
        text: "{received} of {ping.sent} pings from {from_address} to {to_address} were answered, although it answers ARP"
      - "{received} of {ping.sent} pings from {from_address} to {to_address} were answered"
    remedy:
      - when: may_have_bad_path
        text: run `ansible-playbook midonet.diagnostics.connectivity`, which tries many paths between each two hosts
      - when: is_overruled
        text: &limited_icmp Look for a rate limit or a filter for ICMP on the switches. It does not harm the VMs.
      - Find out whether {host} or {peer} also fails with its other peers, then check that host's interface, routes and firewall.
    report:
      label: pings lost
      rate: true
      needed_for: [tunnels]
      covered_by: [underlay.mtu.path]
      proof:
        run: ping -n -c 20 -i 0.2 -I {from_address} {to_address}
        output: underlay.ping
        section: '{name}'
        line: ' [1-9][\d.]*% packet loss|Frag needed|too long|is unreachable'
      tunnel_map: {fail: lost, pass: pinged}
      probes_peer: true
    causes:
      effect: true
      needs_network: true
      per_path: {is_overruled: [false]}
      shows_partition: {rank: 1, values: {status: [fail]}}
    explains:
      - checks: [overlay.tunnel.delivery]
        join: centre
        because: A host that loses all pings loses tunnel packets too.
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: No traffic gets through between the two hosts, including tunnels.
      - checks: [zookeeper.peer_ports]
        join: pair
        because: Neither ICMP nor TCP passes between the two.
      - checks: [underlay.mtu.path]
        join: pair
        because: Even small packets are lost.
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: pair
        because: Neither ICMP nor TCP passes between the two.
        when: [{effect: result, in: [timeout, unreachable]}]
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: centre
        because: A host that cannot ping most of its peers cannot reach the servers either.
        when:
          - {cause: status, in: [fail]}
          - {effect: result, in: [timeout, unreachable], or_missing: true}
          - {failed: underlay.ping.peer, where: effect.host}

  - id: underlay.ping.quality
    asserts: Pings between tunnel peers show no unusual loss or delay.
    guide: [G04]
    subjects: fleet.tunnel_pairs
    subject: {kind: pair, name: to_address}
    suspects: {traffic: [tunnel]}
    none_reason: no host has a tunnel peer to probe
    skip_when: ping.loss_ratio >= 1 or both_ways_sent < limit('underlay_ping_quality_least_sent') or may_have_bad_path
    skip_reason: too few pings were sent or answered to measure loss, or ICMP may be limited
    fails_when: both_ways_loss_ratio >= limit('underlay_ping_quality_loss_ratio') and not is_overruled
    sample: {lost: both_ways_lost, total: both_ways_sent, minimum: "limit('underlay_ping_loss_least')"}
    warns_when: ping.rtt_avg_ms > limit('underlay_ping_slow_times') * usual_rtt_ms and ping.rtt_avg_ms > limit('underlay_ping_slow_ms')
    message:
      fail: "{both_ways_lost} of {both_ways_sent} packets between {from_address} and {to_address} were lost"
      warn: the round trip between {from_address} and {to_address} takes {ping.rtt_avg_ms:g} ms (usually {usual_rtt_ms:.1f} ms)
    remedy: >-
      Look for a cable, switch port or overloaded link that the affected paths share, and check its error counters. An ICMP rate limit has the
      same symptoms.
    report:
      label: slow or lossy paths
      caption: slow or lossy
      breaks: [tunnels]
      covered_by: [overlay.tunnel.delivery]
      rate: true
      proof:
        run: ping -n -q -c 100 -i 0.2 -I {from_address} {to_address}
        output: underlay.ping
        section: '{name}'
        line: ' [1-9][\d.]*% packet loss|Frag needed|too long|is unreachable'
      tunnel_map: {fail: slow, pass: pinged}
    causes:
      effect: true
      per_path: {status: [fail]}
    explains:
      - checks: [underlay.paths.delivery]
        join: pair
        because: The path probes take the same paths.
      - checks: [underlay.paths.delivery]
        join: centre
        because: When a host loses a few packets, pings and probes notice that on different paths.
        when: [{effect: loss, not_in: [all, whole_flows, large]}]
      - checks: [underlay.kernel.reassembly]
        join: pair
        because: A packet cannot be reassembled when one of its fragments is lost.
      - checks: [underlay.ping.server]
        join: pair
        because: A host that loses packets to tunnel peers also loses packets to servers.
      - checks: [underlay.ping.peer, underlay.mtu.path]
        join: pair
        because: A lossy path also loses probes.
        when: [{effect: status, in: [warn]}]
      - checks: [underlay.mtu.path]
        join: centre
        because: Only two full-size pings are sent, and a lossy path can lose both.
        when: [{effect: path_mtu, in: [0], or_missing: true}]    # no router has named a limit
      - checks: [overlay.tunnel.dropped, zookeeper.latency]
        join: pair
        because: Packet loss also affects tunnels, and retransmissions cause delays.
      - checks: [nsdb.events.expired]
        join: pair
        because: Packet loss also affects session heartbeats.
      - checks: [nsdb.zookeeper.session, underlay.ping.server]
        join: centre
        because: The host also loses packets to servers, including session heartbeats.
      - checks: [overlay.tunnel.delivery, connectivity.tunnel.delivery]
        join: centre
        because: A lossy path also loses tunnel packets.
        when: [{effect: arrived, in: [true]}]

  - id: underlay.ping.duplicates
    asserts: Each ping between tunnel peers is answered only once.
    subjects: fleet.tunnel_pairs
    subject: {kind: pair, name: to_address}
    none_reason: no host has a tunnel peer to probe
    skip_when: received == 0
    skip_reason: no ping was answered
    # A switch that has just lost an address floods one packet to all members of a bond. More copies than replies mean a loop.
    fails_when: ping.duplicates > 2 * received
    warns_when: ping.duplicates > 1
    unknown_reason: ping gave no result
    message: "{ping.sent} pings from {from_address} to {to_address} got {ping.duplicates} duplicate replies"
    remedy: >-
      Look for a loop between the switches, a second host with the address {to_address}, or a bond on {host} or {peer} whose mode does not match
      its switch ports.
    report:
      label: duplicated packets
      breaks: [tunnels]
      covered_by: [overlay.tunnel.delivery]
      rate: true
      proof:
        run: ping -n -c 20 -i 0.2 -I {from_address} {to_address}
        output: underlay.ping
        section: '{name}'
        line: duplicates
    causes:
      effect: true
      circumstantial: true

  - id: underlay.ping.server
    asserts: Pings to the ZooKeeper, Cassandra and API servers show no loss or long delays.
    guide: [G04]
    subjects: fleet.server_paths
    subject: {kind: pair, name: address}
    suspects: {traffic: [zookeeper, cassandra]}
    none_reason: no host uses a ZooKeeper, Cassandra or API server
    # Connections are checked elsewhere.
    skip_when: &filtered_pings ping.received == 0 or filtered != 'none' or may_have_bad_path
    skip_reason: &filtered_pings_reason a firewall or router may drop some or all pings, which is not a fault
    # Several clients ping each server, so a single lost packet needs no further sample.
    fails_when: lost > 1 and loss_ratio >= limit('underlay_ping_quality_loss_ratio') and not is_overruled
    sample: {lost: lost, total: ping.sent, minimum: "limit('underlay_ping_loss_least')"}
    warns_when: (is_overruled and lost >= limit('underlay_ping_loss_least')) or ping.rtt_avg_ms > limit('underlay_ping_server_slow_ms')
    message:
      fail: "{lost} of {ping.sent} pings to {address} were lost"
      warn:
        - when: is_overruled
          text: "{lost} of {ping.sent} pings to {address} were lost, but UDP gets through between the same racks"
        - pings to {address} take {ping.rtt_avg_ms:g} ms
    remedy:
      - when: is_overruled
        text: *limited_icmp
      - Find what the lossy paths have in common. If it is one host, check the error counters of its NIC and switch port, and its cable.
    report:
      label: lossy paths to servers
      caption: lossy path
      rate: true
      proof:
        run: ping -n -q -c 100 -i 0.2 {name}
        output: underlay.ping_servers
        section: '{name}'
        line: ' [1-9][\d.]*% packet loss|Frag needed|too long|is unreachable'
    causes:
      effect: true
      needs_network: true
      per_path: {status: [fail]}
    explains:
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: pair
        because: Packet loss also affects new connections.
        when: [{effect: result, in: [timeout, unreachable]}]
      - checks: [zookeeper.peer_ports, nsdb.events.expired, zookeeper.latency]
        join: pair
        because: Lost packets must be retransmitted, which causes delays.
      - checks: [cassandra.ring, zookeeper.outstanding]
        join: centre
        because: Packets between the servers are lost, too.
      - checks: [nsdb.zookeeper.session]
        join: pair
        because: Packet loss also affects session heartbeats.
        when: [{member: zookeeper.process, where: cause.peer}]

  - id: underlay.mtu.server
    asserts: Full-size packets reach ZooKeeper, Cassandra and API servers wherever small ones do.
    guide: [G20]
    subjects: fleet.server_paths
    subject: {kind: pair, name: address}
    none_reason: no host uses a ZooKeeper, Cassandra or API server
    skip_when: *filtered_pings
    skip_reason: *filtered_pings_reason
    fails_when: ping.full_size_received == 0 and not is_overruled
    message: "{address} answered {ping.received} of {ping.sent} small pings, but none of {full_size_bytes} bytes"
    remedy: Compare the MTU of {host} and {peer} with the switches and routers between them. Until it is fixed, large replies from the server are lost.
    report:
      label: low MTU to servers
      caption: low MTU
      proof:
        run: ping -n -c 3 -M do -s {payload} {name}
        output: underlay.ping_servers
        line: ' [1-9][\d.]*% packet loss|Frag needed|too long|is unreachable'
        section: '{name}'
    causes:
      effect: true
      per_path: true
