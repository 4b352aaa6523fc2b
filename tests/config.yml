---
# What runs on managed hosts (plugins/modules, plugins/module_utils) must import there. ansible-core 2.22 drives Python 3.9;
# the fleet playbooks need no Python on hosts at all.
modules:
  python_requires: ">=3.9"
