# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Confirm findings that may only result from reading the hosts, NSDB and Neutron at different moments.

Such a finding is unconfirmed until a confirmation round collects again and shows it unchanged (docs/internals/confirmation.md).

Start with rounds.py, which plans the rounds and applies their results. unconfirmed.py selects the findings that need confirmation,
resampling.py handles samples of flows that were too small, and thin_samples.py losses of only a few packets. concurrent_changes.py is
the fallback for records without any round.
"""
