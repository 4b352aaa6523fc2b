---
bugfixes:
  - The fix for a router that MidoNet lacks also makes its extra routes, and the fix for its floating IP copies the router first.
  - The fix for a replaced gateway removes the old one first, without which MidoNet made no new one.
  - Fixes for left-over routers, ports and floating IPs also delete their ARP entries, which broke the address when it was reused.
  - Rules that name a deleted security group are deleted from MidoNet's copy too.
