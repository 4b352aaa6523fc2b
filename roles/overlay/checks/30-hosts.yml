---
# What NSDB has for each host: the MTU that DHCP gives its VMs, and whether its agent is alive.
checks:
  - id: overlay.mtu.dhcp
    asserts: The MTU that DHCP gives VMs fits into their host's tunnels.
    guide: [G21]
    subjects: fleet.announced_mtus
    subject: {kind: link, name: link}
    none_reason: the run has no compute host
    skip_when: known(told) and known(link) and not known(mtu)
    skip_reason: the MTU of the tunnel interface is unknown, which underlay.mtu.headroom reports
    fails_when: told > room and not ignores_uplinks
    # Only a warning, because this is known from the agent's source alone.
    warns_when: told > room
    message: DHCP gives VMs an MTU of {told}; tunnels over {link}, with MTU {mtu}, only have room for {room}
    remedy: >-
      Set the subnet's MTU (or agent.midolman.dhcp_mtu) to {room} or less, or raise the MTU of {link} on {host} and its switch. VMs pick up the change
      when they renew their lease.
    unknown_reason: the DHCP MTU or the MTU of the tunnel interface is unknown
    report:
      label: VM MTU too large
      breaks: [tunnels]
      proof: {output: underlay.ip_link, run: 'ip -s link show {name}', line: '^\d+: {name}[:@]'}
    causes:
      settings: [told]

  - id: overlay.host.alive
    asserts: NSDB shows the agent as alive.
    guide: [G15, G19]
    subjects: fleet.agents
    subject: {kind: host, key: host_id}
    none_reason: the run has no agent host
    fails_when: not alive
    keeps: [registered, is_gateway]
    message:
      - when: not registered
        text: the agent on {host} ({host_id}) is not registered in NSDB
      - NSDB shows the agent on {host} ({host_id}) as dead
    remedy:
      - when: not registered
        text: >-
          Compare the host ID of {host} with `midonet-cli -e list host`. Restore the old host ID file, or let the agent register and add the new host
          to the tunnel zone.
      - Search /var/log/midolman/midolman.log on {host} for its ZooKeeper session and host ID. A restart registers the agent again, and interrupts VM traffic.
    unknown_reason: the host's ID in NSDB is unknown
    report:
      label: agents dead in NSDB
      caption: agent dead in NSDB
      stops_service: true
      breaks: [tunnels, connections, outside, dhcp, metadata, changes]
      proof:
        module: topology_info -a query=topology.hosts[?alive].id
        look_for: no {key} among the live hosts
        group: api
        output: topology.nsdb
        section: Host$
        line: '{key}'
    causes:
      effect: true
      needs_network: true
    explains:
      # Seen when the host ID file was replaced.
      - checks: [overlay.zone.member]
        join: same
        because: Only a host that is registered in NSDB can be in a tunnel zone.
        when: [{cause: registered, in: [false]}]
      - checks: [connectivity.gateway.outside]
        join: all
        because: The test packets for external hosts, and their replies, pass through the gateways.
        when: [{cause: is_gateway, in: [true]}]
      - through: [idle_agent]
        from_warning: false
        because: The agent learns of new ports from ZooKeeper.
      - checks: [overlay.vtep.flooding_proxy]
        join: all
        because: Only a live agent can be a flooding proxy.
        when: [{match: host_id}]
