---
# On a manager. The registry gets the images for the lost data in __only_for, or without any, all images.
- name: List the images that the registry needs
  monsterstack.swarm._replacement_state:
    call: list_images
    arguments:
      registry: "{{ __run.registry }}"
      only_for: "{{ __only_for }}"
  register: __needed

- name: Push the images
  when: __needed.is_due
  block:
    - name: Lock the cluster
      ansible.builtin.import_tasks: dead_lock.yml

    # One node after the other, so that each image is pushed once.
    - name: Push the nodes' copies
      monsterstack.swarm._registry_refill:
        call: refill
        arguments:
          images: "{{ __needed.images }}"
          exact: "{{ __needed.exact }}"
          address: "{{ __run.registry }}"
          username: "{{ __every_login[-1].username }}"
          password: "{{ __every_login[-1].password }}"
      loop: "{{ __dead.hosts }}"
      delegate_to: "{{ item }}"
      register: __pushed

    - name: Record the images' digests
      monsterstack.swarm._replacement_state:
        call: follow
        arguments:
          images: "{{ __needed.images }}"
          pushes: "{{ __pushed.results }}"
          only_for: "{{ __only_for }}"
      register: __followed

- name: Rebuild the images that no node has
  when: __followed.rebuilds | default([]) | length > 0
  block:
    - name: Leave the lock to the build
      monsterstack.swarm._stack_lock:
        scope: cluster
        state: released

    - name: Build and push the images
      monsterstack.swarm._controller:
        call: replacement.build
        arguments:
          images: "{{ __followed.rebuilds }}"
          releases: "{{ __followed.releases }}"
          sources: "{{ __sources }}"
          answers: "{{ __consented.answers | default({}) }}"
      register: __consented

    - name: Lock the cluster again
      ansible.builtin.import_tasks: dead_lock.yml

    - name: Look up the new images
      monsterstack.swarm._registry_refill:
        call: refill
        arguments:
          images: "{{ __followed.rebuilds }}"
          rebuilt: true
          address: "{{ __run.registry }}"
          username: "{{ __every_login[-1].username }}"
          password: "{{ __every_login[-1].password }}"
      register: __built

    - name: Record the new images' digests
      monsterstack.swarm._replacement_state:
        call: follow
        arguments:
          images: "{{ __followed.lost }}"
          pushes: ["{{ __built }}"]
          only_for: "{{ __only_for }}"
          ends: true
      register: __rebuilt
