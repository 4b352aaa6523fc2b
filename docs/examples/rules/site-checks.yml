# -e midonet_check_paths=site-checks.yml
limits:
  site_mtu: 9000
checks:
  - id: site.mtu
    asserts: The tunnel interface supports jumbo frames.
    subjects: facts.links
    subject: {kind: link, name: name}
    where: name == 'eth1'
    none_reason: the host has no eth1
    fails_when: mtu < limit('site_mtu')
    message: "{name} has an MTU of {mtu}, not {limit('site_mtu')}"
    remedy: Run `ip link set {name} mtu {limit('site_mtu')}` on {host}.
    report:
      label: no jumbo frames
      proof: {run: "ip link show {name}"}
    explains:
      - checks: [underlay.mtu.consistent, underlay.mtu.path]
        join: pair
        because: The interface cannot carry the jumbo frames that the other hosts send.

  - id: site.backup
    asserts: ZooKeeper's disk has room for the nightly backup.
    groups: [zookeeper]
    subjects: facts.filesystems
    subject: {kind: filesystem, name: mount}
    where: mount == '/var/lib/zookeeper'
    none_reason: ZooKeeper has no disk of its own
    fails_when: used_ratio > 0.9
    message: "{mount} is {used_ratio:.0%} full, so the backup will not fit"
    report:
      label: no room for backups
    explained_by:
      - checks: [zookeeper.disk]
        join: same
        because: The backup is written to the same disk.
