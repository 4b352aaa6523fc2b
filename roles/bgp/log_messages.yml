---
# Known messages of bgpd in Quagga and FRR. The first match wins.
# docs/reference/check-keys.md describes the keys. Run `make generate` after a change.
messages:
  # The state of each session has its own checks, which decide.
  - id: bgp_bad_peer_as
    pattern: Bad Peer AS
  - id: bgp_hold_timer_expired
    pattern: Hold Timer Expired
  - id: bgp_cease
    pattern:
      - [NOTIFICATION, Cease]
  - id: bgp_password
    pattern: MD5
  - id: bgp_no_supported_family
    pattern: No AFI/SAFI activated
  - id: bgp_notification
    pattern: NOTIFICATION
  - id: bgp_open_failed
    pattern: OPEN receipt failed
  - id: bgp_policy_missing
    pattern: policy not properly setup
  - id: bgp_too_many_prefixes
    pattern: MAXPFX
  - id: bgp_socket_failed
    pattern:
      - Connect failed
      - bgp_read_packet error
    routine: true

# A completed update, and a vtysh (such as ours) or an agent that closed its connection.
harmless:
  - pattern: [End-of-RIB, write error on fd, write error to fd, read error on vty client, read failed on vtysh client]
