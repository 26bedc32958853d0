- files: { one/a: "1", one/sub/b: "1", two/a: "2" }
  look: cd /srv/tree && find . -mindepth 1 | sort && cat a
  create: [{ type: directory, path: /srv/tree, source: one, purge: true }]
  created: ./a ./sub ./sub/b 1
  change: [{ type: directory, path: /srv/tree, source: two, purge: true }]
  changed: ./a 2
  tamper: mkdir /srv/tree/stray; touch /srv/tree/stray/file
  remove: [{ type: directory, path: /srv/tree, purge: true, state: absent }]

- setup: mkdir -p '/srv/data/a b'; touch '/srv/data/a b/f' /srv/outside; chgrp adm '/srv/data/a b/f'; ln -s /srv/outside /srv/data/link
  look: stat -c '%U:%G:%a' '/srv/data/a b' '/srv/data/a b/f' /srv/outside
  create: [{ type: directory, path: /srv/data, owner: daemon, mode: "0750", file_mode: "0640", recurse: true }]
  created: daemon:root:750 daemon:adm:640 root:root:644
  change: [{ type: directory, path: /srv/data, owner: bin, recurse: true }]
  changed: bin:root:750 bin:adm:640 root:root:644
  tamper: chown root '/srv/data/a b/f'
  remove: []
  removed: daemon:root:750 daemon:adm:640 root:root:644
  adopts: true

- look: find /srv/deep -printf '%p:%u:%m\n' 2>/dev/null | sort; stat -c %U /srv
  create:
    - { type: directory, path: /srv/deep/er/a, parents: true, owner: daemon, mode: "0750" }
    - { type: directory, path: /srv/deep/er/b, parents: true }
  created: /srv/deep/er/a:daemon:750 /srv/deep/er/b:root:755 /srv/deep/er:daemon:750 /srv/deep:daemon:750 root
  change:
    - { type: directory, path: /srv/deep/er/a, parents: true, owner: daemon, mode: "0700" }
    - { type: directory, path: /srv/deep/er/b, parents: true }
  changed: /srv/deep/er/a:daemon:700 /srv/deep/er/b:root:755 /srv/deep/er:daemon:750 /srv/deep:daemon:750 root
  tamper: rmdir /srv/deep/er/a
  removed: /srv/deep/er:daemon:750 /srv/deep:daemon:750 root

- setup: mkdir /srv/kept; touch /srv/kept/file
  look: ls -d /srv/kept/file /srv/any*
  create: [{ type: link, path: /srv/any, target: kept }, { type: directory, path: /srv/anywhere }]
  created: /srv/any /srv/anywhere /srv/kept/file
  change:
    - { type: directory, path: /srv/any, state: absent, purge: true, force: true }
    - { type: directory, path: /srv/anywhere, state: absent, purge: true, force: true }
  changed: /srv/kept/file
  tamper: touch /srv/any
