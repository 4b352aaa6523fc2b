causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.mtu.path@compute01>compute02#172.16.1.14
  - underlay.mtu.path@compute01>compute03#172.16.2.14
  - underlay.mtu.path@compute01>compute05#172.16.1.15
  - underlay.mtu.path@compute01>compute06#172.16.2.15
  - underlay.mtu.path@compute01>gw1#172.16.1.13
  - underlay.mtu.path@compute01>gw2#172.16.2.13
  - underlay.mtu.path@compute02>compute01#172.16.0.14
  - underlay.mtu.path@compute02>compute04#172.16.0.15
  - underlay.mtu.path@compute03>compute01#172.16.0.14
  - underlay.mtu.path@compute03>compute04#172.16.0.15
  - underlay.mtu.path@compute04>compute02#172.16.1.14
  - underlay.mtu.path@compute04>compute03#172.16.2.14
  - underlay.mtu.path@compute04>compute05#172.16.1.15
  - underlay.mtu.path@compute04>compute06#172.16.2.15
  - underlay.mtu.path@compute04>gw1#172.16.1.13
  - underlay.mtu.path@compute04>gw2#172.16.2.13
  - underlay.mtu.path@compute05>compute01#172.16.0.14
  - underlay.mtu.path@compute05>compute04#172.16.0.15
  - underlay.mtu.path@compute06>compute01#172.16.0.14
  - underlay.mtu.path@compute06>compute04#172.16.0.15
  - underlay.mtu.path@gw1>compute01#172.16.0.14
  - underlay.mtu.path@gw1>compute04#172.16.0.15
  - underlay.mtu.path@gw2>compute01#172.16.0.14
  - underlay.mtu.path@gw2>compute04#172.16.0.15
  grouped_by: path
  lost_by_ports:
    tunnels: 04889b98 1df40663 35a3d8b1 35ba4785 366bef66 4b1df920 71f34216 92ab5649
      93504c56 9997c22a 9e60ea97 d24101fc ead5db63 f5d5e090
  symptoms:
    underlay.mtu.server: compute01 compute02 compute03 compute04 compute05 compute06
      gw1 gw2
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.ping.quality@compute01>compute03#172.16.2.14
  - underlay.ping.quality@compute02>compute03#172.16.2.14
  - underlay.ping.quality@compute03>compute01#172.16.0.14
  - underlay.ping.quality@compute03>compute02#172.16.1.14
  - underlay.ping.quality@compute03>compute05#172.16.1.15
  - underlay.ping.quality@compute03>compute06#172.16.2.15
  - underlay.ping.quality@compute03>gw1#172.16.1.13
  - underlay.ping.quality@compute05>compute03#172.16.2.14
  - underlay.ping.quality@compute06>compute03#172.16.2.14
  - underlay.ping.quality@gw1>compute03#172.16.2.14
  grouped_by: host
  lost_by_ports:
    tunnels: 015a9177 85890064 eef3d6f6
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute01 compute03 compute04
not_checked:
  api1 cas2:
    underlay: time.offset
  cas3:
    underlay: access.selinux
  cas3 compute03:
    underlay: kernel.log kernel.messages
  compute01:
    overlay: flow.drops flow.output_port
  compute03:
    overlay: datapath.messages
    underlay: access.apparmor
  compute03 compute04:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 17
  fine: 19
  not_running: 1
