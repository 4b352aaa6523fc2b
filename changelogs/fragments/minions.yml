---
bugfixes:
  - When an agent exits because its second process does not start, the cause says so and quotes the error from ``minions.log``.
