---
# Time daemons and their sources.

chronyd-is-dead:
  about: chronyd has died on a host without timedatectl
  guards_against: a dead time daemon is only found with timedatectl
  base: lab
  edits:
    - hosts: [compute1]
      command: underlay.time_daemon
      stdout: |
        ### chronyc
        506 Cannot talk to daemon
        ### chronyc_sources
        506 Cannot talk to daemon
        ### ntpq
        ### ntpctl
        ### running
        ### timedatectl
  truth: {outcome: healthy, causes: [], warnings: [underlay.time.synced@compute1], says: [no time daemon is running, Start chronyd]}

clocks-follow-ptp:
  about: PTP keeps the clocks of the hypervisors; there is no NTP daemon, and the kernel says synchronised
  why: healthy
  source: replicatedhq/embedded-cluster 1893; risu 505
  base: demo-healthy
  edits:
    - {hosts: [compute1, gw1], command: underlay.time_daemon, stdout: !file outputs/clocks/clocks-follow-ptp-underlay.time_daemon.txt}
    - {hosts: [compute1, gw1], command: underlay.sockets, remove_lines: chronyd}
  truth: {outcome: healthy, causes: [], warnings: []}

no-time-daemon-at-all:
  about: no time daemon runs, and the host has no tool to ask
  guards_against: a dead time daemon is only found with timedatectl
  base: lab
  edits:
    - hosts: [compute1]
      command: underlay.time_daemon
      stdout: |
        ### chronyc
        ### chronyc_sources
        ### ntpq
        ### ntpctl
        ### running
        ### timedatectl
  truth: {outcome: healthy, causes: [], warnings: [underlay.time.synced@compute1]}

ntpd-is-dead:
  about: ntpd has died on a host without timedatectl
  guards_against: a dead time daemon is only found with timedatectl
  base: lab
  edits:
    - hosts: [compute1]
      command: underlay.time_daemon
      stdout: |
        ### chronyc
        ### chronyc_sources
        ### ntpq
        ### ntpctl
        ### running
        ### timedatectl
      stderr: "ntpq: read: Connection refused\n"
  truth: {outcome: healthy, causes: [], warnings: [underlay.time.synced@compute1], says: [no time daemon is running]}

time-server-is-gone-for-three-hosts:
  about: chrony reaches no source on a hypervisor, a gateway and a ZooKeeper server; all clocks agree
  why: a warning; no VM is hurt
  guards_against: a threat or an oddity is graded as harm
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute01, set: clock.daemon, to: chrony}
      - {host: compute01, set: clock.synced, to: false}
      - {host: compute01, set: clock.reach, to: '0'}
      - {host: gw2, set: clock.daemon, to: chrony}
      - {host: gw2, set: clock.synced, to: false}
      - {host: gw2, set: clock.reach, to: '0'}
      - {host: zk2, set: clock.daemon, to: chrony}
      - {host: zk2, set: clock.synced, to: false}
      - {host: zk2, set: clock.reach, to: '0'}
  truth: {outcome: healthy, causes: [], broken: [], says: [compute01]}

timesyncd-reaches-no-server:
  about: systemd-timesyncd of compute1 has never reached a server; its clock agrees with the others to half a second
  why: a warning; no VM is hurt and no function is broken
  guards_against: a threat or an oddity is graded as harm
  source: systemd 454
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.time_daemon, stdout: !file outputs/clocks/timesyncd-reaches-no-server-underlay.time_daemon.txt}
    - {hosts: [compute1], command: underlay.sockets, remove_lines: chronyd}
  truth: {outcome: healthy, causes: [], broken: [], affected_ports: [], says: [compute1]}
