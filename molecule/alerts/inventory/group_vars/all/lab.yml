---
lab_name: alerts
lab_subnet: 198.18.35.0/24
lab_mirror: 198.18.35.1:5000
lab_memory: 1600
lab_image_store: overlay2  # Debian's cAdvisor sees no container in the containerd store
