# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stages that run/playbooks.py puts in order. Each is a function of the RunState, and yields a Step whenever it needs hosts."""
