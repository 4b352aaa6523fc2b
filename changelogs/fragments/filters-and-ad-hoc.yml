---
minor_changes:
  - New filters parse registered or pasted output. They are ``parse_datapath``, ``parse_flows``, ``parse_hosts``, ``parse_bgp_summary``,
    ``parse_bgp_table``, ``parse_zookeeper`` and ``parse_nodetool_status``.
  - midonet_facts - ``gather_subset=bindings`` returns the host's port bindings. It is not part of ``all``.
  - host_bindings_info - a host with an ID reads only its own part of NSDB.
  - ping_info - ``peers`` takes hosts and groups of the inventory, and the new return value ``peers`` says which addresses were pinged.
  - bgp_info - each router has its BGP table in ``routes.table``. Our callback prints its start, or the paths to ``prefix``.
  - flows_info - our callback prints the flows that match a filter.
  - firewall_info - our callback prints "no rules" for a host without any.
  - The manual's index of MidoNet's Troubleshooting Guide has a command for each step, or says why there is none.
bugfixes:
  - A ZooKeeper server that replies only to ``isro``, and says that it is read-only, has ``serving`` false instead of null.
  - nsdb_info - also test the Cassandra servers that are set with ``mn-conf``, and not only those in ``midolman.conf``.
