---
# The lab, healthy: troubleshoot walks it over real SSH and must find nothing at fail. Then its services are verified by their own
# clients, and the playbooks by what they leave on the hosts. Linux and root are needed. LAB_UP holds more words for `lab.py up`, such as
# "--generation legacy".
driver:
  name: default
  options:
    managed: true
prerun: false
ansible:
  executor:
    args:
      ansible_playbook: ["--inventory=${MOLECULE_PROJECT_DIRECTORY}/testbed/lab/inventory.py"]
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_PROJECT_DIRECTORY}/.build
  playbooks:
    create: create.yml
    converge: converge.yml
    destroy: destroy.yml
scenario:
  test_sequence: [destroy, create, converge, verify, destroy]
verifier:
  name: testinfra
  options:
    hosts: all
    connection: ansible
    ansible-inventory: /run/midonet-lab/${MIDONET_LAB:-default}/inventory.yml
  directory: tests
