# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What all playbooks share, independent of Ansible: the options, state and jobs of a run, and the directory of records.

Start with state.py. playbooks/order.py lists each playbook's stages, and those that several have are in stages/.
"""
