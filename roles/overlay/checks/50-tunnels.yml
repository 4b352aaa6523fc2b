---
# The ports that carry tunnels, and the traffic and flow state that pass between hosts.
checks:
  - id: overlay.tunnel.udp_port
    asserts: All agents use the same UDP port for tunnels, and a different one for hardware VTEPs.
    guide: [G16]
    subjects: fleet.agent_settings
    subject: {kind: host}
    none_reason: the run has no agent host
    fails_when: overlay_udp_port != common_overlay_udp_port or (known(vtep_udp_port) and overlay_udp_port == vtep_udp_port)
    message:
      - when: overlay_udp_port == vtep_udp_port
        text: the agent uses UDP port {overlay_udp_port} for both tunnels and hardware VTEPs; most agents use {common_overlay_udp_port} for tunnels
      - the agent uses UDP port {overlay_udp_port} for tunnels, but most others use {common_overlay_udp_port}
    remedy:
      - when: overlay_udp_port == common_overlay_udp_port
        text: >-
          Give agent.datapath.vxlan_vtep_udp_port another port than {overlay_udp_port} for {host} in mn-conf. Then restart its agent, which interrupts
          VM traffic.
      - >-
        Remove the override of agent.datapath.vxlan_overlay_udp_port for {host} (mn-conf unset, or midolman.conf). Then restart its agent, which
        interrupts VM traffic.
    report:
      label: wrong tunnel ports
      compares_hosts: true
      caption: wrong tunnel port
      breaks: [tunnels]
      proof:
        run: mn-conf get -h local agent.datapath.vxlan_overlay_udp_port
        look_for: another port than on the other agents
        output: agent.settings
        line: vxlan_overlay_udp_port
    causes:
      settings: [overlay_udp_port]
    explains:
      - checks: [underlay.firewall.ports]
        join: same
        because: The firewall only allows the port that the other agents use.
        when: [{effect: service, in: [tunnel]}]
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: Agents that use different UDP ports cannot exchange tunnel traffic.
      - checks: [overlay.tunnel.traffic]
        join: pair
        because: Agents that use different UDP ports cannot exchange tunnel traffic.

  - id: overlay.tunnel.errors
    asserts: The tunnel port has no errors.
    guide: [G16]
    subjects: fleet.tunnel_ports
    subject: {kind: port, name: name}
    suspects: {traffic: [tunnel]}
    none_reason: the run has no agent host
    skip_when: not present or (present and not known(port.delta))
    skip_reason: needs the port and a second sample of its counters
    fails_when: loss.errors > 0
    sample: {lost: loss.errors, total: loss.errors + loss.passed, minimum: "limit('overlay_loss_least')"}
    message: "{name} had {port.delta.rx_errors} receive and {port.delta.tx_errors} transmit errors in {port.delta.seconds:.0f} s"
    remedy: Fix any underlay findings on {host} and its peers first, then check its MTU, routes and kernel log.
    report:
      label: tunnel errors
      breaks: [tunnels]
      rate: true
      proof:
        run: mm-dpctl datapath --show midonet
        run_legacy: mm-dpctl --show-dp midonet
        look_for: errors of {name}, growing from one call to the next
        line: '{name}'
    causes:
      effect: true
      needs_network: true

  - id: overlay.peering.errors
    asserts: The port through which a host loops the packets of a router peering has no errors.
    subjects: fleet.recirculation_ports
    subject: {kind: port, name: name}
    none_reason: the cloud has no router peering
    skip_when: not present or (present and not known(loss))
    skip_reason: needs the port and a second sample of its counters
    fails_when: loss.errors > 0
    sample: {lost: loss.errors, total: loss.errors + loss.passed, minimum: "limit('overlay_loss_least')"}
    message: "{name} lost {loss.errors} packets of a router peering during this run, so connections to the peered site open and then stall"
    remedy: >-
      Look for 'non-ECT' in the kernel log of {host}. The agent marks these packets in their outer TOS and TTL, which Linux 6.1 does not keep.
      No setting is known to help, so move the VMs that need the peering to a host with an older kernel.
    report:
      label: errors of router peering
      caption: peering loses packets
      breaks: [peering]
      rate: true
      proof: {run: mm-dpctl datapath --show midonet, look_for: 'errors of {name}, growing from one call to the next', line: '{name}'}
    causes:
      effect: true

  - id: overlay.tunnel.dropped
    asserts: The tunnel port drops no packets.
    guide: [G16]
    subjects: fleet.tunnel_ports
    subject: {kind: port, name: name}
    suspects: {traffic: [tunnel]}
    none_reason: the run has no agent host
    skip_when: not present or (present and not known(port.delta))
    skip_reason: needs the port and a second sample of its counters
    # The GRE port drops the host's own IPv6 router solicitations, which have no tunnel destination: up to two between real samples.
    fails_when: >-
      (port.delta.rx_dropped > 0 or port.delta.tx_dropped > 2)
      and port.delta.drop_ratio >= limit('overlay_tunnel_drop_fail_ratio')
    sample: {lost: loss.drops, total: loss.drops + loss.passed, minimum: "limit('overlay_loss_least')"}
    warns_when: port.delta.rx_dropped > 0 or port.delta.tx_dropped > 2
    message: >-
      {name} dropped {port.delta.rx_dropped} incoming and {port.delta.tx_dropped} outgoing packets in {port.delta.seconds:.0f} s
      ({port.delta.rx_packets} packets in, {port.delta.tx_packets} out)
    remedy: Check the NIC, MTU and CPU load of {host} and its peers.
    report:
      label: tunnel drops
      breaks: [tunnels]
      rate: true
      proof:
        run: mm-dpctl datapath --show midonet
        run_legacy: mm-dpctl --show-dp midonet
        look_for: drops of {name}, growing from one call to the next
        line: '{name}'
    causes:
      effect: true
      needs_network: true
    explains:
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: The tunnel port drops some of the packets.
        when: [{effect: arrived, in: [true]}]

  - id: overlay.tunnel.traffic
    asserts: A host that sends tunnel traffic also receives some.
    guide: [G16]
    subjects: fleet.tunnel_ports
    subject: {kind: port, name: name}
    suspects: {traffic: [tunnel]}
    none_reason: the run has no agent host
    # What gateways send may come back by another one.
    skip_when: >-
      not has_machines or not present or (present and not known(port.delta))
      or (port.delta.rx_packets < 1 and port.delta.tx_packets < limit('overlay_tunnel_traffic_least'))
    skip_reason: needs a compute host, the port, a second sample of its counters and some traffic
    warns_when: port.delta.tx_packets >= limit('overlay_tunnel_traffic_least') and port.delta.rx_packets < 1
    message: "{name} sent {port.delta.tx_packets} packets and received none in {port.delta.seconds:.0f} s"
    remedy: >-
      Watch `timeout 30 tcpdump -n -c 20 -i any udp port 6677 or proto gre` on {host} while its VMs are active. A firewall may pass pings but block
      tunnels. VMs that only send are not a fault.
    report:
      label: one-way tunnels
      rate: true
    causes:
      effect: true
      needs_network: true

  - id: overlay.tunnel.balance
    asserts: Some of a host's tunnel packets reach another host.
    guide: [G16]
    subjects: fleet.tunnel_balances
    subject: {kind: host}
    skip_when: sent < limit('overlay_tunnel_balance_least') or (received > 0 and others_sent == 0)
    skip_reason: too few packets were sent to tell, or a whole exchange fell outside the samples of the others
    # Ports do not tell when they sent, and a burst can fall between the samples of two hosts. So this is no proof.
    unknown_when: others_received == 0
    message: "{host} sent {sent} packets into its tunnels, and no host received any"
    remedy: Run midonet.diagnostics.connectivity, which finds the tunnels that lose packets.
    report:
      label: tunnel packets that nobody counted
      needed_for: [tunnels]

  - id: overlay.tunnel.delivery
    asserts: Tunnel packets arrive at the host they are sent to.
    guide: [G16]
    subjects: fleet.tunnel_traffic
    subject: {kind: pair, name: to_address}
    suspects: {traffic: [tunnel]}
    keeps: [sample_hosts, sample_addresses]
    none_reason: no tunnel carried a packet between the two samples
    where: peer != ''
    skip_when: sent_possibly < limit('overlay_tunnel_delivery_least') and not known(arrived) and not loses_requests
    skip_reason: too few packets were sent to tell
    # The two ends count at slightly different times, so a burst can look like loss. It is certain if the far end counted all the while, or
    # if all tunnels of one end show it.
    fails_when: >-
      (not arrived and (loses_requests or sent_possibly >= limit('overlay_tunnel_delivery_least')))
      or (known(delivered_ratio) and known(proven_ratio)
      and delivered_ratio < limit('overlay_tunnel_delivered_ratio') and proven_ratio < limit('overlay_tunnel_delivered_ratio'))
      or (known(delivered_ratio) and known(best_ratio) and best_ratio < limit('overlay_tunnel_delivered_warn_ratio'))
    warns_when: known(delivered_ratio) and delivered_ratio < limit('overlay_tunnel_delivered_warn_ratio') and not may_be_burst
    info_when: not arrived
    unknown_when: loses_requests
    message:
      - when: not arrived and not loses_requests and sent_possibly < limit('overlay_tunnel_delivery_least')
        text: "{peer} received none of the few tunnel packets that {host} sent, which are too few to show a fault"
      - when: loses_requests and not known(arrived)
        text: "the tunnel from {host} to {peer} may be broken: connections through it get no reply, and the few packets sent are missing"
      - when: not arrived and to_gateway
        text: >-
          {peer} received none of the tunnel packets that {host} sent in {seconds:.0f} s; external connections fail if they take this
          tunnel, so a VM may lose some connections or all
      - when: not arrived and (sent < sent_possibly or sent == 0)
        text: "{peer} received none of the tunnel packets that {host} sent in {seconds:.0f} s"
      - when: not arrived
        text: "{peer} received none of {sent} tunnel packets that {host} sent in {seconds:.0f} s"
      - "{peer} received only {delivered_ratio:.0%} of the tunnel traffic that {host} sent in {seconds:.0f} s ({received} of {sent} packets)"
    remedy:
      fail:
        - when: not arrived
          text: >-
            Look for a rule on the routers, switches and firewalls between {host} and {peer} that drops UDP or GRE from {from_address} to
            {to_address}. Such a rule lets pings pass.
        - >-
          Look for a rate limit on UDP or GRE, an overloaded link, or one bad member of a port channel or ECMP group between {host} and {peer}.
      warn: Run again, because a burst of traffic can look like this. If it stays, look for a rate limit or a bad link between {host} and {peer}.
      info: Run `ansible-playbook midonet.diagnostics.connectivity`, which decides this with test packets.
      unknown: &test_tunnels run `ansible-playbook midonet.diagnostics.connectivity`, which decides this with test packets
    report:
      label: broken tunnels
      caption: tunnel packets lost
      rate: true
      volatile: [sample_hosts, sample_addresses]
      breaks: [tunnels]
      shows: {tunnels: VM traffic}
      proof:
        run: timeout 10 tcpdump -ni any -c 5 ip src {from_address} and dst {to_address} and not tcp and not icmp
        both_ends: true
        look_for: packets on the sender and fewer or none on the receiver, while their VMs talk
      tunnel_map: {fail: lost, pass: fine}
    causes:
      effect: true
      ruled_out_by: [connectivity.tunnel.delivery]
      one_way: true
      needs_network: true
      per_path: true
      shows_partition: {rank: 2, values: {status: [fail], arrived: [false]}}
    explains:
      - checks: [underlay.paths.delivery]
        join: pair
        because: The path probes take the same paths.
      - checks: [overlay.tunnel.traffic, overlay.flow_state.delivery, bgp.uplink.delivery]
        join: pair
        because: Tunnel packets are lost in transit.

  - id: overlay.flow_state.delivery
    asserts: Flow state reaches the hosts at which replies enter.
    subjects: fleet.flow_state
    subject: {kind: pair, name: "'flow state'"}
    keeps: [vm_ports, at_uplink, sample_hosts, sample_addresses]
    none_reason: no sampled connection was opened between two hosts
    # Flow state is sent once, so a single lost packet costs one connection.
    fails_when: dropped > accepted and (dropped > 1 or gets_no_state)
    unknown_when: (dropped * 4 > accepted and not is_isolated_drop) or (accepted == 0 and may_hide_drops)
    message:
      fail: >-
        flow state does not get from {host} to {peer}, which drops the replies to new connections; one of {dropped} is {example}
      unknown:
        - when: dropped > 0
          text: "flow state may be lost from {host} to {peer}, which drops the replies to some connections, such as {example}"
        - "flow state may be lost from {host} to {peer}: none of the sampled connections gets a reply"
    remedy:
      fail:
        - when: tunnel_works
          text: >-
            Agents send flow state through the tunnel with the key 0xffffff, and by default with DSCP 46. Look for a device between {host}
            and {peer} that filters by VNI, GRE key or DSCP, and check that both agents have the same version.
        - >-
          No other packet of {host} was seen to reach {peer}, so the whole tunnel may be broken. Look for a device between them that drops
          UDP or GRE, or only the key 0xffffff or DSCP 46. `ansible-playbook midonet.diagnostics.connectivity` tells which.
      unknown: *test_tunnels
    report:
      label: replies dropped without flow state
      caption: flow state lost
      rate: true
      breaks: {connections: {}, outside: {at_uplink: [true]}}
      volatile: [tunnel_works, accepted, dropped, example, sample_hosts, sample_addresses]
      proof:
        run: timeout 20 tcpdump -ni any -c 9 udp[12:4]=0xffffff00 or ip[24:4]=0xffffff
        both_ends: true
        look_for: packets that leave {host} for {peer} and do not arrive, while VMs open connections
        output: overlay.flow_sample
        line: ' any .* drop'
    causes:
      effect: true
      ruled_out_by: [connectivity.filter.replies]
      seen_directly: true
      one_way: true
      needs_network: true
      group_by: name
      explained_like: [overlay.tunnel.delivery]
    explains:
      - checks: [bgp.uplink.delivery]
        join: all
        because: The gateway drops the replies for which it has no state.
        when: [{cause: at_uplink, in: [true]}]

  - id: overlay.tunnel.suspect
    asserts: Where a tunnel may be losing packets, its hosts have no setting that could drop them.
    subjects: fleet.suspects
    subject: {kind: setting, name: setting}
    where: traffic == 'tunnel'
    none_reason: the effect of every setting on the tunnels' way is known
    # A loss that is certain names the setting in its own remedy.
    warns_when: known(fewest_lost) and fewest_lost < limit('overlay_tunnel_delivery_least')
    message: "a tunnel of {host} may be losing packets, and {setting} could drop them"
    remedy: Rule this out before you search the network. midonet.diagnostics.connectivity tests the tunnel with packets of its own.
    report:
      label: possible packet filters
      proof: {run: ip -d link show; tc -s qdisc show; iptables-save -c, look_for: the setting that is named above}

  - id: overlay.tunnel.large
    asserts: Large tunnel packets arrive as well as small ones.
    guide: [G20]
    subjects: fleet.tunnel_traffic
    subject: {kind: pair, name: to_address}
    suspects: {traffic: [tunnel]}
    none_reason: no tunnel carried a packet between the two samples
    where: peer != ''
    skip_when: >-
      sent_large < limit('overlay_tunnel_delivery_least') or not arrived
      or (received_largest_bytes < limit('overlay_tunnel_large_bytes') and received_mean_bytes * 2 < sent_mean_bytes
      and not (known(proven_ratio) and proven_ratio < limit('overlay_tunnel_delivered_ratio')))
    skip_reason: no large packets were sent, nothing arrives, or the two ends may not have counted the same packets
    # All packets from a peer to a port share one flow, so many small ones lower its mean without any being lost.
    fails_when: received_largest_bytes < limit('overlay_tunnel_large_bytes') and received_mean_bytes * 2 < sent_mean_bytes
    message: >-
      {host} sent {sent_large} large tunnel packets to {peer}, which received only small ones (at most {received_largest_bytes} bytes on average)
    # A low MTU that full-size pings show would be the cause instead.
    remedy: >-
      If full-size pings pass from {host} to {peer}, check the tunnel offloads of their cards, and whether a VM's MTU is too large for the
      tunnel. If not, check the MTU of the switches and routers between them.
    report:
      label: large tunnel packets lost
      rate: true
      breaks: [tunnels]
      proof:
        run: timeout 10 tcpdump -ni any -c 5 src {from_address} and dst {to_address} and not tcp and greater 1200
        both_ends: true
        look_for: large packets on the sender and none on the receiver
      tunnel_map: {fail: narrow, pass: fine}
    causes:
      effect: true
      one_way: true
      per_path: true
    explains:
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: The large ones among the tunnel packets are lost.
        when: [{effect: arrived, in: [true]}]

  - id: overlay.tunnel.destination
    asserts: Tunnel packets are sent to the host that has the virtual port.
    guide: [G16]
    subjects: fleet.tunnel_traffic
    subject: {kind: pair, name: to_address}
    rests_on: []
    none_reason: no tunnel carried a packet between the two samples
    skip_when: peer != '' and not arrived
    skip_reason: nothing arrives
    fails_when: >-
      (peer == '' and sent_possibly >= limit('overlay_tunnel_delivery_least'))
      or (dropped >= limit('overlay_tunnel_delivery_least') and not for_stopped_guest)
    unknown_when: dropped >= limit('overlay_tunnel_delivery_least') and for_stopped_guest
    message:
      - when: for_stopped_guest
        text: "{to_address} drops tunnel packets from {host}; they may be for a VM that is stopped there"
      - when: peer == ''
        text: "{host} sends tunnel packets to {to_address}, which is not in any tunnel zone"
      - "{host} sends tunnel packets to {to_address}, which drops them because it does not have the destination port"
    remedy: >-
      Check that the VM's port is bound to the host it runs on, and that the tunnel zone has the right addresses. If {host} still sends to
      {to_address}, restart its agent, which interrupts VM traffic.
    report:
      label: tunnels to the wrong host
      caption: tunnel to the wrong host
      impact: sender
      breaks: [tunnels]
      proof:
        run: timeout 10 tcpdump -n -T vxlan -i any -c 20 dst host {to_address} and ip and not tcp and not icmp
        look_for: tunnel packets that carry traffic for a VM on another host
    causes:
      one_way: true

  - id: overlay.tunnel.tested
    asserts: Every pair of hosts exchanged tunnel traffic during the run, so every tunnel was tested.
    guide: [G16]
    subjects: fleet.tunnel_coverage
    subject: {kind: fleet}
    none_reason: the flows were not sampled twice
    info_when: untested > 0
    unknown_reason: the traffic in the tunnels could not be counted
    message:
      - when: unread_count > 0
        text: tunnels were tested for {tested:,} of {pairs:,} host pairs; the others were idle, or had too many flows to read
      - tunnels were tested for {tested:,} of {pairs:,} host pairs; the others were idle
    remedy:
      - when: has_test
        text: The connectivity test samples the pairs of a large zone. To test one more, such as {example}, limit it to those and an API host.
      - midonet.diagnostics.connectivity tests them without VMs. For one pair, such as {example}, a ping between their VMs will do.
    report:
      label: untested tunnels
