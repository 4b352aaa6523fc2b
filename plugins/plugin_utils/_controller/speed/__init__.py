# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""General devices that exist only to save time or memory. PRIVATE to the collection.

Nothing here changes a result. docs/decisions/large-fleets.md says what each device gains.

    packed, sharing, json_stream   hold less in memory
    forking                        use all processors
    garbage, bytecode              spare the interpreter needless work

Nothing here knows a step. The shortcuts of a step are in its own folder: run/batches.py, checks/counting.py.
"""
