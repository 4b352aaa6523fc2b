# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether each host's firewall admits the traffic that its roles need (verdicts.py), and the rules that would (fixes.py)."""
