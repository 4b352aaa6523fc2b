---
# Known messages of the agent, its minions and the cluster, in both generations. The first match wins.
# docs/reference/check-keys.md describes the keys. Run `make generate` after a change.
messages:
  # Known defects. The first was recorded; the texts of the others are from MidoNet's sources.
  - id: netlink_buffer_full
    pattern: Error invoking method
    exception: 'IOException: No buffer space available'
    risk: the first packets of new connections may be lost in bursts
    # Commit f6f996a639.
    defect: {name: its netlink buffers are too small, releases: [2015.06.0], fixed_in: 2015.06.1}
  - id: address_group_missing
    pattern: There is no IPAddrGroup with ID
    exception: NotFoundException
    lost: a rule names an address group that does not exist, so ports with that rule carry no traffic
    remedy: Find the rules whose source or destination is that group (midonet-cli -e chain ID list rule), and delete them
    # Commit 8d21f708c9 came after the last release.
    defect: {name: deleting a security group leaves the rules that name it, releases: ['5.[0-6].*']}
  - id: dhcp_beside_ipv6
    pattern: [[Exception while processing packet, Not IP version 4]]
    exception: IllegalArgumentException
    lost: VMs on a network with an IPv6 subnet get no DHCP reply
    remedy: Move the IPv6 subnet to a network of its own. Disabling its DHCP does not help
    defect: {name: DHCP takes every subnet for IPv4, releases: [5.4.*, 5.6.*]}

  # Functions that no check measures.
  - id: interface_mtu_unknown
    pattern: Failed to calculate interface MTU
    lost: VMs get no DHCP reply
    remedy: Check that the host is in a tunnel zone, with an address that one of its interfaces has
  - id: nat_ports_exhausted
    exception: (?:NatLeaser\$)?NoNatBindingException
    lost: source NAT has no free ports, so new connections of VMs without a floating address are dropped
    remedy: Find the VM that opens the most connections, or give busy VMs floating addresses
  - id: metadata_rejected
    exception: 'UniformInterfaceException: \w+ \S*meta.data\S* returned a response status of 403'
    lost: Nova rejects the metadata requests of VMs
    metadata_request: true
    remedy: Set agent.openstack.metadata.shared_secret in mn-conf to Nova's metadata_proxy_shared_secret
  - id: metadata_failed
    exception: 'UniformInterfaceException: \w+ \S*meta.data\S* returned a response status of 5'
    lost: Nova fails to respond to the metadata requests of VMs
    metadata_request: true
    remedy: Read the log of Nova's metadata API
  - id: send_refused
    pattern: Exception while processing packet
    exception: 'IOException: (?:Operation not permitted|Network is unreachable)'
    lost: new connections are dropped, because the agent may not send their state to its minion
    remedy: Look for a firewall rule that drops or rejects outgoing UDP to 127.0.0.1, by default port 6688, and check that lo has that address
  - id: bgp_too_many_routes
    pattern: Max number of peer routes reached
    lost: further routes from BGP peers are ignored
    remedy: Let the peers announce fewer routes, or raise max_bgp_peer_routes in mn-conf
  - id: bgp_routes_not_stored
    pattern: BGP learned routes storage operation failed
    lost: routes from BGP peers don't reach the virtual router
  - id: health_monitor_failed
    pattern: [Error deploying HaProxy, Error restarting HaProxy, Unable to create Health Monitor, Unable to update Health Monitor]
    lost: a load balancer does not check its members
  - id: zookeeper_reply_too_long
    exception: 'IOException: Packet len\S* ?\d* is out of range'
    lost: a part of the virtual topology cannot be read
  - id: object_unreadable
    exception: TextFormat.ParseException|InvalidProtocolBufferException
    lost: an object of the virtual topology cannot be read
    remedy: Check that the agents and API servers have compatible releases, and whether ZooKeeper's data was edited by hand
  - id: zookeeper_refuses
    exception: KeeperException.(?:NoAuth|QuotaExceeded|NotReadOnly)Exception
    lost: ZooKeeper refuses to read or change the virtual topology
    remedy: Check the ACL and the quota of the node that the message names (getAcl and listquota in zkCli.sh)
  - id: vtep_error
    pattern: [VTEP error, MAC tables failed, to VTEP with tunnel IP, No VTEP tunnel found]
    lost: VMs and servers behind a hardware VTEP don't all reach each other
    remedy: Check the VTEP's management address and its OVSDB server
  - id: topology_lock_timeout
    pattern: [Acquiring lock timed-out, Could not acquire Zookeeper lock, Could not acquire lock]
    lost: ports and networks cannot be created or changed
    remedy: Check ZooKeeper's latency. If it is normal, restart the API servers in turn to release the lock, which interrupts their requests
  - id: container_not_scheduled
    pattern: [Cannot schedule container, cannot reschedule container]
    lost: a VPN or load balancer has no host to run on
    remedy: Give at least one live host a container weight above 0, and check the container's host or port group
  - id: container_failed
    pattern: [Failed to start container at host, failed to start after a retry]
    lost: a VPN or load balancer does not start
  - id: neutron_sync_failed
    pattern: Unexpected exception in NeutronDB polling thread
    lost: changes in Neutron don't reach MidoNet
    remedy: Check the cluster's connection to Neutron's database
  - id: flow_state_not_saved
    pattern: Failed to get a flow state file handle to write to
    lost: &no_flow_state flow state is not saved, so connections break when a VM migrates or the agent restarts
  - id: cassandra_unreachable
    pattern: [Connection to Cassandra key space, Unable to connect to cassandra]
    lost: *no_flow_state
    refuted_by: local_flow_state
    remedy: Check the Cassandra servers in the agent's settings, and that they are reachable
  - id: cassandra_refuses
    exception: '(?:NoHostAvailable|InvalidQuery)Exception|UnavailableException: Not enough replica'
    lost: *no_flow_state
    refuted_by: local_flow_state
    remedy: Check that Cassandra has MidoNet's keyspace, and enough nodes for its replication factor

  # A part of the process gives up, and says so only once.
  - id: minion_not_started
    pattern: [Minion failed to start, Failed to start binding API service]
    lost: one of MidoNet's services does not start
    lasting: true
  - id: minions_exited
    pattern: Failure in Agent services startup
    lost: one of MidoNet's services does not start
    lasting: true
    refuted_by: minions_process
  - id: updates_ended
    pattern: [stop processing host updates, cannot be recovered again, 'observable: stopping BGP daemon', 'channel, ABORTING']
    lasting: true
    remedy: If changes no longer take effect, restart the service. For an agent, this interrupts VM traffic

  # Functions that not every run can measure.
  - id: metadata_unreachable
    pattern: [/meta-data/, /meta_data.json]
    exception: (?:Connect|NoRouteToHost|UnknownHost)Exception
    lost: VMs get no metadata
    metadata_request: true
    refuted_by: nova_connection
    remedy: Check that Nova's metadata API responds at agent.openstack.metadata.nova_metadata_url in mn-conf
  # The proxy answers with an error whatever the exception is.
  - id: metadata_error
    pattern: [/meta-data/, /meta_data.json]
    exception: \w+Exception
    lost: the metadata requests of VMs fail
    metadata_request: true
    remedy: Fix what the exception says about the connection to agent.openstack.metadata.nova_metadata_url in mn-conf
  - id: bgpd_died
    pattern:
      - BGP daemon died, restarting
      - bgpd died, restarting
      - BGP daemon started but VTY connection failed
      - bgpd started but vty connection failed
      - Could not initialize the BGP daemon
      - Could not prepare BGP environment
    lost: the gateway announces and learns no routes
    refuted_by: bgp_sessions
    remedy: Check that bgpd is installed and starts, and read its log

  # These decide nothing: a check measures the function, or a single VM can provoke them.
  - id: tunnel_peer_unknown
    pattern: Unable to tunnel to peer
    remedy: Check that the host which the message names still exists, and shares a tunnel zone with this one (midonet-cli -e list tunnel-zone)
  - id: flow_create_failed
    pattern: [Failed to create datapath flow, Failed to install drop flow, Failed to create flow, error when creating a flow]
    remedy: Check that the openvswitch module supports this release of MidoNet, and read dmesg
  - id: port_create_failed
    pattern: ['Failed to create port ', Failed to create or reclaim datapath port]
    remedy: Check that the interface exists and belongs to no other bridge, and that nothing else uses the tunnel's UDP port
  - id: host_id_in_use
    pattern: [Host ID already in use, A different host has ownership, 'Could not acquire ownership: host already in use']
    remedy: After a restart, wait a minute for the old session to expire. Otherwise stop the other agent with this host ID, or give the clone a new ID
  - id: chain_missing
    pattern: Ignoring non-existing jump chain
    remedy: Create the chain again, or delete the rule
  - id: zookeeper_unreachable
    pattern:
      - Connection timed out for connection string
      - [Ensure path threw exception, ConnectionLoss]
      - [Session 0x0 for server, closing socket connection]
    refuted_by: zookeeper_connection
    remedy: Make sure ZooKeeper has a quorum and is reachable from this host
  - id: zookeeper_session_lost
    pattern:
      - Client session timed out, have not heard from server
      - Backend connection is suspended
      - Backend connection is lost
      - KeeperState is Disconnected
    refuted_by: zookeeper_connection
    remedy: Make sure ZooKeeper has a quorum and is reachable from this host
  - id: zookeeper_session_expired
    pattern:
      - [Unable to reconnect to ZooKeeper service, has expired]
      - Session expired event received
      - Backend session has expired
      - KeeperState is Expired
  - id: zookeeper_exit
    pattern:
      - [have been disconnected for, so exiting]
      - 'Exiting: Non-recoverable error on ZK operation'
  - id: kernel_module_missing
    pattern: [[Unhandled exception in main method, 'NetlinkException: [2] No such file or directory']]
  - id: initialization_timeout
    pattern: MidoNet Agent failed to initialize in
  - id: topology_unreadable
    pattern: Can not access topology information
    refuted_by: zookeeper_connection
    remedy: Make sure ZooKeeper has a quorum and is reachable from this host

  # It is also logged for every packet to a VM that is shut off.
  - id: port_unplugged
    pattern: [['Port ', ' is unplugged']]
    routine: true
  # Any VM or neighbour on the uplink can send these.
  - id: stray_packet
    pattern:
      - is neither broadcast nor
      - UDP packet to VXLAN port has unparseable
      - Dropping malformed packet
      - [Dropping DHCP request, client, server]
      - [Dropping DHCP request, unsupported]
      - Non-ARP packet with EtherType ARP
      - [Metadata egress, unknown]
    routine: true
  # Ports come and go.
  - id: port_churn
    pattern:
      - Cassandra is not configured
      - Port was deleted but not found in HTB
      - Update for unknown port
      - [Flow state file for port, does not exist]
    routine: true
  # So do networks and routers, such as those of the connectivity test. All but the last were seen on 2015.06.3.
  - id: device_deleted
    pattern:
      - [Expected a ZK node for, PortWatcher]
      - [Expected a ZK node for, Bridge]
      - [Expected a ZK node for, Replicated]
      - Exception refreshing PortConfig
      - DirectoryWatcher.run
      - Failed to retrieve the logical port IDs for bridge
      - Received null bridge config
      - Received null router config
      - [Path deleted at, event not handled]
      - State table closed
    exception: '(?:KeeperException.)?NoNodeException|$'
    routine: true

harmless:
  - pattern: Unexpected reply to flow deletion; probably the late
  # The agent polls a starting bgpd, and logs another message if it gives up.
  - {pattern: Could not open VTY connection, exception: 'ConnectException|$'}
  # cloud-init asks for user data that need not exist.
  - {pattern: returned a response status of 404, exception: 'UniformInterfaceException|$'}
