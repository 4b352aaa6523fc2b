---
# Thresholds of the underlay checks. Set them in the inventory or with -e.

# Fraction of packets with errors between the two samples (0 to 1) at which an interface fails. Any error is a warning; 1% makes TCP
# crawl.
underlay_link_error_fail_ratio: 0.01

# Errors or drops from which one sample of a counter is a fault. With fewer, the host is sampled again.
underlay_loss_least: 10

# Fraction of packets (0 to 1) that an interface may drop between the two samples.
underlay_link_drop_warn_ratio: 0.001
underlay_link_drop_fail_ratio: 0.05

# Fewer drops than this are ordinary in a tc filter that passes other packets, and below the ratio at which a counter fails.
underlay_link_drop_least: 100

# Fraction of packets (0 to 1) that the kernel, a queue or a tap may discard without a warning. It fails at underlay_link_drop_fail_ratio.
underlay_discard_warn_ratio: 0.01

# The MTU that DHCP gives VMs. By default this is 1450 on a 1500-byte network, because the agent reserves 50 bytes for the tunnel.
underlay_vm_mtu: 1450

# The largest packet expected from outside, in bytes. Warn if an uplink's MTU is below this and below most other uplinks.
underlay_outside_mtu: 1500

# Whether hosts should have a default route where most others have one.
underlay_default_route_wanted: true

# For this many seconds after boot, an unsynchronised clock is only a warning. ntpd can take 20 minutes to select a source.
underlay_time_settle_s: 1200

# Offset between a clock and its source, in seconds. node_exporter's rules warn at 50 ms; half a second makes logs hard to compare.
underlay_time_offset_warn_s: 0.05
underlay_time_offset_fail_s: 0.5

# Offset from the fleet's median, in seconds beyond the margin of error. Flow state expires after 120 s, and Cassandra orders writes by
# timestamp.
underlay_time_fleet_warn_s: 0.25
underlay_time_fleet_fail_s: 2.0

# Fraction of space or inodes used on file systems that services write to (0 to 1).
underlay_disk_warn_ratio: 0.8
underlay_disk_fail_ratio: 0.95

# Warn when this fraction of pings between tunnel peers is lost (0 to 1).
underlay_ping_loss_warn_ratio: 0.5

# Fraction of pings lost between two tunnel peers in both directions (0 to 1).
underlay_ping_quality_loss_ratio: 0.05

# Lost pings from which one sample of a path is a fault. With fewer, the path is pinged again.
underlay_ping_loss_least: 4

# Minimum number of pings needed to measure loss.
underlay_ping_quality_least_sent: 20

# A pair is slow if its average round trip exceeds this multiple of the fleet's median.
underlay_ping_slow_times: 5

# Round trips of up to this many milliseconds never count as slow.
underlay_ping_slow_ms: 2

# Warn if the average round trip to a ZooKeeper, Cassandra or API server exceeds this many milliseconds. The default allows for servers
# at another site.
underlay_ping_server_slow_ms: 50

# Warn if a tunnel or uplink NIC is slower than both its peers and this speed, in megabits per second.
underlay_link_slow_mbps: 1000

# Number of link losses per hour that counts as flapping. The check fails at twice this number if the link is still flapping.
underlay_link_losses_warn: 5

# Packets per second that the reverse path filter may drop, or that may fail reassembly, without an alarm.
underlay_stack_drops_per_s: 10

# Warn when this fraction of the conntrack table is in use (0 to 1).
underlay_conntrack_warn_ratio: 0.95

# Minimum available memory on a host, in megabytes.
underlay_memory_low_mb: 1024

# Maximum swap usage of MidoNet's services, in megabytes.
underlay_memory_swapped_mb: 256

# Share of CPU time in I/O wait or steal that can explain a slow service. Ranges from 0 to 1; twice as much steal causes a warning.
underlay_cpu_wait_ratio: 0.2
# During a watch, a path gets a warning if it loses this many pings in a row, one a second. With more, it fails.
underlay_watch_bad_in_a_row: 2
# It also fails if it loses pings at least underlay_ping_loss_least times, and this share of all.
underlay_watch_loss_ratio: 0.02

# Beside a failure of its host, quote an error that was last logged within this many seconds.
underlay_log_recent_s: 300
