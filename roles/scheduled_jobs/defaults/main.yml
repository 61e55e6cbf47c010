---
# The host's result of monsterstack.swarm._host_info.
# scheduled_jobs_host_info:

# The registry logins that runs pull their images with, each with address, username and password.
scheduled_jobs_logins: []

# Whether the timer also repairs lost endpoints. Every node then needs the role, workers too.
scheduled_jobs_repair_endpoints: false

# Who is notified of problems: lists of receivers, by their variables. Null changes nothing.
scheduled_jobs_receivers:
