---
# Thresholds of the BGP checks. Set them in the inventory or with -e.

# For this many seconds after the agent starts, a session that is down makes the run incomplete, and is no fault yet.
# Matches the BGP connect-retry interval.
bgp_session_settle_s: 120

# Warn if a peer sends fewer prefixes than this. Use 0 if a peer intentionally sends none.
bgp_prefixes_least: 1
# The agent accepts at most 200 routes per peer (max_bgp_peer_routes). The warning is at 90% of that.
bgp_prefixes_warn: 180
bgp_prefixes_fail: 200

# A session is unstable at this average number of drops per hour (and at least three in total).
bgp_session_drops_per_hour: 3

# If all sessions are young and each was lost this many times, they are flapping, however long the agent has been running.
bgp_session_drops_many: 20

# Warn if a session is younger than this many seconds although the agent has been running for over an hour.
bgp_session_young_s: 600

# Whether gateways should learn a default route. Set it to false if peers only announce specific networks.
bgp_default_route_wanted: true

# Packets that must leave by the uplinks between the two samples before missing replies count as a fault.
bgp_uplink_traffic_least: 100

# Mean size in bytes from which the packets that leave by an uplink count as data, and not as attempts to connect.
bgp_uplink_data_bytes: 300

# An uplink that gets no replies while others do is a fault if the chance of that being a coincidence is at most this ratio.
bgp_uplink_significance: 0.05

# Beside a failure of its host, quote an error that was last logged within this many seconds.
bgp_log_recent_s: 300
