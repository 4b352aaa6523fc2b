---
namespace: midonet
name: diagnostics
version: 1.0.0
readme: README.md
authors:
  - the MidoNet diagnostics authors
description: Tells you why traffic isn't flowing in your MidoNet cloud. One read-only playbook checks every host and names the root cause.
license_file: LICENSE
tags:
  - networking
  - monitoring
  - cloud
  - tools
  - midonet
  - sdn
  - troubleshooting
  - diagnostics
dependencies: {}
# ansible-galaxy demands a repository. The collection has no public one; see CONTRIBUTING.md.
repository: https://example.org/midonet-diagnostics
build_ignore:
  - .*
  - "*.tar.gz"
  - Makefile
  - CODE_OF_CONDUCT.md
  - CONTRIBUTING.md
  - benchmarks
  - changelogs/config.yaml
  - changelogs/fragments
  - ansible.cfg
  - inventories/healthy.yml
  - inventories/real.yml
  - molecule
  - pyproject.toml
  - records
  - requirements
  - testbed
  - tests
  - tools
