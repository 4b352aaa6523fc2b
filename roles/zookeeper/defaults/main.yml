---
# Thresholds of the ZooKeeper checks. Set them in the inventory or with -e.

# Current request latency in milliseconds. The ZooKeeper mixin warns at 100, and ZooKeeper's own monitoring scripts at 500. The
# average and maximum since the server's start are not checked.
zookeeper_latency_warn_ms: 100
zookeeper_latency_fail_ms: 500

# Fraction of space or inodes used on ZooKeeper's disks (0 to 1). A server that cannot write stops.
zookeeper_disk_warn_ratio: 0.8
zookeeper_disk_fail_ratio: 0.95

# Warn when a client uses this fraction of maxClientCnxns (0 to 1).
zookeeper_connections_warn_ratio: 0.8

# Ignore "too many connections" log messages older than this many seconds. Refused clients retry immediately.
zookeeper_connections_recent_s: 60

# Number of outstanding requests in both samples. The defaults come from ZooKeeper's monitoring scripts.
zookeeper_outstanding_warn: 20
zookeeper_outstanding_fail: 50

# Seconds after startup by which an agent must be connected to the ensemble.
zookeeper_client_grace_s: 60

# Beside a failure of its host, quote an error that was last logged within this many seconds.
zookeeper_log_recent_s: 300

# The session timeout that agents request, in milliseconds: zookeeper.session_timeout in mn-conf, 30 s by default.
zookeeper_session_timeout_ms: 30000
# During a watch, a server fails if this many requests in a row get no response within a second.
zookeeper_watch_bad_in_a_row: 2
