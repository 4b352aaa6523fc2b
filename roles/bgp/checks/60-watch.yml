---
# BGP sessions throughout a watch.
checks:
  - id: bgp.watch.session
    asserts: BGP sessions stay up throughout a watch.
    subjects: fleet.watched
    subject: {kind: peer, name: name, key: name}
    where: kind == 'bgp'
    none_reason: no BGP session was up during the watch
    skip_when: not ever_good
    skip_reason: the session was never up, which is a state that other checks report
    fails_when: times > 0
    message: "The BGP session of {host} with {name} drops {pattern}{meanwhile}"
    remedy:
      - when: "'link' in alongside"
        text: A link went down at the same moments. Check it first.
      - Read the reason for the last reset on {host} and on the router {name}, and that router's log for those times.
    report:
      label: BGP sessions that drop
      caption: BGP session drops
      rate: true
      needed_for: [outside]
      redundant: true
      proof: {output: underlay.watch}
    explains:
      - checks: [bgp.session, bgp.session.stable]
        join: peer
        because: The session keeps dropping.
