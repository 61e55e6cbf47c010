---
docker_engine_insecure_registries: ["{{ lab_mirror }}"]
registry_image: "{{ lab_mirror }}/debian-registry:2.8"
monsterstack_images:
  redis: "{{ lab_mirror }}/debian-redis:8.0"
monsterstack_build_args:
  PYTHON_IMAGE: "{{ lab_mirror }}/debian-python:3.13"
# Both nodes share the virtual machine's one processor.
monsterstack_settings:
  frontend: {replicas: 2}
  imagebackend: {replicas: 1}
  health: {interval: 15s, timeout: 10s, retries: 1, start_period: 120s}
