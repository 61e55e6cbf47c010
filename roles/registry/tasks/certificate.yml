---
- name: Certificate | Create a private CA and the registry's certificate
  delegate_to: localhost
  become: false
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  block:
    - name: Certificate | Create the credentials folder
      ansible.builtin.file:
        path: "{{ registry_credentials_dir }}"
        state: directory
        mode: "0700"

    - name: Certificate | Generate the private keys
      community.crypto.openssl_privatekey:
        path: "{{ item }}"
        type: ECC
        curve: secp256r1
        mode: "0600"
      loop: "{{ ([] if registry_ca_certificate else [__registry_ca_key_file]) + ([] if registry_key else [__registry_key_file]) }}"

    # A key that is given is in no file: the modules get its text, whichever it is.
    - name: Certificate | Create the CA
      when: registry_ca_certificate | length == 0
      block:
        - name: Certificate | Create the CA's signing request
          community.crypto.openssl_csr_pipe:
            privatekey_path: "{{ __registry_ca_key_file }}"
            common_name: CA of {{ registry_host }}
            basic_constraints: ["CA:TRUE", "pathlen:0"]
            basic_constraints_critical: true
            key_usage: [keyCertSign, cRLSign]
            key_usage_critical: true
          register: __registry_ca_request
          changed_when: false  # the request is not stored

        - name: Certificate | Create the CA certificate
          community.crypto.x509_certificate:
            path: "{{ __registry_ca_file }}"
            csr_content: "{{ __registry_ca_request.csr }}"
            privatekey_path: "{{ __registry_ca_key_file }}"
            provider: selfsigned
            selfsigned_not_after: +3650d
            mode: "0644"

    - name: Certificate | Create the registry's signing request
      community.crypto.openssl_csr_pipe:
        privatekey_content: "{{ __registry_key_pem }}"
        common_name: "{{ registry_host }}"
        subject_alt_name: ["DNS:{{ registry_host }}"]
        extended_key_usage: [serverAuth]
      register: __registry_request
      changed_when: false  # the request is not stored
      when: registry_certificate | length == 0

    - name: Certificate | Issue the registry's certificate
      community.crypto.x509_certificate:
        path: "{{ __registry_certificate_file }}"
        csr_content: "{{ __registry_request.csr }}"
        provider: ownca
        ownca_content: "{{ __registry_ca_pem }}"
        ownca_privatekey_content: "{{ registry_ca_key or lookup('ansible.builtin.file', __registry_ca_key_file) }}"
        ownca_not_after: +{{ 825 + __registry_days_ahead }}d
        force: true
        mode: "0644"
      when: registry_certificate | length == 0
