- group: name=team gid=2100
- group: name=daemons system=yes
- group: name=obsolete state=absent
- user: name=ana shell=/bin/sh group=team groups=adm,users comment="Ana O'Example"
- user: name=worker system=yes home=/opt/worker
- user: name=homeless create_home=no shell=/bin/false group=2100
- user: name=stayer groups=team append=yes shell=/bin/bash
- user:
    name: "{{ item.name }}"
    uid: "{{ item.uid | default(omit) }}"
    group: "{{ item.group | default(omit) }}"
    create_home: "{{ item.home | default(omit) }}"
    shell: /bin/bash
  loop: [{ name: ben, uid: 3000 }, { name: cem, group: team, home: no }]
- user: name=leaver state=absent

- authorized_key: { user: stayer, key: "{{ public_prefix }}1 new name" }
- authorized_key: { user: stayer, key: "{{ public_prefix }}2", state: absent }
- authorized_key: { user: stayer, key: "{{ public_prefix }}3 a", key_options: 'no-pty,command="echo a b"', comment: backup }
- authorized_key: { user: ana, key: "# laptops\n{{ public_prefix }}0 a\n\n{{ public_prefix }}1 b\n" }
- authorized_key: { user: worker, key: "{{ public_prefix }}0 only", exclusive: yes }

- user: name=retired password='!'
- user: name=paused password_lock=yes
- user: name=builder generate_ssh_key=yes ssh_key_type=ed25519 ssh_key_comment=builder
- group: name=namesake
- user: name=namesake shell=/bin/bash
