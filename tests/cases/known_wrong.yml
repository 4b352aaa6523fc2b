# Cases of this directory that are still judged wrongly, and why. A case that comes right has to leave this list.
---
field-4/everything-runs-in-containers: namespaces and tools are looked for on the host, and not in the container
field-6/wrong-as-on-a-gateway-with-another-card: the cause lacks the AS number that is expected; the peer's own is not in the gateway's log
