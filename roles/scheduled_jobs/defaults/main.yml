---
# The host's result of monsterstack.swarm.host_info.
# scheduled_jobs_host_info:

# The registry logins that runs pull their images with, each with address, username and password.
scheduled_jobs_logins: []
