---
# Real packets through the agents and their tunnels. Each check is skipped where one before it fails, so that it says only what is new.
report:
  proof: {module: datapath_info, output: connectivity.probe}
checks:
  - id: connectivity.agent.port
    asserts: The agent activates a new port.
    subjects: fleet.probed_agents
    subject: {kind: host}
    fails_when: not plugged
    message: the agent on {host} did not activate a new port, so a VM that starts there gets no network
    remedy: &restart_agent >-
      Read the end of /var/log/midolman/midolman.log on {host}, and check its CPU load and its connection to ZooKeeper. If nothing explains it,
      run `service midolman restart` on {host}, which interrupts VM traffic.
    report:
      stops_service: true
      label: new ports not activated
      needed_for: [changes]
      shows: {changes: a new test port}
      proof: &of_start {run: tail -n 50 /var/log/midolman/midolman.log, output: connectivity.start}
    causes:
      effect: true
      needs_network: true

  - id: connectivity.agent.arp
    asserts: The agent answers ARP for a virtual router.
    subjects: fleet.probed_agents
    subject: {kind: host}
    skip_when: not plugged
    skip_reason: the test ports did not become active
    fails_when: not answers_arp
    message: "the agent on {host} activated a new port, but does not handle its packets: ARP for the virtual router got no answer"
    remedy: *restart_agent
    report:
      stops_service: true
      label: agents that answer no ARP
      caption: agent does not answer ARP
      breaks: [connections, dhcp]
      proof: *of_start
    causes:
      effect: true
      needs_network: true

  - id: connectivity.agent.dhcp
    asserts: DHCP offers a port its address and an MTU.
    subjects: fleet.probed_agents
    subject: {kind: host}
    skip_when: not answers_arp
    skip_reason: &no_arp the agent does not answer the test ports
    fails_when: offered != endpoint.address or mtu == 0
    message:
      - when: offered == ''
        text: the agent on {host} answers ARP but not DHCP, so VMs there get no address
      - when: offered != endpoint.address
        text: DHCP on {host} offered {offered} to a port whose address is {endpoint.address}
      - DHCP on {host} offers no MTU, so VMs there send packets that do not fit into a tunnel
    remedy: >-
      Search /var/log/midolman/midolman.log on {host} for DHCP and MTU, and look for a filter on UDP ports 67 and 68 of its VMs' interfaces.
    report:
      label: DHCP failures
      needed_for: [dhcp]
      shows: {dhcp: test packets}
      proof: *of_start
    causes:
      effect: true

  - id: connectivity.agent.forwarding
    asserts: The agent routes packets between two ports of its own host.
    subjects: fleet.probed_agents
    subject: {kind: host}
    skip_when: not answers_arp
    skip_reason: *no_arp
    fails_when: not forwards
    message: the agent on {host} does not route packets even between two of its own ports
    remedy: *restart_agent
    report:
      stops_service: true
      label: agents that do not forward
      caption: agent does not forward
      needed_for: [connections]
      shows: {connections: test packets}
      proof: {run: tail -n 50 /var/log/midolman/midolman.log}
    causes:
      effect: true
      needs_network: true
    explains:
      - checks: [connectivity.tunnel.delivery, connectivity.tunnel.protocols, connectivity.tunnel.full_size, connectivity.tunnel.bulk,
                 connectivity.filter.replies, connectivity.gateway.outside]
        join: pair
        because: The test packets pass through this agent.

  - id: connectivity.tunnel.delivery
    asserts: Test packets arrive through the tunnel, on each of several flows.
    subjects: fleet.probed_paths
    subject: {kind: pair}
    suspects: {traffic: [tunnel]}
    none_reason: &no_pair no two hosts with a working agent share a tunnel zone
    # The test's endpoints are gone before a confirmation round, so a small loss without a pattern cannot be sampled again.
    fails_when: loss != 'none' and (loss != 'scattered' or lost >= limit('connectivity_tunnel_lost_least'))
    warns_when: loss != 'none'
    keeps: [arrived, other_path_answered]
    message:
      - when: loss == 'all' and never_left
        text: "{host} sends nothing into its tunnels: its tunnel port counted none of {sent} test packets for {peer}"
      - when: loss == 'all' and never_came
        text: "{peer} received none of {sent} test packets from {host}, and its tunnel port counted no packet at all"
      - when: loss == 'all'
        text: "{peer} received none of {sent} test packets that {host} sent through the tunnel"
      - when: loss == 'first_packets'
        text: only the first packet of a flow is lost from {host} to {peer} ({lost} of {flows} flows)
      - when: loss == 'whole_flows'
        text: "{flows_lost} of {flows} test flows from {host} to {peer} were lost entirely, and the others not at all"
      - "{lost} of {sent} test packets from {host} to {peer} were lost in the tunnel"
    remedy:
      - when: loss == 'all' and never_left
        text: Check the route and the outgoing firewall rules from {host} to the tunnel address of {peer}, then the agent's log on {host}.
      - when: loss == 'all'
        text: >-
          Look for a rule that drops or rewrites tunnel packets (UDP or GRE) on {host}, on {peer}, and on the routers and switches between
          them. Such a rule lets pings pass.
      - when: loss == 'first_packets'
        text: >-
          The first packet of a flow goes through the agent, and the others do not. Check the log and load of the agent on {host}, then stateful
          firewalls on the way to {peer}.
      - Look for a rate limit on UDP or GRE, an overloaded link, or one bad member of a port channel or ECMP group between {host} and {peer}.
    report:
      label: test packets lost
      needed_for: [tunnels]
      shows: {tunnels: test packets}
      proof: &on_the_wire
        run: timeout 60 tcpdump -ni any -c 20 ip src {from_address} and dst {to_address} and not tcp and not icmp
        both_ends: true
        look_for: packets on the sender that are missing or changed on the receiver, while the test runs again
      tunnel_map: {fail: lost, pass: tested}
    causes:
      effect: true
      explained_like: [overlay.tunnel.delivery]
      one_way: true
      needs_network: true
      per_path: {loss: [all, whole_flows]}
      shows_partition: {rank: 2, values: {status: [fail], arrived: [false]}}
    explains:
      - checks: [underlay.paths.delivery]
        join: pair
        because: The path probes take the same paths.
      - checks: [overlay.tunnel.delivery, overlay.tunnel.large, overlay.tunnel.traffic, connectivity.gateway.outside]
        join: pair
        because: The tunnel loses all traffic as it loses the test packets.
      - checks: [overlay.flow_state.delivery, bgp.uplink.delivery]
        join: pair
        because: Flow state and the traffic for an uplink travel through this tunnel.
      - checks: [overlay.tunnel.errors, overlay.tunnel.dropped]
        join: pair
        because: The tunnel port counts the test packets that it loses.
      - checks: [connectivity.tunnel.protocols, connectivity.tunnel.full_size, connectivity.tunnel.bulk, connectivity.filter.replies]
        join: all
        because: The numbered datagrams of a pair can miss a bad path by chance, while its pings or its flow state always take the same one.
        when: [{cause: loss, in: [whole_flows]}]

  - id: connectivity.tunnel.protocols
    asserts: Pings, TCP and UDP are answered by another host, across a bridge and through a router.
    subjects: fleet.probed_paths
    subject: {kind: pair}
    none_reason: *no_pair
    skip_when: not works_both_ways
    skip_reason: the tunnel is not known to work in both directions
    fails_when: len(unanswered) > 0
    message: the tunnel loses {unanswered}; it carries other test packets between {host} and {peer}
    remedy: >-
      Look for a firewall between {host} and {peer} that inspects what is inside tunnels, and read the agents' logs. If only TCP fails, check the
      tunnel offloads of their network cards (ethtool -k).
    report:
      label: protocols lost
      breaks: [tunnels]
      proof: *on_the_wire
      tunnel_map: {fail: lost, pass: tested}
    causes:
      effect: true

  - id: connectivity.tunnel.full_size
    asserts: The tunnel carries packets as large as the MTU that DHCP offers.
    subjects: fleet.probed_paths
    subject: {kind: pair}
    suspects: {traffic: [tunnel]}
    none_reason: *no_pair
    skip_when: not works_both_ways or mtu == 0 or 'bridged UDP' in unanswered
    skip_reason: needs a tunnel that carries small packets, and an MTU from DHCP
    fails_when: not carries_full_size
    message: packets of {mtu} bytes, the MTU that DHCP offers, are lost in the tunnel from {host} to {peer}; small ones arrive
    remedy: Compare the MTU of the tunnel interfaces of {host} and {peer} and of all switches and routers between them, and look for size limits.
    report:
      label: full-size test packets lost
      breaks: [tunnels]
      proof:
        run: timeout 60 tcpdump -ni any -c 5 src {from_address} and dst {to_address} and not tcp and greater 1200
        both_ends: true
        look_for: large packets on the sender and none on the receiver, while the test runs again
      tunnel_map: {fail: narrow, pass: tested}
    causes:
      effect: true
      explained_like: [overlay.tunnel.large]
      one_way: true
    explains:
      - checks: [connectivity.tunnel.bulk, overlay.tunnel.large]
        join: pair
        because: The tunnel loses large packets.
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: The large ones among the tunnel packets are lost.
        when: [{effect: arrived, in: [true]}]

  - id: connectivity.tunnel.bulk
    asserts: A TCP transfer of several segments gets through the tunnel.
    subjects: fleet.probed_paths
    subject: {kind: pair}
    none_reason: *no_pair
    skip_when: not works_both_ways or len(unanswered) > 0
    skip_reason: &small_first needs a tunnel that carries all small probes
    fails_when: not carries_bulk
    message: TCP connections from {host} to {peer} open, but a transfer of 20 kB through the tunnel stalls
    remedy: >-
      Check the segmentation and receive offloads of the network cards of {host} and {peer} (ethtool -k: tx-udp_tnl-segmentation,
      tx-gre-segmentation, large-receive-offload), and look for a rate limit between them.
    report:
      label: stalled transfers
      breaks: [tunnels]
      proof: *on_the_wire
      tunnel_map: {fail: narrow, pass: tested}
    causes:
      effect: true
      explained_like: [overlay.tunnel.large]
      one_way: true
    explains:
      - checks: [overlay.tunnel.large]
        join: pair
        because: The segments of the transfer are the large packets that are lost.

  - id: connectivity.filter.replies
    asserts: A reply from another host passes a filter that refuses new connections.
    subjects: fleet.probed_paths
    subject: {kind: pair}
    none_reason: *no_pair
    skip_when: not works_both_ways or len(unanswered) > 0
    skip_reason: *small_first
    fails_when: not passes_replies
    message: flow state does not get from {host} to {peer}, so security groups drop the replies to connections that they allow
    remedy: >-
      Agents send flow state through the tunnel with the key 0xffffff. Look for a device between {host} and {peer} that filters by VNI or GRE key,
      check that both agents have the same version, and read their logs.
    report:
      label: flow state lost
      breaks: [connections]
      shows: {connections: test packets}
      proof: *on_the_wire
    causes:
      effect: true
      one_way: true
    explains:
      - checks: [connectivity.gateway.outside, overlay.flow_state.delivery]
        join: pair
        because: A host drops the replies to a connection whose flow state it has not received.

  - id: connectivity.filter.refusal
    asserts: The agent drops what a filter refuses.
    subjects: fleet.probed_paths
    subject: {kind: pair}
    none_reason: *no_pair
    skip_when: not filter_leaks and (not works_both_ways or len(unanswered) > 0)
    skip_reason: *small_first
    fails_when: filter_leaks
    message: the agent on {host} sent a packet to {peer} that a filter must drop, so security groups may not protect VMs
    remedy: *restart_agent
    report:
      label: filters not applied
      proof: {run: tail -n 50 /var/log/midolman/midolman.log}
    causes:
      effect: true
      one_way: true

  - id: connectivity.gateway.outside
    asserts: A target outside the cloud answers a port on the external network.
    subjects: fleet.ways_out
    subject: {kind: host}
    fails_when: not answered or (lost >= limit('connectivity_outside_lost_least') and not is_erratic)
    unknown_when: is_erratic
    message:
      - when: is_erratic
        text: "{target} answers only some test connections from {host}, and not the same ones twice, so it may limit their rate"
      - when: not gateway_answers
        text: the edge router does not answer ARP from {address} on the external network (tested from {host})
      - when: paths != ''
        text: "{lost} of {opened} test connections from {host} to {target} failed; replies delivered, by gateway out/back: {paths}"
      - when: answered
        text: "{lost} of {opened} test connections from {host} to {target} failed"
      - "{target} does not answer {address} through the gateways (tested from {host})"
    remedy:
      - when: is_erratic
        text: repeat the test with another midonet_external_target; if that changes nothing, look for random loss on the egress path
      - when: not gateway_answers
        text: Check that the external network, the edge router and the port between them are administratively up.
      - when: answered or paths != ''
        text: >-
          If replies reach a gateway and are not delivered, check the edge router's filters and its stateful port group. If they reach none,
          check each of the upstream routers' routes to {address}.
      - Check that {target} answers others, then the edge router's routes and filters, and that the upstream routers have a route to {address}.
    report:
      label: no external connectivity
      caption: external connections fail
      needed_for: [outside]
      shows: {outside: test packets}
      volatile: [lost, paths]
      proof: {module: topology_info, group: api}
      impact: outside
    causes:
      effect: true

  - id: connectivity.gateway.uplink
    asserts: External hosts answer the test connections that leave by each uplink.
    subjects: fleet.probed_uplinks
    subject: {kind: link, name: interface}
    none_reason: no uplink was observed
    skip_when: all_replies == 0
    skip_reason: no reply came back through any uplink
    unknown_when: replies == 0 and requests > 0 and min(requests, all_replies) < limit('connectivity_outside_lost_least')
    fails_when: replies == 0 and min(requests, all_replies) >= limit('connectivity_outside_lost_least')
    info_when: requests == 0
    message:
      - when: requests == 0
        text: the uplink {interface} on {host} was not tested, because MidoNet routed every test connection through others
      - "traffic that leaves {host} by {interface} gets no reply: 0 of {requests} test connections, against {all_replies} through other uplinks"
    remedy:
      fail: >-
        Check the forwarding table, filters and reverse path check of the upstream router behind {interface} on {host}. Until it is fixed, shut
        that BGP session down or remove the static route, so that the other uplinks take over.
      info: Unless this uplink is a standby, check the edge router's routes through it.
    report:
      label: uplinks without replies
      caption: no replies on the uplink
      needed_for: [outside]
      shows: {outside: test packets}
      impact: gateway
      note: true
      volatile: [requests, replies, all_replies]
      proof:
        run: timeout 60 tcpdump -ni {name} -c 20 ip and not port 179
        look_for: requests that leave and are repeated, while the test runs again
        output: connectivity.stop
    causes:
      effect: true
    explains:
      - checks: [bgp.uplink.delivery]
        join: same
        because: The uplink loses the VMs' connections as it loses those of the test.
      - checks: [connectivity.gateway.outside]
        join: all
        because: A share of the test connections uses this uplink.

  - id: connectivity.gateway.replies
    asserts: A reply is delivered when it returns through another gateway than its request left by.
    subjects: fleet.gateway_pairs
    subject: {kind: pair}
    where: host != peer
    none_reason: no reply came back through another gateway
    skip_when: not peer_delivers or (delivered == 0 and replies < limit('connectivity_outside_lost_least'))
    skip_reason: needs several replies, and a gateway that delivers others
    fails_when: delivered == 0
    message: "{peer} drops the replies to connections that left through {host}: it delivered 0 of {replies}, but delivers other replies"
    remedy: >-
      Put the uplinks of {host} and {peer} into the same stateful port group, so that both get each connection's flow state.
      `midonet-cli -e port-group list` shows the groups.
    report:
      label: replies dropped by another gateway
      breaks: [outside]
      impact: outside
      volatile: [replies, delivered]
      proof: {module: topology_info, group: api, output: connectivity.stop}
    causes:
      effect: true
    explains:
      - checks: [connectivity.gateway.outside]
        join: all
        because: A share of the test connections returns through another gateway.

  - id: connectivity.gateway.paths
    asserts: The gateways that carried the test's requests and replies were noted.
    subjects: fleet.ways_out
    subject: {kind: host}
    skip_when: paths == ''
    skip_reason: no reply was seen on an uplink
    info_when: paths != ''
    message: "test replies delivered, by gateway out/back: {paths}"
    report:
      label: gateways tested
      volatile: [paths]
      note: true
      statistics: true

  - id: connectivity.tunnel.delay
    asserts: The first packet of a flow is answered promptly.
    subjects: fleet.probed_paths
    subject: {kind: pair}
    none_reason: *no_pair
    skip_when: not works_both_ways or len(unanswered) > 0
    skip_reason: *small_first
    # The test's own load slows first packets down, so they alone make no fault.
    fails_when: >-
      fastest_ms >= limit('connectivity_round_trip_fail_ms')
      and known(established_ms) and established_ms >= limit('connectivity_round_trip_fail_ms')
    warns_when: fastest_ms >= limit('connectivity_round_trip_warn_ms')
    message: even the fastest test packet from {host} to {peer} took {fastest_ms:.0f} ms to be answered
    remedy: Check the CPU load of the agents on {host} and {peer}, and look for a queue that delays tunnel packets between them.
    report:
      label: slow tunnels
      caption: slow tunnel
      breaks: [tunnels]
      proof: *on_the_wire
      volatile: [fastest_ms, established_ms]
      tunnel_map: {fail: slow, pass: tested}
    causes:
      effect: true

  - id: connectivity.times
    asserts: The steps of the connectivity test were timed.
    subjects: fleet.test_times
    subject: {kind: fleet}
    info_when: steps != ''
    message: "test times in ms, median/slowest: {steps}"
    report:
      label: times of the test
      volatile: [steps]
      note: true
      statistics: true

  - id: connectivity.watch.tunnel
    asserts: Test packets get through each tunnel throughout a watch.
    subjects: fleet.watched
    subject: {kind: pair, peer: peer}
    where: kind == 'tunnel'
    none_reason: &not_watched needs a watch with midonet_connectivity
    skip_when: not ever_good
    skip_reason: &never_good none got through, which is a state that other checks report
    fails_when: &intermittent >-
      longest >= limit('connectivity_watch_bad_in_a_row') or (times >= 3 and bad_ratio >= limit('connectivity_watch_loss_ratio'))
    message: "{label} are lost {pattern}{meanwhile}"
    remedy: >-
      Look for what drops the tunnels' UDP port or GRE between {host} and {peer} at those times, such as a firewall that is reloaded or a rate limit.
    report:
      label: intermittent tunnels
      caption: tunnel fails at times
      rate: true
      needed_for: [tunnels]
      proof: {output: connectivity.watch}
    causes:
      effect: true
      explained_like: [overlay.tunnel.delivery]
    explains:
      - checks: [connectivity.tunnel.delivery, connectivity.tunnel.protocols, connectivity.filter.replies, connectivity.watch.full_size,
                 connectivity.tunnel.full_size, connectivity.tunnel.bulk, overlay.tunnel.delivery, overlay.tunnel.large]
        join: pair
        because: The tunnel loses packets at times.

  - id: connectivity.watch.full_size
    asserts: Full-size test packets get through each tunnel throughout a watch.
    subjects: fleet.watched
    subject: {kind: pair, peer: peer}
    where: kind == 'full_size'
    none_reason: *not_watched
    skip_when: not ever_good
    skip_reason: *never_good
    fails_when: *intermittent
    message: "{label} are lost {pattern}, while small ones arrive{meanwhile}"
    remedy: Look for what limits the size of packets between {host} and {peer} at those times, such as a change of route to a link with a lower MTU.
    report:
      label: large packets lost at times
      rate: true
      breaks: [tunnels]
      proof: {output: connectivity.watch}
    causes:
      effect: true
      one_way: true
    explains:
      - checks: [connectivity.tunnel.full_size, connectivity.tunnel.bulk, underlay.mtu.path, overlay.tunnel.large]
        join: pair
        because: The path loses large packets at times.
