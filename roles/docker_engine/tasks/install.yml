---
- name: Install | Check that the kernel's modules can be installed
  ansible.builtin.include_tasks: dnf/modules.yml
  when: __docker_engine_plan.install.kernel_modules | length > 0

# A dry run cannot ask the package manager: on a new machine its lists are empty, and it would not fetch them.
- name: Install | Print what would be installed
  monsterstack.swarm.say:
    lines: >-
      {{ inventory_hostname }}: would install {{ __docker_engine_plan.packages | join(' ') }}
      {{- ", with Docker's repository at " ~ __docker_engine_repository if __docker_engine_plan.install.repository else '' }}
  changed_when: true
  when: ansible_check_mode and __docker_engine_plan.packages | length > 0

- name: Install | Install the packages
  when: __docker_engine_plan.packages | length > 0 and not ansible_check_mode
  vars:
    __docker_engine_wanted: "{{ __docker_engine_plan.install }}"
    __docker_engine_names: "{{ __docker_engine_plan.packages }}"
  block:
    - name: Install | Choose the version
      ansible.builtin.import_tasks: choose.yml

    - name: Install | Install the packages
      ansible.builtin.include_tasks: "{{ __docker_engine_manager }}/install.yml"
      vars:
        __docker_engine_upgrading: false
        __docker_engine_list: "{{ __docker_engine_release.packages if __docker_engine_wanted.engine else __docker_engine_names }}"

- name: Install | Install the Python libraries that the distribution lacks
  when: __docker_engine_plan.install.pip and not ansible_check_mode
  block:
    - name: Install | Copy the Python requirements
      ansible.builtin.copy:
        src: requirements.txt
        dest: /etc/monsterstack-swarm-requirements.txt
        mode: "0644"

    - name: Install | Install the Python libraries with pip
      # The pip module needs the library `packaging` on the node.
      ansible.builtin.command:
        argv: ["{{ docker_engine_host.python_path }}", -m, pip, install, --no-deps, --require-hashes, -r, /etc/monsterstack-swarm-requirements.txt]
      changed_when: true

- name: Install | Start and enable the engine
  monsterstack.swarm._engine:
    call: enable
  # In check mode the unit of an engine that would be installed is not there yet.
  when: docker_engine_host.engine.installed or not ansible_check_mode
