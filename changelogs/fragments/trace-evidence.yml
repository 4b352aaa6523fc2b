---
bugfixes:
  - trace - a filter or rate limit on a tap is no longer blamed on the VM, and causes that concern other VMs, peers or ports are left out.
  - trace - ICMP errors, resets of the traced port and lost pings no longer count as a working path, and the answer says how far replies were seen.
  - trace - names a route that bypasses the router, a BGP session that is shut down, and loss in the tunnel when interface states are missing.
  - trace - a loss rate comes with its sample size, and the advice for missing replies covers the guest's address and the upstream router.
  - trace - all hosts sample their flows at the same time, also with probes, and a host that is cut off no longer delays the answer as much.
  - trace - tells probes from the VM's own traffic, and uses the counters of a quiet uplink to locate lost ping replies.
  - trace - follows pings under security groups by the taps' counters, and a capture tells echo replies from requests and errors.
  - trace - lost fragments are no longer blamed on the VM, nor a route through a gateway on the binding, nor filtered pings on the tunnel.
