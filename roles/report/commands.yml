---
# The report checks the run itself: nothing is asked of hosts.
commands: []
