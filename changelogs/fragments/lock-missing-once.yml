---
bugfixes:
  - stack_lock - one answer of the managers without the run's lock ended the run, and a maintenance left its node drained. Now the lock has to be
    missing for 10 s
