---
# BGP of the gateways, each session in the namespace that the agent made for it. Where by_agent is false, the host has no agent and speaks BGP
# with its own FRR or Quagga: nothing is compared with NSDB then, and "namespace" is a VRF.
report:
  proof: {module: bgp_info, group: gateway, output: bgp.summary}
  impact: gateway
checks:
  - id: bgp.uplink.plugged
    asserts: The gateway's uplink is bound to an edge router port, and the port is active.
    guide: [G41]
    subjects: fleet.uplink_ports
    subject: {kind: port, name: interface, key: key}
    none_reason: the run has no gateway whose uplinks are ports of a virtual router
    skip_when: bound and not plugged and not alive
    skip_reason: its agent is not alive in NSDB
    fails_when: (not bound and len(free_ports) > 0) or (bound and not plugged)
    info_when: not bound
    keeps: [namespace, key]
    message:
      fail:
        - when: not admin_up or not carrier
          text: port {address} of router {router} is bound to {interface}, which is down
        - when: bound
          text: port {address} of router {router} is bound to {interface} but inactive (namespace {namespace})
        - when: bound
          text: port {address} of router {router} is bound to {interface} but inactive
        - "{host} has no uplink binding; unbound uplink ports: {free_ports} (namespace {namespace})"
        - "{host} has no uplink binding; unbound uplink ports: {free_ports}"
      info: "{host} has no interface bound to a virtual port, so it carries no external traffic"
    remedy:
      fail:
        - when: not admin_up
          text: Run `ip link set {interface} up` on {host}.
        - when: not carrier
          text: Check the cable and switch port of {interface} on {host}, or the other end if it is a veth pair.
        - when: bound
          text: >-
            Run `mm-ctl --unbind-port {key} && sleep 5 && mm-ctl --bind-port {key} {interface}` on {host}, which interrupts only this
            uplink. If that doesn't help, search the agent log for {interface}.
        - when: key != ''
          text: Bind port {key} ({address}) to the interface of {host} that leads to the upstream router, with mm-ctl --bind-port.
        - Bind the uplink on {host} again with mm-ctl --bind-port PORT INTERFACE, where PORT is the port with address {free_ports}.
    unknown_reason: the gateway's port bindings are unknown
    report:
      label: inactive uplinks
      caption: uplink inactive
      breaks: [outside]
      redundant: true
      proof:
        module: topology_info -a port={key}
        look_for: active is false
        group: api
        output: topology.nsdb
        section: Port$
    explains:
      - checks: [bgp.namespace, bgp.neigh, bgp.session, bgp.prefixes]
        join: port
        because: An inactive port carries no traffic, and the agent stops BGP on it.
      - checks: [bgp.process]
        join: port
        because: The agent stops BGP on an inactive port.
      # Direct, because sessions cannot be checked without the namespace.
      - checks: [bgp.redundancy]
        join: server
        because: A gateway with an inactive uplink has no session.
      - checks: [agent.bindings.port_active]
        join: port
        because: The inactive port is the uplink.
      # Seen on a real gateway, whose learned routes outlasted the binding.
      - checks: [topology.promises]
        join: all
        because: Without any uplink, the edge router's egress path ends at an unbound port.
        when: [{cause: share, at_least: 1}, {cause: bound, in: [false]}, {effect: function, in: [outside]}]
      - checks: [connectivity.gateway.outside]
        join: all
        because: The test packets for external hosts, and their replies, pass through the gateways.
      - {through: [no_way_out], from_warning: false, because: The edge router has no route to external hosts.}

  - id: bgp.uplink.forwarding
    asserts: A host that is the next hop of a virtual router has a route to it, and forwards its packets.
    subjects: fleet.host_uplinks
    subject: {kind: port, name: interface, key: key}
    none_reason: no uplink ends on its own host
    fails_when: not forwards or len(networks) == 0 or outbound_rule != '' or (inbound_rule != '' and has_floating_ips)
    # Right if VMs only go out, behind the host's own NAT.
    warns_when: inbound_rule != ''
    message:
      fail:
        - when: not forwards
          text: the uplink {interface} leads through {host}, which does not forward packets (net.ipv4.ip_forward is 0)
        - when: len(networks) == 0
          text: the uplink {interface} leads through {host}, which has no route back to the virtual router at {address}
        - when: outbound_rule != ''
          text: "the uplink {interface} leads through {host}, whose firewall does not forward packets from {networks}: {outbound_rule}"
        - "the firewall of {host} does not forward new connections to {networks}, so floating IPs cannot be reached: {inbound_rule}"
      warn: "the firewall of {host} does not forward new connections to {networks}, so floating IPs would not be reached: {inbound_rule}"
    remedy:
      - when: not forwards
        text: Run `sysctl -w net.ipv4.ip_forward=1` on {host}, then make it permanent in /etc/sysctl.d.
      - when: len(networks) == 0
        text: Route the floating IP network to {address} on {host} (ip route add NETWORK via {address}), then make it permanent.
      - Allow {networks} in both directions in the FORWARD chain on {host}, then make it permanent. Don't disable the firewall.
    unknown_reason: the host's forwarding switch was not read
    report:
      label: hosts that do not forward
      caption: host does not forward
      breaks: [outside]
      proof: {run: 'sysctl net.ipv4.ip_forward; ip route', output: underlay.resources, line: ip_forward}
    explains:
      - checks: [bgp.uplink.delivery]
        join: same
        because: The host does not pass on what leaves through the uplink.
      - checks: [bgp.uplink.replies]
        join: all
        from_warning: true
        because: Replies from external hosts have no path into the cloud.
      - checks: [connectivity.gateway.outside]
        join: all
        because: The test packets for external hosts, and their replies, pass through the gateways.

  - id: bgp.uplink.proxy_arp
    asserts: A host that routes a part of its own subnet to a virtual router answers ARP for it.
    subjects: fleet.host_uplinks
    subject: {kind: port, name: interface, key: key}
    none_reason: no uplink ends on its own host
    fails_when: unanswered_in_use
    # Right if VMs only go out, behind the host's own NAT.
    warns_when: unanswered != ''
    message:
      fail: >-
        {host} does not answer ARP for the floating IP {unanswered}, which is in its own subnet on {unanswered_on}: proxy ARP is off, so
        that subnet cannot reach it
      warn: >-
        {host} does not answer ARP for {unanswered}, a part of its own subnet on {unanswered_on} that it routes to the virtual router: proxy
        ARP is off, so that subnet could not reach floating IPs
    remedy: >-
      Run `echo 1 > /proc/sys/net/ipv4/conf/{unanswered_on}/proxy_arp` on {host}, then make it permanent in /etc/sysctl.d. The host then
      answers there for every address that it routes elsewhere. Traffic from outside does not need this if the subnet's router has a route
      for {unanswered} to {host}.
    unknown_reason: the host's proxy ARP settings were not read
    report:
      label: hosts without proxy ARP
      caption: no proxy ARP
      breaks: [outside]
      proof: {run: 'grep . /proc/sys/net/ipv4/conf/*/proxy_arp; ip neigh show proxy', output: underlay.resources, line: proxy_arp}
    explains:
      - checks: [bgp.uplink.replies]
        join: all
        from_warning: true
        because: The router upstream cannot resolve the cloud's addresses.
      - checks: [connectivity.gateway.outside]
        join: all
        from_warning: true
        because: The router upstream cannot resolve the address that the replies are for.

  - id: bgp.uplink.replies
    asserts: When packets leave by the uplinks, others come back.
    subjects: fleet.outside
    subject: {kind: outside}
    skip_when: len(uplinks) == 0 or not sees_all_uplinks or not sampled_twice
    skip_reason: needs two samples of the counters of all uplinks
    # BGP keepalives, ARP and the announcements of switches still arrive.
    fails_when: sent >= limit('bgp_uplink_traffic_least') and received <= seconds and received * 20 < sent
    info_when: sent > 10 * len(uplinks) and received * 4 < sent
    unknown_reason: the uplinks or their packet counters are unknown
    message: "{sent} packets left by the uplinks ({uplinks}) in {seconds:.0f} s, and only {received} came back"
    remedy: >-
      Check that the upstream routers have a route to the floating IP networks, accept the announced prefixes, and do not filter these
      addresses. VMs that only send are not a fault.
    report:
      label: no traffic from outside
      rate: true
      note: true
      breaks: [outside]
      proof: {module: datapath_info, output: underlay.ip_link}
    causes:
      effect: true
    explains:
      - checks: [bgp.uplink.delivery]
        join: all
        because: Nothing comes back through any uplink.
      - checks: [connectivity.gateway.outside]
        join: all
        because: The test packets for external hosts, and their replies, pass through the gateways.

  - id: bgp.uplink.delivery
    asserts: Connections that leave through an uplink get replies, through any uplink.
    subjects: fleet.uplink_traffic
    subject: {kind: port, name: interface, key: key}
    suspects: {traffic: [uplink]}
    keeps: [sample_hosts, sample_addresses]
    none_reason: needs an active uplink and a sample of flows
    skip_when: not shares_state and has_dropped_replies
    skip_reason: the gateways do not share their flow state, which topology.promises reports
    fails_when: >-
      shows_dropped_replies and ((completed == 0 and failed >= 3 and p_value <= limit('bgp_uplink_significance')) or lossy_servers >= 3)
    # An uplink may carry one direction only. It then gets nothing but keepalives, yet data leaves, which follows only on a handshake.
    unknown_when: >-
      loses_some or is_worse or lossy_servers > 0 or (answered_requests == 0 and silent_servers >= 3)
      or (completed == 0 and (silent_addresses >= 3 or failing_vms >= 2 or (failed >= 3 and p_value < 0.5)
      or (sent_one_way >= limit('bgp_uplink_traffic_least') and sent_mean_bytes < limit('bgp_uplink_data_bytes'))))
    info_when: completed == 0
    message:
      fail:
        - when: completed > 0
          text: some connections that leave through {interface} on {host} get no reply, although the same ones work through {working}
        - >-
          connections that leave through {interface} on {host} get no reply, but those through {working} do; {failed} sampled connections
          failed; a VM may lose some connections or all, depending on how its addresses are hashed
      unknown:
        - when: completed > 0
          text: some connections that leave through {interface} on {host} get no reply
        - "{interface} on {host} may lose what leaves through it: no sampled connection is known to get a reply"
      info: no connection through {interface} on {host} was seen to get a reply
    remedy:
      fail:
        - when: completed > 0
          text: >-
            Have the router upstream of {interface} on {host} checked for a filter on some addresses, or one bad link of a bundle.
            `ansible-playbook midonet.diagnostics.connectivity` shows whether the tunnels to {host} lose them instead.
        - when: has_bgp
          text: >-
            Have the router upstream of {interface} on {host} checked for a filter, a reverse-path check or a forwarding fault. Meanwhile, run
            `ip link set {interface} down` on {host}, so that the other uplinks take over. Bring it up again afterwards.
        - >-
          Have the router upstream of {interface} on {host} checked for a filter, a reverse-path check or a forwarding fault. Meanwhile,
          remove the static routes through this uplink, both there and in MidoNet.
      unknown: >-
        run `ansible-playbook midonet.diagnostics.connectivity -e midonet_external_address=ADDRESS -e midonet_external_target=ADDRESS:PORT`
        with a free address of the external network and a server outside
      info: To test it, open some connections from a VM to external hosts and run again.
    report:
      label: uplinks that lose traffic
      caption: uplink loses traffic
      rate: true
      breaks: [outside]
      shows: {outside: answered connections}
      volatile: [lossy_servers, completed, failed, p_value, sample_hosts, sample_addresses]
      proof:
        run: timeout 20 tcpdump -ni {interface} -c 20 tcp[13]=2 or tcp[13]=18
        look_for: the same SYN leaving again and again
        output: underlay.ip_link
        line: ' {interface}[:@]'
    causes:
      effect: true
      ruled_out_by: [connectivity.gateway.uplink]
      explained_like: [overlay.tunnel.delivery]

  - id: bgp.uplink.admission
    asserts: No rule of the operator stops all the connections through an uplink.
    subjects: fleet.uplink_filters
    subject: {kind: port, name: interface, key: key}
    none_reason: needs an active uplink and a sample of flows
    skip_when: not has_traffic
    skip_reason: no sampled connection leaves through it
    fails_when: drop != '' and is_widespread
    # One VM that tries one blocked address, in a cloud that is otherwise idle.
    warns_when: drop != ''
    message:
      fail: no connection through {interface} on {host} gets a reply, because {drop}
      warn: the only sampled connection through {interface} on {host} gets no reply, because {drop}
    remedy:
      - when: fix != ''
        text: "{fix:remedy}"
      - Change it so that it admits the addresses that the VMs talk to.
    report:
      label: uplinks closed by a rule
      caption: closed by a rule
      breaks: [outside]
      proof:
        module: topology_info -a id={culprit}
        look_for: the addresses that it drops
        group: api
        output: topology.rules
        line: '{culprit}'
    explains:
      - checks: [bgp.uplink.delivery, connectivity.gateway.uplink]
        join: same
        because: The virtual topology drops the packets of those connections.
      - checks: [bgp.uplink.replies, connectivity.gateway.outside, connectivity.gateway.replies]
        join: all
        because: The virtual topology drops the packets between the VMs and the outside.

  - id: bgp.namespace
    asserts: The gateway has a namespace for each of its BGP uplinks.
    guide: [G31, G53]
    subjects: fleet.gateways
    subject: {kind: host}
    rests_on: []
    none_reason: the run has no gateway
    skip_when: not numbers_told
    skip_reason: this MidoNet version does not list which routers use BGP
    fails_when: namespaces < bgp_uplinks
    warns_when: namespaces > bgp_uplinks
    unknown_reason: the gateway's BGP uplinks or namespaces are unknown
    message: the number of BGP namespaces ({namespaces}) does not match the number of BGP uplinks ({bgp_uplinks})
    remedy:
      fail: Search the agent log on {host} for RoutingHandler. The agent creates the namespace once the uplink is up and active.
      warn: A leftover namespace is harmless. The agent on {host} removes it when it next starts.
    report:
      label: BGP namespace mismatches
      caption: BGP namespace mismatch
      redundant: true
      breaks: [outside]
      proof:
        run: ip netns list
        look_for: no namespace for the uplink
        output: bgp.namespaces
    causes:
      effect: true
      ruled_out_by: [bgp.process]
    explains:
      - checks: [bgp.process, bgp.ns.link, bgp.listen]
        join: port
        because: The daemon and its links live in this namespace.
      # A real agent removes the namespace when it is stopped.
      - checks: [bgp.redundancy]
        join: all
        because: A gateway without its BGP namespace has no session.

  - id: bgp.log.errors
    asserts: The BGP daemons repeat no warning or error.
    subjects: fleet.log_messages
    subject: {kind: program, name: name}
    none_reason: no gateway speaks BGP
    where: service == 'bgp'
    skip_when: not kept
    skip_reason: there is no log in the default location
    fails_when: weight == 'lost'
    warns_when: weight == 'unexplained'
    info_when: weight == 'context' and age_s < limit('bgp_log_recent_s')
    keeps: [signature, other_host, exception, remedy]
    message: ["{account}: {message}; {exception}", "{account}: {message}"]
    remedy:
      - "{remedy}"
      - >-
        Read bgpd.log in /var/log/midolman/quagga.*, /var/log/quagga or /var/log/frr on {host} from where the message first appears.
    unknown_reason: the log was not read
    report:
      note_clears: true
      stops_service: true
      label: BGP log errors
      merges_healthy: true
      proof: {output: bgp.log, line: '{message}'}
    causes:
      effect: true
      from_log: true

  - id: bgp.process
    asserts: One BGP daemon is running in the namespace.
    guide: [G32]
    subjects: fleet.bgp_routers
    subject: {kind: namespace, name: namespace}
    none_reason: no gateway has a BGP namespace
    fails_when: daemons < 1 or hangs or (by_agent and known(daemon.has_router) and not daemon.has_router)
    warns_when: daemons > 1
    log: bgp
    unknown_reason: the state of the BGP daemons in the namespace is unknown
    message:
      fail:
        - when: daemons < 1
          text: no BGP daemon is running in {namespace}
        - when: hangs
          text: the BGP daemon in {namespace} does not respond, and NSDB has neither a session nor a route from it
        - the BGP daemon in {namespace} has no AS number or peers
      warn: several BGP daemons are running in {namespace}
    remedy:
      - when: by_agent and daemons < 1 and generation == 'legacy'
        text: >-
          This release of the agent never restarts the daemon. Run
          `mm-ctl --unbind-port {uplink_port} && sleep 5 && mm-ctl --bind-port {uplink_port} {uplink}` on {host}. This interrupts the traffic through
          {uplink} until the session is back.
      - when: by_agent and daemons < 1 and generation == 'v5'
        text: The agent restarts the daemon within seconds, so it must be failing as it starts. Search the agent log on {host} for bgpd.
      - when: by_agent and daemons < 1
        text: >-
          Search the agent log on {host} for bgpd. Up to 2015.06 the agent never restarts the daemon: unbind the uplink's port and bind it again,
          which interrupts its traffic.
      - when: daemons > 1
        text: Find the older bgpd of {namespace} on {host} with `pgrep -a bgpd`, and stop it. This interrupts the sessions that it holds.
      - when: by_agent
        text: >-
          Search the agent log on {host} for bgpd or vtysh errors, then restart the agent to reconfigure the daemon. This interrupts its traffic, so
          check first that another gateway can take it.
      - Check that /etc/frr/daemons on {host} has bgpd=yes, then restart FRR or Quagga. This interrupts all of its routing protocols.
    report:
      label: BGP daemon problems
      caption: BGP daemon problem
      redundant: true
      breaks: [outside]
      proof:
        run: pgrep -a bgpd || echo stopped
        look_for: no bgpd for {name}
        output: bgp.namespaces
    causes:
      effect: true
      seen_directly: true
      ruled_out_by: [bgp.session]
    explains:
      - checks: [bgp.session, bgp.prefixes, bgp.listen]
        join: port
        because: No BGP daemon is running.
      # Direct, because sessions cannot be checked without the daemon.
      - checks: [bgp.redundancy]
        join: server
        because: A gateway without a daemon has no session.
      # Both ends of a session can be hosts of the inventory.
      - checks: [bgp.session]
        join: pair
        because: No BGP daemon is running at the other end.

  - id: bgp.listen
    asserts: The BGP daemon listens for its peers.
    guide: [G33]
    subjects: fleet.bgp_routers
    subject: {kind: namespace, name: namespace}
    none_reason: no gateway has a BGP namespace
    # Without an agent, a daemon may be told not to listen, and calls its peers.
    skip_when: daemons < 1 or (known(daemon.has_router) and not daemon.has_router) or (not by_agent and established > 0)
    skip_reason: no configured BGP daemon is running, or it already has established sessions
    fails_when: not listens
    message: the BGP daemon in {namespace} is not listening on TCP port 179
    remedy:
      - when: by_agent
        text: Find the reason in the daemon's log ({namespace} on {host}). Restarting the agent restarts the daemon, and interrupts traffic.
      - Find the reason in the daemon's log ({namespace} on {host}).
    unknown_reason: the namespace's listening ports were not read
    report:
      label: BGP not listening
      proof:
        run: ip netns exec {name} ss -ltn
        look_for: no listener on port 179
    causes:
      effect: true
    explains:
      - checks: [bgp.session]
        join: port
        because: Nothing accepts the peer's connections.

  - id: bgp.ns.link
    asserts: The agent's interfaces in the namespace are up and have addresses.
    guide: [G34]
    subjects: fleet.bgp_routers
    subject: {kind: namespace, name: namespace}
    none_reason: no gateway has a BGP namespace
    where: by_agent
    # The kernel puts gre0, gretap0 and erspan0 into every namespace, all down. They carry nothing and are not counted.
    fails_when: cut_off or len(links_down) > 0
    unknown_reason: the interfaces in the namespace were not read
    message:
      - when: links < 1
        text: "{namespace} has no interface that leads to the uplink"
      - when: len(links_down) > 0
        text: "{namespace} has interfaces that are down: {links_down}"
      - no interface in {namespace} has an address for BGP sessions
    remedy:
      - when: len(links_down) == 1
        text: Run `ip netns exec {namespace} ip link set {links_down} up` on {host}.
      - >-
        Restart the agent on {host} to recreate the interfaces in {namespace}. This interrupts its traffic, so check first that another gateway can
        take it.
    report:
      label: BGP links down
      caption: BGP link down
      proof:
        run: ip netns exec {name} ip link
        look_for: an interface that is DOWN
        output: bgp.links
        line: '^\d+: {links_down}'
    causes:
      ruled_out_by: [bgp.session]
    explains:
      - checks: [bgp.peer.address]
        join: port
        because: The namespace has lost its address on the uplink.
      - checks: [bgp.neigh, bgp.session]
        join: port
        because: The namespace is cut off from the uplink.
        when: [{cause: cut_off, in: [true], or_missing: true}]

  - id: bgp.peer.address
    asserts: The BGP peer's address lies in the subnet of the uplink port.
    subjects: fleet.bgp_peers
    subject: {kind: peer, name: address, key: key}
    none_reason: no gateway has a BGP session
    where: by_agent
    fails_when: session.state not in ['established', 'idle_admin'] and not is_on_link
    keeps: [namespace]
    message: "BGP peer {address} lies outside the networks of {namespace} ({own_networks}), and the agent only peers with direct neighbours"
    remedy: Correct the peer's address, or the address and prefix length of the router's uplink port, in the API. The cabling of {host} is not at fault.
    unknown_reason: the addresses in the namespace were not read
    report:
      label: BGP peers outside the subnet
      caption: peer outside the subnet
      proof:
        run: ip -all netns exec ip -4 addr
        look_for: no subnet that holds {name}
        output: bgp.addresses
        line: 'inet '
    causes:
      circumstantial: true
      group_by: key
    explains:
      - checks: [bgp.neigh, bgp.session]
        join: peer
        because: The daemon has no path to an address outside its subnet.

  - id: bgp.neigh
    asserts: The BGP peer answers ARP.
    guide: [G35]
    subjects: fleet.bgp_peers
    subject: {kind: peer, name: address, key: key}
    none_reason: no gateway has a BGP session
    where: by_agent or known(session.neighbour_state)
    # An entry is missing whenever the daemon has sent nothing for a while, whether or not the peer would answer.
    skip_when: session.state == 'idle_admin' or (known(session.neighbour_state) and session.neighbour_state == 'absent')
    skip_reason: the session is administratively shut down, or the neighbour table has no entry for the peer
    # STALE, DELAY and PROBE are ordinary ageing.
    fails_when: session.neighbour_state in ['failed', 'incomplete']
    keeps: [namespace]
    message: "{address} does not answer ARP in {namespace}: {session.neighbour_state}"
    remedy: Check that router {address} is up and has that address, and the VLAN and switches between it and the uplink of {host}.
    unknown_reason: the neighbour table of the namespace was not read
    report:
      label: BGP peers not answering ARP
      caption: no ARP reply
      proof:
        # The table forgets a silent peer, so the ping makes the kernel ask. Its reply would go to the virtual router.
        run: ip netns exec {namespace} ping -qw4 {name}; ip netns exec {namespace} ip neigh show {name}
        look_for: FAILED or INCOMPLETE
        output: bgp.neighbours
        line: ^{name}
    causes:
      effect: true
      group_by: key
    explains:
      - checks: [bgp.session]
        join: peer
        because: The peer's MAC address is not resolved, so TCP cannot connect.

  - id: bgp.config
    asserts: The BGP daemon's AS numbers and neighbours match its configuration and NSDB.
    guide: [G37]
    subjects: fleet.bgp_routers
    subject: {kind: namespace, name: namespace}
    none_reason: no gateway has a BGP namespace
    skip_when: known(daemons) and daemons < 1
    skip_reason: no BGP daemon is running
    fails_when: >-
      (numbers_told and daemon.local_as != nsdb_as) or daemon.configured.local_as != daemon.local_as or len(other_as_peers) > 0 or len(lost_peers) > 0
      or (known(refused_as_peers) and len(refused_as_peers) > 0) or (known(listed_as_peers) and len(listed_as_peers) > 0)
    warns_when: len(unknown_peers) > 0
    message:
      fail:
        - when: len(lost_peers) > 0
          text: the BGP daemon in {namespace} has no IPv4 neighbour, but NSDB lists {lost_peers}
        - when: numbers_told and daemon.local_as != nsdb_as
          text: the BGP daemon runs as AS {daemon.local_as}, but NSDB has AS {nsdb_as}
        - when: daemon.configured.local_as != daemon.local_as
          text: the BGP daemon runs as AS {daemon.local_as}, but is configured as AS {daemon.configured.local_as}
        - when: len(other_as_peers) > 0
          text: the AS number in use for BGP peer {other_as_peers} differs from the configuration
        - when: by_agent and len(listed_as_peers) > 0
          text: the BGP daemon expects {as_mismatches}
        - when: len(refused_as_peers) > 0
          text: the session between AS {daemon.local_as} and BGP peer {refused_as_peers} is refused because the AS numbers don't match
        - the AS number in use for BGP peer {listed_as_peers} differs from the configuration
      warn: "these configured neighbours have no session: {unknown_peers}"
    remedy:
      - when: len(lost_peers) > 0
        text: Restart the agent on {host}, so that it configures the daemon again. This interrupts its traffic.
      - when: by_agent and known(listed_as_peers) and len(listed_as_peers) > 0
        text: >-
          If NSDB is right, run `mm-ctl --unbind-port {uplink_port} && sleep 5 && mm-ctl --bind-port {uplink_port} {uplink}` on {host}, so that the
          agent configures the daemon again. This interrupts the traffic through {uplink}. Otherwise correct the peer's AS number in the API.
      - when: by_agent and len(refused_as_peers) > 0
        text: >-
          Ask the operator of {refused_as_peers} which AS numbers that router uses and expects. Correct them there, or in MidoNet's API, from which
          the agent on {host} configures the daemon.
      - when: by_agent and numbers_told and daemon.local_as != nsdb_as
        text: >-
          If NSDB is right, run `mm-ctl --unbind-port {uplink_port} && sleep 5 && mm-ctl --bind-port {uplink_port} {uplink}` on {host}, so that the
          agent configures the daemon again. This interrupts the traffic through {uplink}. Otherwise correct the router's AS number in the API.
      - when: len(unknown_peers) > 0 and len(other_as_peers) == 0 and daemon.configured.local_as == daemon.local_as
        text: Check that {unknown_peers} has an AS number and is activated for IPv4 ('show running-config' in {namespace} on {host}).
      - when: by_agent
        text: Correct the AS number of the router or its peer in the API. The agent on {host} configures the daemon from there.
      - Correct the AS number on {host} (router bgp, neighbor … remote-as) or on its peer.
    unknown_reason: no virtual router has a port with an address in this namespace
    report:
      label: BGP misconfigured
      proof:
        module: bgp_info -a query=bgp.routers[].[peers,sessions][][]
        look_for: remote_as and local_as, and opens and notifications that grow without a new connection
        line: '^({other_as_peers}|{listed_as_peers}|{refused_as_peers})|local AS number'
    causes:
      conclusive: true
    explains:
      - checks: [bgp.session, bgp.routes.advertised]
        join: peer
        because: Peers whose AS numbers or addresses do not match refuse each other.
      # Both ends of a session can be hosts of the inventory.
      - checks: [bgp.session]
        join: pair
        because: Peers whose AS numbers do not match refuse each other.

  - id: bgp.session
    asserts: The BGP session is established.
    guide: [G38, G42]
    subjects: fleet.bgp_peers
    subject: {kind: peer, name: address, key: key}
    keeps: [namespace, down_reason, may_be_outage]
    none_reason: no gateway has a BGP session
    # After a start of the agent a session may need one connect-retry interval. Until then, nobody knows whether it will come up.
    fails_when: >-
      session.state not in ['established', 'idle_admin', 'restarting']
      and (not known(agent_uptime_s) or agent_uptime_s > limit('bgp_session_settle_s'))
    unknown_when: may_be_outage
    info_when: session.state == 'idle_admin'
    message:
      fail:
        - when: not by_agent
          text: >-
            the session with {address} (AS {session.remote_as}) in {namespace} has been down for {down_for} (state {session.state:words}),
            because {down_reason}
        - when: not by_agent
          text: the session with {address} (AS {session.remote_as}) in {namespace} is down (state {session.state:words}), because {down_reason}
        - when: not by_agent
          text: the session with {address} (AS {session.remote_as}) in {namespace} has been down for {down_for} (state {session.state:words})
        - when: not by_agent
          text: the session with {address} (AS {session.remote_as}) in {namespace} is down (state {session.state:words})
        - the session with {address} (AS {session.remote_as}) has been down for {down_for} (state {session.state:words}), because {down_reason}
        - the session with {address} (AS {session.remote_as}) is down (state {session.state:words}), because {down_reason}
        - the session with {address} (AS {session.remote_as}) has been down for {down_for} (state {session.state:words})
        - the session with {address} (AS {session.remote_as}) is down (state {session.state:words})
      unknown:
        - when: session.state == 'restarting'
          text: peer {address} (AS {session.remote_as}) is restarting; its routes stay in use until the peer is back or the restart timer expires
        - the session with {address} (AS {session.remote_as}) is not up yet (state {session.state:words}); the agent or BGP daemon has only just started
      info: the session with {address} is administratively shut down
    remedy:
      fail:
        - "{down_remedy} ({host}, {address})."
        - when: session.state in ['open_sent', 'open_confirm']
          text: "Compare AS numbers and the password on {host} and {address}: they refuse each other."
        - when: session.neighbour_state == 'reachable'
          text: >-
            Router {address} answers ARP, so the uplink of {host} works. Check that BGP is running on that router, and that no filter blocks TCP
            port 179.
        - Check the uplink of {host} and the peer {address}, which does not answer on TCP port 179.
      unknown: Check again in two minutes, or let smoke wait with midonet_wait.
    report:
      label: BGP sessions down
      caption: BGP session down
      needed_for: [outside]
      redundant: true
      proof:
        module: bgp_info -a query=bgp.routers[].sessions[]
        look_for: the state and last reset of {name}
        line: ^{name}
      picture: bgp_sessions
    causes:
      effect: true
      group_by: key
    explains:
      - checks: [bgp.uplink.delivery]
        join: same
        because: Routes still lead to an uplink whose peer is gone.
      - checks: [bgp.prefixes, bgp.routes.default]
        join: peer
        because: Without a session nothing is received.
      - checks: [bgp.session.stable]
        join: peer
        because: The session is currently down.
      - checks: [bgp.redundancy]
        join: peer
        because: Each lost session removes one path to external hosts.
      - checks: [connectivity.gateway.outside]
        join: all
        because: The test packets for external hosts, and their replies, pass through the gateways.

  - id: bgp.session.stable
    asserts: The BGP session is stable.
    guide: [G42]
    subjects: fleet.bgp_peers
    subject: {kind: peer, name: address, key: key}
    keeps: [namespace]
    none_reason: no gateway has a BGP session
    skip_when: session.state != 'established'
    skip_reason: the session is not established
    # Drops are counted since the daemon's start. A session that has outlasted the interval of that rate has stopped flapping.
    fails_when: >-
      drops >= 3 and drops * 3600 >= limit('bgp_session_drops_per_hour') * max(agent_uptime_s, 3600)
      and session.uptime_s * limit('bgp_session_drops_per_hour') < 3600
    warns_when: session.uptime_s < limit('bgp_session_young_s') and agent_uptime_s > 3600
    # The daemon counts drops but not their times. One restart of the upstream router also makes all sessions young.
    fails_when_all:
      and: drops >= limit('bgp_session_drops_many') and fleet.outside.sees_all_uplinks
      means: every BGP session is flapping
    message:
      fail:
        - "the session with {address} was lost {drops} times in {agent_uptime_s / 3600:.1f} h; last reset: {last_reset_reason}"
        - the session with {address} was lost {drops} times in {agent_uptime_s / 3600:.1f} h
      warn:
        - when: drops >= 3
          text: "the session with {address} is only {session.uptime_s / 60:.0f} min old, and was lost {drops} times; last reset: {last_reset_reason}"
        - when: drops >= 3
          text: the session with {address} is only {session.uptime_s / 60:.0f} min old, and was lost {drops} times
        - "the session with {address} is only {session.uptime_s / 60:.0f} min old; last reset: {last_reset_reason}"
        - the session with {address} is only {session.uptime_s / 60:.0f} min old
    remedy:
      fail: Read the daemon's log ({namespace} on {host}). Expired hold timers point to a lossy uplink; resets by the peer point to router {address}.
      warn: Read the daemon's log ({namespace} on {host}) and check again in ten minutes.
    unknown_reason: the daemon did not report how often the session was lost
    report:
      label: flapping BGP sessions
      caption: BGP session flapping
      redundant: true
      breaks: [outside]
      rate: true
      proof:
        module: bgp_info -a query=bgp.routers[].sessions[]
        look_for: the dropped connections and last reset of {name}
        line: ^{name}
    causes:
      effect: true

  - id: bgp.prefixes
    asserts: The peer sends prefixes, and stays below the agent's limit.
    guide: [G38]
    subjects: fleet.bgp_peers
    subject: {kind: peer, name: address, key: key}
    keeps: [namespace]
    none_reason: no gateway has a BGP session
    skip_when: session.state != 'established'
    skip_reason: the session is not established
    # Without an agent, no peer has to send prefixes, and a full table is welcome.
    fails_when: >-
      by_agent and (session.prefixes_received >= limit('bgp_prefixes_fail')
      or (session.prefixes_received == 0 and known(session.policy_blocked) and session.policy_blocked and not fleet.outside.has_static_default))
    warns_when: >-
      (by_agent and session.prefixes_received < limit('bgp_prefixes_least') and not fleet.outside.has_static_default)
      or (by_agent and session.prefixes_received >= limit('bgp_prefixes_warn'))
      or (not by_agent and session.policy_blocked and session.prefixes_received == 0)
    fails_when_all:
      and: by_agent and session.prefixes_received == 0 and fleet.outside.sees_all_uplinks
      means: no BGP session brings a route, so nothing leaves the cloud
    info_when: session.prefixes_received < limit('bgp_prefixes_least')
    unknown_reason: bgpd did not report the prefixes of this session
    message:
      - when: session.policy_blocked
        text: "{session.prefixes_received} prefixes were received from {address}, because the session has no route policy (RFC 8212)"
      - when: session.prefixes_received == 0
        text: 0 prefixes were accepted from {address}, and the inbound {inbound_filter} denies the default route
      - "{session.prefixes_received} prefixes were received from {address}"
    remedy:
      fail: &prefixes
        - when: session.prefixes_received >= limit('bgp_prefixes_warn')
          text: >-
            Have router {address} (AS {session.remote_as}) announce fewer routes to {host}. The agent accepts at most {limit('bgp_prefixes_fail')} routes per
            peer.
        - when: session.policy_blocked
          text: >-
            Give the neighbours on {host} inbound and outbound route maps, or set 'no bgp ebgp-requires-policy'. Then enter 'clear ip
            bgp * soft' in vtysh: the setting alone changes nothing on a session that is up.
        - Permit the routes of {address} in {inbound_filter} in {namespace} on {host}. A filter that is not defined denies everything.
        - Check what router {address} (AS {session.remote_as}) announces to {host}.
      warn: *prefixes
    report:
      label: unexpected prefix counts
      caption: unexpected prefix count
      breaks: [outside]
      redundant: true
      proof:
        module: bgp_info -a query=bgp.routers[].peers[]
        look_for: the number of prefixes from {name}
        line: ^{name}
      picture: bgp_prefixes
    causes:
      effect: true
      group_by: key
    explains:
      - checks: [bgp.routes.advertised]
        join: same
        because: Without a policy, routes pass in neither direction.
        when: [{cause: session.policy_blocked, in: [true]}, {effect: outward.stage, in: [has_policy]}]
      - checks: [bgp.routes.default]
        join: peer
        because: The default route is among the prefixes that the peer does not announce.
      - {through: [no_way_out], from_warning: false, because: The edge router has no route to external hosts.}

  - id: bgp.routes.advertised
    asserts: The daemon announces the networks listed in NSDB, including floating IP ranges.
    guide: [G39]
    subjects: fleet.bgp_routers
    subject: {kind: namespace, name: namespace}
    none_reason: no gateway has a BGP namespace
    skip_when: daemons < 1
    skip_reason: no BGP daemon is running
    fails_when: wanted_from == 'nsdb' and len(missing_networks) > 0
    warns_when: len(missing_networks) > 0
    fails_when_all:
      and: fleet.outside.sees_all_uplinks
      means: no gateway announces all of its networks
    keeps: [outward.stage]
    message:
      - when: outward.stage == 'valid'
        text: >-
          {namespace} does not announce {missing_networks}: it is configured, but not valid, because the routing table has no such route
          (import-check)
      - when: outward.stage == 'chosen'
        text: "{namespace} does not announce {missing_networks}: it is valid, but the daemon prefers another path to it"
      - when: outward.stage == 'has_policy'
        text: "{namespace} does not announce {missing_networks}: its sessions have no outbound policy (RFC 8212)"
      - when: outward.stage == 'permitted'
        text: "{namespace} does not announce {missing_networks}: the outbound {outward.detail} denies it"
      - when: outward.stage == 'permitted'
        text: "{namespace} does not announce {missing_networks}: its outbound filter lets nothing through"
      - when: outward.stage == 'sent'
        text: "{namespace} does not announce {missing_networks}: it is the best path, but the daemon sends no prefix to any peer"
      - when: wanted_from == 'nsdb'
        text: "{namespace} does not announce {missing_networks}, which NSDB lists"
      - when: wanted_from == 'gateways'
        text: "{namespace} does not announce {missing_networks}, unlike the other gateways in its AS"
      - "{namespace} does not announce {missing_networks}, which its configuration lists"
    remedy:
      - when: outward.stage == 'valid' and by_agent
        text: Set 'no bgp network import-check' under 'router bgp {daemon.local_as}' in {namespace} on {host}, and in the daemon's startup file.
      - when: outward.stage == 'valid'
        text: Restore the route to {missing_networks} in {namespace} on {host}, or set 'no bgp network import-check' to announce it without one.
      - when: outward.stage == 'chosen'
        text: Find out who else announces {missing_networks} ('show ip bgp' in {namespace} on {host}). Filter that path, or lower its weight.
      - when: outward.stage == 'has_policy'
        text: >-
          Give the neighbours in {namespace} on {host} inbound and outbound route maps, or set 'no bgp ebgp-requires-policy'. Then enter 'clear ip bgp
          * soft' in vtysh: the setting alone changes nothing on a session that is up.
      - when: outward.stage == 'permitted'
        text: Permit {missing_networks} in {outward.detail} in {namespace} on {host}. A filter that is not defined denies everything.
      - when: outward.stage == 'permitted'
        text: Permit {missing_networks} in the outbound prefix list or route map on {host} ('show running-config').
      - when: outward.stage == 'sent'
        text: Enter 'clear ip bgp * soft' in vtysh in {namespace} on {host}. If nothing is sent then, look for a no-export community or an update delay.
      - when: outward.stage == 'configured' and by_agent
        text: >-
          The daemon's configuration lacks the network. Run `mm-ctl --unbind-port {uplink_port} && sleep 5 && mm-ctl --bind-port {uplink_port}
          {uplink}` on {host}, so that the agent configures it again. This interrupts the traffic through {uplink}.
      - when: outward.stage == 'configured'
        text: The daemon's configuration lacks the network. Restarting the agent on {host} rewrites it, and interrupts its traffic.
      - >-
        The network is missing from the BGP table of {namespace} on {host}. Look for a route map on its network statement, or for 'bgp network
        import-check' without a route to it ('show running-config').
    unknown_reason: the BGP table was only partly read, or neither NSDB nor another gateway shows what should be announced
    report:
      label: networks not announced
      needed_for: [outside]
      redundant: true
      proof:
        module: bgp_info -a query=bgp.routers[].[namespace,routes.own]
        look_for: no valid and best route to {missing_networks}, unless a filter holds it back
        output: bgp.routes
    causes:
      effect: true
    explains:
      - checks: [bgp.uplink.replies]
        join: all
        from_warning: true
        because: Replies from external hosts have no path into the cloud.
      - checks: [connectivity.gateway.outside]
        join: all
        because: The test packets for external hosts, and their replies, pass through the gateways.

  - id: bgp.routes.default
    asserts: The daemon has learned a default route, unless a static one leads out.
    guide: [G39]
    subjects: fleet.bgp_routers
    subject: {kind: namespace, name: namespace}
    none_reason: no gateway has a BGP namespace
    where: by_agent
    skip_when: daemons < 1 or established < 1
    skip_reason: no BGP daemon is running, or it has no established session
    warns_when: not has_default and limit('bgp_default_route_wanted') and not fleet.outside.has_static_default
    fails_when_all:
      and: fleet.outside.sees_all_uplinks
      means: no gateway has a default route, so VMs cannot reach the Internet
    message:
      - when: inward.stage == 'negotiated'
        text: "the daemon in {namespace} has no default route: peer {inward.detail} has not agreed to exchange IPv4 routes (NoNeg)"
      - when: inward.stage == 'permitted'
        text: "the daemon in {namespace} has no default route: the inbound {inward.detail} denies it"
      - when: inward.stage == 'steady'
        text: "the daemon in {namespace} has no default route: the one via {inward.detail} keeps flapping, and is dampened"
      - when: inward.stage == 'valid'
        text: "the daemon in {namespace} receives a default route, but it is invalid: its next hop {inward.detail} is unreachable"
      - when: inward.stage == 'chosen'
        text: the daemon in {namespace} receives a valid default route, but does not select it
      - "the daemon in {namespace} has no default route (established sessions: {established})"
    remedy:
      - when: inward.stage == 'negotiated'
        text: Have the operator of {inward.detail} activate the address family IPv4 unicast for {host}.
      - when: inward.stage == 'permitted'
        text: Permit 0.0.0.0/0 in {inward.detail} in {namespace} on {host}. A filter that is not defined denies everything.
      - when: inward.stage == 'steady'
        text: Ask the operator of {inward.detail} why the route flaps. Once it is steady, enter 'clear ip bgp dampening' in vtysh on {host}.
      - when: inward.stage == 'valid'
        text: >-
          Have the peer send its own address on the uplink as the next hop (next-hop-self). If {inward.detail} is that address, check that zebra is
          running in {namespace} on {host} and knows the uplink's subnet ('show ip nht').
      - when: inward.stage != 'in_table'
        text: See 'show ip bgp 0.0.0.0/0' in {namespace} on {host} for why the path is not selected.
      - Have the peers of {host} announce a default route. If VMs should only reach the announced networks, set bgp_default_route_wanted to false.
    unknown_reason: the BGP table was not read
    report:
      label: default routes not learned
      caption: default route not learned
      needed_for: [outside]
      proof:
        module: bgp_info -a query=bgp.routers[].[namespace,routes.default]
        look_for: no valid and best route in {name}
        output: bgp.routes
    causes:
      effect: true
    explains:
      - checks: [connectivity.gateway.outside]
        join: all
        because: The test packets for external hosts, and their replies, pass through the gateways.

  - id: bgp.redundancy
    asserts: Every gateway has an established BGP session.
    guide: [G42]
    subjects: fleet.bgp
    subject: {kind: fleet}
    skip_when: not uses_bgp
    skip_reason: no gateway speaks BGP
    fails_when: working_count < 1
    warns_when: without_count > 0
    message:
      fail:
        - when: gateways == 1
          text: "the only gateway has no established BGP session: no traffic gets in or out"
        - "none of the {gateways} gateways has an established BGP session: no traffic gets in or out"
      warn: there is no established BGP session on {without}; all external traffic goes through {working}
    remedy:
      - when: any(peer.session.state == 'idle_admin' for peer in fleet.bgp_peers)
        text: >-
          Restore the BGP sessions on {without}. Some are shut down in the daemon's configuration: unless that is intended, remove 'neighbor …
          shutdown'.
      - Restore the BGP sessions on {without}.
    report:
      label: gateways without BGP
      breaks: [outside]
      proof:
        look_for: sessions that are not established
    causes:
      members_from: bgp.session
    explains:
      - checks: [bgp.uplink.replies]
        join: all
        from_warning: false
        because: Replies from external hosts have no path into the cloud.
      - checks: [connectivity.gateway.outside]
        join: all
        because: The test packets for external hosts, and their replies, pass through the gateways.

  - id: bgp.watch.session
    asserts: BGP sessions stay up throughout a watch.
    subjects: fleet.watched
    subject: {kind: peer, name: name, key: name}
    where: kind == 'bgp'
    none_reason: no BGP session was up during the watch
    skip_when: not ever_good
    skip_reason: the session was never up, which is a state that other checks report
    fails_when: times > 0
    message: "The BGP session of {host} with {name} drops {pattern}{meanwhile}"
    remedy:
      - when: "'link' in alongside"
        text: A link went down at the same moments. Check it first.
      - Read the reason for the last reset on {host} and on the router {name}, and that router's log for those times.
    report:
      label: BGP sessions that drop
      caption: BGP session drops
      rate: true
      needed_for: [outside]
      redundant: true
      proof: {output: underlay.watch}
    explains:
      - checks: [bgp.session, bgp.session.stable]
        join: peer
        because: The session keeps dropping.
