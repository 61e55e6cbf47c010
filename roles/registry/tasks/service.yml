---
- name: Service | Deploy the registry through its manager
  when: inventory_hostname == registry_manager and not (ansible_check_mode and __registry_plan.certificate)
  vars:
    __registry_container: "{{ __registry_before.service | default(none)
      | monsterstack.swarm._registry_container(registry_image, registry_image_archive | length > 0) }}"
  block:
    - name: Service | Store certificate, key and login as secrets
      monsterstack.swarm._stack_secrets:
        call: create
        arguments:
          stack: registry
          key: "{{ registry_secret_key }}"
          secrets: "{{ __registry_secrets }}"
      when: __registry_plan.missing | length > 0

    - name: Service | Inspect the service
      community.docker.docker_swarm_service_info:
        name: registry
      register: __registry_before

    # Swarm pulls a tag for every new task, so each restart could upgrade the registry. Without a response the tag stays.
    - name: Service | Resolve the digest of a new image
      monsterstack.swarm._image_info:
        call: look_up
        arguments:
          references: ["{{ __registry_container.image }}"]
          within: 20
      register: __registry_resolved
      when: __registry_container.needs_digest

    - name: Service | Deploy the registry
      community.docker.docker_swarm_service:
        name: registry
        image: "{{ __registry_resolved.images[0].ref | default(__registry_container.image, true) }}"
        resolve_image: false
        labels:
          com.docker.stack.namespace: registry
        publish:
          - {published_port: "{{ registry_port }}", target_port: 5000, protocol: tcp, mode: ingress}
        mounts:
          - {type: volume, source: registry_data, target: /var/lib/registry}
        env: "{{ __registry_environment | combine(__registry_container.env) }}"
        secrets:
          - {secret_name: "{{ __registry_plan.secret_names.certificate }}", filename: certificate}
          - {secret_name: "{{ __registry_plan.secret_names.key }}", filename: key}
          - {secret_name: "{{ __registry_plan.secret_names.htpasswd }}", filename: htpasswd}
        placement:
          constraints: ["node.labels.{{ registry_node_label }} == true"]
        replicas: 1
        restart_config: {condition: any, delay: 2s}
        update_config:
          order: stop-first  # two registries must never write to one volume
          failure_action: rollback
        read_only: true
        cap_drop: [ALL]  # it owns its volume and listens on a high port: it needs none
        limits: {memory: "{{ registry_limit_memory }}", cpus: "{{ registry_limit_cpus }}"}
      vars:
        __registry_environment:
          REGISTRY_AUTH: htpasswd
          REGISTRY_AUTH_HTPASSWD_PATH: /run/secrets/htpasswd
          REGISTRY_AUTH_HTPASSWD_REALM: "{{ registry_host }}"
          REGISTRY_HTTP_TLS_CERTIFICATE: /run/secrets/certificate
          REGISTRY_HTTP_TLS_KEY: /run/secrets/key
          REGISTRY_STORAGE_DELETE_ENABLED: "true"
      register: __registry_made
      # Names of secrets, where a dry run has not made them.
      when: not (ansible_check_mode and __registry_plan.missing | length > 0)

# While it is being updated Swarm may put the old one back, which needs its old secrets.
- name: Service | Wait for the registry
  monsterstack.swarm.stack_verdict:
    stack: registry
  when: __registry_made is changed and not ansible_check_mode

- name: Service | Inspect the updated service
  community.docker.docker_swarm_service_info:
    name: registry
  register: __registry_service

# Not before it is there: a run that was interrupted compares once more.
- name: Service | Record the registry's settings
  ansible.builtin.copy:
    content: "{{ __registry_plan.made_of }} {{ __registry_service.service.Spec | to_json(sort_keys=true) | hash('sha256') }}\n"
    dest: "{{ __registry_note }}"
    mode: "0644"
  # A dry run does not make the certificate that is missing here.
  when: __registry_service.exists and __registry_plan.made_of | length > 0
