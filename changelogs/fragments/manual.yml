---
minor_changes:
  - The command ``make docs`` builds a searchable offline manual, with a reference of all playbooks, checks, modules and roles.
  - The guides are shorter, and are sorted into start, tasks, reference and internals. The tarball has all of them.
  - In the HTML report, a check's ID links to what the check asserts, and to its address in the manual.
  - Modules that only the collection's playbooks and roles call are marked as internal.
