---
lab_name: release
lab_subnet: 198.18.4.0/24
lab_mirror: 198.18.4.1:5000
lab_image_store: overlay2  # as on servers whose engine was installed before Docker 29
