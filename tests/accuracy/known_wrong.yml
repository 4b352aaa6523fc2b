---
# Fleets of which a wrong diagnosis is known, and whose rule it is. `make accuracy` fails when one of them comes out right,
# so that its entry is taken away.
#   fault       ids of faults, or a healthy case by its name
#   generation  legacy or v5, both when missing
#   hosts       of smallest, 30, 300 and lost (30 hosts, a tenth of the evidence lost); the first three when missing
#   rule        what would have to change
#   reason      what is said, and why it is wrong
known:
  - fault: S66
    generation: v5
    hosts: lost
    rule: the kernel's message should be only a possible cause while the table's size is unknown
    reason: the full conntrack table is named from the kernel's log, without the fix that its own check gives
