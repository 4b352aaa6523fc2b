---
# A VM that should run and does not is an outage, and what its owner has stopped is none (tests/scenarios/TOLERANCES.md).
# The VMs on compute1 are web1 (93a69c96, with the port ea60cddb) and app1 (ff07f526, f7730318). The host 192.0.2.10 reads NSDB.

destroyed-with-virsh:
  about: a script destroyed web1, and Nova has shown it as ACTIVE for a week
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - &web1_has_no_tap {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - &web1_left_the_datapath {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - &web1_is_inactive {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    - &bound_long_ago {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523}}]}
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"destroyed","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 604800}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [although Nova shows it as ACTIVE, server reboot --hard]

destroyed-and-nova-has-noticed:
  about: a script destroyed web1, and Nova has since stopped it by itself
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"destroyed","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 600, stopped_by: nova}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [not by its owner, server start]

destroyed-two-days-ago:
  about: Nova found web1 destroyed two days ago
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"destroyed","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 172800}
      readings: [0]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

stopped-by-its-owner:
  about: web1 ignored the request to shut down, so Nova destroyed it for its owner
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"destroyed","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 600, stopped_by: user}
      readings: [0]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

stop-by-its-owner-is-stuck:
  about: Nova destroyed web1 for its owner an hour ago, and has not finished the task
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"destroyed","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 3600, task: powering-off}
      readings: [0]
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover]}

destroyed-without-an-answer-from-nova:
  about: web1 was destroyed, and the run has no credentials
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"destroyed","name":"web1"']]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

nova-answers-only-the-listing:
  about: a script destroyed web1, and Nova does not answer in the confirmation round
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"destroyed","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 600}
      readings: [0]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [although Nova shows it as ACTIVE]

nova-answers-only-in-the-rounds:
  about: a script destroyed web1, and the listing of Nova failed
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"destroyed","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 600}
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [although Nova shows it as ACTIVE]

stopped-for-no-known-reason:
  about: web1 does not run, its log was rotated away, and Nova shows it as ACTIVE
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":null,"name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 600}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [although Nova shows it as ACTIVE]

saved-with-virsh:
  about: virsh managedsave has stopped web1
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"saved","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 600}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [saved]

destroyed-by-a-failed-reboot:
  about: a hard reboot destroyed web1 ten minutes ago, and then failed
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"destroyed","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ERROR, host: compute1, unchanged_s: 600}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [since an error in Nova]

paused-with-virsh:
  about: a backup script paused web1 and died
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":"paused","reason":"user","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 600}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [virsh resume]

paused-for-a-dump-that-hangs:
  about: libvirt has paused web1 for a dump that Nova knows nothing about
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":"paused","reason":"dump","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 600}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [dump]

paused-for-a-moment:
  about: a backup script paused web1, and had resumed it by the confirmation round
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      readings: [0]
      replace: [['"name":"web1"', '"status":"paused","reason":"user","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 600}
      readings: [0, 1]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

paused-by-its-owner:
  about: its owner has paused web1
  base: nova-healthy
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":"paused","reason":"user","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: PAUSED, host: compute1, unchanged_s: 600}
      readings: [0]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

saved-for-a-snapshot:
  about: Nova has just saved web1 to take a cold snapshot
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"saved","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 20, task: image_snapshot}
      readings: [0]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

saved-for-a-snapshot-that-hangs:
  about: Nova saved web1 for a cold snapshot an hour ago
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"saved","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 3600, task: image_snapshot}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [saved]

guest-powered-itself-off:
  about: web1 has shut itself down, and Nova has not noticed yet
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 600}
      readings: [0, 1]
  truth: {outcome: healthy, causes: [], says: [probably by its own operating system]}

guest-powered-itself-off-and-nova-has-noticed:
  about: web1 has shut itself down, and Nova has since stopped it by itself
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 600, stopped_by: nova}
      readings: [0]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

guest-was-paused-by-its-watchdog:
  about: web1 hangs, and its own watchdog has paused it
  base: nova-healthy
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":"paused","reason":"watchdog","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 600}
      readings: [0]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

