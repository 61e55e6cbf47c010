---
bugfixes:
  - doctor.yml - names a service that runs, and that the nodes of its network have forgotten, as after a partition.
    It said "nothing is wrong". Each advice to force a service now has the service's name.
