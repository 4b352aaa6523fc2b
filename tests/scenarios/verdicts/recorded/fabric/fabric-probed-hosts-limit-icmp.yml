exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: healthy
vms:
  fine: 6
warnings:
- underlay.ping.peer@compute1>compute2#172.16.1.42
- underlay.ping.peer@compute1>compute3#172.16.2.43
- underlay.ping.peer@compute1>compute4#172.16.2.44
- underlay.ping.peer@compute1>compute5#172.16.3.45
- underlay.ping.peer@compute1>compute6#172.16.3.46
- underlay.ping.peer@compute1>gw1#172.16.1.31
- underlay.ping.peer@compute1>gw2#172.16.2.32
- underlay.ping.peer@compute2>compute1#172.16.1.41
- underlay.ping.peer@compute2>compute3#172.16.2.43
- underlay.ping.peer@compute2>compute4#172.16.2.44
- underlay.ping.peer@compute2>compute5#172.16.3.45
- underlay.ping.peer@compute2>compute6#172.16.3.46
- underlay.ping.peer@compute2>gw1#172.16.1.31
- underlay.ping.peer@compute2>gw2#172.16.2.32
- underlay.ping.peer@compute3>compute1#172.16.1.41
- underlay.ping.peer@compute3>compute2#172.16.1.42
- underlay.ping.peer@compute3>compute4#172.16.2.44
- underlay.ping.peer@compute3>compute5#172.16.3.45
- underlay.ping.peer@compute3>compute6#172.16.3.46
- underlay.ping.peer@compute3>gw1#172.16.1.31
- underlay.ping.peer@compute3>gw2#172.16.2.32
- underlay.ping.peer@compute4>compute1#172.16.1.41
- underlay.ping.peer@compute4>compute2#172.16.1.42
- underlay.ping.peer@compute4>compute3#172.16.2.43
- underlay.ping.peer@compute4>compute5#172.16.3.45
- underlay.ping.peer@compute4>compute6#172.16.3.46
- underlay.ping.peer@compute4>gw1#172.16.1.31
- underlay.ping.peer@compute4>gw2#172.16.2.32
- underlay.ping.peer@compute5>compute1#172.16.1.41
- underlay.ping.peer@compute5>compute2#172.16.1.42
- underlay.ping.peer@compute5>compute3#172.16.2.43
- underlay.ping.peer@compute5>compute4#172.16.2.44
- underlay.ping.peer@compute5>compute6#172.16.3.46
- underlay.ping.peer@compute5>gw1#172.16.1.31
- underlay.ping.peer@compute5>gw2#172.16.2.32
- underlay.ping.peer@compute6>compute1#172.16.1.41
- underlay.ping.peer@compute6>compute2#172.16.1.42
- underlay.ping.peer@compute6>compute3#172.16.2.43
- underlay.ping.peer@compute6>compute4#172.16.2.44
- underlay.ping.peer@compute6>compute5#172.16.3.45
- underlay.ping.peer@compute6>gw1#172.16.1.31
- underlay.ping.peer@compute6>gw2#172.16.2.32
- underlay.ping.peer@gw1>compute1#172.16.1.41
- underlay.ping.peer@gw1>compute2#172.16.1.42
- underlay.ping.peer@gw1>compute3#172.16.2.43
- underlay.ping.peer@gw1>compute4#172.16.2.44
- underlay.ping.peer@gw1>compute5#172.16.3.45
- underlay.ping.peer@gw1>compute6#172.16.3.46
- underlay.ping.peer@gw1>gw2#172.16.2.32
- underlay.ping.peer@gw2>compute1#172.16.1.41
- underlay.ping.peer@gw2>compute2#172.16.1.42
- underlay.ping.peer@gw2>compute3#172.16.2.43
- underlay.ping.peer@gw2>compute4#172.16.2.44
- underlay.ping.peer@gw2>compute5#172.16.3.45
- underlay.ping.peer@gw2>compute6#172.16.3.46
- underlay.ping.peer@gw2>gw1#172.16.1.31
