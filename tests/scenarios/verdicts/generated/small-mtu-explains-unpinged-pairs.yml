causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.mtu.path@compute01>compute02#172.16.1.14
  - underlay.mtu.path@compute01>compute03#172.16.2.14
  - underlay.mtu.path@compute01>compute05#172.16.1.15
  - underlay.mtu.path@compute01>compute09#172.16.2.16
  - underlay.mtu.path@compute01>compute17#172.16.1.19
  - underlay.mtu.path@compute01>compute33#172.16.2.24
  - underlay.mtu.path@compute02>compute04#172.16.0.15
  - underlay.mtu.path@compute02>compute10#172.16.0.17
  - underlay.mtu.path@compute02>compute34#172.16.0.25
  - underlay.mtu.path@compute03>compute04#172.16.0.15
  - underlay.mtu.path@compute03>compute07#172.16.0.16
  - underlay.mtu.path@compute03>compute19#172.16.0.20
  - underlay.mtu.path@compute04>compute05#172.16.1.15
  - underlay.mtu.path@compute04>compute06#172.16.2.15
  - underlay.mtu.path@compute04>compute08#172.16.1.16
  - underlay.mtu.path@compute04>compute12#172.16.2.17
  - underlay.mtu.path@compute04>compute20#172.16.1.20
  - underlay.mtu.path@compute04>compute36#172.16.2.25
  - underlay.mtu.path@compute05>compute07#172.16.0.16
  - underlay.mtu.path@compute05>compute13#172.16.0.18
  - underlay.mtu.path@compute05>compute37#172.16.0.26
  - underlay.mtu.path@compute06>compute07#172.16.0.16
  - underlay.mtu.path@compute06>compute10#172.16.0.17
  - underlay.mtu.path@compute06>compute22#172.16.0.21
  - underlay.mtu.path@compute07>compute08#172.16.1.16
  - underlay.mtu.path@compute07>compute09#172.16.2.16
  - underlay.mtu.path@compute07>compute11#172.16.1.17
  - underlay.mtu.path@compute07>compute15#172.16.2.18
  - underlay.mtu.path@compute07>compute23#172.16.1.21
  - underlay.mtu.path@compute07>compute39#172.16.2.26
  - underlay.mtu.path@compute08>compute10#172.16.0.17
  - underlay.mtu.path@compute08>compute16#172.16.0.19
  - underlay.mtu.path@compute08>compute40#172.16.0.27
  - underlay.mtu.path@compute09>compute10#172.16.0.17
  - underlay.mtu.path@compute09>compute13#172.16.0.18
  - underlay.mtu.path@compute09>compute25#172.16.0.22
  - underlay.mtu.path@compute10>compute11#172.16.1.17
  - underlay.mtu.path@compute10>compute12#172.16.2.17
  - underlay.mtu.path@compute10>compute14#172.16.1.18
  - underlay.mtu.path@compute10>compute18#172.16.2.19
  - underlay.mtu.path@compute10>compute26#172.16.1.22
  - underlay.mtu.path@compute10>compute42#172.16.2.27
  - underlay.mtu.path@compute11>compute13#172.16.0.18
  - underlay.mtu.path@compute11>compute19#172.16.0.20
  - underlay.mtu.path@compute11>compute43#172.16.0.28
  - underlay.mtu.path@compute12>compute13#172.16.0.18
  - underlay.mtu.path@compute12>compute16#172.16.0.19
  - underlay.mtu.path@compute12>compute28#172.16.0.23
  - underlay.mtu.path@compute13>compute14#172.16.1.18
  - underlay.mtu.path@compute13>compute15#172.16.2.18
  - underlay.mtu.path@compute13>compute17#172.16.1.19
  - underlay.mtu.path@compute13>compute21#172.16.2.20
  - underlay.mtu.path@compute13>compute29#172.16.1.23
  - underlay.mtu.path@compute13>compute45#172.16.2.28
  - underlay.mtu.path@compute14>compute16#172.16.0.19
  - underlay.mtu.path@compute14>compute22#172.16.0.21
  - underlay.mtu.path@compute14>compute46#172.16.0.29
  - underlay.mtu.path@compute15>compute16#172.16.0.19
  - underlay.mtu.path@compute15>compute19#172.16.0.20
  - underlay.mtu.path@compute15>compute31#172.16.0.24
  - underlay.mtu.path@compute16>compute17#172.16.1.19
  - underlay.mtu.path@compute16>compute18#172.16.2.19
  - underlay.mtu.path@compute16>compute20#172.16.1.20
  - underlay.mtu.path@compute16>compute24#172.16.2.21
  - underlay.mtu.path@compute16>compute32#172.16.1.24
  - underlay.mtu.path@compute16>compute48#172.16.2.29
  - underlay.mtu.path@compute17>compute19#172.16.0.20
  - underlay.mtu.path@compute17>compute25#172.16.0.22
  - underlay.mtu.path@compute17>compute49#172.16.0.30
  - underlay.mtu.path@compute18>compute19#172.16.0.20
  - underlay.mtu.path@compute18>compute22#172.16.0.21
  - underlay.mtu.path@compute18>compute34#172.16.0.25
  - underlay.mtu.path@compute19>compute20#172.16.1.20
  - underlay.mtu.path@compute19>compute21#172.16.2.20
  - underlay.mtu.path@compute19>compute23#172.16.1.21
  - underlay.mtu.path@compute19>compute27#172.16.2.22
  - underlay.mtu.path@compute19>compute35#172.16.1.25
  - underlay.mtu.path@compute19>gw2#172.16.2.13
  - underlay.mtu.path@compute20>compute01#172.16.0.14
  - underlay.mtu.path@compute20>compute22#172.16.0.21
  - underlay.mtu.path@compute20>compute28#172.16.0.23
  - underlay.mtu.path@compute21>compute22#172.16.0.21
  - underlay.mtu.path@compute21>compute25#172.16.0.22
  - underlay.mtu.path@compute21>compute37#172.16.0.26
  - underlay.mtu.path@compute22>compute03#172.16.2.14
  - underlay.mtu.path@compute22>compute23#172.16.1.21
  - underlay.mtu.path@compute22>compute24#172.16.2.21
  - underlay.mtu.path@compute22>compute26#172.16.1.22
  - underlay.mtu.path@compute22>compute30#172.16.2.23
  - underlay.mtu.path@compute22>compute38#172.16.1.26
  - underlay.mtu.path@compute23>compute04#172.16.0.15
  - underlay.mtu.path@compute23>compute25#172.16.0.22
  - underlay.mtu.path@compute23>compute31#172.16.0.24
  - underlay.mtu.path@compute24>compute25#172.16.0.22
  - underlay.mtu.path@compute24>compute28#172.16.0.23
  - underlay.mtu.path@compute24>compute40#172.16.0.27
  - underlay.mtu.path@compute25>compute06#172.16.2.15
  - underlay.mtu.path@compute25>compute26#172.16.1.22
  - underlay.mtu.path@compute25>compute27#172.16.2.22
  - underlay.mtu.path@compute25>compute29#172.16.1.23
  - underlay.mtu.path@compute25>compute33#172.16.2.24
  - underlay.mtu.path@compute25>compute41#172.16.1.27
  - underlay.mtu.path@compute26>compute07#172.16.0.16
  - underlay.mtu.path@compute26>compute28#172.16.0.23
  - underlay.mtu.path@compute26>compute34#172.16.0.25
  - underlay.mtu.path@compute27>compute28#172.16.0.23
  - underlay.mtu.path@compute27>compute31#172.16.0.24
  - underlay.mtu.path@compute27>compute43#172.16.0.28
  - underlay.mtu.path@compute28>compute09#172.16.2.16
  - underlay.mtu.path@compute28>compute29#172.16.1.23
  - underlay.mtu.path@compute28>compute30#172.16.2.23
  - underlay.mtu.path@compute28>compute32#172.16.1.24
  - underlay.mtu.path@compute28>compute36#172.16.2.25
  - underlay.mtu.path@compute28>compute44#172.16.1.28
  - underlay.mtu.path@compute29>compute10#172.16.0.17
  - underlay.mtu.path@compute29>compute31#172.16.0.24
  - underlay.mtu.path@compute29>compute37#172.16.0.26
  - underlay.mtu.path@compute30>compute31#172.16.0.24
  - underlay.mtu.path@compute30>compute34#172.16.0.25
  - underlay.mtu.path@compute30>compute46#172.16.0.29
  - underlay.mtu.path@compute31>compute12#172.16.2.17
  - underlay.mtu.path@compute31>compute32#172.16.1.24
  - underlay.mtu.path@compute31>compute33#172.16.2.24
  - underlay.mtu.path@compute31>compute35#172.16.1.25
  - underlay.mtu.path@compute31>compute39#172.16.2.26
  - underlay.mtu.path@compute31>compute47#172.16.1.29
  - underlay.mtu.path@compute32>compute13#172.16.0.18
  - underlay.mtu.path@compute32>compute34#172.16.0.25
  - underlay.mtu.path@compute32>compute40#172.16.0.27
  - underlay.mtu.path@compute33>compute34#172.16.0.25
  - underlay.mtu.path@compute33>compute37#172.16.0.26
  - underlay.mtu.path@compute33>compute49#172.16.0.30
  - underlay.mtu.path@compute34>compute15#172.16.2.18
  - underlay.mtu.path@compute34>compute35#172.16.1.25
  - underlay.mtu.path@compute34>compute36#172.16.2.25
  - underlay.mtu.path@compute34>compute38#172.16.1.26
  - underlay.mtu.path@compute34>compute42#172.16.2.27
  - underlay.mtu.path@compute34>gw1#172.16.1.13
  - underlay.mtu.path@compute35>compute16#172.16.0.19
  - underlay.mtu.path@compute35>compute37#172.16.0.26
  - underlay.mtu.path@compute35>compute43#172.16.0.28
  - underlay.mtu.path@compute36>compute01#172.16.0.14
  - underlay.mtu.path@compute36>compute37#172.16.0.26
  - underlay.mtu.path@compute36>compute40#172.16.0.27
  - underlay.mtu.path@compute37>compute02#172.16.1.14
  - underlay.mtu.path@compute37>compute18#172.16.2.19
  - underlay.mtu.path@compute37>compute38#172.16.1.26
  - underlay.mtu.path@compute37>compute39#172.16.2.26
  - underlay.mtu.path@compute37>compute41#172.16.1.27
  - underlay.mtu.path@compute37>compute45#172.16.2.28
  - underlay.mtu.path@compute38>compute19#172.16.0.20
  - underlay.mtu.path@compute38>compute40#172.16.0.27
  - underlay.mtu.path@compute38>compute46#172.16.0.29
  - underlay.mtu.path@compute39>compute04#172.16.0.15
  - underlay.mtu.path@compute39>compute40#172.16.0.27
  - underlay.mtu.path@compute39>compute43#172.16.0.28
  - underlay.mtu.path@compute40>compute05#172.16.1.15
  - underlay.mtu.path@compute40>compute21#172.16.2.20
  - underlay.mtu.path@compute40>compute41#172.16.1.27
  - underlay.mtu.path@compute40>compute42#172.16.2.27
  - underlay.mtu.path@compute40>compute44#172.16.1.28
  - underlay.mtu.path@compute40>compute48#172.16.2.29
  - underlay.mtu.path@compute41>compute22#172.16.0.21
  - underlay.mtu.path@compute41>compute43#172.16.0.28
  - underlay.mtu.path@compute41>compute49#172.16.0.30
  - underlay.mtu.path@compute42>compute07#172.16.0.16
  - underlay.mtu.path@compute42>compute43#172.16.0.28
  - underlay.mtu.path@compute42>compute46#172.16.0.29
  - underlay.mtu.path@compute43>compute08#172.16.1.16
  - underlay.mtu.path@compute43>compute24#172.16.2.21
  - underlay.mtu.path@compute43>compute44#172.16.1.28
  - underlay.mtu.path@compute43>compute45#172.16.2.28
  - underlay.mtu.path@compute43>compute47#172.16.1.29
  - underlay.mtu.path@compute43>gw2#172.16.2.13
  - underlay.mtu.path@compute44>compute01#172.16.0.14
  - underlay.mtu.path@compute44>compute25#172.16.0.22
  - underlay.mtu.path@compute44>compute46#172.16.0.29
  - underlay.mtu.path@compute45>compute10#172.16.0.17
  - underlay.mtu.path@compute45>compute46#172.16.0.29
  - underlay.mtu.path@compute45>compute49#172.16.0.30
  - underlay.mtu.path@compute46>compute03#172.16.2.14
  - underlay.mtu.path@compute46>compute11#172.16.1.17
  - underlay.mtu.path@compute46>compute27#172.16.2.22
  - underlay.mtu.path@compute46>compute47#172.16.1.29
  - underlay.mtu.path@compute46>compute48#172.16.2.29
  - underlay.mtu.path@compute46>gw1#172.16.1.13
  - underlay.mtu.path@compute47>compute04#172.16.0.15
  - underlay.mtu.path@compute47>compute28#172.16.0.23
  - underlay.mtu.path@compute47>compute49#172.16.0.30
  - underlay.mtu.path@compute48>compute01#172.16.0.14
  - underlay.mtu.path@compute48>compute13#172.16.0.18
  - underlay.mtu.path@compute48>compute49#172.16.0.30
  - underlay.mtu.path@compute49>compute02#172.16.1.14
  - underlay.mtu.path@compute49>compute06#172.16.2.15
  - underlay.mtu.path@compute49>compute14#172.16.1.18
  - underlay.mtu.path@compute49>compute30#172.16.2.23
  - underlay.mtu.path@compute49>gw1#172.16.1.13
  - underlay.mtu.path@compute49>gw2#172.16.2.13
  - underlay.mtu.path@gw1>compute01#172.16.0.14
  - underlay.mtu.path@gw1>compute07#172.16.0.16
  - underlay.mtu.path@gw1>compute31#172.16.0.24
  - underlay.mtu.path@gw2>compute01#172.16.0.14
  - underlay.mtu.path@gw2>compute04#172.16.0.15
  - underlay.mtu.path@gw2>compute16#172.16.0.19
  grouped_by: path
  lost_by_ports:
    tunnels: 0193b5c5 0d66679a 10540faa 1eb74e25 1f8f0b2b 220a3dd9 235bd3ea 2cfcee69
      2cfcff84 34cfd030 34d64501 3645ef2c 3790b1cb 38714bd2 3ba7f115 3cad96ab 3f2462d9
      40a67f6c 4bc04dd3 58c58088 5be4e551 5ccebfd3 5d7fe680 651f9ce5 669fdb56 6940d61c
      6b385ade 71587cee 71ead512 77060f44 77b5392b 88e93b02 8d046e75 9380e1b8 992a90fa
      9c70b7a0 a25db82b a2d26ab5 a92d71b4 ac82eb45 b438d8d8 bcba4598 bf8377cf c080d4d9
      c77aa281 c9ab6f48 cbe854d8 cdd7fbd8 d8e56644 dd6148cf def30b18 e2562839 e88266f5
      eaec3178 f2597c4c f39c2a45 f40331ef f45eed6e f72dcfdd fe8dde6a ff545771
  symptoms:
    underlay.mtu.server: compute01 compute02 compute03 compute04 compute05 compute06
      compute07 compute08
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute01 compute04 compute07 compute10 compute13 compute16 compute19
    compute22 compute25 compute28 compute31 compute34 compute37 compute40 compute43
    compute46 compute49
not_checked:
  api1 compute18 compute29:
    underlay: time.offset
  compute01 compute07 compute22:
    overlay: flow.drops flow.output_port
  compute04 compute19:
    underlay: access.selinux
  compute04 compute19 compute24 compute27 compute42 compute43:
    overlay: datapath.messages
    underlay: kernel.log kernel.messages
  compute12 compute37 compute39 compute40 compute41 compute43:
    underlay: link.speed
  compute24 compute27 compute42 compute43:
    underlay: access.apparmor
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 61
  fine: 164
  not_running: 12
