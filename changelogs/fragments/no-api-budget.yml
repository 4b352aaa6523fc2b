---
minor_changes:
  - The playbooks ``locate`` and ``trace`` and the module ``reachability_info`` read the whole topology from ZooKeeper, and work while the
    API is down. If no host can read ZooKeeper, the API is read until the host's deadline.
  - The options ``midonet_api_requests`` and ``midonet_api_seconds`` have no effect any more. They are accepted with a notice.
