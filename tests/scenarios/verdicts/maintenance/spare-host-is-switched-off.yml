exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
incomplete_hosts:
  compute6: not_reached
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
notes: overlay.tunnel.tested
out_of_service: compute6
outcome: healthy
vms:
  fine: 5
