# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Everything on the controller that exists only to save time or memory. PRIVATE to the collection.

Nothing here changes a result. docs/decisions/large-fleets.md says what each device gains.

    packed, sharing, json_stream   hold less in memory
    batches, forking, prepared     build facts on all processors, and while hosts are still answering
    counting, compiled             only count the subjects that plainly pass a check
    stamps                         tell whether the findings in a record are still valid
    garbage, bytecode              spare the interpreter needless work

The modules are imported one by one: some lie below the steps that use them, others above the step that they speed up.
"""
