---
breaking_changes:
  - flows_info - the ``tool`` option is gone, and only ``mm-dpctl`` is run. Saved dumps of Open vSwitch can still be read with ``path``.
  - datapath_info, midonet_facts - ``open_vswitch.datapaths`` is no longer returned.
bugfixes:
  - >-
    datapath_info, flows_info, midonet_facts - never run ``ovs-dpctl`` or ``ovs-appctl``.
    Their show and dump commands cut the agent off from its datapath (seen with Open vSwitch 3.1 on Linux 6.1).
