---
bugfixes:
  - The collector could leave a process on a host, if that process was calling ``exec`` at the moment of the final clean-up.
