---
- name: Find hosts with an interface whose MTU is too small for the underlay
  hosts: compute:gateway
  gather_facts: false
  tasks:
    - name: Gather interface facts
      midonet.diagnostics.midonet_facts:
        gather_subset: [links, addresses]

    - name: Show those with an IPv4 address and an MTU below 1500
      ansible.builtin.debug:
        msg: "{{ small | map(attribute='name') | join(', ') }}"
      vars:
        midonet: "{{ ansible_facts.midonet }}"
        used: "{{ midonet.addresses | selectattr('family', 'equalto', 'inet') | map(attribute='link') | list }}"
        small: "{{ midonet.links | selectattr('name', 'in', used) | selectattr('mtu', 'number') | selectattr('mtu', 'lt', 1500) | list }}"
      when: small | length > 0
