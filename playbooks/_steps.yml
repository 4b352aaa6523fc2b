---
# Run the steps of the playbook midonet_playbook. plugins/plugin_utils/_controller/playbooks/order.py lists them in their order.
#
# Ansible forks for each host of a play and each task, even to skip it. So a step is a play whose hosts the step before has computed.

- name: Begin the run
  ansible.builtin.import_playbook: _plan.yml
  vars: {midonet_begin: "{{ midonet_playbook | default('') }}"}

- &step
  name: "{{ _common_step.title | default('Spare step, not needed', true) }}"
  hosts: "{{ _common_step.hosts | default('!all', true) }}"
  strategy: &strategy "{{ _common_step.strategy | default('linear') }}"
  gather_facts: false
  any_errors_fatal: false
  vars:
    _common_step: &next "{{ hostvars['localhost']['ansible_facts']['midonet_step'] | default({}) }}"
    # Unlike a condition, a tag leaves out a task without a fork and without output.
    _common_jobs_tag: "{{ 'always' if _common_step.has_own_jobs | default(true) else 'never' }}"
    _common_delegates_tag: "{{ 'always' if _common_step.delegates | default(true) else 'never' }}"
    _common_plan_tag: always
  tasks:
    - name: Run the step, and plan the next
      ansible.builtin.import_tasks: ../roles/_common/tasks/step.yml

# Ansible cannot repeat a play, so it is listed often enough for most runs. Once there is no step, it has no hosts.
- *step
- *step
- *step
- *step
- *step
- *step
- *step
- *step
- *step
- *step

# A longer run, such as one that waits, takes its remaining steps in one play over all of its hosts.
- name: Any remaining steps
  hosts: "{{ _common_step.fleet | default('!all', true) }}"
  strategy: *strategy
  gather_facts: false
  any_errors_fatal: false
  tags: [always]
  vars:
    _common_step: *next
  tasks:
    - name: Run the remaining steps
      ansible.builtin.import_tasks: ../roles/_common/tasks/steps.yml
