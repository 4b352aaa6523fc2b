# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One folder for each playbook in the collection's playbooks/, with its stages, logic and screen.

order.py lists the stages of each run. The stages that several playbooks share are in run/stages. Nothing but the actions imports this
package, and .importlinter lists the few playbooks that build on another.
"""
