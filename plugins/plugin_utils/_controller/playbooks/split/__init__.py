# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The playbook split: the first job of a run in slices, which collects from the servers (docs/tasks/large-fleet.md)."""
