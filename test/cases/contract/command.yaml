- setup: install -d -o daemon /srv/command
  look: cat /srv/command/value && stat -c %U /srv/command/value
  create:
    - { type: command, id: set, run: echo $V >value, unless: grep -qx "$V" value, undo: rm -f value, user: daemon, cwd: /srv/command, env: { V: one } }
  created: one daemon
  change:
    - { type: command, id: set, run: echo $V >value, unless: grep -qx "$V" value, undo: echo one >value, user: daemon, cwd: /srv/command, env: { V: two } }
  changed: two daemon
  tamper: echo 9 >/srv/command/value
  remove: []
  removed: one daemon
  adopts: true
