---
# The stand-in for Kamal: two calls, and no check. Beside Kamal 2.12 it was live in the same time.
- name: Release an edit
  hosts: managers[0]
  become: true
  gather_facts: false
  tasks:
    - name: Build and push the image
      ansible.builtin.shell:
        cmd: >-
          set -o pipefail;
          base64 -d | docker build --quiet --build-arg PYTHON_IMAGE={{ base | quote }} --tag {{ image | quote }} -
          && docker push --quiet {{ image | quote }}
        stdin: "{{ lookup('ansible.builtin.pipe', 'tar -cz -C ' ~ sources | quote ~ ' . | base64') }}"
        executable: /bin/bash
      environment: {BUILDX_NO_DEFAULT_ATTESTATIONS: "1"}
      changed_when: true

    - name: Update the service
      service_image:
        service: "{{ service }}"
        image: "{{ image }}"
