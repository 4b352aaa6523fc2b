exit_code: 0
functions:
  changes: seen_working on compute1 compute2
  connections: seen_working on compute1 compute2
  dhcp: seen_working on compute1 compute2
  metadata: not_offered
  outside: not_offered
  tunnels: seen_working on compute1 compute2
ignored_waivers: meta.waiver.unused
incomplete_hosts:
  nsdb1: partial
not_checked:
  fleet:
    topology: load_balancers
  nsdb1:
    underlay: time.offset
notes: connectivity.times
outcome: healthy
unconfirmed:
- meta.host.answered@nsdb1
waived:
- underlay.time.synced@compute1
- underlay.time.synced@compute2
- underlay.time.synced@nsdb1
waived_causes:
- certainty: inferred
  findings:
  - underlay.time.synced@compute1
  - underlay.time.synced@compute2
  - underlay.time.synced@nsdb1
  grouped_by: fleet
warnings:
- api.auth@nsdb1
- meta.host.answered@nsdb1
