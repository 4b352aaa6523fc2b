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
    message: "{host}: {name} has an MTU of {mtu}, not {limit('site_mtu')}"
    remedy: Run `ip link set {name} mtu {limit('site_mtu')}` on {host}.
