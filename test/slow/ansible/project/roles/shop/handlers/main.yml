- name: count the settings
  shell: wc -l </etc/shop/shop.conf >/etc/shop/count

- name: restart shop
  service: name=shop state=restarted
