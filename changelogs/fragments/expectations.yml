---
minor_changes:
  - A security group can be an end of an expectation, as ``group:NAME`` or ``group:PROJECT/NAME``.
  - Expectations that one rule or setting breaks are one cause, and share an incident. Waivers and JUnit cases are still for single entries.
  - The report draws the path of a broken expectation with the object that decides, and names its VMs as the impact.
  - A misspelt VM, project, network or security group in an expectation gets a suggestion.
  - A change to a security group names its rule as in "an ingress rule for tcp/80".
bugfixes:
  - An expectation from ``internet`` to the private address of a VM with a floating IP is not verified, where ``blocked`` was always met.
    Name the VM or its floating IP instead.
  - An incident is not called fixed if one of its expectations was only deleted from the file.
  - A broken expectation names only the pairs of source and destination that break it.
  - The fix of a broken expectation covers all its sources, destinations and services, and adds no rule to a group with other members.
  - The command that confirms a fix has the expectations, waivers, checks and thresholds that ``analyse`` or ``merge`` was given. It also has a
    file of expectations that a playbook or the inventory has set.
  - The reports call a cause that only a simulation shows "simulated" instead of "direct evidence". ``certainty`` in ``diagnosis.json`` is unchanged.
