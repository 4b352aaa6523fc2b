---
galaxy_info:
  author: the MidoNet diagnostics authors
  description: "The tasks that all layers share. Private to the collection."
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: GenericLinux
      versions: [all]
  galaxy_tags: [midonet, networking, troubleshooting]
# Every layer imports it several times.
allow_duplicates: true
dependencies: []
