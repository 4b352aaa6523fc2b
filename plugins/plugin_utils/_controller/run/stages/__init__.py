# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stages that several playbooks share. Each is a function of the RunState, and yields a Step whenever hosts have to do something.

Most runs use records.py, collect.py, planning.py and confirm.py. handover.py passes records between the jobs of a run in slices.
"""
