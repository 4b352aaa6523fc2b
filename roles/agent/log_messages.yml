---
# Known messages of the agent and the cluster, in both generations. The first match wins.
# docs/add-a-check.md describes the keys. Run `make generate` after a change.
messages:
  - id: out_of_memory
    pattern: java.lang.OutOfMemoryError
  - id: tunnel_peer_unknown
    pattern: Unable to tunnel to peer
    meaning: packets for VMs on another host are dropped
    remedy: Put both hosts into the same tunnel zone (midonet-cli -e list tunnel-zone)
    routine: true
  # It is also logged for every packet to a VM that is shut off.
  - id: port_unplugged
    pattern:
      - ['Port ', ' is unplugged']
    ignored: true
  - id: port_create_failed
    pattern: 'Failed to create port '
    meaning: an interface does not join the datapath
    remedy: Check that the interface exists and belongs to no other bridge, and that nothing else uses the tunnel's UDP port
    routine: true
  - id: datapath_port_failed
    pattern: Failed to create or reclaim datapath port
    meaning: an interface does not join the datapath
    remedy: Check that the interface exists and belongs to no other bridge, and that nothing else uses the tunnel's UDP port
    routine: true
  - id: host_id_in_use
    pattern:
      - Host ID already in use
      - A different host has ownership
      - 'Could not acquire ownership: host already in use'
    meaning: the agent cannot register
    remedy: Stop the other agent that uses this host ID, or give the clone a new ID
  - id: host_ownership_lost
    pattern: Lost ownership of host
  - id: host_renamed
    pattern:
      - [Failed to create host, already exists with a different name]
  - id: initialization_timeout
    pattern: MidoNet Agent failed to initialize in
  - id: memory_not_locked
    pattern: Failed to lock process into RAM
    ignored: true
  - id: bgpd_died
    pattern:
      - BGP daemon died, restarting
      - bgpd died, restarting
    meaning: the gateway announces and learns no routes
    remedy: Check that bgpd is installed and starts, and read its log
  - id: bgp_too_many_routes
    pattern: Max number of peer routes reached
    meaning: further routes from BGP peers are ignored
    remedy: Let the peers announce fewer routes, or raise max_bgp_peer_routes in mn-conf
    own_fault: true
  - id: bgp_vty_failed
    pattern:
      - BGP daemon started but VTY connection failed
      - bgpd started but vty connection failed
    meaning: the gateway announces and learns no routes
    remedy: Check that bgpd is installed and starts, and read its log
  - id: bgp_status_failed
    pattern: Failed to check bgpd status
    meaning: the gateway announces and learns no routes
    remedy: Check that bgpd is installed and starts, and read its log
    routine: true
  - id: packet_worker_crashed
    pattern: Packet worker crashed
  - id: netlink_aborted
    pattern:
      - notification channel, ABORTING
      - IOException on netlink channel, ABORTING
  - id: flow_create_failed
    pattern:
      - Failed to create datapath flow
      - Failed to install drop flow
    meaning: packets take the slow path through the agent, or are lost
    remedy: Check that the openvswitch module supports this release of MidoNet, and read dmesg
    routine: true
  - id: cassandra_unreachable
    pattern:
      - Connection to Cassandra key space
      - Unable to connect to cassandra key space
    meaning: connections may break when a VM migrates or the agent restarts
    remedy: Check the Cassandra servers in the agent's settings, and that they are reachable
    routine: true
    tolerable: true
  - id: chain_missing
    pattern: Ignoring non-existing jump chain
    meaning: a rule jumps to a chain that does not exist
    remedy: Create the chain again, or delete the rule
    routine: true
  - id: interface_mtu_unknown
    pattern: Failed to calculate interface MTU
    meaning: VMs get no DHCP reply
    remedy: Check that the host is in a tunnel zone, with an address that one of its interfaces has
  # Any guest or neighbour on the uplink can send these.
  - id: stray_packet
    pattern:
      - is neither broadcast nor
      - UDP packet to VXLAN port has unparseable
      - Dropping malformed packet
      - [Metadata egress, unknown]
    routine: true
    tolerable: true
  - id: nat_ports_exhausted
    pattern: NoNatBindingException
    meaning: source NAT has no free ports, so new connections of VMs without a floating address are dropped
    remedy: Find the VM that opens the most connections, or give busy VMs floating addresses
    own_fault: true
  - id: metadata_rejected
    pattern:
      - [Unexpected HTTP response, 403 Forbidden]
    meaning: Nova rejects the metadata requests of VMs
    remedy: Set agent.openstack.metadata.shared_secret in mn-conf to Nova's metadata_proxy_shared_secret
    own_fault: true
  - id: metadata_failed
    pattern:
      - Unexpected HTTP response
      - [/meta-data/, Exception]
      - [/meta_data.json, Exception]
    meaning: VMs get no metadata
    remedy: Check that Nova's metadata API answers at agent.openstack.metadata.nova_metadata_url in mn-conf
  - id: kernel_module_missing
    pattern:
      - [Unhandled exception in main method, 'NetlinkException: [2] No such file or directory']
  - id: zookeeper_unreachable
    pattern:
      - Connection timed out for connection string
      - [Ensure path threw exception, ConnectionLoss]
      - [Session 0x0 for server, closing socket connection]
    meaning: changes to the virtual topology don't arrive
    remedy: Make sure ZooKeeper has a quorum and is reachable from this host
    routine: true
  - id: topology_unreadable
    pattern: Can not access topology information
    meaning: changes to the virtual topology don't arrive
    remedy: Make sure ZooKeeper has a quorum and is reachable from this host
    routine: true
  - id: zookeeper_session_lost
    pattern:
      - Client session timed out, have not heard from server
      - Backend connection is suspended
      - Backend connection is lost
      - KeeperState is Disconnected
    meaning: changes to the virtual topology don't arrive
    remedy: Make sure ZooKeeper has a quorum and is reachable from this host
    routine: true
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
  - id: zookeeper_not_open
    pattern: ZooKeeper session is not open yet
    meaning: changes to the virtual topology don't arrive
    remedy: Make sure ZooKeeper has a quorum and is reachable from this host
    routine: true
  - id: state_proxy_unavailable
    pattern: No state proxy server available
    routine: true
    tolerable: true
  - id: vtep_error
    pattern:
      - VTEP error
      - Error on OVSDB connection status stream
      - MAC tables failed
    meaning: servers behind a hardware VTEP may not reach VMs
    remedy: Check the VTEP's management address and its OVSDB server
    own_fault: true
  - id: topology_lock_timeout
    pattern: Acquiring lock timed-out
    meaning: ports and networks cannot be created or changed
    remedy: Check ZooKeeper's latency. If it is normal, restart the API servers in turn to release the lock, which interrupts their requests
  - id: container_not_scheduled
    pattern: Cannot schedule container
    meaning: a VPN or load balancer has no host to run on
    remedy: Give at least one live host a container weight above 0, and check the container's host or port group
  - id: neutron_sync_failed
    pattern: Unexpected exception in NeutronDB polling thread
    meaning: changes in Neutron don't reach MidoNet
    remedy: Check the cluster's connection to Neutron's database
    own_fault: true

# Healthy agents log these as warnings or errors, so they are not counted.
harmless:
  - Unexpected reply to flow deletion; probably the late
  # For every new port.
  - Cassandra is not configured
  - Error requesting local flow state
  - Error requesting remote flow state
  # The agent polls a starting bgpd, and logs another message if it gives up.
  - Could not open VTY connection
  - connection closed by the peer
  - Unknown message
  # A port was deleted before the agent was done with it.
  - Port was deleted but not found in HTB
  - Update for unknown port
  # Guests send these, and cloud-init asks for user data that need not exist.
  - Dropping DHCP request
  - Non-ARP packet with EtherType ARP
  - returned a response status of 404
