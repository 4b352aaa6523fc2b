---
# A function is broken only if a measurement, or a setting that was read, shows it. Each false alarm is followed by the real fault beside it.

restarts-on-request:
  about: an operator has restarted compute1's agent five times in half an hour, and it works
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.watchdog_log
      regex:
        - - ^(?=Listening for transport)
          - |
            [wdog] 2027-01-01 04:03:00 Signal received, exiting
            [wdog] 2027-01-01 04:03:00 Child died with status 143
            [wdog] 2027-01-01 04:03:00 Spawned child process with pid:3000
            [wdog] 2027-01-01 04:10:00 Signal received, exiting
            [wdog] 2027-01-01 04:10:00 Child died with status 143
            [wdog] 2027-01-01 04:10:00 Spawned child process with pid:3000
            [wdog] 2027-01-01 04:17:00 Signal received, exiting
            [wdog] 2027-01-01 04:17:00 Child died with status 143
            [wdog] 2027-01-01 04:17:00 Spawned child process with pid:3000
            [wdog] 2027-01-01 04:24:00 Signal received, exiting
            [wdog] 2027-01-01 04:24:00 Child died with status 143
            [wdog] 2027-01-01 04:24:00 Spawned child process with pid:3000
            [wdog] 2027-01-01 04:31:00 Signal received, exiting
            [wdog] 2027-01-01 04:31:00 Child died with status 143
            [wdog] 2027-01-01 04:31:00 Spawned child process with pid:3000
    - &young_agent {hosts: [compute1], command: agent.processes, regex: [['^( *\d+ +\d+ +)\d\d:\d\d ', '\g<1>02:57 ']]}
  truth: {outcome: healthy, causes: [], broken: [], says: [5 of them on request]}

restarts-after-crashes:
  about: compute1's agent has crashed five times in half an hour
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.watchdog_log
      regex:
        - - ^(?=Listening for transport)
          - |
            [wdog] 2027-01-01 04:03:00 Child died with status 113
            [wdog] 2027-01-01 04:03:00 Spawned child process with pid:3000
            [wdog] 2027-01-01 04:10:00 Child died with status 113
            [wdog] 2027-01-01 04:10:00 Spawned child process with pid:3000
            [wdog] 2027-01-01 04:17:00 Child died with status 113
            [wdog] 2027-01-01 04:17:00 Spawned child process with pid:3000
            [wdog] 2027-01-01 04:24:00 Child died with status 113
            [wdog] 2027-01-01 04:24:00 Spawned child process with pid:3000
            [wdog] 2027-01-01 04:31:00 Child died with status 113
            [wdog] 2027-01-01 04:31:00 Spawned child process with pid:3000
    - *young_agent
  truth: {outcome: faults, causes: [agent.process.uptime@compute1]}

restarts-after-hangs:
  about: the watchdog has ended compute1's agent five times with SIGTERM, because it hung
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.watchdog_log
      regex:
        - - ^(?=Listening for transport)
          - |
            [wdog] 2027-01-01 04:03:00 Child is unresponsive
            [wdog] 2027-01-01 04:03:00 Child died with status 143
            [wdog] 2027-01-01 04:03:00 Spawned child process with pid:3000
            [wdog] 2027-01-01 04:10:00 Child is unresponsive
            [wdog] 2027-01-01 04:10:00 Child died with status 143
            [wdog] 2027-01-01 04:10:00 Spawned child process with pid:3000
            [wdog] 2027-01-01 04:17:00 Child is unresponsive
            [wdog] 2027-01-01 04:17:00 Child died with status 143
            [wdog] 2027-01-01 04:17:00 Spawned child process with pid:3000
            [wdog] 2027-01-01 04:24:00 Child is unresponsive
            [wdog] 2027-01-01 04:24:00 Child died with status 143
            [wdog] 2027-01-01 04:24:00 Spawned child process with pid:3000
            [wdog] 2027-01-01 04:31:00 Child is unresponsive
            [wdog] 2027-01-01 04:31:00 Child died with status 143
            [wdog] 2027-01-01 04:31:00 Spawned child process with pid:3000
    - *young_agent
  truth: {outcome: faults, causes: [agent.process.uptime@compute1]}

