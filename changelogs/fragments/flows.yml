---
minor_changes:
  - A sample of each agent's flows is replayed against the topology. An agent with a stale view is a cause, with the change that it missed.
  - An agent that was given packets and shows no result is watched for up to 130 seconds. The run no longer asks to be repeated.
