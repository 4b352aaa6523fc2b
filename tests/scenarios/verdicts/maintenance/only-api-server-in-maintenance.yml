causes:
- breaks: changes
  certainty: direct evidence
  findings:
  - api.process@api1
  symptoms:
    api.http: api1
    nsdb.zookeeper.session: api1
exit_code: 2
functions:
  changes: broken on api1
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: unknown on compute01 compute02 compute03 compute04 compute05 gw1 gw2
gaps: 2
not_checked:
  api1:
    api: same_cloud
  compute01 compute02 compute03 compute04 compute05 gw1 gw2:
    underlay: mtu.path ping.duplicates ping.peer
out_of_service: api1
outcome: faults
vms:
  fine: 29
