---
# The metadata proxy, and its connection to Nova.
checks:
  - id: agent.metadata.enabled
    asserts: Either all compute hosts serve metadata, or none does.
    subjects: fleet.metadata_proxies
    subject: {kind: host}
    none_reason: the run has no compute host
    skip_when: enabled_hosts == 0
    skip_reason: no compute host is known to serve metadata
    fails_when: not enabled and enabled_hosts > disabled_hosts
    warns_when: not enabled
    message: "{host} does not serve metadata to its VMs, unlike {enabled_hosts} of the {enabled_hosts + disabled_hosts} compute hosts"
    remedy: >-
      Set agent.openstack.metadata.enabled to true for {host} with mn-conf, or remove the host's own value (mn-conf unset). Then restart its
      agent, which briefly interrupts VM traffic.
    report:
      label: metadata switched off
      breaks: [metadata]
      proof: {run: mn-conf get -h local agent.openstack.metadata.enabled, output: agent.settings, line: enabled=false}

  - id: agent.metadata.proxy
    asserts: Where metadata is enabled, its interface is up and the proxy takes the requests of VMs.
    subjects: fleet.metadata_proxies
    subject: {kind: host}
    none_reason: the run has no compute host
    skip_when: not enabled or not agent_running
    skip_reason: the agent does not serve metadata, or is not running
    # udev may also have been faster than the agent, so only a lack of answers proves it. A large table forgets the VMs that got one.
    fails_when: >-
      not link_exists or not link_up or not has_address or not listens
      or (known(address_was_set) and address_was_set and unanswered > 0 and (keeps_neighbours or (known(new_packets) and new_packets > 0)))
    warns_when: known(address_was_set) and address_was_set and unanswered > 0
    message:
      - when: not link_exists
        text: "metadata is enabled, but {host} has no interface named metadata: its VMs get no SSH keys or user data"
      - when: not link_up
        text: "the interface metadata on {host} is down: its VMs get no SSH keys or user data"
      - when: not has_address
        text: "the interface metadata on {host} has lost the address 169.254.169.254: its VMs get no SSH keys or user data"
      - when: not listens
        text: "the metadata proxy on {host} is not listening on 169.254.169.254:9697: its VMs get no SSH keys or user data"
      - >-
        the MAC address of the interface metadata on {host} was replaced, and there is no sign of an answer to the {unanswered} packets that
        VMs sent to it
    remedy:
      - when: not link_exists or not listens
        text: >-
          Search /var/log/midolman/midolman.log on {host} for metadata, then restart the agent, which starts the proxy only at startup. This briefly
          interrupts VM traffic.
      - when: not link_up
        text: Run `ip link set metadata up` on {host}, and keep the network manager away from that interface.
      - when: not has_address
        text: Run `ip addr add 169.254.169.254/16 dev metadata` on {host}, and keep the network manager away from that interface.
      - >-
        The agent keeps sending to the first address. Give the interface a file in /etc/systemd/network on {host} (OriginalName=metadata,
        MACAddressPolicy=none), then restart the agent, which interrupts VM traffic.
    unknown_reason: the host's interfaces, addresses or listening sockets are unknown
    report:
      label: metadata proxy down
      needed_for: [metadata]
      proof: {run: ip addr show metadata; ss -ltn sport = :9697, output: underlay.ip_addr, line: metadata}

  - id: agent.metadata.nova
    asserts: Nova's metadata API accepts a connection from each host that forwards requests to it.
    subjects: fleet.metadata_proxies
    subject: {kind: connection, name: nova_server}
    none_reason: the run has no compute host
    skip_when: not enabled or (enabled and not known(nova_result))
    skip_reason: the agent does not serve metadata, or no connection to Nova was tried
    suspects: {traffic: [nova]}
    fails_when: nova_result != 'open' and not nova_probe_lost
    warns_when: nova_probe_lost
    message: "cannot connect to Nova's metadata API at {nova_server}: {nova_result}"
    remedy:
      - when: nova_is_local
        text: >-
          Set agent.openstack.metadata.nova_metadata_url to the address of Nova's metadata API with mn-conf. Then restart the agent on {host}, which
          interrupts VM traffic.
      - when: nova_result == 'unresolved'
        text: Make the name in {nova_server} resolve on {host}, or correct agent.openstack.metadata.nova_metadata_url in mn-conf.
      - Check that Nova's metadata API is running at {nova_server} and lets {host} in, or correct agent.openstack.metadata.nova_metadata_url in mn-conf.
    report:
      label: Nova unreachable
      needed_for: [metadata]
      proof: {run: mn-conf get -h local agent.openstack.metadata.nova_metadata_url, output: agent.settings, line: nova_metadata_url}
    causes:
      needs_network: true
      configured_in: agent.openstack.metadata.nova_metadata_url in mn-conf
    explains:
      - checks: [agent.log.errors]
        join: same
        from_warning: true
        because: The agent logs each metadata request that it cannot forward.
        when: [{effect: signature, in: [metadata_unreachable]}]

  - id: agent.metadata.requests
    asserts: No metadata request of the running agent has failed without a success after it.
    subjects: fleet.log_messages
    subject: {kind: program, name: name}
    none_reason: the run has no agent host
    where: service == 'agent'
    warns_when: awaits_success
    message: "metadata requests failed {age_s:duration} ago, and no success was seen since: {message}"
    remedy: >-
      {remedy} Agents log no successes, so request http://169.254.169.254/latest/meta-data/ in a VM on {host} to see whether it works now.
    report:
      label: failed metadata requests
      volatile: [age_s]
      merges_healthy: true
      proof: {run: grep -hi meta.data /var/log/midolman/midolman.log | tail, look_for: the failed requests, output: agent.log}
