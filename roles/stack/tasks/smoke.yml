---
- name: Smoke test
  block:
    - name: Run the smoke test
      monsterstack.swarm._http_smoke:
        asked_from: "{{ stack_plan.work.verify.smoke.asked_from }}"
        addresses: "{{ __stack_serving.addresses }}"
        inside: "{{ __stack_serving.inside }}"
        port: "{{ stack_plan.work.verify.smoke.port }}"
        edge: "{{ stack_plan.work.verify.smoke.edge | default(omit, true) }}"
        checks: "{{ stack_smoke.checks }}"
      vars:
        __stack_serving: "{{ stack_plan.work.verify.smoke | monsterstack.swarm._on_serving_nodes(stack_plan.work.verify.smoke.nodes,
          stack_plan.request.config.nodes, stack_result.ports | default({})) }}"
      become: false
      register: __stack_smoked
  rescue:
    - name: Leave out the nodes that went down meanwhile
      monsterstack.swarm._smoke_outage:
        result: "{{ __stack_smoked }}"
        smoke: "{{ stack_plan.work.verify.smoke }}"
        hosts: "{{ stack_plan.request.config.nodes }}"
      register: __stack_outage

    - name: Leave the remaining findings to the outcome
      ansible.builtin.set_fact:
        __stack_smoked: "{{ __stack_outage.result }}"
