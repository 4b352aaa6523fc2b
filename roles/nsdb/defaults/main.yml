---
# Thresholds of the NSDB connectivity checks. Set them in the inventory or with -e.

# Warn at this many disconnects within an hour, if the last event is no older than the given seconds. A single disconnect is normal
# when a server restarts.
nsdb_disconnects_warn: 3
nsdb_events_recent_s: 600
