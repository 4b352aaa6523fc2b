---
# The report checks the run itself: nothing is collected from hosts.
commands: []
