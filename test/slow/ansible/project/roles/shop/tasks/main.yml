- group: name=shop gid=2100

- name: Create the service account
  user: { name: shop, uid: 900, group: shop, system: yes, shell: /usr/sbin/nologin }

- name: Create the directories
  file: { path: "{{ item }}", state: directory, mode: "u=rwx,go=rx" }
  with_items: ["{{ shop_home }}", /etc/shop]

- name: Ship the assets
  copy: src=assets dest={{ shop_home }}

- set_fact:
    workers: "{{ workers * 2 }}"
  when: stage == 'production'

- name: Install the unit
  copy: { src: shop.service, dest: /etc/systemd/system/ }
  notify: restart shop

- name: Run the shop
  systemd: name=shop state=started enabled=yes daemon_reload=yes

- import_tasks: configure.yml
  when: not debug
