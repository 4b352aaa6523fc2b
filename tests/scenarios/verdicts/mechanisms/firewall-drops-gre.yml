causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.firewall.ports@gw1#tunnel
  symptoms:
    overlay.tunnel.delivery: compute01 compute02 compute03 compute04 compute05 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
outcome: faults
vms:
  fine: 29
