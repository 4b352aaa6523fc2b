---
# The words of the modules that ask one host, for tools/generate_info_modules.py. What they return stands in
# plugins/plugin_utils/_controller/actions/info.py.
#
# sample_host  the host of the recorded demo fleet whose answer is the sample
# sample_arguments  what the module is given for it
# options      as Ansible documents them, of a module that has some
# examples     tasks; the first asks, the others use what it registered. All of them are run by tests, on the demo's healthy record
# returns      only where the result is made of the facts and not the facts themselves

bgp_info:
  short_description: The BGP routers and sessions of a MidoNet gateway
  description:
    - Queries Quagga or FRR in the agent's BGP namespaces and returns their sessions, addresses, interfaces and key routes.
    - Passwords in the configuration are removed on the host.
  options:
    prefix:
      description:
        - An IPv4 prefix such as V(198.51.100.0/24). Its paths are returned under C(paths) in RV(bgp.routers), however large the table
          is.
      type: str
  sample_host: gw1
  examples: |
    - name: Inspect the BGP sessions of every gateway
      midonet.diagnostics.bgp_info:
      become: true
      register: result

    - name: Assert that every session is established
      ansible.builtin.assert:
        that: item.1.state == 'established'
        quiet: true
      loop: "{{ result.bgp.routers | selectattr('peers') | subelements('peers') }}"
      loop_control:
        label: "{{ item.0.namespace }} {{ item.1.address }}"

    - name: Assert that a peer provides a default route
      ansible.builtin.assert:
        that: best | length > 0
      vars:
        best: "{{ result.bgp.routers | map(attribute='routes') | select | map(attribute='default') | flatten | selectattr('best') | list }}"

    - name: Look for the paths to one network
      midonet.diagnostics.bgp_info:
        prefix: 198.51.100.0/24
      become: true
      register: result

    - name: Show their next hops
      ansible.builtin.debug:
        msg: "{{ result.bgp.routers | map(attribute='paths') | select | flatten | map(attribute='next_hop') | list }}"

cassandra_info:
  short_description: A Cassandra server and the ring as it sees it
  description:
    - Returns the server's status, configuration, ring, heap, thread pools, dropped messages and schema versions.
    - Runs C(nodetool) several times, which starts a JVM each time.
  sample_host: cas2
  seealso: [nsdb_info, zookeeper_info]
  examples: |
    - name: Inspect Cassandra
      midonet.diagnostics.cassandra_info:
      become: true
      register: result

    - name: Assert that all nodes are up and agree on the schema
      ansible.builtin.assert:
        that:
          - result.cassandra.ring | rejectattr('up') | list | length == 0
          - result.cassandra.schema_versions | length == 1

datapath_info:
  short_description: The kernel datapath of a MidoNet host
  description:
    - Runs C(mm-dpctl), a Java program, and returns the datapath with its ports and counters.
  sample_host: compute1
  seealso: [flows_info, host_bindings_info]
  examples: |
    - name: Inspect the datapath of every compute host
      midonet.diagnostics.datapath_info:
      become: true
      register: result

    - name: Show hosts whose datapath loses packets
      ansible.builtin.debug:
        msg: "{{ result.datapath.lost }} packets lost"
      when: (result.datapath.lost or 0) > 0

    - name: Show the ports to VMs
      ansible.builtin.debug:
        msg: "{{ result.datapath.ports | selectattr('name', 'match', 'tap') | map(attribute='name') | list }}"
      when: result.datapath.exists

firewall_info:
  short_description: The firewall of a host
  description:
    - Returns the iptables and nftables rules in a common format.
  sample_host: compute1
  examples: |
    - name: Inspect the firewall
      midonet.diagnostics.firewall_info:
      become: true
      register: result

    - name: Show drop and reject rules
      ansible.builtin.debug:
        msg: "{{ result.firewall.rules | selectattr('target', 'in', ['DROP', 'REJECT']) | map(attribute='text') | list }}"
      when: result.firewall is not none

host_bindings_info:
  short_description: The port bindings of a host
  description:
    - Returns this host's bindings in NSDB, and whether each interface exists and is in the datapath. On a host without a host ID, such
      as an API host, it returns the bindings of all hosts.
    - Needs C(midonet-cli) with its configuration on the host; without it RV(bindings) is null and RV(about) says why, and the ports of the
      datapath are still returned.
  sample_host: api1
  seealso: [datapath_info, topology_info]
  returns:
    host_id:
      description: The host's ID in NSDB.
      returned: when the host answered
      type: str
    bindings:
      description: The bindings of this host, or of all hosts when RV(host_id) is null.
      returned: when the host answered
      type: list
      elements: dict
      contains:
        host_id:
          description: The host's ID.
          returned: always
          type: str
        interface:
          description: The name of the interface.
          returned: always
          type: str
        port:
          description: The UUID of the virtual port.
          returned: always
          type: str
        link_exists:
          description: Whether this host has an interface with this name; null when not known, and for other hosts.
          returned: always
          type: bool
        link_up:
          description: Whether it is administratively up; null when not known, and for other hosts.
          returned: always
          type: bool
        in_datapath:
          description: Whether the datapath has a port with this name; null when not known, and for other hosts.
          returned: always
          type: bool
    ports:
      description: Datapath port names.
      returned: when the host answered
      type: list
      elements: str
  examples: |
    - name: Inspect the bindings
      midonet.diagnostics.host_bindings_info:
      become: true
      register: result

    - name: Count the bindings per host
      ansible.builtin.debug:
        msg: "{{ result.bindings | groupby('host_id') | map('last') | map('length') | list }}"
      when: result.bindings is not none

    - name: Show bindings whose interface is not in the datapath
      ansible.builtin.debug:
        msg: "{{ result.bindings | selectattr('in_datapath', 'equalto', false) | map(attribute='interface') | list }}"
      when: result.bindings is not none

