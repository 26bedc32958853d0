- include_vars: "{{ ansible_os_family }}.yml"

- name: Install the base packages
  apt: name={{ base_packages }}

- name: Only on Red Hat
  file: path=/srv/redhat state=directory
  when: ansible_os_family == "RedHat"

- name: Create the accounts
  user:
    name: "{{ person.name }}"
    comment: "{{ person.name | capitalize }} O'Example"
    groups: "{{ person.groups | default(omit) }}"
    shell: /bin/bash
  loop: "{{ people }}"
  loop_control: { loop_var: person }

- name: Raise the level
  lineinfile: dest=/etc/demo-conf.conf regexp='^level\s' line="level = 9"

- name: List the ports
  blockinfile:
    path: /etc/demo-conf.conf
    block: |
      http_port = {{ http_port }}

- name: Clean up at night
  cron: { name: clean up, hour: 2, minute: 30, job: "echo 'it is late' >/dev/null", user: ana }

- name: Report weekly
  cron: { name: report, special_time: weekly, job: /bin/true, user: root, cron_file: report }

- name: Remove the banner
  file: path=/etc/issue.net state=absent

- name: Let everyone log in
  authorized_key:
    user: "{{ item.name }}"
    key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHk0bXBsZWtleW9ubHlmb3JkZW1vbnN0cmF0aW9uMTIz team
  with_items: "{{ people }}"

- name: Rename the system
  replace: { path: /etc/issue, regexp: '^Debian (\S+)', replace: 'Our $hop \1' }

- name: Keep a copy
  copy: { src: /etc/debian_version, dest: /srv/version, remote_src: yes }

- file: path=/srv/version mode=a+x

- sysctl: name=net.core.somaxconn value=1000

- debconf: { name: demo-conf, question: demo-conf/quiet, vtype: boolean, value: "true" }
