---
# Test packets between two hosts that must be lost for a fault, if the loss has no pattern. Two or more are a warning.
connectivity_tunnel_lost_least: 4

# Test packets in a row, one a second, that must be lost for a tunnel to count as intermittent in a watch.
connectivity_watch_bad_in_a_row: 3

# The share of test packets in a watch whose loss is a fault, however it is spread.
connectivity_watch_loss_ratio: 0.05

# Milliseconds from which the fastest round trip between two hosts is a warning. It includes the simulation by both agents.
connectivity_round_trip_warn_ms: 500

# Milliseconds from which it is a fault, if later packets are as slow. After a second, TCP takes the first packet of a connection for lost (RFC 6298).
connectivity_round_trip_fail_ms: 1000

# Test connections to external hosts, out of 48, that must stay unanswered to make a fault.
connectivity_outside_lost_least: 3
