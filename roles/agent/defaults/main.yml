---
# Thresholds of the agent checks. Set them in the inventory or with -e.

# Number of agent restarts by the watchdog within one hour. Each restart pauses VM traffic on the host for a few seconds.
# The check fails early once over half of the limit is reached and the last restart was recent (within 12 minutes by default).
# Restarts on request count only towards the warning.
agent_restarts_warn: 2
agent_restarts_fail: 5

# Beside a failure of its host, quote an error that was last logged within this many seconds.
agent_log_recent_s: 300

# Failed metadata requests, on all hosts together, that are a fault. With fewer, the log is read again.
agent_metadata_failures_least: 2

# Seconds after startup before the agent is expected to have written to its log.
agent_log_grace_s: 300

# Seconds after which an enabled trace counts as forgotten.
agent_trace_forgotten_s: 3600

# Seconds for which two agents may run side by side, as they do in a fast restart.
agent_overlap_s: 60