host-crashed:
  about: compute1 lost power and came back without its VMs. Nova shows them as ACTIVE
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"unrecorded","name":"web1"']]
    - &app1_has_no_tap {hosts: [compute1], command: underlay.ip_link, remove_link: tapf7730318-f8}
    - &app1_left_the_datapath {hosts: [compute1], command: overlay.datapath, remove_lines: tapf7730318-f8}
    - &app1_is_inactive {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: f7730318, remove: true}]}
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"app1"', '"status":null,"process":"none","ended":"unrecorded","name":"app1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 604800}
        ff07f526-2a18-4887-abc1-93133a275a13: {status: ACTIVE, host: compute1, unchanged_s: 604800}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb, f7730318]
    says: [went down with its host]

host-crashed-and-nova-has-noticed:
  about: compute1 lost power and came back without its VMs. Nova has marked them as stopped
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"unrecorded","name":"web1"']]
    - *app1_has_no_tap
    - *app1_left_the_datapath
    - *app1_is_inactive
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"app1"', '"status":null,"process":"none","ended":"unrecorded","name":"app1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 600}
        ff07f526-2a18-4887-abc1-93133a275a13: {status: SHUTOFF, host: compute1, unchanged_s: 600}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb, f7730318]
    says: [went down with its host, server start]

host-crashed-two-days-ago:
  about: nobody has started the VMs of compute1 since it lost power two days ago
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"unrecorded","name":"web1"']]
    - *app1_has_no_tap
    - *app1_left_the_datapath
    - *app1_is_inactive
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"app1"', '"status":null,"process":"none","ended":"unrecorded","name":"app1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 172800}
        ff07f526-2a18-4887-abc1-93133a275a13: {status: SHUTOFF, host: compute1, unchanged_s: 172800}
      readings: [0]
  truth: {outcome: healthy, causes: [], affected_ports: 0, says: [vm.port.leftover]}

host-crashed-and-the-owner-wants-it-stopped:
  about: web1 went down with compute1, and its owner then stopped it
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"unrecorded","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 600, stopped_by: user}
      readings: [0, 1]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

host-crashed-without-an-answer-from-nova:
  about: web1 went down with compute1, and the run has no credentials
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"unrecorded","name":"web1"']]
  truth: {outcome: faults, causes: [vm.guest.state@compute1], says: [went down with its host], never_says: [Nova shows]}

host-was-rebooted:
  about: compute1 shut its VMs down for a reboot, and did not start them. Nova noticed after the boot
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","ended_s":"90000","name":"web1"']]
    - *app1_has_no_tap
    - *app1_left_the_datapath
    - *app1_is_inactive
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"app1"', '"status":null,"process":"none","ended":"shutdown","ended_s":"90000","name":"app1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 60, stopped_by: nova}
        ff07f526-2a18-4887-abc1-93133a275a13: {status: SHUTOFF, host: compute1, unchanged_s: 60, stopped_by: nova}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb, f7730318]
    says: [went down with its host]

owner-stopped-it-before-the-reboot:
  about: its owner stopped web1 before compute1 was rebooted, and has renamed it since
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","ended_s":"90000","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 60, stopped_by: user}
      readings: [0]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

guest-powered-itself-off-before-the-reboot:
  about: web1 shut itself down hours before compute1 was rebooted, and Nova noticed at once
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","ended_s":"80020","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 80000, stopped_by: nova}
      readings: [0]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

host-was-rebooted-twice:
  about: compute1 shut web1 down for a reboot, Nova noticed three minutes later, and compute1 was rebooted again after an hour
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","ended_s":"5000","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 4820, stopped_by: nova}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [went down with its host]

host-was-rebooted-twice-and-nova-hides-its-actions:
  about: Nova marked web1 as stopped three minutes after its end and before the last boot, and does not report who stopped it
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","ended_s":"5000","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 4820}
      readings: [0, 1]
  truth: {outcome: incomplete, causes: [], screen_says: [either by its owner or with the host]}

