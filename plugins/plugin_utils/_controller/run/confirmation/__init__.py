# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A disagreement between two readings is only a suspicion, until a second look shows it unchanged (docs/internals/confirmation.md).

suspicions  which findings are in doubt
review      whom to ask again, and what becomes of each suspicion
hindsight   what a record without a second look tells instead
"""
