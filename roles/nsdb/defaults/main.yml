---
# Thresholds of the NSDB connectivity checks. Set them in the inventory or with -e.

# Warn at this many disconnects within an hour, and fail at more within 30 seconds. A single one is normal when a server restarts.
nsdb_disconnects_warn: 3

# Ignore disconnects if the last event is older than this many seconds.
nsdb_events_recent_s: 600
