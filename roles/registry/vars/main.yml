---
__registry_address: "{{ registry_host | monsterstack.swarm._registry_address(registry_port, registry_path) }}"
__registry_ca_file: "{{ registry_credentials_dir }}/registry_ca.pem"
__registry_ca_key_file: "{{ registry_credentials_dir }}/registry_ca.key"
__registry_certificate_file: "{{ registry_credentials_dir }}/registry.pem"
__registry_key_file: "{{ registry_credentials_dir }}/registry.key"

# The nodes verify the certificate, so their date counts if it is later than the controller's.
__registry_days_ahead: "{{ [0, ((registry_host_info.time_epoch | default(0) - now().timestamp()) / 86400) | int] | max }}"

# What the inventory gives comes before the files.
__registry_ca_pem: "{{ registry_ca_certificate | trim or lookup('ansible.builtin.file', __registry_ca_file) }}"
__registry_certificate_pem: "{{ registry_certificate | trim or lookup('ansible.builtin.file', __registry_certificate_file) }}"
__registry_key_pem: "{{ registry_key | trim or lookup('ansible.builtin.file', __registry_key_file) }}"

__registry_secrets:
  certificate: "{{ __registry_certificate_pem ~ '\n' }}"
  key: "{{ __registry_key_pem ~ '\n' }}"
  htpasswd: "{{ registry_user | monsterstack.swarm._registry_htpasswd(registry_password, seed=registry_secret_key ~ registry_host) }}"
# Those at the registries of others.
__registry_others: "{{ (registry_logins | monsterstack.swarm._registry_logins).logins }}"
__registry_addresses: "{{ [__registry_address] + __registry_others | map(attribute='address') | list }}"
# The logins that the services have, as a secret that nobody mounts: its name tells whether it is these.
__registry_login_parts: "{{ [__registry_address, registry_user, registry_password] + ([__registry_others] if __registry_others else []) }}"
__registry_login_note:
  login: "{{ (__registry_login_parts + __registry_plan.waits) | to_json | hash('sha256') }}"
# What the service was made of, and how Swarm described it when it had been made.
__registry_note: /etc/monsterstack-swarm-registry

# Where the image's archive lies on a host while it is loaded.
__registry_archive: /root/monsterstack-registry.tar

# For preflight's work_plan.py. The service, the services' logins and the secrets are the cluster's, so they change
# with its lock.
registry_needs: "{{ {'work': __registry_plan.certificate or __registry_plan.changes or __registry_plan.parts | length > 0,
  'lock': __registry_plan.changes and registry_host_info.swarm.control_available} }}"

# What is done on this host (module_utils/registry/plan.py). Its inputs are rendered one by one, and only
# those that it asks for.
__registry_plan: "{{ __registry_given | monsterstack.swarm._registry_plan }}"
__registry_given:
  mode: "{{ registry_mode }}"
  dry: "{{ ansible_check_mode }}"
  seen: "{{ registry_host_info }}"
  manages: "{{ inventory_hostname == registry_manager }}"
  holds: "{{ inventory_hostname in registry_nodes }}"
  name: "{{ registry_host }}"
  port: "{{ registry_port }}"
  node_address: "{{ registry_node_address }}"
  ca: "{{ __registry_ca_pem }}"
  ca_here: "{{ registry_ca_certificate | length > 0 or __registry_ca_file is file }}"
  key_here: "{{ registry_key | length > 0 or __registry_key_file is file }}"
  certificate_here: "{{ registry_certificate | length > 0 or __registry_certificate_file is file }}"
  certificate_given: "{{ registry_certificate | length > 0 }}"
  certificate_info: "{{ __registry_certificate_pem | monsterstack.swarm._certificate_info }}"
  # The moment from which it must still be valid, written as certificates write it.
  renew_when: "{{ '%Y%m%d%H%M%SZ' | strftime(now().timestamp()
    + (__registry_days_ahead + registry_certificate_renew_days | int) * 86400, utc=true) }}"
  archive: "{{ registry_image_archive }}"
  image: "{{ registry_image }}"
  note: "{{ __registry_note }}"
  definition: "{{ [lookup('ansible.builtin.file', role_path ~ '/tasks/service.yml'), registry_image, registry_port,
    registry_host, registry_node_label, registry_limit_memory, registry_limit_cpus] }}"
  secrets: "{{ __registry_secrets }}"
  login: "{{ __registry_login_parts }}"
  logged_in: "{{ __registry_addresses }}"
  # Names of secrets are keyed with it, so that nothing can be guessed from them.
  secret_key: "{{ registry_secret_key }}"
