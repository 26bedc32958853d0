- name: Configure the shop
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: /etc/shop/{{ item }}
    group: shop
    mode: 0640
  loop: [shop.conf]
  notify: [restart shop, count the settings]

- block:
    - name: Write the limits
      copy: { dest: "/etc/shop/{{ item.key }}.limit", content: "{{ item.value }} MB" }
      with_dict: "{{ shop_limits }}"
    - name: Link the current release
      file: src={{ shop_home }} dest=/srv/current state=link

- name: Seed the catalogue
  command: touch seeded a;b creates=seeded chdir={{ shop_home }}
