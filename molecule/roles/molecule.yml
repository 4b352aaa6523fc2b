---
# A role as the guard of a rolling restart, on recorded fleets and without root. Each case is a run of its own, because --limit, --check
# and the exit code belong to a whole run.
driver:
  name: default
  options:
    managed: true
prerun: false
ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_PROJECT_DIRECTORY}/.build
  playbooks:
    converge: converge.yml
scenario:
  test_sequence: [converge]
