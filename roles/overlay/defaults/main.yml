---
# Thresholds of the overlay checks. Set them in the inventory or with -e.

# Fraction of upcalls lost between the two samples (0 to 1) at which the check fails. Any loss is a warning; at 1%, users see failed
# connections.
overlay_datapath_lost_fail_ratio: 0.01

# Fraction of packets dropped by a tunnel port between the two samples (0 to 1) at which the check fails.
overlay_tunnel_drop_fail_ratio: 0.001

# Lost upcalls, or drops or errors of a tunnel port, from which one sample is a fault. With fewer, the host is sampled again.
overlay_loss_least: 10

# Warn when this fraction of agent.datapath.max_flow_count is in use (0 to 1).
overlay_datapath_flows_warn_ratio: 0.8

# Warn if a tunnel port sent at least this many packets between the two samples and received none.
overlay_tunnel_traffic_least: 100

# The tunnels are unknown if a host sent at least this many packets into them between the two samples, and no host received any.
overlay_tunnel_balance_least: 10

# Fail if a host sent at least this many tunnel packets to another and none arrived. It is low because unanswered connections send few
# packets.
overlay_tunnel_delivery_least: 3

# Minimum average packet size, in bytes, that the receiver must see when a host sends packets of 1200 bytes or more.
overlay_tunnel_large_bytes: 600

# Share of the bytes sent through a busy tunnel that must arrive (0 to 1). The two ends count at slightly different times.
overlay_tunnel_delivered_ratio: 0.7

# Warn if a busy tunnel delivers less than this share, and fail if all busy tunnels of a host do.
overlay_tunnel_delivered_warn_ratio: 0.8

# Beside a failure of its host, quote an error that was last logged within this many seconds.
overlay_log_recent_s: 300
