exit_code: 2
functions:
  changes: not_tested
  connections: unknown on compute1
  dhcp: not_tested
  metadata: unknown on compute1
  outside: not_tested
  tunnels: unknown on compute1
gaps: 1
incomplete_hosts:
  compute1: partial
locate:
  deciding:
  - agent
  ports:
    ea60cddb:
      address: unconfirmed
      agent: unknown
      binding: works
      dhcp: works
      egress: works
      gateway: works
      groups: works
      guest: works
      ingress: works
      tap: works
not_checked:
  192.0.2.10:
    api: same_cloud
  compute1:
    underlay: firewall.ports
outcome: incomplete
unconfirmed:
- meta.host.answered@compute1
vms:
  fine: 4
warnings:
- meta.host.answered@compute1
