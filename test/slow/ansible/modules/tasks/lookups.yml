- template: src=keys.j2 dest=/opt/files/keys
  vars: { name: shadowed }
- copy: { dest: "/opt/files/key-{{ item }}", content: "{{ lookup('file', playbook_dir ~ '/files/keys/{{ item }}.pub') }}\n" }
  loop: [ana, ben]
- lineinfile: { path: /opt/files/listed, line: "{{ item }}", create: yes }
  with_file: [keys/ana.pub, "keys/{{ 'ben' }}.pub"]
- copy: { dest: /opt/files/settings, content: "{{ lookup('file', 'settings.json') }}" }
- copy: { dest: /opt/files/part, content: "[{{ lookup('template', 'part.j2') }}]\n" }
