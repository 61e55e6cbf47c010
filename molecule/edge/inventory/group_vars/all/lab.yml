---
lab_name: edge
lab_subnet: 198.18.16.0/24
lab_mirror: 198.18.16.1:5000
lab_memory: 1000
probe_rate: 5  # the tests send their own requests too
