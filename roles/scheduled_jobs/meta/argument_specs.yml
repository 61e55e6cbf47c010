---
argument_specs:
  main:
    short_description: The systemd timer that starts scheduled jobs
    description: Installs the timer and its program on a manager.
    options:
      scheduled_jobs_host_info:
        type: dict
        required: true
        description: The host's result of M(monsterstack.swarm.host_info).
      scheduled_jobs_logins:
        type: list
        elements: dict
        default: []
        no_log: true
        description: The registry logins that runs pull their images with, each with address, username and password.
