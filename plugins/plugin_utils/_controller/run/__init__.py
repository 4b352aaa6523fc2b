# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The logic of a live run, independent of Ansible: its options, stages and state.

Start with playbooks.py, which lists each playbook's stages in order. The stages are in steps/ and share a RunState (state.py), which holds
the record and its Analysis.
"""
