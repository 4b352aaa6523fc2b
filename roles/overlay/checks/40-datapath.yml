---
# The kernel's datapath, its ports and its upcalls.
checks:
  - id: overlay.datapath.exists
    asserts: The datapath exists.
    guide: [G17, G51]
    groups: [compute, gateway]
    subjects: facts.datapath
    subject: {kind: datapath, name: name}
    fails_when: not exists
    message:
      - when: facts.agent.running
        text: "{host} has no datapath named midonet, although its agent is running"
      - "{host} has no datapath named midonet"
    remedy:
      - when: facts.agent.running
        text: >-
          Run `service midolman restart` on {host}: the agent creates the datapath only at startup. This interrupts nothing more, because no VM has
          traffic without it.
      - Check that openvswitch is loaded and the agent is running on {host}. The agent creates the datapath at startup.
    report:
      label: missing datapaths
      caption: datapath missing
      stops_service: true
      needed_for: [tunnels, connections, outside, dhcp, metadata, changes]
      proof:
        run: ip -d link show midonet
        look_for: no such device
    causes:
      effect: true
    explains:
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: Without a datapath the host receives no tunnel packets.
      - checks: [overlay.datapath.base_ports, overlay.datapath.bound_ports, overlay.tunnel.traffic, vm.tap.datapath]
        join: same
        because: Without the datapath there are no datapath ports.
      - checks: [agent.metadata.proxy]
        join: same
        because: The interface metadata is a port of the datapath.
      - through: [idle_agent]
        from_warning: false
        because: Without the datapath there are no datapath ports.

  - id: overlay.datapath.base_ports
    asserts: The datapath has the port that carries the zone's tunnels.
    guide: [G17]
    subjects: fleet.tunnel_ports
    subject: {kind: port, name: name}
    none_reason: the run has no agent host
    fails_when: not present
    message: "the datapath of {host} has no port {name}, which carries {zone_type} tunnels"
    remedy:
      - when: zone_type == 'gre'
        text: Search the agent log on {host} for {name}. The usual reasons are another GRE device or a missing kernel module (vport_gre).
      - Search the agent log on {host} for {name}. The usual reasons are another program on UDP port 6677 or a missing kernel module.
    report:
      label: missing tunnel ports
      caption: tunnel port missing
      needed_for: [tunnels]
      proof:
        run: mm-dpctl datapath --show midonet
        run_legacy: mm-dpctl --show-dp midonet
        look_for: no port {name}
    causes:
      effect: true
    explains:
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: Without the port there are no tunnels.
      - checks: [overlay.tunnel.traffic]
        join: pair
        because: Without the port there are no tunnels.

  - id: overlay.datapath.upcalls
    asserts: The datapath sends packets without a flow to the agent's sockets.
    guide: [G17]
    groups: [compute, gateway]
    subjects: facts.upcalls
    subject: {kind: host}
    fails_when: per_cpu
    message: the datapath of {host} was switched to per-CPU upcalls, so the agent receives no packets and new connections fail
    remedy: >-
      Make sure that agent.midolman.reclaim_datapath is off, then run `service midolman restart` on {host} to recreate the datapath. This briefly
      interrupts VM traffic. Never run ovs-dpctl or ovs-appctl dpctl/… on a MidoNet host, because even their show commands cause this.
    report:
      stops_service: true
      label: per-CPU upcalls
      breaks: [connections, outside, dhcp, metadata]
      proof: {output: overlay.upcalls, line: '^datapath midonet '}
    causes:
      ruled_out_by: [overlay.datapath.lost]
    explains:
      # Measured in tests/kernel.
      - checks: [overlay.datapath.lost]
        join: same
        because: No program receives per-CPU upcalls, so the kernel counts every one as lost.
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: The receiving agent never sees new tunnel packets, so it installs no flows for them.
      - through: [lost_keepalives]
        because: BGP packets without a flow never reach the agent.
      # Seen on a real gateway.
      - checks: [bgp.neigh]
        join: same
        because: ARP between the BGP daemon and its peer passes through the agent.
      - through: [idle_agent]
        from_warning: false
        because: The packets of the test ports never reach the agent.

  - id: overlay.datapath.lost
    asserts: Packets without a flow reach the agent.
    guide: [G17]
    groups: [compute, gateway]
    subjects: facts.datapath
    subject: {kind: datapath, name: name}
    skip_when: not exists or (exists and not known(delta))
    skip_reason: needs a datapath and a second sample of its counters
    fails_when: delta.lost_ratio >= limit('overlay_datapath_lost_fail_ratio')
    sample: {lost: delta.lost, total: delta.misses, minimum: "limit('overlay_loss_least')"}
    warns_when: delta.lost > 0
    message: "{delta.lost} of {delta.misses} packets for the agent were lost in {delta.seconds:.0f} s"
    remedy: The agent on {host} is overloaded. Check its CPU usage and look for a VM that opens a large number of connections.
    report:
      label: lost upcalls
      rate: true
      breaks: [connections, outside, dhcp, metadata]
      proof:
        run: mm-dpctl datapath --show midonet
        run_legacy: mm-dpctl --show-dp midonet
        look_for: Lost, growing from one call to the next
    causes:
      effect: true
    explains:
      - through: [idle_agent]
        from_warning: false
        because: The test packets are among those that do not reach the agent.
      - checks: [connectivity.tunnel.delivery]
        join: centre
        because: The first packet of each flow goes through the agent.
        when: [{effect: arrived, in: [true]}]

  - id: overlay.datapath.flows
    asserts: The number of flows is below the agent's limit.
    guide: [G17]
    subjects: fleet.agent_settings
    subject: {kind: host}
    none_reason: the run has no agent host
    fails_when: flows >= max_flow_count
    warns_when: flows >= limit('overlay_datapath_flows_warn_ratio') * max_flow_count
    message: "{flows} flows are installed; the limit is {max_flow_count}"
    remedy: Find the top talkers on {host} with the flows_info module. If the traffic is legitimate, raise agent.datapath.max_flow_count for {host}.
    report:
      label: full flow tables
      caption: flow table full
      covered_by: [agent.packets.processed, overlay.datapath.lost]
      breaks: [connections]
      proof:
        run: mm-dpctl datapath --show midonet
        run_legacy: mm-dpctl --show-dp midonet
        look_for: Flows, near max_flow_count
    explains:
      - checks: [overlay.datapath.lost]
        join: same
        because: Flows are evicted to make room, so their packets go to the agent again.

  - id: overlay.datapath.messages
    asserts: The kernel log is free of recurring warnings and errors of the datapath.
    subjects: fleet.log_messages
    subject: {kind: program, name: name}
    none_reason: the run has no agent host
    where: service == 'datapath'
    fails_when: weight == 'lost'
    warns_when: weight == 'unexplained'
    info_when: weight == 'context' and age_s < limit('overlay_log_recent_s')
    keeps: [signature, other_host, exception, remedy]
    message: ["{account}: {message}; {exception}", "{account}: {message}"]
    remedy:
      - "{remedy}"
      - >-
        Read `dmesg -T` on {host} from where the message first appears.
    unknown_reason: the log was not read
    report:
      note_clears: true
      label: datapath errors
      covered_by: [overlay.datapath.lost, overlay.datapath.upcalls]
      breaks: [connections]
      merges_healthy: true
      proof: {run: dmesg -T | tail -n 50, output: underlay.kernel_log, line: '{message}'}
    causes:
      effect: true
      from_log: true

  - id: overlay.datapath.plugging
    asserts: The agent plugs the bound interfaces of its host into the datapath.
    subjects: fleet.plugging
    subject: {kind: host}
    rests_on: [waiting]
    keeps: [vm_ports]
    none_reason: no bound interface is up
    fails_when: plugged == 0 and (len(waiting) > 1 or lacks_own_port)
    message:
      - when: lacks_own_port
        text: the agent on {host} has plugged no tap into its datapath, and has not made its own port tnvxlan-vtep; waiting are {waiting}
      - the agent on {host} has plugged no tap into its datapath; waiting are {waiting}
    remedy:
      - when: lacks_own_port
        text: >-
          Search /var/log/midolman/midolman.log on {host} for tnvxlan-vtep, and look for another device on its UDP port with
          `ip -d link show type vxlan`. The agent plugs the taps by itself once it has that port.
      - >-
        Read the end of /var/log/midolman/midolman.log on {host}. If it shows no reason, restart the agent, which interrupts the traffic
        that is left on that host.
    report:
      label: agents that plug no tap
      caption: agent plugs no tap
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        run: mm-dpctl datapath --show midonet
        run_legacy: mm-dpctl --show-dp midonet
        look_for: no tap among the ports
        output: overlay.datapath
    causes:
      effect: true
      explained_like: [overlay.datapath.bound_ports]
    explains:
      - checks: [overlay.datapath.bound_ports, vm.tap.datapath, agent.bindings.port_active, bgp.uplink.plugged]
        join: same
        because: The agent plugs none of the host's taps.

  - id: overlay.datapath.bound_ports
    asserts: Interfaces bound to virtual ports are in the datapath.
    guide: [G17, G19]
    subjects: fleet.bindings
    subject: {kind: port, name: interface, key: key}
    rests_on: [key, carrier]
    none_reason: no virtual port is bound to a host of the run
    skip_when: not link_exists or not admin_up or guest_explains or (purpose in ['uplink', 'trunk'] and not carrier)
    skip_reason: the interface is missing, down or unused
    fails_when: not in_datapath
    message: "{interface} is bound to virtual port {key}, but is not in the datapath on {host}"
    remedy:
      - when: purpose == 'container'
        text: Search the agent log on {host} for {interface}.
      - when: not carrier
        text: "{interface} on {host} is bound, but has no carrier. Check that its VM or container is running."
      - >-
        If a VM uses it, that must still run on {host}, and not be starting, stopping or migrating.
        Run `mm-ctl --unbind-port {key} && sleep 5 && mm-ctl --bind-port {key} {interface}` on {host}, which interrupts only this port. If
        that doesn't help, search the agent log for {interface}. If an older interface of that name was deleted, the agent may have missed
        that: restart it, which interrupts VM traffic.
    report:
      label: ports not in the datapath
      caption: not in the datapath
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        run: mm-dpctl datapath --show midonet
        run_legacy: mm-dpctl --show-dp midonet
        look_for: no port {name}
    causes:
      effect: true
    explains:
      - checks: [overlay.flow.output_port]
        join: same
        because: Flows still lead to the port that left the datapath.
      - checks: [vm.tap.datapath, agent.bindings.port_active, bgp.uplink.plugged]
        join: port
        because: The agent did not add the interface to the datapath.
