# Cases of this directory that are still misdiagnosed, and why. A case that comes right has to leave this list.
---
gateways/wrong-as-on-a-gateway-with-another-card: the cause lacks the AS number that is expected; the peer's own is not in the gateway's log
