---
# prepare.yml gives the first two the names of other systems. All begin with Docker 26.1.
managers:
  hosts:
    rocky: {ansible_host: 198.18.31.11, lab_image: dnf, ansible_python_interpreter: /usr/bin/python3.9}
workers:
  hosts:
    ubuntu: {ansible_host: 198.18.31.21, lab_image: bare}
    debian: {ansible_host: 198.18.31.22}
