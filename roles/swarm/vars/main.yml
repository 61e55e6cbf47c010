---
# Labels that stand for data on a node's disk, of all stacks.
__swarm_protected: "{{ swarm_plan.data_labels | default([]) }}"
# The file first: it was written because the key that was given is an older one. Another controller may have made a new one since.
__swarm_unlock_keys: "{{ ([lookup('ansible.builtin.file', swarm_unlock_key_file)] if swarm_unlock_key_file is file else [])
  + ([swarm_unlock_key | trim] if swarm_unlock_key | length > 0 else [])
  + (lookup('ansible.builtin.file', __swarm_earlier_keys_file).splitlines() if __swarm_earlier_keys_file is file else []) }}"
# A manager that was off while the key changed needs one of these; each backup of locked managers changes it.
__swarm_earlier_keys_file: "{{ swarm_unlock_key_file }}.earlier"
__swarm_earlier_managers: "{{ swarm_plan.replace | selectattr('role', 'equalto', 'manager') | map(attribute='id') }}"
# The plan removes one node that answers, or any number of dead ones.
__swarm_leaving: "{{ swarm_plan.remove | selectattr('alive') }}"

# On a node from before its join until the paths to it are checked: a run that failed there checks again.
__swarm_unchecked_file: /etc/monsterstack-swarm-unchecked
__swarm_joining: "{{ swarm_plan.join_managers + swarm_plan.join_workers }}"
# For preflight's work_plan.py.
swarm_needs: "{{ {'work': __swarm_unchecked_file in swarm_host_info.files | default({})} }}"
