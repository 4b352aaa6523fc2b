---
# The agent's host ID, configuration and version.
checks:
  - id: agent.host_id.unique
    asserts: The agent's host ID is unique.
    subjects: fleet.agents
    subject: {kind: host, key: host_id}
    none_reason: the run has no agent host
    fails_when: len(twins) > 0
    message: "{host} shares host ID {host_id} with {twins}: probably a cloned image"
    remedy: >-
      On the clone only (port bindings follow the ID), stop the agent and move /etc/midonet_host_id.properties or /etc/midolman/host_uuid.properties
      aside. Start the agent, add the new ID to the tunnel zone and bind the clone's ports again. Its VMs have no traffic until then.
    unknown_reason: the host ID file was not read
    report:
      label: duplicate host IDs
      compares_hosts: true
      caption: duplicate host ID
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        run: grep -sH host_uuid /etc/midonet_host_id.properties /etc/midolman/host_uuid.properties
        look_for: the same ID as on the other host
        output: agent.host_id
        line: '{key}'
    causes:
      conclusive: true
      other_hosts: twins
      group_by: key
    explains:
      - checks: [underlay.identity.unique]
        join: same
        because: A clone shares its identities with the original.
      - checks: [overlay.tunnel.destination, overlay.tunnel.delivery]
        join: pair
        because: Tunnel packets for one host go to the other host with the same ID.
      - checks: [agent.process.uptime, overlay.host.alive]
        join: same
        because: Two agents compete for one host ID, and the loser exits.
      - checks: [agent.host_id.kept]
        join: same
        because: The host's own ID was overwritten with the other host's.
      - checks: [agent.bindings.unique]
        join: same
        because: Two agents with the same host ID claim each other's ports.
      - checks: [nsdb.zookeeper.session]
        join: same
        because: The agent that lost the host ID has no session.

  - id: agent.host_id.kept
    asserts: No port in use is bound to a former ID of its host.
    subjects: fleet.former_identities
    subject: {kind: host, key: former_id}
    none_reason: no dead host in NSDB has the name or address of a host of the run
    fails_when: len(vm_ports) > 0
    message: "{host} has a new host ID, {host_id}, but its ports are still bound to its former ID {former_id}"
    remedy:
      - when: new_bindings > 0
        text: >-
          Other ports already use the new ID, so keep it. In the tunnel zone, replace the member {former_id} with {host_id}. Then list the
          ports that are left with `midonet-cli -e host {former_id} list binding` on an API host, and bind each again with mm-ctl on {host},
          unless its VM is starting, stopping or migrating.
      - >-
        Unless a VM has been started on {host} since this run, give it its former ID back. Stop the agent, set host_uuid={former_id} in
        /etc/midonet_host_id.properties (or /etc/midolman/host_uuid.properties), and start it. This interrupts nothing: its ports have no
        traffic. The tunnel zone must list {former_id}, and not {host_id}.
    report:
      label: changed host IDs
      caption: host ID changed
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        run: grep -sH host_uuid /etc/midonet_host_id.properties /etc/midolman/host_uuid.properties
        look_for: an ID other than {key}
        output: agent.host_id
    explains:
      - checks: [overlay.zone.member, topology.port.bound, bgp.uplink.plugged]
        join: same
        because: The tunnel zone and the bindings belong to the former ID.
      - checks: [overlay.host.alive]
        join: same
        because: NSDB knows the host by its former ID.
        when: [{effect: registered, in: [false]}]
      - checks: [bgp.redundancy]
        join: all
        because: The gateway's uplink belongs to its former ID.
        when: [{member: bgp.uplink.plugged, where: cause.host}]

  - id: agent.config.zk_hosts
    asserts: The agent uses the same ZooKeeper servers as the others.
    subjects: fleet.agents
    subject: {kind: host, key: host_id}
    none_reason: the run has no agent host
    fails_when: >-
      (known(nsdb.semicolons) and nsdb.semicolons) or not nsdb.same_zookeeper_servers or not (not known(nsdb.same_root_key) or nsdb.same_root_key)
      or (known(nsdb.foreign_servers) and len(nsdb.foreign_servers) > 0)
    warns_when: nsdb.one_server and nsdb.ensemble_size >= 3
    message:
      fail:
        - when: nsdb.semicolons
          text: the agent's ZooKeeper servers are separated by semicolons instead of commas
        - when: starting and not nsdb.same_zookeeper_servers
          text: "the agent cannot finish starting: it waits for ZooKeeper at {nsdb.zookeeper_servers}, but most agents use {nsdb.common_zookeeper_servers}"
        - when: not nsdb.same_zookeeper_servers or not nsdb.same_root_key
          text: >-
            the agent has other ZooKeeper settings than the rest:
            it uses ZooKeeper at {nsdb.zookeeper_servers} (root {nsdb.root_key}), but most agents use {nsdb.common_zookeeper_servers} (root
            {nsdb.common_root_key})
        - when: not nsdb.same_zookeeper_servers
          text: >-
            the agent has other ZooKeeper settings than the rest: it uses ZooKeeper at {nsdb.zookeeper_servers}, but most agents use
            {nsdb.common_zookeeper_servers}
        - the agent uses ZooKeeper at {nsdb.foreign_servers}, which the ensemble does not include; its servers are {nsdb.zookeeper_servers}
      warn: the agent uses only one of the {nsdb.ensemble_size} ZooKeeper servers ({nsdb.zookeeper_servers}), and will stop if it fails
    remedy:
      - when: nsdb.semicolons
        text: Use commas in zookeeper_hosts in /etc/midolman/midolman.conf on {host}. Then restart the agent, which interrupts VM traffic.
      - when: nsdb.same_zookeeper_servers and not nsdb.same_root_key
        text: Set root_key in /etc/midolman/midolman.conf on {host} to {nsdb.common_root_key}. Then restart the agent, which interrupts VM traffic.
      - when: nsdb.same_zookeeper_servers
        text: >-
          List all servers of the ensemble, and no others, in zookeeper_hosts in /etc/midolman/midolman.conf on {host}. Then restart the agent, which
          interrupts VM traffic.
      - >-
        Set zookeeper_hosts in /etc/midolman/midolman.conf on {host} to {nsdb.common_zookeeper_servers}. Then restart the agent, which interrupts VM
        traffic.
    unknown_reason: the ZooKeeper servers are missing from the agent's configuration or from their own
    report:
      label: wrong ZooKeeper lists
      compares_hosts: true
      caption: wrong ZooKeeper list
      proof:
        run: grep -e zookeeper_hosts -e root_key /etc/midolman/midolman.conf
        look_for: other servers or another key than on a healthy agent
        output: agent.config
        line: ^\s*(zookeeper_hosts|root_key)
    causes:
      settings: [nsdb.zookeeper_servers, nsdb.root_key]
    explains:
      - checks: [nsdb.zookeeper.connect, nsdb.zookeeper.session, overlay.host.alive, agent.process.uptime, zookeeper.clients_present]
        join: same
        because: The agent is configured for another NSDB.
      - checks: [vm.tap.datapath, overlay.datapath.bound_ports, agent.bindings.port_active, bgp.namespace]
        join: same
        because: The agent does not see the bindings in this NSDB.
        when: [{failed: overlay.host.alive, where: cause.host}]
      # Seen on a real agent of 2015.06.
      - checks: [underlay.neigh.peers, underlay.route.peers]
        join: same
        because: The host only tries this address because of the wrong list.
        when: [{effect: purpose, in: [zookeeper]}]
      - checks: [api.same_cloud]
        join: all
        because: The agents are configured for another NSDB than the API.
        when: [{cause: share, at_least: 1}]

  - id: agent.config.files
    asserts: The agent's configuration files exist.
    guide: [G54]
    groups: [compute, gateway]
    subjects: facts.files.needed
    subject: {kind: file, name: name}
    none_reason: no agent files are needed here
    where: service == 'agent'
    # It cannot have started without any of them.
    skip_when: >-
      not exists and known(facts.agent.running) and facts.agent.running
      and not any(one.service == 'agent' and one.kind == 'config' for one in facts.files.found)
    skip_reason: the agent is running with files that the host does not show, as in a container
    fails_when: not exists and name != 'logback.xml'
    # The agent runs without it, and logs by its built-in settings.
    warns_when: not exists
    message: /etc/midolman/{name} is missing
    remedy: Restore {name} on {host} from a backup, a working host or the midolman package. Then restart the agent, which interrupts VM traffic.
    unknown_reason: a configuration directory is not readable
    report:
      label: missing agent files
      proof: {run: ls -l /etc/midolman, output: agent.files}
    causes:
      conclusive: true
    explains:
      - checks: [agent.process.midolman, agent.process.uptime]
        join: same
        because: The agent exits at startup when its configuration is missing.
        when: [{cause: status, in: [fail]}]

  - id: agent.version.fleet
    asserts: All agents run the same version, and none is newer than the API servers.
    subjects: fleet.agent_versions
    subject: {kind: host}
    none_reason: the run has no agent host
    skip_when: not installed
    skip_reason: the agent package is not installed
    fails_when: not same_release and not upgrading
    warns_when: not same_version or (known(newer_than_server) and newer_than_server)
    message:
      fail: "{host} has MidoNet {version}, but most agents have {common_version}: different releases are not compatible"
      warn:
        - when: not same_release
          text: "{host} has MidoNet {version}, but most agents have {common_version}: a rolling upgrade to {server_version} is not finished"
        - when: not same_version
          text: "{host} has MidoNet {version}, but most agents have {common_version}"
        - "{host} has MidoNet {version}, but the API server on {server} has the older {server_version}"
    remedy:
      - when: same_version
        text: Upgrade the API server on {server} to {version}.
      - when: not same_release and upgrading
        text: "Finish the upgrade: install {server_version} on the remaining agents, and restart them one at a time. Each restart interrupts VM traffic."
      - >-
        Finish the upgrade: API servers first, then one agent at a time. If {common_version} is the target, install it on {host} and restart the
        agent, which interrupts VM traffic.
    report:
      label: version mismatches
      compares_hosts: true
      caption: version mismatch
      proof:
        run: dpkg-query -W midolman || rpm -q midolman
        look_for: another version than on the other agents
        output: agent.packages
        line: midolman
    causes:
      settings: [version]
