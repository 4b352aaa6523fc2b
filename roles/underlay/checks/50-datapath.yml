---
# The datapath's kernel module, and the programs that compete with the agent for ports and for the datapath.
checks:
  - id: underlay.kernel.ovs_loaded
    asserts: The kernel has the Open vSwitch datapath.
    guide: [G10]
    groups: [compute, gateway]
    subjects: facts.kernel
    subject: {kind: host}
    fails_when: not ovs_loaded and not ovs_built_in
    message: the openvswitch module is not loaded
    remedy: Run `modprobe openvswitch` on {host} and list the module in /etc/modules-load.d. If it won't load, see underlay.kernel.ovs_matches.
    report:
      label: module not loaded
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof: {run: grep openvswitch /proc/modules || echo not loaded, output: underlay.kernel_modules}
    causes:
      conclusive: true
      ruled_out_by: [overlay.datapath.exists]
    explains:
      - checks: [overlay.datapath.exists, agent.process.uptime, agent.process.midolman]
        join: same
        because: Without the module there is no datapath, and the agent exits when it cannot open one.

  - id: underlay.kernel.ovs_matches
    asserts: The Open vSwitch module on disk matches the running kernel.
    guide: [G09]
    groups: [compute, gateway]
    subjects: facts.kernel
    subject: {kind: host}
    # Built into the kernel counts as a match.
    fails_when: not ovs_matches_running
    message:
      - the openvswitch module was not built for the running kernel {facts.host.kernel}; it is {ovs_file}
      - there is no openvswitch module for the running kernel {facts.host.kernel}
    remedy: Install the module for the running kernel on {host} (the kernel's modules package, or DKMS with headers), or boot the kernel it was built for.
    report:
      label: wrong kernel module
      proof: {run: uname -r; modinfo -F vermagic openvswitch, output: underlay.kernel_modules, line: ^vermagic|not found}
    causes:
      conclusive: true
      ruled_out_by: [overlay.datapath.exists, underlay.kernel.ovs_loaded]
      settings: [facts.host.kernel]
    explains:
      - checks: [underlay.kernel.ovs_loaded]
        join: same
        because: A module that was built for another kernel cannot be loaded.

  - id: underlay.port.conflict
    asserts: No other program or device holds a TCP or UDP port that the agent needs.
    subjects: fleet.held_ports
    subject: {kind: service, name: number}
    none_reason: the run has no agent host
    fails_when: is_held and any(part != 'flow_state' for part in stops)
    warns_when: is_held
    keeps: [stops]
    message:
      fail:
        - "the device {device} on {host} holds {number}, which the agent needs for {needed_for}"
        - "{program} on {host} holds {number}, which the agent needs for {needed_for}"
        - "the kernel of {host} holds {number} for something else, and the agent needs it for {needed_for}"
      warn:
        - "the device {device} on {host} holds {number}, so connections do not survive a restart of the agent or a migration"
        - "{program} on {host} holds {number}, so connections do not survive a restart of the agent or a migration"
    remedy:
      - when: "'datapath' in stops"
        text: >-
          Run `ip link del {device}` on {host}, which interrupts whatever uses it, and give it another port in the program that made it. The
          agent then finishes starting by itself. If the device must stay, set {setting} to a free port with mn-conf, and restart the agent.
      - when: "'datapath' in stops"
        text: >-
          Run `ip link del {device}` on {host}, which interrupts whatever uses it, and give it another port in the program that made it. The
          agent then finishes starting by itself.
      - Give {device} on {host} another port. Then restart the agent, which interrupts VM traffic.
      - when: "'datapath' in stops"
        text: Stop {program} on {host}, or move it off {number}. The agent then finishes starting by itself.
      - when: "'agent' in stops"
        text: Stop {program} on {host}, or move it off {number}. Then run `service midolman start`.
      - Stop {program} on {host}, or move it off {number}. Then restart the agent, which interrupts VM traffic.
      - >-
        Look on {host} for a tunnel on {number}: in other network namespaces (`ip -all netns exec ip -d link show`), or of WireGuard or FOU.
        Move it to another port. The agent then finishes starting by itself.
    unknown_reason: the owners of the host's ports are unknown
    report:
      label: port conflicts
      caption: port conflict
      covered_by: [overlay.datapath.base_ports]
      breaks:
        tunnels: &whole_agent {stops: [datapath, agent]}
        connections: *whole_agent
        outside: *whole_agent
        dhcp: *whole_agent
        metadata: {stops: [datapath, agent, metadata]}
      proof: {run: 'ss -lntup; ip -d link show | grep -B 2 dstport', look_for: 'the holder of {name}', output: underlay.sockets}
    explains:
      - checks: [overlay.datapath.base_ports, overlay.datapath.bound_ports, agent.process.started]
        join: same
        because: The agent plugs no interface until it has made all its tunnel ports.
        when: [&no_tunnel_port {cause: stops, contains_any: [datapath]}]
      - checks: [overlay.tunnel.delivery]
        join: centre
        because: The agent handles no tunnel packets until it has made all its tunnel ports.
        when: [*no_tunnel_port]
      - through: [idle_agent]
        from_warning: false
        because: The agent plugs no test port until it has made all its tunnel ports.
        when: [*no_tunnel_port]
      - checks: [agent.process.uptime, agent.process.midolman]
        join: same
        because: The agent exits if it cannot open that port.
        when: [{cause: stops, contains_any: [agent]}]
      - checks: [agent.metadata.proxy, agent.metadata.requests]
        join: same
        because: The metadata proxy cannot open its port.
        when: [{cause: stops, contains_any: [metadata]}]

  - id: underlay.conflict.ovs_vswitchd
    asserts: Interfaces bound to virtual ports are not attached to another bridge.
    guide: [G10]
    subjects: fleet.bindings
    subject: {kind: port, name: interface, key: key}
    none_reason: no virtual port is bound to a host of the run
    skip_when: not link_exists
    skip_reason: the interface does not exist
    fails_when: taken_by != ''
    message: "{interface} is bound to virtual port {key}, but is attached to {taken_by}"
    remedy: >-
      Stop the program that attached it on {host} (often a Neutron Open vSwitch or Linux bridge agent, or libvirt). Then detach it from {taken_by},
      with ovs-vsctl del-port, or run `ip link set {interface} nomaster`. This interrupts any traffic that it carries there.
    report:
      label: interfaces in other bridges
      caption: in another bridge
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}
    explains:
      - checks: [overlay.datapath.bound_ports, vm.tap.datapath]
        join: same
        because: An interface that is attached to another bridge cannot join the datapath.
        when: [{match: interface}]
      - checks: [agent.bindings.port_active]
        join: port
        because: An interface that is attached to another bridge cannot join the datapath.

  - id: underlay.conflict.datapath
    asserts: ovs-vswitchd has not deleted the agent's datapath.
    guide: [G10]
    groups: [compute, gateway]
    subjects: facts.datapath
    subject: {kind: host}
    # It can run beside the agent for years, if it got its first bridge before the agent started.
    fails_when: not exists and facts.agent.running and any(process.program == 'ovs_vswitchd' for process in facts.processes)
    message: >-
      the datapath of the running agent is gone, and ovs-vswitchd is running on {host}; with its first bridge it deletes all datapaths but its own
    remedy: >-
      Stop and disable Open vSwitch's service on {host}, unless the host's own network needs it; then it must always start before the agent. Then
      run `service midolman restart`. This interrupts nothing more: without a datapath, no VM of {host} has traffic.
    report:
      label: datapaths deleted by Open vSwitch
      caption: datapath deleted by Open vSwitch
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof: {run: pgrep -a ovs-vswitchd, output: agent.processes, line: ovs-vswitchd}
    causes:
      circumstantial: true
    explains:
      # Recorded with Open vSwitch 3.1 on Linux 6.1.
      - checks: [overlay.datapath.exists, underlay.conflict.ovs_vswitchd]
        join: same
        because: Open vSwitch deletes the kernel datapaths that it does not know.
