---
minor_changes:
  - The example ``ansible.cfg`` sets ``internal_poll_interval``, so that Ansible uses less processor time while it waits for hosts.
bugfixes:
  - The collector could leave a process on a host, if that process was calling ``exec`` at the moment of the final clean-up.
