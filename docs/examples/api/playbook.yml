# SPDX-License-Identifier: Apache-2.0
# Keeps one guest defined and running. A second run changes nothing.
- name: A guest in Domus
  hosts: localhost
  gather_facts: false
  vars:
    api: "{{ lookup('env', 'DOMUS_URL') }}/api/v1"
    guest: "{{ api }}/guests/{{ definition.name }}"
    definition:
      name: ansible1
      memory_mib: 256
      nics: [{bridge: br0}]
  module_defaults:
    ansible.builtin.uri:
      headers:
        Authorization: "Bearer {{ lookup('env', 'DOMUS_TOKEN') }}"
      ca_path: "{{ lookup('env', 'DOMUS_CA_FILE') }}"
      timeout: 300
  tasks:
    - name: Read its definition
      ansible.builtin.uri: {url: "{{ guest }}/definition", status_code: [200, 404]}
      register: before

    - name: Create it
      ansible.builtin.uri: {url: "{{ api }}/guests", method: POST, body: "{{ definition }}", body_format: json}
      when: before.status == 404
      changed_when: true

    - name: Update it
      ansible.builtin.uri: {url: "{{ guest }}/definition", method: PUT, body: "{{ definition }}", body_format: json}
      when: before.status == 200 and before.json != definition
      changed_when: true

    - name: Read its state
      ansible.builtin.uri: {url: "{{ guest }}"}
      register: now

    - name: Start it
      ansible.builtin.uri: {url: "{{ guest }}/start", method: POST}
      when: now.json.desired != "running"
      changed_when: true
