---
# As the user that deploys and pushes: `with_registry_auth` reads this user's configuration.
- name: Login | Log in on the deploying manager
  when: inventory_hostname == registry_manager and not ansible_check_mode
  block:
    - name: Login | Log in to the registry
      community.docker.docker_login:
        registry_url: "{{ 'https://index.docker.io/v1/' if __registry_address == 'docker.io' else __registry_address }}"
        username: "{{ registry_user }}"
        password: "{{ registry_password }}"
      register: __registry_login
      # The registry may just have been started: a minute for its first answer. A refusal is one.
      until: __registry_login is succeeded or 'unauthorized' in __registry_login.msg | lower
      retries: 30
      delay: 2
      throttle: 1  # where a host stands for each of several stacks, all of them write one file
  rescue:
    - name: Login | Report the failure
      monsterstack.swarm.say:
        refuse: true
        lines: "{{ __registry_refusal if __registry_login.msg is search('unauthorized|denied|forbidden|password', ignorecase=true) else __registry_silence }}"
      vars:
        __registry_refusal: >-
          {{ inventory_hostname }}: the registry {{ __registry_address }} did not accept the login of {{ registry_user }}
          ({{ __registry_login.msg }}). Check registry_user and registry_password{{ '.' if registry_mode == 'external' else
          '. If another controller changed them, copy its credentials (docs/credentials.md, Use another controller). To replace the
          login of the registry with these values, run site.yml.' }}
        __registry_silence: >-
          {{ inventory_hostname }}: the registry {{ __registry_address }} cannot be reached ({{ __registry_login.msg }}).
          {{ 'Check registry_host, and that this manager can connect to it.' if registry_mode == 'external' else
          'To find the cause, run: ansible-playbook playbooks/doctor.yml' }}

# Who is logged in already asks nothing of the registry: it may be down while nothing new is pulled.
- name: Login | Log in to other registries
  when: inventory_hostname == registry_manager and not ansible_check_mode and __registry_others | length > 0
  block:
    - name: Login | Log in to each registry
      community.docker.docker_login:
        registry_url: "{{ 'https://index.docker.io/v1/' if item == 'docker.io' else item }}"
        username: "{{ __registry_other.username }}"
        password: "{{ __registry_other.password }}"
      loop: "{{ __registry_others | map(attribute='address') }}"  # without passwords: a loop shows its items
      vars:
        __registry_other: "{{ __registry_others | selectattr('address', 'equalto', item) | first }}"
      register: __registry_others_login
      until: __registry_others_login is succeeded or 'unauthorized' in __registry_others_login.msg | lower
      retries: 3
      delay: 2
      throttle: 1
  rescue:
    - name: Login | Report the failed logins
      monsterstack.swarm.say:
        refuse: true
        lines: |-
          {% for one in __registry_others_login.results | select('failed') %}
          {{ inventory_hostname }}: no login at the registry {{ one.item }} ({{ one.msg }}).
          {% endfor %}
          Check these logins under `registries` in the inventory.
