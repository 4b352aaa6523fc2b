---
# The ports of routers and VMs.
checks:
  - id: topology.port.admin
    asserts: A router port that is bound to a host is up.
    guide: [G41]
    subjects: fleet.virtual_ports
    subject: {kind: port, name: interface, key: key}
    none_reason: there are no router ports
    where: bound
    fails_when: not admin_up
    keeps: [key]
    message: port {address} of router {router}, bound to {interface} on {host}, is administratively down{changed:aside}
    remedy: "{fix:remedy}"
    report:
      label: disabled ports
      caption: port disabled
      breaks: [outside]
      redundant: true
      proof:
        module: topology_info -a port={key}
        look_for: admin_up is false
        output: topology.nsdb
        section: Port$
        line: '{key}'
      volatile: [changed]
      impact: gateway
    explains:
      - checks: [bgp.uplink.plugged, agent.bindings.port_active]
        join: port
        because: A disabled port is inactive.
      - {through: [stopped_connection], because: The same object stops the expected connection.}

  - id: topology.port.vm_admin
    asserts: The port of a running VM is administratively up.
    guide: [G19]
    subjects: fleet.vm_ports
    subject: {kind: port, name: interface, key: key}
    rests_on: [key]
    none_reason: no bridge port is bound to a host of the run
    # A port that is down in Neutron too is its tenant's choice.
    fails_when: not admin_up and attached and not disabled_in_neutron
    warns_when: not admin_up and attached
    message:
      - "VM {vm} on {host} is cut off: its port is administratively down ({interface}, network {network}){changed:aside}"
      - "the VM behind {interface} on {host} is cut off: its port is administratively down (network {network}){changed:aside}"
    remedy: "{fix:remedy}"
    report:
      label: VMs on disabled ports
      caption: port disabled
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof: {module: 'topology_info -a port={key}', look_for: admin_up is false, output: topology.rest, line: '{key}'}
      volatile: [changed]
    explains:
      - {through: [stopped_connection], because: The same object stops the expected connection.}

  - id: topology.port.bound
    asserts: Each VM's port is bound to the host that the VM runs on.
    guide: [G19]
    subjects: fleet.taps
    subject: {kind: port, name: interface, key: key}
    rests_on: [key, bound_host]
    none_reason: no host has a tap for a known virtual port
    skip_when: not bound_here and (works_there or not carrier)
    skip_reason: no VM is attached here, or the VM is being migrated
    fails_when: not bound_here
    message:
      - when: bound
        text: the VM of port {key} runs on {host}, but its port is bound to {bound_host}{changed:aside}
      - the VM of port {key} runs on {host}, but its port is not bound{changed:aside}
    remedy:
      - when: nova_agrees
        text: >-
          Run `mm-ctl --bind-port {key} {interface}` on {host}, where Nova has the VM and is not moving it.
          A VM that booted offline may have given up DHCP.
      - >-
        Nova shows the VM as {in_nova}. If it should run on {host} and is not moving, run `mm-ctl --bind-port {key} {interface}` there;
        a VM that booted offline may have given up DHCP. If it belongs elsewhere, stop the leftover VM.
      - >-
        Check that the VM is not starting, stopping or migrating (openstack server show). If Nova has it on {host}, run
        `mm-ctl --bind-port {key} {interface}` there; a VM that booted offline may have given up DHCP. If Nova has it elsewhere, stop
        the leftover VM.
    report:
      label: wrong VM bindings
      caption: port not bound here
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        module: topology_info -a port={key}
        look_for: the host that it is bound to, if any
        output: topology.nsdb
        section: Port$
        line: '{key}'
      volatile: [changed, in_nova, nova_agrees]
    explains:
      - checks: [overlay.tunnel.destination]
        join: pair
        because: Packets for the port go to a host that is not running its VM.
      - checks: [vm.tap.datapath, agent.bindings.port_active]
        join: port
        because: The agent only activates ports that are bound to its own host.
      - checks: [vm.tap.name, vm.guest.state]
        join: port
        because: The port is bound to a host that is not running its VM.
