causes:
- breaks: changes connections outside tunnels
  certainty: direct evidence
  findings:
  - zookeeper.sessions@
  lost_by_ports:
    changes connections tunnels: 0151559b 25637613 5acf856b 6706d49f ab93359d ba24d743
  symptoms:
    nsdb.zookeeper.session: compute1 compute2 compute3 compute4 compute5 compute6
      gw1 gw2
    overlay.host.alive: compute1 compute2 compute3 compute4 compute5 compute6 gw1
      gw2
    zookeeper.clients_present: compute1 compute2 compute3 compute4 compute5 compute6
      gw1 gw2
exit_code: 2
functions:
  changes: broken on compute1 compute2 compute3 compute4 compute5 compute6 gw1 gw2
  connections: broken on compute1 compute2 compute3 compute4 compute5 compute6 gw1
    gw2
  dhcp: not_offered
  metadata: not_offered
  outside: broken on gw1 gw2
  tunnels: broken on compute1 compute2 compute3 compute4 compute5 compute6 gw1 gw2
not_checked:
  api1:
    api: log.errors
  zk1 zk2 zk3:
    zookeeper: latency
outcome: faults
vms:
  affected: 6
