- name: a service's account that is not there
  declared: { type: user, name: shop, system: true, home: /srv/shop }
  facts: { texts: { /etc/passwd: "root:x:0:0::/root:/bin/bash\n", /etc/group: "root:x:0:\n" } }
  record: { type: user, id: "user:shop", name: shop, system: true, home: /srv/shop, state: present }
  observed: null
  finding: { "install: missing": { home: /srv/shop } }
  effects: ["set-account shop true /srv/shop null null false"]
- name: as declared, whatever is left out
  declared: { type: user, name: shop, groups: [adm, www-data] }
  facts:
    texts:
      /etc/passwd: "shop:x:998:998::/srv/shop:/bin/false\n"
      /etc/group: "www-data:x:33:shop,x\nadm:x:4:shop\nshop:x:998:\n"
  finding: null
- name: shell and groups differ; a group that somebody added goes
  declared: { type: user, name: ana, shell: /bin/bash, groups: [adm] }
  facts:
    texts:
      /etc/passwd: "ana:x:1000:1000::/home/ana:/bin/sh\n"
      /etc/group: "sudo:x:27:ana\nadm:x:4:ana\nana:x:1000:\n"
  observed: { exists: true, home: /home/ana, shell: /bin/sh, groups: [adm, sudo] }
  finding: { "write: shell groups": { shell: /bin/bash, groups: [adm] } }
  effects: ['set-account ana false null /bin/bash ["adm"] true']
- name: another key may log in; its keys are written whole, as its own
  declared:
    type: user
    name: ana
    authorized_keys: ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAQOWxzmZqNCOFnDqMYd4YhLYO67LBr5ZkSNVC8o6lt4 ana@laptop"]
  facts:
    texts:
      /etc/passwd: "ana:x:1000:100::/home/ana:/bin/sh\n"
      /etc/group: "users:x:100:\n"
      /home/ana/.ssh/authorized_keys: "# old\nssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBBB eve\nno key\n"
  observed:
    exists: true
    home: /home/ana
    shell: /bin/sh
    groups: []
    authorized_keys: ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBBB eve"]
  finding:
    {
      "write: authorized_keys": { authorized_keys: ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAQOWxzmZqNCOFnDqMYd4YhLYO67LBr5ZkSNVC8o6lt4 ana@laptop"] },
    }
  effects:
    - make-directory /home/ana/.ssh 0700 ana users
    - write-file /home/ana/.ssh/authorized_keys "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAQOWxzmZqNCOFnDqMYd4YhLYO67LBr5ZkSNVC8o6lt4 ana@laptop\n" 0600 ana users
- name: keys of an account whose home is elsewhere
  declared: { type: user, name: ana, authorized_keys: [] }
  facts: { texts: { /etc/passwd: "ana:x:1000:100::/srv/ana:/bin/sh\n", /etc/group: "users:x:100:\n" } }
  finding: "error noop: home-elsewhere"
- name: its home moved; files stay where they are
  declared: { type: user, name: ana, home: /srv/ana }
  facts: { texts: { /etc/passwd: "ana:x:1000:100::/home/ana:/bin/sh\n", /etc/group: "users:x:100:\n" } }
  finding: { "write: home": { home: /srv/ana } }
  effects: [set-account ana false /srv/ana null null true]
- name: to be gone
  declared: { type: user, name: ana, state: absent }
  facts: { texts: { /etc/passwd: "ana:x:1000:100::/srv/ana:/bin/sh\n", /etc/group: "users:x:100:\n" } }
  finding: "remove: exists"
  effects: [remove-account ana]
- name: the machine did not say
  declared: { type: user, name: ana }
  facts: { texts: { /etc/passwd: null } }
  finding: "error noop: not-observed"
- name: root stays
  declared: { type: user, name: root, state: absent }
  problems: [not-ours]
- name: something that is no public key
  declared: { type: user, name: ana, authorized_keys: ["-----BEGIN OPENSSH PRIVATE KEY-----"] }
  invalid: must be a public key
