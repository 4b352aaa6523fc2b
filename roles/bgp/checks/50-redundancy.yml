---
# The sessions of all gateways together.
checks:
  - id: bgp.redundancy
    asserts: Every gateway has an established BGP session.
    guide: [G42]
    subjects: fleet.bgp
    subject: {kind: fleet}
    skip_when: not uses_bgp
    skip_reason: no gateway speaks BGP
    fails_when: working_count < 1
    warns_when: without_count > 0
    message:
      fail:
        - when: gateways == 1
          text: "the only gateway has no established BGP session: no traffic gets in or out"
        - "none of the {gateways} gateways has an established BGP session: no traffic gets in or out"
      warn: there is no established BGP session on {without}; all external traffic goes through {working}
    remedy:
      - when: any(peer.session.state == 'idle_admin' for peer in fleet.bgp_peers)
        text: >-
          Restore the BGP sessions on {without}. Some are shut down in the daemon's configuration: unless that is intended, remove 'neighbor …
          shutdown'.
      - Restore the BGP sessions on {without}.
    report:
      label: gateways without BGP
      breaks: [outside]
      proof:
        look_for: sessions that are not established
    causes:
      members_from: bgp.session
    explains:
      - checks: [bgp.uplink.replies]
        join: all
        from_warning: false
        because: Replies from external hosts have no path into the cloud.
      - checks: [connectivity.gateway.outside]
        join: all
        because: The test packets for external hosts, and their replies, pass through the gateways.
