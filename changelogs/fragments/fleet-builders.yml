---
minor_changes:
  - Only the fleet facts that the checks of a run read are built.
