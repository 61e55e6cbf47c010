---
- name: See whether this controller has what the cluster was made with
  monsterstack.swarm.credentials_plan:
    folder: "{{ __credentials_folder }}"
    earlier_folder: "{{ __credentials_earlier or omit }}"
    stack: "{{ __stack }}"
    instance: "{{ __instance }}"
    secrets: "{{ __inputs.secrets }}"
    renewable: "{{ __inputs.renewable }}"
    given: "{{ __credentials_given }}"
    managed: "{{ registry_mode | default('managed') == 'managed' }}"
    new_credentials: "{{ new_credentials | default(false) | bool }}"
    ending: "{{ survey_ending }}"
    cluster_id: "{{ survey_plan.cluster_id if survey_plan.exists else '' }}"
    primary: "{{ survey_plan.primary }}"
    remarks: "{{ __survey_credential_remarks }}"
    # Who only looks, or moves nodes, needs none of them.
    fail: "{{ survey_credentials or survey_ending }}"
  register: survey_credentials_plan
