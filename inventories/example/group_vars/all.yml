---
# Connection settings. Most commands need root.
ansible_user: operator
ansible_become: true

# Run options with their defaults. You can also pass them with -e.

# Where records are written, one directory per run. Default: ./records if writable, otherwise the user's state directory.
# midonet_record_dir: /var/lib/midonet-diagnostics

# Seconds to wait for a host in each of the two rounds.
# midonet_host_deadline: 30

# How much of the API's lists to keep.
# midonet_api_bytes: 67108864

# How much of the end of each log to read, and the maximum age of log entries.
# midonet_log_bytes: 1000000
# midonet_log_age_s: 3600

# The lowest severity that makes ansible-playbook exit with 2: fail, warn or never.
# midonet_fail_on: fail

# Check only these layers; all by default.
# midonet_layers: [underlay, overlay]

# Accepted findings, each with a reason and an expiry date.
# midonet_waivers: waivers.yml

# Connections that must work, and that must not.
# midonet_expectations: expectations.yml

# Files or directories with your own checks.
# midonet_check_paths: [checks/]

# auto, always or never.
# midonet_color: auto

# Thresholds are variables too, listed in each role's README. They apply to the whole fleet.
# underlay_link_error_fail_ratio: 0.01
