---
# Routes, the reverse path filter, and the neighbours that are their next hops.
checks:
  - id: underlay.route.default
    asserts: The host has one usable default route.
    guide: [G03]
    subjects: fleet.routing
    subject: {kind: host}
    fails_when: default_conflict or len(default_down) > 0
    warns_when: default_expected and default_routes < 1 and limit('underlay_default_route_wanted')
    message:
      fail:
        - when: len(default_down) > 0
          text: the default route goes through {default_down}, which is down
        - "default routes with the same metric go through different interfaces: {default_links}"
      warn: there is no default route
    remedy:
      fail:
        - when: len(default_down) > 0
          text: Bring up {default_down} on {host}, or remove that default route.
        - Remove the unwanted default route on {host}. Check first that your own SSH session does not depend on it.
      warn:
        - >-
          Run `ip route add default via {usual_gateway}` on {host}, as other hosts in its network have it, and make it permanent. If it
          should have none, set underlay_default_route_wanted to false.
        - Restore the default route on {host}. If your site has none, set underlay_default_route_wanted to false.
    report:
      label: broken default routes
      compares_hosts: true
      caption: broken default route
      proof: {run: ip route show default | grep . || echo no default route, output: underlay.ip_route, line: ^default}
    causes:
      settings: [default_routes]
    explains:
      - checks: [underlay.route.peers]
        join: same
        from_warning: true
        because: Other subnets are only reachable through the default route.
        when: [{effect: usual_destination, in: [default]}]
      - checks: [underlay.route.peers, underlay.time.sources, underlay.name.resolves]
        join: same
        because: Other subnets are only reachable through the default route.
      - through: [isolation, timeouts]
        because: Without a default route the host cannot answer other subnets.

  - id: underlay.route.peers
    asserts: Routes to tunnel peers and servers use the intended interface.
    guide: [G03]
    subjects: fleet.routes_to
    subject: {kind: route, name: address}
    none_reason: no host has peers or servers
    fails_when: >-
      is_certain and (not found or type != 'unicast' or link == 'lo' or linkdown
      or (purpose == 'metadata' and (link != 'metadata' or known(gateway))))
    warns_when: not is_certain or (known(tunnel_link) and link != tunnel_link)
    message:
      fail:
        - when: purpose == 'metadata' and len(vm_ports) > 0
          text: "the route to {address} does not lead straight to the interface metadata: the proxy's answers never reach the VM behind it"
        - when: purpose == 'metadata'
          text: "the route to 169.254.0.0/16 does not use the interface metadata: the proxy's answers never reach the VMs of {host}"
        - when: known(own_address)
          text: "{host} keeps its packets for {address} ({purpose:words}), because it has {own_address} on its own interface {link}"
        - when: not found
          text: there is no route to {address} ({purpose:words})
        - when: linkdown
          text: the route to {address} ({purpose:words}) uses an interface that has no link
        - when: link == 'lo'
          text: the route to {address} ({purpose:words}) points to the loopback interface
        - the route to {address} ({purpose:words}) is of type {type}
      warn:
        - when: not is_certain
          text: "a local route covers {address} ({purpose:words}), so {host} may keep its packets, now or once its routing rules change"
        - the route to {address} ({purpose:words}) uses {link}, but the tunnel address is on {tunnel_link}
    remedy:
      - when: purpose == 'metadata' and len(vm_ports) > 0
        text: Find the route or rule that covers {address} with `ip route show table all to match {address}; ip rule` on {host}, and remove it.
      - when: purpose == 'metadata'
        text: >-
          Run `ip route replace 169.254.0.0/16 dev metadata` on {host}, and keep the network manager away from that interface. If
          `ip route get {address} from 169.254.169.254` still shows another way, remove the route or rule that overrides it.
      - when: known(own_address)
        text: >-
          Run `ip address del {own_address} dev {link}` on {host}, which interrupts whatever uses that address there. Correct the program
          that added it, or it will come back.
      - when: type == 'local'
        text: Find the local route with `ip route show table all to match {address}` on {host}, and narrow or remove it.
      - when: is_by_mark
        text: >-
          The firewall of {host} marks these packets, and a routing rule selects this route for that mark. Find the rule with `ip rule`, and
          exempt the packets for {address} from the mark.
      - when: purpose == 'minion'
        text: Run `ip address add 127.0.0.1/8 dev lo` on {host}, and correct whatever removed that address.
      - when: linkdown
        text: The route exists, but {link} on {host} has no carrier. Restore that link, or route {address} over another.
      - when: is_host_route and type in ['blackhole', 'unreachable', 'prohibit']
        text: Unless it was added on purpose, run `ip route del {type} {address}/32` on {host}. This deletes the route to that one address.
      - when: not found
        text: Run `ip route add {usual_destination} via {usual_gateway}` on {host}, as other hosts in its network have it, and make it permanent.
      - when: not found
        text: Restore the route to {address} on {host}. `ip route` on a host in the same network shows the gateway.
      - Correct the route to {address} on {host}.
    keeps: [purpose, usual_destination, link, vm_ports]
    report:
      label: broken routes
      caption: broken route
      breaks: {tunnels: {purpose: [tunnel]}, metadata: {purpose: [metadata]}, connections: {purpose: [minion]}}
      merges_healthy: true
      proof: {run: 'ip route show to match {name}; ip route get {name}', output: underlay.ip_route, line: '^(\w+ )?{name}'}
    causes:
      configured_in: the tunnel zone or the agents' list of servers
    explains:
      # Seen on a real agent of 2015.06.
      - checks: [overlay.tunnel.errors, overlay.tunnel.dropped]
        join: same
        because: The tunnel port counts each packet that it has no route for.
        when: [{cause: purpose, in: [tunnel]}]
      - through: [refused_sends]
        because: The agent drops each new connection whose state it cannot send to its minion.
        when: [{cause: purpose, in: [minion]}]
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: centre
        from_warning: true
        because: The route that diverts tunnels diverts connections to servers, too.
        when:
          - {effect: result, in: [timeout, unreachable], or_missing: true}
          - {cause: status, in: [warn]}
          - {cause: found, in: [true]}
      - checks: [underlay.route.rp_filter]
        join: pair
        from_warning: true
        because: With a wrong route, requests and replies use different interfaces.
      - checks: [overlay.tunnel.delivery]
        join: pair
        from_warning: true
        because: The route to the far end is missing or wrong.
      - checks: [underlay.ping.peer]
        join: pair
        from_warning: true
        because: The route to the far end is missing or wrong.
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: pair
        from_warning: true
        because: The route to the far end is missing or wrong.
        when: [{effect: result, in: [timeout, unreachable]}]
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: same
        because: The host connects to itself instead of the server.
        when: [{cause: type, in: [local]}, {effect: result, in: [refused]}]
      - checks: [agent.metadata.nova]
        join: same
        because: The route to Nova's host is missing or wrong.
        when: [{match: address}]
      - checks: [zookeeper.peer_ports]
        join: pair
        because: The route between the two voters is missing or wrong.
        when: [{effect: status, in: [warn]}]

  - id: underlay.route.uplinks
    asserts: Tunnels have as many uplinks as on most other hosts.
    subjects: fleet.tunnel_endpoints
    subject: {kind: address, name: address, key: zone}
    none_reason: no agent host is a member of a tunnel zone
    skip_when: common_uplinks == 1
    skip_reason: most hosts have one uplink
    warns_when: len(uplinks) > 0 and len(uplinks) < common_uplinks
    unknown_reason: the routes to the tunnel peers are unknown
    message: "tunnels leave only through {uplinks}, but most hosts of zone {zone_name} have {common_uplinks} uplinks"
    remedy: Look for an interface of {host} that has lost its link or its BGP session. `ip link show` lists them.
    report:
      label: lost uplinks
      proof: {run: ip route, output: underlay.ip_route, line: '^default|nexthop'}

  - id: underlay.route.unusual
    asserts: The host has the same routes to the fleet's networks as other hosts.
    subjects: fleet.netmasks
    subject: {kind: address, name: address}
    none_reason: no interface in use has an IPv4 network
    # A route of its own may do just as well.
    info_when: len(odd_routes) > 0
    message: no other host has the route {odd_routes}, which covers some of the fleet's hosts
    remedy: Compare `ip route` on {host} with its neighbours, then correct or delete the route {odd_routes}.
    report:
      label: unusual routes
    causes:
      circumstantial: [odd_routes]
    explains:
      - through: [isolation, timeouts]
        because: The route discards packets or sends them to the wrong next hop.

  - id: underlay.route.rp_filter
    asserts: The reverse path filter drops no traffic.
    subjects: facts.stack
    subject: {kind: host}
    skip_when: known(counters) and not known(delta)
    skip_reason: needs a second sample of the counters
    fails_when: >-
      (delta.reverse_path_drops > limit('underlay_stack_drops_per_s') * max(delta.seconds, 5)
      or (delta.reverse_path_drops > 1 and 2 * delta.reverse_path_drops >= delta.received_packets))
      and delta.reverse_path_drops >= limit('underlay_link_drop_fail_ratio') * delta.received_packets
      and counters.reverse_path_drops * max(delta.seconds, 5) < 3600 * delta.reverse_path_drops
    sample: {lost: delta.reverse_path_drops, total: delta.received_packets, minimum: "limit('underlay_loss_least')"}
    # A small share of the traffic, or drops that have gone on for over an hour, may be stray broadcasts: a cause only if something else fails.
    info_when: delta.reverse_path_drops > 2
    message: >-
      the reverse path filter (rp_filter) dropped {delta.reverse_path_drops} packets in {delta.seconds:.0f} s: the route back to their senders
      uses another interface
    remedy: >-
      Correct the routes, so that packets reach {host} on the interface that its replies leave by. If the asymmetric routing is intended, run
      `sysctl -w net.ipv4.conf.all.rp_filter=2` on {host} and make it permanent; this weakens the protection against forged addresses.
    report:
      note_clears: true
      label: reverse path drops
      breaks: [tunnels]
      rate: true
      proof:
        run: for sample in 1 2; do nstat -asz TcpExtIPReversePathFilter; sleep 5; done
        look_for: a counter that grows
    causes:
      circumstantial: [delta.reverse_path_drops]
    explains:
      - through: [packet_loss, isolation, timeouts]
        because: The host drops packets whose return route uses a different interface.

  - id: underlay.neigh.peers
    asserts: Next hops on the local link resolve.
    guide: [G04]
    subjects: fleet.neighbours
    subject: {kind: neighbour, name: address}
    none_reason: no host has peers or servers
    skip_when: not listed
    skip_reason: the neighbour table has no entry, so nothing was sent there recently
    suspects: {traffic: [tunnel, zookeeper, cassandra]}
    fails_when: state in ['failed', 'incomplete']
    keeps: [link, used_for]
    message: "{address} ({purpose:words}) does not answer ARP on {link}: {state}"
    remedy: Check that {address} is up and in the same VLAN as {link} on {host}. If it is behind a router, correct the route or netmask.
    report:
      label: ARP failures
      proof: {run: 'ip neigh show {name}', output: underlay.ip_neigh, line: '^{name} .*(FAILED|INCOMPLETE|PERMANENT)'}
      volatile: [state]
    causes:
      effect: true
      needs_network: true
      configured_in: the tunnel zone, the agents' list of servers or the routes
    explains:
      - checks: [underlay.ping.peer]
        join: pair
        because: The far end's MAC address is not resolved, so nothing can be sent to it.
      - checks: [nsdb.zookeeper.connect]
        join: pair
        because: The far end's MAC address is not resolved, so nothing can be sent to it.
        when: [{effect: result, in: [timeout, unreachable]}]
      - checks: [nsdb.cassandra.connect]
        join: pair
        because: The far end's MAC address is not resolved, so nothing can be sent to it.
        when: [{effect: result, in: [timeout, unreachable]}]

  - id: underlay.neigh.static
    asserts: Permanent ARP entries for next hops are up to date.
    subjects: fleet.neighbours
    subject: {kind: neighbour, name: address}
    none_reason: no host has peers or servers
    where: purpose == 'metadata' or not is_arp_off    # underlay.link.arp reports the rest
    skip_when: not listed and not is_arp_off
    skip_reason: the neighbour table has no entry
    # An entry may point to a proxy on purpose.
    info_when: known(actual_mac)
    # Nothing else tests the way of metadata's answers.
    fails_when: purpose == 'metadata' and (known(actual_mac) or is_arp_off)
    keeps: [link, purpose, used_for, vm_ports]
    message:
      - when: is_arp_off
        text: ARP is switched off on {link}, so packets for {address} go to the wrong hardware address
      - "the {state} ARP entry for {address} on {link} is out of date: that address is at {actual_mac}"
    remedy:
      - when: is_arp_off
        text: Run `ip link set {link} arp on` on {host}, and correct whatever switched it off.
      - Run `ip neigh del {address} dev {link}` on {host} to delete the entry, and remove it from whatever set it.
    report:
      label: outdated ARP entries
      breaks: {metadata: {purpose: [metadata]}}
      proof: {run: 'ip neigh show {name} nud all', output: underlay.ip_neigh, line: '^{name} .*(PERMANENT|NOARP)'}
    causes:
      circumstantial: [address, link]
    explains:
      # The kernel never refreshes a permanent entry.
      - checks: [underlay.ping.peer, overlay.tunnel.delivery, connectivity.tunnel.delivery, nsdb.zookeeper.connect, nsdb.cassandra.connect,
                 zookeeper.peer_ports]
        join: pair
        from_warning: true
        because: Packets are sent to the wrong hardware address.
        when: [{effect: result, in: [timeout, unreachable], or_missing: true}]
