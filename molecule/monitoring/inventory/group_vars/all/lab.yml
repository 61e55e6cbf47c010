---
lab_name: monitor
lab_subnet: 198.18.30.0/24
lab_mirror: 198.18.30.1:5000
lab_memory: 1600
lab_image_store: overlay2  # Debian's cAdvisor sees no container in the containerd store
