---
argument_specs:
  main:
    short_description: The systemd timer that starts scheduled jobs
    description: Installs the timer and its program on a node.
    options:
      scheduled_jobs_host_info:
        type: dict
        required: true
        description: The host's result of C(_host_info).
      scheduled_jobs_logins:
        type: list
        elements: dict
        default: []
        description: The registry logins that runs pull their images with, each with address, username and password.
        options:
          address:
            type: str
            description: The registry's host.
          username:
            type: str
            description: The user's name.
          password:
            type: str
            no_log: true
            description: The password or token.
      scheduled_jobs_repair_endpoints:
        type: bool
        default: false
        description: Whether the timer also repairs lost endpoints. Every node then needs the role, workers too.
      scheduled_jobs_receivers:
        type: dict
        no_log: true
        description: Who is notified of problems. Null changes nothing.
