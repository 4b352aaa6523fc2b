---
# -e midonet_check_paths=required-bgp.yml
limits:
  site_bgp_peer: 198.51.100.1
  site_bgp_prefix: 203.0.113.0/24
checks:
  - id: site.bgp.peer
    asserts: Every gateway has a session with our upstream router.
    groups: [gateway]
    subjects: facts.bgp
    subject: {kind: host}
    fails_when: >-
      not any(any(peer.address == limit('site_bgp_peer') and peer.state == 'established' for peer in router.peers) for router in routers)
    message: "there is no BGP session with {limit('site_bgp_peer')}"
    remedy: Add the peer to the edge router, or restore its session.
  - id: site.bgp.prefix
    asserts: Every gateway originates our public prefix.
    groups: [gateway]
    subjects: facts.bgp
    subject: {kind: host}
    fails_when: >-
      not any(any(route.network == limit('site_bgp_prefix') for route in router.routes.own) for router in routers)
    message: "BGP does not announce {limit('site_bgp_prefix')}"
    remedy: Add the prefix to the edge router's BGP networks.
