causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.delivery@gw1>compute02#172.16.1.14
  lost_by_ports:
    outside tunnels: 03f900db 04a63747 68f7449d 927dc9cc 9a458c9b c0005806 d23545de
      e04dfa5c ea795c2b
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute01 compute02 compute03 compute04 compute05
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute02
  tunnels: broken on compute02
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 9
  fine: 36
