---
# What SELinux and AppArmor have denied.
checks:
  - id: underlay.access.selinux
    asserts: SELinux has logged no recent denials for the cloud's services.
    guide: [G07]
    subjects: fleet.access_control
    subject: {kind: host}
    where: system == 'selinux'
    fails_when: log_read and len(refused) > 0 and len(programs) > 0
    warns_when: len(noted) > 0
    message:
      fail: SELinux denies {refused}
      warn: SELinux is permissive here and would deny {noted}
    remedy: >-
      Review the denials with `ausearch -m AVC -ts recent` on {host} and allow what the program needs (audit2allow, or restorecon for a mislabelled
      file). Don't disable SELinux.
    report:
      label: SELinux denials
      proof:
        run: 'grep -h avc:.*denied /var/log/audit/audit.log | tail -n 10'
        look_for: recent denials
        output: underlay.security
        line: 'avc: +denied|apparmor="(DENIED|ALLOWED)"'
    causes:
      conclusive: true
    explains:
      - checks: [bgp.process, bgp.namespace]
        join: same
        because: A routing daemon was denied access that it needs.
        when:
          # An unreadable log says nothing about what runs on the host.
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [bgp]}
      - checks: [vm.tap.up, vm.tap.datapath]
        join: same
        because: A VM was denied access to its interface.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [vm]}
      - checks: [vm.guest.state]
        join: same
        because: A VM was denied access to its interface.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [vm]}
          - {effect: condition, in: [failed, refused, cut_off, not_attached]}
      - checks: [agent.process.midolman]
        join: same
        because: The agent was denied access that it needs.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [agent]}
      - checks: [zookeeper.process]
        join: same
        because: ZooKeeper was denied access that it needs.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [zookeeper]}
      - checks: [cassandra.process]
        join: same
        because: Cassandra was denied access that it needs.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [cassandra]}
      - checks: [agent.log.files]
        join: same
        because: The agent was denied access that it needs.
        when: [{cause: programs, contains_any: [agent]}]

  - id: underlay.access.apparmor
    asserts: AppArmor has logged no recent denials for the cloud's services.
    guide: [G07]
    subjects: fleet.access_control
    subject: {kind: host}
    where: system == 'apparmor'
    fails_when: log_read and len(refused) > 0 and len(programs) > 0
    warns_when: len(noted) > 0
    message:
      fail: AppArmor denies {refused}
      warn: an AppArmor profile in complain mode would deny {noted}
    remedy: >-
      Allow what the program needs in its profile on {host} (/etc/apparmor.d, then apparmor_parser -r). A VM's tap must be listed in its libvirt
      profile. Don't disable AppArmor.
    report:
      label: AppArmor denials
      proof:
        run: dmesg -T | grep apparmor= | tail -n 10
        look_for: recent denials
        output: underlay.kernel_log
        line: 'avc: +denied|apparmor="(DENIED|ALLOWED)"'
    causes:
      conclusive: true
    explains:
      - checks: [bgp.process]
        join: same
        because: A routing daemon was denied access that it needs.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [bgp]}
      - checks: [vm.tap.up]
        join: same
        because: A VM was denied access to its interface.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [vm]}
      - checks: [vm.guest.state]
        join: same
        because: A VM was denied access to its interface.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [vm]}
          - {effect: condition, in: [failed, refused, cut_off, not_attached]}
      - checks: [agent.process.midolman]
        join: same
        because: The agent was denied access that it needs.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [agent]}
      - checks: [zookeeper.process]
        join: same
        because: ZooKeeper was denied access that it needs.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [zookeeper]}
      - checks: [cassandra.process]
        join: same
        because: Cassandra was denied access that it needs.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [cassandra]}
