---
minor_changes:
  - The inventory plugin ``midonet.diagnostics.midonet`` fills the five groups from the REST API. There are recipes for the inventories of
    kolla-ansible and OpenStack-Ansible.
