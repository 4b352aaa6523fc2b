---
bugfixes:
  - MAC and ARP tables are also read where MidoNet 5.0 and 5.1 keep them, and where they stay after an upgrade. Floating IPs of such clouds
    are no longer false causes. A table that was not found makes the run incomplete; collect again to replace an older record that has one.
  - The learned routes of MidoNet 5.0 and 5.1, and the routers' outbound chains of 5.0.0 and 5.0.1, are recognised.
  - ZooKeeper's quorum follows ``group.N`` and ``weight.N``, and the checks of the flow state's port follow its setting.
  - The fix for a trace that was left on works on MidoNet 2015.06.
  - A VM in a dead cell, or one failed request, no longer loses Nova's answers about other VMs. Errors give the HTTP status or the cause.
  - VMs are found by name with version 2 of Keystone's API, and without a project if Keystone refuses to list projects.
  - A 404 for a later page of a list of Neutron restarts the list. A 404 from a proxy no longer counts as a deleted group, and does not
    pass the guard of a repair.
breaking_changes:
  - The controller needs openstacksdk 1.1, because older releases do not run on Python 3.15. Run ``pip install -r meta/requirements.txt``.
  - A VM counts as deleted, and a host as disabled, only if Nova shows a VM of this cloud. With several regions, set ``OS_REGION_NAME``.
  - A run is incomplete if a VM is paused, or was stopped from outside within a day, and the query to Nova about it fails. Repair the
    OpenStack login, or remove it from the controller.
  - A VM that has ended without a logged reason, as before libvirt 2.3, is a fault for a day if Nova stopped it by itself, and a warning
    if nothing shows who did. Give the controller OpenStack credentials, so that VMs that their owners have stopped get no warning.
