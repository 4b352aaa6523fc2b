---
# The names and IDs of hosts.
checks:
  - id: underlay.identity.unique
    asserts: No two hosts share a name, an ID, an address or a server number.
    subjects: fleet.identities
    subject: {kind: host, key: value}
    warns_when: len(others) > 0
    message:
      - when: what == 'host name'
        text: "{host} shares the host name {value} with {others}; Nova and Neutron find hosts by name"
      - "{host} shares the {what} {value} with {others}"
    remedy:
      - when: what == 'host name'
        text: Give {host} or {others} a name of its own (hostnamectl set-hostname), then restart its agent and nova-compute. This interrupts VM traffic.
      - Change the {what} on either {host} or {others}.
    report:
      label: shared identities
      caption: shared identity
      proof: {run: hostname}
    causes:
      circumstantial: true
      other_hosts: others
      group_by: key
    explains:
      - checks: [topology.port.bound, agent.bindings.unique, vm.tap.name, vm.guest.unique]
        join: same
        from_warning: true
        because: A port that is bound by host name may end up on the other host of that name.
        when: [{cause: what, in: [host name]}]

  - id: underlay.name.resolves
    asserts: The host's own name and the names of its configured servers resolve.
    subjects: facts.names
    subject: {kind: name, name: name}
    fails_when: not own and not resolves
    warns_when: own and not resolves
    message:
      - when: own
        text: the host's own name, {name}, does not resolve
      - "{name}, a server in the agent or API configuration, does not resolve"
    remedy: Add {name} to DNS or to /etc/hosts on {host}. If other names fail too, check /etc/resolv.conf.
    unknown_reason: the lookup timed out
    report:
      label: unresolved names
      caption: not resolved
      proof: {run: 'getent hosts {name}', output: underlay.names}
    causes:
      effect: true
      needs_network: true
      configured_in: the agents' list of servers
    explains:
      - checks: [nsdb.zookeeper.connect]
        join: same
        because: The server's name does not resolve on this host.
        when: [{effect: result, in: [unresolved]}]
