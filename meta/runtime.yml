---
requires_ansible: ">=2.22.0"
action_groups:
  info:
    - bgp_info
    - cassandra_info
    - datapath_info
    - firewall_info
    - host_bindings_info
    - midonet_facts
    - nsdb_info
    - ping_info
    - reachability_info
    - topology_info
    - tunnel_zone_info
    - zookeeper_info
  run:
    - collect
    - plan
    - verdict
