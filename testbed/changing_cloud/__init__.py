# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A generated cloud that changes while a playbook reads it. See "A cloud that moves" in docs/internals/lab.md.

tree        NSDB's nodes, and the multis that change them on a real ZooKeeper
cloud       the fleet's model, and NSDB kept in step with it
changes     what tenants and Nova do, stage by stage
schedule    those changes at random times
in_use      the same few changes in every run, for timing it
injected_faults  faults that must be found meanwhile
hosts       a host's output at the moment it is collected
calls       the playbook's calls to hosts, which callback_plugins/ reports
triggers    changes at chosen calls, or at a chosen request to ZooKeeper
"""
