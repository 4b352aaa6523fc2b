# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Everything on the controller that exists only to save time or memory. PRIVATE to the collection.

Nothing here changes a result. docs/decisions/large-fleets.md says what each device gains.
"""