vms-of-one-project-ended-together-before-the-reboot:
  about: web1 and app1, of one project, were shut down together an hour before compute1 booted, and Nova noticed at once
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","ended_s":"5000","name":"web1"']]
    - *app1_has_no_tap
    - *app1_left_the_datapath
    - *app1_is_inactive
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"app1"', '"status":null,"process":"none","ended":"shutdown","ended_s":"5000","name":"app1"']]
      regex: [['"project_id":"\w+"', '"project_id":"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 4985, stopped_by: nova}
        ff07f526-2a18-4887-abc1-93133a275a13: {status: SHUTOFF, host: compute1, unchanged_s: 4985, stopped_by: nova}
      readings: [0, 1]
  truth: {outcome: incomplete, causes: [], screen_says: [either by its owner or with the host, last -x shutdown]}

locate-a-vm-that-may-have-gone-down-with-its-host:
  about: Nova marked web1 as stopped three minutes after its end and before the last boot, and does not report who stopped it
  base: nova-healthy
  playbook: locate
  vars: {midonet_vm: acme/web1}
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","ended_s":"5000","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 4820}
      readings: [0]
  truth: {outcome: incomplete, screen_says: [either by its owner or with the host], screen_never_says: [up to its tenant]}

guest-powered-itself-off-and-nova-noticed-late:
  about: web1 shut itself down after the last boot of compute1, and Nova noticed five minutes later
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","ended_s":"600","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 300, stopped_by: nova}
      readings: [0, 1]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

one-vm-paused-and-one-destroyed:
  about: a script has paused web1 and destroyed app1
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":"paused","reason":"user","name":"web1"']]
    - *app1_has_no_tap
    - *app1_left_the_datapath
    - *app1_is_inactive
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"app1"', '"status":null,"process":"none","ended":"destroyed","name":"app1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 600}
        ff07f526-2a18-4887-abc1-93133a275a13: {status: ACTIVE, host: compute1, unchanged_s: 600}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb, f7730318]
    says: [although Nova]

host-crashed-before-a-resize-was-confirmed:
  about: web1 was serving in VERIFY_RESIZE when compute1 lost power
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"unrecorded","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: VERIFY_RESIZE, host: compute1, unchanged_s: 3000}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [went down with its host, virsh start]

stopped-vm-was-resized:
  about: web1 was resized while it was stopped, and nobody has confirmed that
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"destroyed","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: VERIFY_RESIZE, host: compute1, unchanged_s: 3000}
      readings: [0]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

all-vms-of-a-host-were-shut-down:
  about: libvirt-guests was stopped on compute1, and has shut down the VMs of two projects
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","name":"web1"']]
    - *app1_has_no_tap
    - *app1_left_the_datapath
    - *app1_is_inactive
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"app1"', '"status":null,"process":"none","ended":"shutdown","name":"app1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 600, stopped_by: nova}
        ff07f526-2a18-4887-abc1-93133a275a13: {status: SHUTOFF, host: compute1, unchanged_s: 600, stopped_by: nova}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb, f7730318]
    says: [like all VMs on compute1]

last-vm-of-a-host-powered-itself-off:
  about: web1 has shut itself down, and the owner of app1 has stopped it
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","name":"web1"']]
    - *app1_has_no_tap
    - *app1_left_the_datapath
    - *app1_is_inactive
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"app1"', '"status":null,"process":"none","ended":"shutdown","name":"app1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 600, stopped_by: nova}
        ff07f526-2a18-4887-abc1-93133a275a13: {status: SHUTOFF, host: compute1, unchanged_s: 600, stopped_by: user}
      readings: [0]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

ran-in-error-and-has-just-crashed:
  about: web1 has been serving in ERROR for a week, and crashed ten minutes ago
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"crashed","ended_s":"600","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ERROR, host: compute1, unchanged_s: 604800}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [has crashed]

qemu-hangs-on-its-storage:
  about: the QEMU of web1 is in state D in both collections, and its tap drops all packets for it
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"process":"D","name":"web1"']]
    - &web1_passes_nothing {hosts: [compute1], command: underlay.ip_link, link_counters: {tapea60cddb-3f: {rx_packets: 500, tx_packets: 500}}}
    - &web1_drops {hosts: [compute1], command: underlay.ip_link, rounds: [2], link_counters: {tapea60cddb-3f: {tx_dropped: 40}}}
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [blocked in the kernel]

