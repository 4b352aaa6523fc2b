---
# Known messages of the kernel's datapath. Their patterns are in underlay/kernel_log.py, which also extracts the interface.
# docs/reference/check-keys.md describes the keys. Run `make generate` after a change.
messages:
  - id: datapath_over_mtu
    lost: the datapath drops large packets
    remedy: Raise the MTU of that interface, or lower the MTU of the VMs that send to it
  - id: datapath_loop
    lost: the datapath drops packets that keep coming back to it
    remedy: Look for a loop, such as a tunnel address that is routed through the overlay, or a mirror whose output is mirrored
  # The kernel has found a packet good that the card called bad, and delivers it.
  - id: checksum_failure
    remedy: Turn off the card's receive offload (ethtool -K NAME rx off), and update its driver
  # Another program's datapath. If it carries the underlay, pings and tunnel counters measure that.
  - id: other_datapath
    routine: true
