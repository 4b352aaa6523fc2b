---
galaxy_info:
  author: the MidoNet diagnostics authors
  description: "Several layers, checked from one collection."
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: GenericLinux
      versions: [all]
  galaxy_tags: [midonet, networking, troubleshooting]
# A guard may stand both before and after another role.
allow_duplicates: true
dependencies: []