qemu-waited-for-a-moment:
  about: the QEMU of web1 is in state D in the first collection only
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      readings: [0]
      replace: [['"name":"web1"', '"process":"D","name":"web1"']]
    - *web1_passes_nothing
  truth: {outcome: healthy, causes: [], affected_ports: 0}

qemu-waits-and-its-tap-is-idle:
  about: the QEMU of web1 is in state D in both collections, and nobody sends it packets
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"process":"D","name":"web1"']]
    - *web1_passes_nothing
  truth: {outcome: healthy, causes: [], warnings: [vm.guest.state@compute1], says: [may hang]}

locate-a-vm-that-waits-with-an-idle-tap:
  about: the QEMU of web1 is in state D in both collections, and nobody sends it packets
  playbook: locate
  vars: {midonet_vm: acme/web1}
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"process":"D","name":"web1"']]
    - *web1_passes_nothing
  truth: {outcome: incomplete, screen_says: [may hang]}

qemu-hangs-and-the-round-has-no-counters:
  about: the QEMU of web1 is in state D and its tap drops all packets, but the confirmation round has only one sample of the tap
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"process":"D","name":"web1"']]
    - *web1_passes_nothing
    - *web1_drops
    - {hosts: [compute1], command: underlay.ip_link, readings: [1], rounds: [2], failure: timeout}
  truth: {outcome: incomplete, causes: []}

qemu-waits-often-and-works:
  about: the QEMU of web1 is in state D in both collections, but takes packets
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"process":"D","name":"web1"']]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

two-guests-powered-themselves-off:
  about: the only VMs of compute1, of two projects, have shut themselves down a quarter of an hour apart
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","ended_s":"100","name":"web1"']]
    - *app1_has_no_tap
    - *app1_left_the_datapath
    - *app1_is_inactive
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"app1"', '"status":null,"process":"none","ended":"shutdown","ended_s":"1000","name":"app1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 80, stopped_by: nova}
        ff07f526-2a18-4887-abc1-93133a275a13: {status: SHUTOFF, host: compute1, unchanged_s: 980, stopped_by: nova}
      readings: [0]
  truth: {outcome: healthy, causes: [], affected_ports: 0}

owner-cannot-unpause-it:
  about: the owner asked to unpause web1 25 minutes ago
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":"paused","reason":"user","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: PAUSED, host: compute1, unchanged_s: 1500, task: unpausing}
      readings: [0, 1]
  truth: {outcome: faults, causes: [vm.transit@compute1], affected_ports: [ea60cddb]}

qemu-waits-in-a-run-without-counters:
  about: the QEMU of web1 is in state D, and the run has only one sample of its tap
  base: nova-healthy
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"process":"D","name":"web1"']]
    - {hosts: [compute1], command: underlay.ip_link, rounds: [2], failure: timeout}
  truth: {outcome: incomplete, causes: [], affected_ports: 0, not_checked: [vm.guest.state]}

host-was-rebooted-and-nova-noticed-first:
  about: compute1 shut web1 down two minutes before it booted, and Nova still noticed that
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","ended_s":"1200","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 1180, stopped_by: nova}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [went down with its host]

all-vms-were-shut-down-and-one-was-started:
  about: libvirt-guests shut down all VMs of compute1 ten minutes ago, and only db2 has been started since
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapfa8ea9d7-41}
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tap458a3563-3d}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapfa8ea9d7-41|tap458a3563-3d}
    - hosts: [controller]
      command: topology.nsdb
      nodes: [{kind: PortActive, id: fa8ea9d7, remove: true}, {kind: PortActive, id: 458a3563, remove: true}]
    - {hosts: [compute1], command: agent.processes, remove_lines: '^ *(2811|2874) ', replace: [['31:16', '06:10']]}
    - hosts: [compute1]
      command: vm.libvirt
      regex: [['"name":"(web1|app1)"', '"status":null,"process":"none","ended":"shutdown","ended_s":"600",\g<0>']]
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: SHUTOFF, host: compute1, unchanged_s: 580, stopped_by: nova}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: SHUTOFF, host: compute1, unchanged_s: 580, stopped_by: nova}
      readings: [0, 1]
  truth: {outcome: faults, causes: [vm.guest.state@compute1], affected_ports: [fa8ea9d7, 458a3563]}

