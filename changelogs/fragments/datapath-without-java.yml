---
minor_changes:
  - The kernel datapath is read over netlink by the host's Python (2.7 or 3), which saves four JVM starts on each agent host and also works
    when memory is short. ``mm-dpctl`` remains the fallback, and ``trace`` and ``flows_info`` still use it.
