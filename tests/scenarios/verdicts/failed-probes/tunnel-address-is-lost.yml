causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.addr.tunnel_ip@compute1#172.16.1.41
  lost_by_ports:
    tunnels: 0151559b
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1
gaps: 1
not_checked:
  api1:
    api: log.errors
  compute1:
    overlay: mtu.dhcp
    underlay: mtu.consistent mtu.headroom
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 1
  fine: 5
warnings:
- zookeeper.clients_present@compute1
