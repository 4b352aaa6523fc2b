causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.addr.tunnel_ip@compute03#172.16.0.77
  lost_by_ports:
    tunnels: 015a9177 85890064 eef3d6f6
  symptoms:
    overlay.tunnel.delivery: compute01 compute02 compute04 compute05 gw1 gw2
    underlay.ping.peer: compute01 compute02 compute04 compute05 gw1 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute03
gaps: 2
not_checked:
  compute03:
    overlay: mtu.dhcp
    underlay: mtu.consistent mtu.headroom mtu.path ping.duplicates ping.peer
outcome: faults
vms:
  affected: 3
  fine: 26
