---
galaxy_info:
  author: the MidoNet diagnostics authors
  description: "Finds the root causes of the other roles' findings and writes the reports."
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: GenericLinux
      versions: [all]
  galaxy_tags: [midonet, networking, troubleshooting]
dependencies: []
