---
breaking_changes:
  - flows_info - the ``tool`` option is gone, and only ``mm-dpctl`` is run.
  - datapath_info, midonet_facts - ``open_vswitch.datapaths`` is no longer returned.
minor_changes:
  - >-
    The new check ``overlay.datapath.upcalls`` names a datapath that was switched to per-CPU upcalls, so that its agent receives no packets.
    ``datapath_info`` and ``midonet_facts`` return its facts as ``upcalls``. It needs Python 2.7 or 3 on the host.
bugfixes:
  - >-
    Reading no longer loads kernel modules. ``mm-dpctl`` could load ``openvswitch`` and connection tracking, ``iptables`` ``nf_tables``,
    ``brctl`` ``bridge``, ``ss`` ``udp_diag`` and ``ping`` ``ipv6``.
  - The command ``timedatectl``, which starts a systemd service, is only run if neither chrony nor ntpd answers.
  - >-
    datapath_info, flows_info, midonet_facts - never run ``ovs-dpctl`` or ``ovs-appctl``.
    Their show and dump commands cut the agent off from its datapath (seen with Open vSwitch 3.1 on Linux 6.1).
