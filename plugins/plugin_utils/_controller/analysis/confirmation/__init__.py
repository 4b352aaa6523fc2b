# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Confirm findings that may only result from chance, or from reading the hosts, NSDB and Neutron at different moments.

Such a finding is unconfirmed until a confirmation round collects again (docs/internals/verdict.md#confirmation).

Start with mechanism.py, the interface of everything that a round can decide, and then coordinator.py, which lists the mechanisms:

- problems: disagreements between sources. unconfirmed.py selects them, and partial_read.py decides how much of NSDB their round reads.
  concurrent_changes.py is the fallback for records without any round.
- thin_samples: losses of only a few packets.
- lost_output: commands that did not finish.
- new_failures: failures that begin during the run.
- resampling: samples of flows that were too small.
- path_probes: losses of the path probes, and losses where they could not be sent.
- recovery: failures that end during the run.

Their input is in first_collection.py and rounds.py.
"""