nsdb_info:
  short_description: A host's connectivity to NSDB
  description:
    - Returns the host's ZooKeeper connections, and whether it can connect to each configured ZooKeeper and Cassandra server.
    - Makes two calls, one to read the configuration and one to probe. Test connections are closed immediately.
  sample_host: compute1
  seealso: [zookeeper_info, cassandra_info]
  examples: |
    - name: Test connectivity to NSDB
      midonet.diagnostics.nsdb_info:
      become: true
      register: result

    - name: Assert that every configured server accepts a connection
      ansible.builtin.assert:
        that: servers | rejectattr('result', 'equalto', 'open') | list | length == 0 and servers | length > 0
      vars:
        servers: "{{ result.nsdb.zookeeper | default([], true) + result.nsdb.cassandra | default([], true) }}"

ping_info:
  short_description: Ping peers with small and full-size packets
  description:
    - Sends each peer twenty small pings (five per second) and two full-size pings that may not be fragmented. This distinguishes a
      broken path from one whose MTU is too small for tunnels.
    - Makes two calls. The first reads addresses, interfaces and routes to find defaults for O(source) and O(payload_bytes).
  options:
    peers:
      description: IPv4 addresses of the peers, for instance those that M(midonet.diagnostics.tunnel_zone_info) returns.
      type: list
      elements: str
      required: true
    source:
      description: The source address. Defaults to the address that the host uses to reach the first of O(peers).
      type: str
    payload_bytes:
      description:
        - The payload of full-size pings, in bytes (each packet is 28 bytes longer). Defaults to the largest that fits the interface of
          O(source).
      type: int
  sample_host: compute1
  sample_arguments:
    peers: [172.16.2.44]
  seealso: [tunnel_zone_info]
  examples: |
    - name: Send packets to other hosts
      midonet.diagnostics.ping_info:
        peers: [172.16.2.43, 172.16.2.44]
      become: true
      register: result

    - name: Assert that full-size packets arrive
      ansible.builtin.assert:
        that: result.probes.ping_full_size | selectattr('loss_ratio', 'gt', 0) | list | length == 0

    - name: Show peers with a lower path MTU
      ansible.builtin.debug:
        msg: "{{ item.peer }}: {{ item.error }}, MTU {{ item.path_mtu }}"
      loop: "{{ result.probes.ping_full_size | selectattr('error') }}"

topology_info:
  short_description: The virtual topology from the MidoNet API
  description:
    - Returns the hosts in NSDB, tunnel zones and their members, bindings, and the virtual routers with their ports.
    - Also reads other virtual ports, bridges, chains and rules, routes, BGP, DHCP, bridge tables and trace requests from the REST API,
      up to 100 of each. This takes hundreds of requests.
    - Requires a configured C(midonet-cli) on the host, and runs it several times. All requests are read-only and use its credentials.
  sample_host: api1
  seealso: [tunnel_zone_info, host_bindings_info]
  examples: |
    - name: Inspect the topology
      midonet.diagnostics.topology_info:
      become: true
      register: result

    - name: Assert that all agents are alive
      ansible.builtin.assert:
        that: result.topology.hosts | rejectattr('alive') | list | length == 0
        fail_msg: "{{ result.topology.hosts | rejectattr('alive') | map(attribute='name') | list }} are not alive"

tunnel_zone_info:
  short_description: The tunnel zones and their members
  description:
    - Returns the tunnel zones with the members of each, their addresses, and whether their agents are alive.
    - Needs C(midonet-cli) with its configuration on the host.
  sample_host: api1
  seealso: [topology_info]
  returns:
    tunnel_zones:
      description: The tunnel zones.
      returned: when the host answered
      type: list
      elements: dict
      contains:
        id:
          description: UUID of the zone.
          returned: always
          type: str
        name:
          description: Its name.
          returned: always
          type: str
        type:
          description: V(gre), V(vxlan) or V(vtep).
          returned: always
          type: str
        members:
          description: Its members; null if unavailable.
          returned: always
          type: list
          elements: dict
          contains:
            host_id:
              description: UUID of the host.
              returned: always
              type: str
            host:
              description: The name of the host; null if it is not in NSDB.
              returned: always
              type: str
            alive:
              description: Whether its agent has a session with the network state database; null when not known.
              returned: always
              type: bool
            address:
              description: The host's tunnel address.
              returned: always
              type: str
  examples: |
    - name: Inspect the tunnel zones
      midonet.diagnostics.tunnel_zone_info:
      become: true
      register: result

    - name: Assert that no two members share an address
      ansible.builtin.assert:
        that: item.members | map(attribute='address') | unique | length == item.members | length
      loop: "{{ result.tunnel_zones }}"
      loop_control:
        label: "{{ item.name }}"

zookeeper_info:
  short_description: A ZooKeeper server
  description:
    - Returns the server's status, its role in the ensemble, and its configuration, clients and limits.
    - Sends cheap, read-only four-letter commands to the client port.
  sample_host: zk1
  seealso: [nsdb_info]
  examples: |
    - name: Inspect ZooKeeper
      midonet.diagnostics.zookeeper_info:
      become: true
      register: result

    - name: Assert that it accepts reads and writes
      ansible.builtin.assert:
        that: result.zookeeper.serving
