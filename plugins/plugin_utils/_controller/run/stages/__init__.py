# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stages of a run. Each is a function of the RunState, and yields a Step whenever hosts have to do something.

Start with playbooks/order.py, which puts the stages in order. Most runs use records.py, collect.py, confirm.py, check.py and report.py.
vms.py serves locate and trace, slices.py serves split, gather and merge, and each other module serves one playbook or option.
"""
