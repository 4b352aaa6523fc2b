---
bugfixes:
  - Routing rules after that of the main table only apply to what that table does not route, and ``nop`` rules route nothing.
  - "``trace`` and ``locate`` no longer compare two dumps of the flows if one was cut off."
  - "``compare`` no longer takes a new subnet in 100.64.0.0/10 for a lost part of the outside."
  - ZooKeeper sessions are found on a port that only ``MIDO_ZOOKEEPER_HOSTS`` names.
  - A password that looks like an address is also masked in long responses of the APIs.
  - A BGP namespace no longer gets the ``filters_out`` of another namespace's daemon that responded in its place.
