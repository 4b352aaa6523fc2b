causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.uplink.delivery@node2#eth2
  lost_by_ports:
    outside: 000588e1 03f900db 04a63747 0dbced01 17a4aa70 2b78b30c 37fed53a 42d1fbb6
      49677adc 5a46096a 5ed06542 69b313f4 721e6217 755567ee 77f34e57 7ee25bfb 8671a2ac
      927dc9cc 92c11bf5 94a32147 9a458c9b a1ce81d5 ab75756f ac136e35 ac80dd39 b8fb8120
      c0005806 c2896629 d23545de d5d7776c d7e12ddf d8f14440 d9bd0db8 e0205a17 e04dfa5c
      e8765f26 e91fbae6 ea795c2b ef5cf5df f2bd4138 fde638a6
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 node3
  dhcp: not_tested
  metadata: not_offered
  outside: broken on node2
  tunnels: seen_working on compute1 gw1 node3
gaps: 1
not_checked:
  fleet:
    topology: sync
  gw1:
    bgp: uplink.delivery
  node2:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 41
