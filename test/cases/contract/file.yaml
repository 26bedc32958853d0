- look: cat /srv/file; stat -c ' %U %a' /srv/file
  create: [{ type: file, path: /srv/file, content: one }]
  created: one root 644
  change: [{ type: file, path: /srv/file, content: two, owner: daemon, mode: "0600" }]
  changed: two daemon 600
  tamper: echo 9 >/srv/file
  remove: [{ type: file, path: /srv/file, state: absent }]

- setup: echo theirs >/srv/theirs; chown daemon:adm /srv/theirs
  look: cat /srv/theirs; stat -c '%U:%G %a' /srv/theirs
  create: [{ type: file, path: /srv/theirs, mode: "0600" }]
  created: theirs daemon:adm 600
  change: [{ type: file, path: /srv/theirs, mode: "0640" }]
  changed: theirs daemon:adm 640
  tamper: chmod 666 /srv/theirs
  remove: []
  removed: theirs daemon:adm 600
