# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The layers' roles: their summaries in troubleshoot (stages.py), and their use as guards in a user's own playbook (guard*.py)."""
