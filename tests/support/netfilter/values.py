"""The productions that all grammars share. Most values hit the traffic, and the others miss it narrowly.

The `disjoint` ones do not overlap, as the elements of an interval set must not.
"""

VALUES = """
    address:
        8 172.16.1.42
        5 172.16.1.41
        3 172.16.1.43
        3 172.16.2.44
        1 172.16.1.99
        1 172.16.1.1
        1 10.99.0.41
        1 192.0.2.7
    network:
        8 172.16.1.0/24
        4 172.16.0.0/16
        3 172.16.0.0/12
        2 172.16.2.0/24
        2 172.16.1.40/30
        1 172.16.1.42/31
        1 172.16.1.40/31
        1 172.16.1.64/26
        2 10.0.0.0/8
        1 172.17.0.0/16
        1 127.0.0.0/8
        1 128.0.0.0/1
    address_or_network:
        1 <address>
        1 <network>
    address_range:
        2 172.16.1.42-172.16.1.43
        2 172.16.1.1-172.16.1.50
        1 172.16.1.43-172.16.2.44
        1 172.16.1.44-172.16.1.254
    disjoint_network:
        4 172.16.1.42/31
        3 172.16.1.41
        3 172.16.2.0/24
        1 172.16.1.64/26
        1 10.0.0.0/8
    port:
        8 6677
        8 2181
        2 22
        1 53
        1 4789
        1 6678
    tcp_port:
        8 2181
        2 22
        1 6677
        1 443
    udp_port:
        8 6677
        1 53
        1 2181
        1 4789
    dash_range:
        3 1024-65535
        2 6000-7000
        2 2000-3000
        1 2181-6677
        1 2182-6676
        1 1-1023
        2 32768-60999
    underlay:
        1 (!bridged) eth1
        3 (bridged) br0
        1 (bridged) eth1
    link:
        8 <underlay>
        3 lo
        2 eth0
    link_name:
        12 <link>
        1 docker0
    mac:
        3 02:00:00:00:01:01
        2 02:00:00:00:01:41
        1 02:00:00:00:00:07
    mark:
        6 0x1
        3 0x2
        1 0x3
        2 0x0
        1 0x101
        1 0x80000000
    mask:
        3 0xff
        3 0x1
        1 0x2
        1 0xff00
        1 0xffff0000
    masked_mark:
        5 <mark>
        2 0x1/0x1
        1 0x1/0xff
        1 0x2/0x3
        1 0x0/0x1
        1 0x100/0xff00
    new_destination:
        4 172.17.0.2
        3 172.16.1.41
        2 172.16.1.42
        1 172.16.1.43
        2 10.99.0.41
        1 127.0.0.1
        1 192.0.2.7
    new_source:
        4 172.16.1.41
        3 10.99.0.41
        1 172.16.1.50
        1 192.0.2.7
    new_port:
        3 8080
        2 2181
        2 6677
        1 22
    length:
        1 52
        1 60
        1 84
        1 100
        1 128
        1 1400
    ttl:
        3 64
        1 1
        1 63
        1 255
    dscp:
        2 cs0
        1 cs1
        1 af21
        1 ef
    zone:
        3 1
        1 2
        1 0
    words:
        4 allow the cloud
        2 ticket 4711: do not remove
        1 drop
        1 } accept {
        1 a; b # c
        1 -j ACCEPT
        1 it's /* old */
        1 tcp dport 2181 accept
        1 größer
"""
