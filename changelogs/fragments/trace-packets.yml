---
minor_changes:
  - trace - with ``midonet_capture``, follows each packet from tap to tap, also through source NAT, and says which packets are lost.
  - trace - subtracts a busy tap's other flows from its counters, and reads the counters of hosts whose flows cannot be read.
  - trace - names a second fault, new connections that fail beside old ones, and a security group that probes would pass.
  - trace - names a VM without a floating address, a host without a tunnel zone, and a gateway that has learnt no routes.
bugfixes:
  - trace - a TCP or UDP port is no longer called working when the flows match any port, nor is a connection that is refused.
  - trace - one-way UDP is no longer called a fault, and neither is a VM's silence when the probes that were asked for cannot be made.
  - locate - shows a binding, floating address or security group rule that differs in Neutron, and says when Neutron was not compared.
  - topology - the comparison with Neutron is no longer left out silently after a slow API call, and large lists do not count as slow.
  - overlay - traffic to a hardware VTEP, or through the recirculation or NAT64 port, no longer counts as sent to an address in no tunnel zone.
  - underlay - slow logins to most hosts no longer make another host's clock look wrong.
  - analyse - an anonymised record no longer holds the time server's address in hexadecimal.
