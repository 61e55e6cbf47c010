---
- name: Install the logins, the program and its timer
  ansible.builtin.include_tasks: install.yml
  when: not scheduled_jobs_host_info.job_timer
    or 'swarm-jobs.timer' in scheduled_jobs_host_info.stopped_units | default([])
    or (__scheduled_jobs_folder ~ '/repair-endpoints' in scheduled_jobs_host_info.files) != scheduled_jobs_repair_endpoints | bool
    or scheduled_jobs_host_info.files.get(__scheduled_jobs_folder ~ '/installed') != __scheduled_jobs_digest | hash('sha256')
    or scheduled_jobs_host_info.files.get(__scheduled_jobs_folder ~ '/logins.json') != scheduled_jobs_logins | to_json | hash('sha256')