arp-rule-hides-its-address:
  about: arptables pins compute1's ARP to its own address, which nft 1.0.6 does not show. All pings pass
  why: the real loss beside it is hops/arp-is-rewritten-to-an-unlisted-address
  base: drawn-tap-rewrites-a-port
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      regex:
        - ['(?s)table netdev.*\}\n', "table arp filter {\nchain OUTPUT {\ntype filter hook output priority 0;\noifname \"eth2\" counter packets 9 bytes 378 xt target mangle\n}\n}\n"]
  truth: {outcome: healthy, causes: [], broken: [], says: [may give ARP packets a wrong address], never_says: [packets 9]}

icmp-limit-was-listed-before-the-pings:
  about: gw1 limits pings, but both of its listings are older than ours, and count nothing
  base: healthy-icmp-limited
  edits:
    - {hosts: [gw1], command: underlay.firewall, rounds: [2], replace: [['[17:4260]', '[0:0]']], started: '2027-01-08T19:45:47Z'}
  truth: {outcome: healthy, causes: []}

icmp-limit-in-a-policy:
  about: gw1 accepts one ping a second, and the policy of its chain, which had counted nothing before the run, drops the rest
  base: healthy-icmp-limited
  edits:
    - hosts: [gw1]
      command: underlay.firewall
      regex: [['^.* --icmp-type 8 -j DROP$', '[9:900] -A INPUT ! -p icmp -j ACCEPT'], ['^:INPUT ACCEPT .*', ':INPUT DROP [0:0]']]
    - {hosts: [gw1], command: underlay.firewall, rounds: [2], replace: [[':INPUT DROP [0:0]', ':INPUT DROP [17:4260]']]}
  truth: {outcome: healthy, causes: []}

icmp-limit-has-dropped-none-of-the-lost-pings:
  about: pings to gw1 are lost, and its limit has still counted nothing after them
  base: healthy-icmp-limited
  edits:
    - {hosts: [gw1], command: underlay.firewall, rounds: [2], replace: [['[17:4260]', '[0:0]']]}
  truth: {outcome: faults, first_cause: underlay.ping.quality@*}

udp-limit-has-counted-none-of-the-lost-packets:
  about: test packets to compute2 are lost, and its limit on UDP has counted nothing in either listing
  base: connectivity-udp-rate-limit
  playbook: analyse
  vars: {midonet_rules: record}
  edits:
    - {hosts: [compute2], command: underlay.firewall, readings: [0], replace: [['[795:159222]', '[0:0]']]}
  truth:
    outcome: faults
    causes: [connectivity.tunnel.delivery@compute1, connectivity.tunnel.delivery@gw1]
    screen_says: [between compute2 and 2 other hosts, Check first whether the firewall rules that only compute2 has]

blocking-rule-is-quoted-without-its-counters:
  about: gw1 drops the tunnels' port, and the counters of that rule differ in every run
  base: healthy-icmp-limited
  edits:
    - {hosts: [gw1], command: underlay.firewall, regex: [['^.* --limit-burst 4 -j ACCEPT$', "[59:7626] -A INPUT -p udp --dport 6677 -j DROP\n\\g<0>"]]}
    - {hosts: [compute1, gw1], command: overlay.datapath, rounds: [2], failure: timeout}
  truth: {outcome: faults, says: [-A INPUT -p udp --dport 6677 -j DROP], screen_never_says: ['59:7626']}

no-tap-is-plugged:
  about: the agent of compute1 has its own ports, but none of its two taps in the datapath
  base: healthy-storage-vlan-and-bond
  edits:
    - {hosts: [compute1], command: overlay.datapath, remove_lines: "^Port #\\d+ 'tap"}
  truth: {outcome: faults, causes: [overlay.datapath.plugging@compute1], affected_vms: [db2, web1], no_fix_says: [--bind-port]}

taps-wait-for-a-port-that-is-taken:
  about: the real agent that cannot make tnvxlan-vtep, and plugs no tap
  base: vxlan-port-taken
  truth: {outcome: faults, causes: ['*@compute1'], affected_vms: [db2, web1], says: [ip link del], no_fix_says: [--bind-port]}

one-tap-is-not-plugged:
  about: the agent of compute1 has plugged one of its two taps
  base: healthy-storage-vlan-and-bond
  edits:
    - {hosts: [compute1], command: overlay.datapath, remove_lines: "^Port #\\d+ 'tap7c3c"}
  truth: {outcome: faults, causes: [overlay.datapath.bound_ports@compute1], affected_vms: [web1], says: [--bind-port]}
