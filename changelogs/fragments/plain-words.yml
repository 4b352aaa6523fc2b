---
minor_changes:
  - Texts say "path", "compare with" and "intermittent". "Simulation" means only the collection's own computation of a packet's path, and no
    longer the agent's trace. Keys in results are unchanged.