two-guests-powered-off-beside-a-running-one:
  about: web1 and app1 shut themselves down at the same time, while db2 went on running
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapfa8ea9d7-41}
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tap458a3563-3d}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapfa8ea9d7-41|tap458a3563-3d}
    - hosts: [controller]
      command: topology.nsdb
      nodes: [{kind: PortActive, id: fa8ea9d7, remove: true}, {kind: PortActive, id: 458a3563, remove: true}]
    - {hosts: [compute1], command: agent.processes, remove_lines: '^ *(2811|2874) '}
    - hosts: [compute1]
      command: vm.libvirt
      regex: [['"name":"(web1|app1)"', '"status":null,"process":"none","ended":"shutdown","ended_s":"600",\g<0>']]
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: SHUTOFF, host: compute1, unchanged_s: 580, stopped_by: nova}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: SHUTOFF, host: compute1, unchanged_s: 580, stopped_by: nova}
      readings: [0, 1]
  truth: {outcome: healthy, causes: []}

locate-a-vm-that-was-paused-with-virsh:
  about: a backup script paused web1 and died
  base: nova-healthy
  confirmation_rounds: 1
  playbook: locate
  vars: {midonet_vm: acme/web1}
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":"paused","reason":"user","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 600}
      readings: [0, 1]
  truth: {outcome: faults, screen_says: [virsh resume], screen_never_says: [up to its tenant]}

# ---- a live migration that never converges: Nova keeps updating the VM, which still runs on compute1

migrating-and-unplugged:
  about: the tap of web1 has left the datapath
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: MIGRATING, host: compute1, unchanged_s: 4, task: migrating}
  truth: {outcome: faults, causes: [overlay.datapath.bound_ports@compute1], affected_ports: [ea60cddb]}

migrating-and-paused-by-an-io-error:
  about: libvirt has paused web1 on an I/O error
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":"paused","reason":"ioerror","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: MIGRATING, host: compute1, unchanged_s: 4, task: migrating}
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [ioerror]

migrating-and-paused-with-virsh:
  about: a script has paused web1
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":"paused","reason":"user","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: MIGRATING, host: compute1, unchanged_s: 4, task: migrating}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb]
    says: [virsh resume]

migrating-and-unbound:
  about: the port of web1 was unbound hours ago
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: Port, id: ea60cddb, set: {host_id: null, interface_name: null}}]}
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: MIGRATING, host: compute1, unchanged_s: 4, task: migrating}
  truth: {outcome: faults, affected_ports: [ea60cddb]}

migrating-and-well:
  about: nothing is wrong with web1
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: MIGRATING, host: compute1, unchanged_s: 4, task: migrating}
  truth: {outcome: healthy, causes: [], affected_ports: 0}

locate-a-migrating-vm-that-is-unplugged:
  about: the tap of web1 has left the datapath
  base: nova-healthy
  confirmation_rounds: 1
  playbook: locate
  vars: {midonet_vm: acme/web1}
  edits:
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: MIGRATING, host: compute1, unchanged_s: 4, task: migrating}
      readings: [0, 1]
  truth: {outcome: faults, screen_says: [is not in the datapath]}

host-crashed-long-ago-without-an-answer-from-nova:
  about: web1 went down with compute1 three days ago, and the run has no credentials
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"unrecorded","name":"web1"']]
    - {hosts: [compute1], command: underlay.system, regex: [['^\d+\.\d+ (\d+\.\d+)$', '259200.00 \1']]}
  truth: {outcome: healthy, causes: [], says: [never shut down]}

no-reason-and-nova-has-noticed:
  about: web1 crashed under a libvirt before 2.3, and Nova has since stopped it by itself
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":null,"name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 600, stopped_by: nova}
      readings: [0, 1]
  truth: {outcome: faults, causes: [vm.guest.state@compute1], most_causes: 1, says: [without a logged reason]}

