---
bugfixes:
  - troubleshoot, merge, trace - flows that end between the samples, and hosts that were sampled at different times, no longer look like lost packets.
  - troubleshoot - ``overlay.tunnel.traffic`` is skipped for an idle tunnel port, instead of passing.
