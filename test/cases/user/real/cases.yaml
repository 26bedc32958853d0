# DESIGN §3.2 `user` from check to check.

- name: a service's account and one for a person, with groups and keys
  declared:
    - { type: user, name: shop, system: true, home: /srv/shop }
    - type: user
      name: ana
      groups: [adm]
      authorized_keys: ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAQOWxzmZqNCOFnDqMYd4YhLYO67LBr5ZkSNVC8o6lt4 ana@laptop"]
    - { type: file, path: /etc/shop.conf, content: "", group: shop }
  before: ["user:shop: install missing", "user:ana: install missing", "file:/etc/shop.conf: write missing"]
  # The test nodes also read a key file that all accounts share.
  after: ["user:ana: warn noop other-credentials"]
  holds:
    "getent passwd shop ana | cut -d: -f1,6,7; id -nG ana; [ $(id -u shop) -lt 1000 ] && echo system":
      "shop:/srv/shop:/usr/sbin/nologin\nana:/home/ana:/bin/bash\nana adm\nsystem\n"
    "stat -c '%a %U %G' /home/ana/.ssh /home/ana/.ssh/authorized_keys": "700 ana ana\n600 ana ana\n"

- name: what somebody added by hand goes
  setup: usermod -aG sudo ana; echo 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBBB eve' >>/home/ana/.ssh/authorized_keys
  declared:
    - type: user
      name: ana
      groups: [adm]
      authorized_keys: ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAQOWxzmZqNCOFnDqMYd4YhLYO67LBr5ZkSNVC8o6lt4 ana@laptop"]
  before: ["user:ana: write groups authorized_keys"]
  # The test nodes also read a key file that all accounts share.
  after: ["user:ana: warn noop other-credentials"]
  holds: { "id -nG ana; grep -c . /home/ana/.ssh/authorized_keys": "ana adm\n1\n" }

- name: an account goes, its home stays
  declared: [{ type: user, name: ana, state: absent }]
  before: ["user:ana: remove exists"]
  holds: { "getent passwd ana; ls -d /home/ana": "/home/ana\n" }
