---
minor_changes:
  - Only the fleet facts that the checks of a run read are built.
  - When a role is used alone, ``<role>_findings`` lists the findings of root causes first, so a failed host's message names a cause.
