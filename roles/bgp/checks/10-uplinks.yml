---
# The uplinks of the gateways, and the traffic through them.
report:    # the defaults for all files of this role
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
      info: no two-way connection was seen on {interface} of {host}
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
      shows: {outside: replies to VM traffic}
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