no-reason-and-stopped-by-its-owner:
  about: the owner has stopped web1 under a libvirt before 2.3
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":null,"name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 600, stopped_by: user}
      readings: [0]
  truth: {outcome: healthy, causes: [], never_says: [nothing shows]}

no-reason-and-no-nova:
  about: web1 has ended under a libvirt before 2.3, and Nova was not asked
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":null,"name":"web1"']]
  truth: {outcome: healthy, causes: [], says: [nothing shows that its owner has stopped it]}

destroyed-by-somebody:
  about: web1 was destroyed, and Nova does not list who has stopped it
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"destroyed","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 600}
      readings: [0]
  truth: {outcome: healthy, causes: [], says: [nothing shows that its owner has stopped it]}

destroyed-in-a-dead-cell:
  about: web1 was destroyed ten minutes ago, and Nova cannot reach its cell
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"destroyed","ended_s":"600","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: UNKNOWN}
      readings: [0, 1]
  truth: {outcome: incomplete, causes: [], not_checked: [vm.guest.state]}

destroyed-long-ago-in-a-dead-cell:
  about: web1 was destroyed two days ago, and Nova cannot reach its cell
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"destroyed","ended_s":"172800","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: UNKNOWN}
      readings: [0]
  truth: {outcome: healthy, causes: [], never_says: [nothing shows]}

host-crashed-and-nova-does-not-know-the-vm:
  about: web1 was never shut down, libvirt still has it, and Nova does not
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"unrecorded","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: DELETED}
      readings: [0, 1]
  truth: {outcome: incomplete, causes: [], not_checked: [vm.guest.state]}

left-paused-by-a-failed-task:
  about: web1 is still paused for a task that Nova has given up
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":"paused","reason":"user","name":"web1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ERROR, host: compute1, unchanged_s: 900}
      readings: [0, 1]
  truth: {outcome: faults, causes: [vm.guest.state@compute1], most_causes: 1, says: [virsh resume]}

paused-for-an-unknown-reason:
  about: libvirt gives a reason for the pause of web1 that we do not know
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":"paused","reason":"new reason","name":"web1"']]
  truth: {outcome: incomplete, causes: [], not_checked: [vm.guest.state]}

vanished-and-nova-has-noticed:
  about: the domain of web1 is gone from its host, and Nova has since stopped it by itself
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      remove_lines: 93a69c96
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 600, stopped_by: nova}
      readings: [0, 1]
  truth: {outcome: faults, most_causes: 1}

all-vms-terminated-under-an-old-libvirt:
  about: libvirt-guests was stopped on compute1, whose libvirt logs no reasons, and has shut down the VMs of two projects
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":"terminated","name":"web1"']]
    - *app1_has_no_tap
    - *app1_left_the_datapath
    - *app1_is_inactive
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"app1"', '"status":null,"process":"none","ended":"terminated","name":"app1"']]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 600, stopped_by: nova}
        ff07f526-2a18-4887-abc1-93133a275a13: {status: SHUTOFF, host: compute1, unchanged_s: 600, stopped_by: nova}
      readings: [0, 1]
  truth:
    outcome: faults
    causes: [vm.guest.state@compute1]
    most_causes: 1
    affected_ports: [ea60cddb, f7730318]
    says: [like all VMs on compute1]

trace-to-a-vm-that-ended-without-a-reason:
  about: web1 has ended under a libvirt before 2.3, and Nova was not asked
  base: nova-healthy
  edits:
    - *web1_has_no_tap
    - *web1_left_the_datapath
    - *web1_is_inactive
    - *bound_long_ago
    - hosts: [compute1]
      command: vm.libvirt
      replace: [['"name":"web1"', '"status":null,"process":"none","ended":null,"name":"web1"']]
  playbook: trace
  vars: {midonet_from: 10.0.1.12, midonet_to: 10.0.1.11}
  truth: {outcome: faults, screen_says: [nothing shows that its owner has stopped it]}
