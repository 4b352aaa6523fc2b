---
# Load balancers, VPNs and their containers.
checks:
  - id: topology.containers
    asserts: The containers of load balancers and VPNs have a host.
    not_in_trace: true
    subjects: fleet.container_scheduling
    subject: {kind: object, name: name}
    rests_on: [name]
    fails_when: len(unscheduled) > 0
    message: "no host runs the containers of {len(unscheduled)} of the VPNs and load balancers: {unscheduled}"
    remedy: "{fix:remedy}"
    report:
      label: containers without a host
      caption: no host for containers
      proof: {output: topology.nsdb, section: ServiceContainer$}
    explains:
      - checks: [topology.load_balancers, topology.vpns]
        join: all
        because: A VPN and a health monitor run in a container.
        when: [{effect: condition, in: [unscheduled]}]
      - checks: [api.log.errors]
        join: all
        because: The cluster logs its first attempts to find a host.
        when: [{effect: signature, in: [container_not_scheduled]}]

  - id: topology.load_balancers
    asserts: Each load balancer has a member that is up, and its health monitors run and are followed by all agents.
    not_in_trace: true
    subjects: fleet.load_balancers
    subject: {kind: object, name: name, key: key}
    rests_on: [key, condition]
    none_reason: the cloud has none
    fails_when: condition in ['unscheduled', 'fault']
    # Only a warning, because a tenant may have caused it.
    warns_when: condition in ['down', 'degraded']
    info_when: condition == 'uneven'
    keeps: [condition, vm_ports]
    message: "{description} {problem}"
    remedy: "{fix:remedy}"
    report:
      note_clears: true
      label: load balancers that lose connections
      caption: service does not run
      breaks: [balancers]
      proof: {output: topology.rules, line: '{key}'}
    explains:
      - checks: [api.log.errors]
        join: all
        because: The cluster logs its attempts to start a container.
        when: [{effect: signature, in: [container_failed]}]

  - id: topology.vpns
    asserts: The container of each VPN runs, and its tunnels are up.
    not_in_trace: true
    subjects: fleet.vpns
    subject: {kind: object, name: name, key: key}
    rests_on: [key, condition]
    none_reason: the cloud has none
    fails_when: condition in ['unscheduled', 'fault']
    # Only a warning, because a tenant may have caused it.
    warns_when: condition in ['down', 'degraded', 'silent']
    keeps: [condition, vm_ports]
    message: "{description} {problem}"
    remedy: "{fix:remedy}"
    report:
      label: VPNs that are down
      caption: service does not run
      breaks: [vpns]
      proof: {output: topology.rules, line: '{key}'}
    explains:
      - checks: [api.log.errors]
        join: all
        because: The cluster logs its attempts to start a container.
        when: [{effect: signature, in: [container_failed]}]
