---
minor_changes:
  - Where something was not checked, the screen and the reports name the check and the command in words instead of by their IDs.
  - collect - ``record`` is optional, and defaults to the record that the playbook opened last.
breaking_changes:
  - collect - the option ``kind`` was removed. The commands are adapted to the kind of the playbook's own record.
