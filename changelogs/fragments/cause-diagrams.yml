---
minor_changes:
  - The HTML report draws under each cause where it is and who is affected. History, statistics and the lists of findings are folded.
  - The page of ``locate`` shows the VM's place in its project directly below the answer.
  - A check can have a ``caption``, which marks its subject in the diagram of a cause.
bugfixes:
  - The report no longer draws a BGP session as healthy while a cause has a finding about its peer.
