- setup: |
    printf '[Service]\nExecStartPre=/bin/cp /srv/unit.conf /run/loaded\nExecStart=/bin/sleep 9999\n' >/etc/systemd/system/demo.service
    systemctl daemon-reload
  look: systemctl is-active demo && cat /run/loaded
  create:
    - { type: file, path: /srv/unit.conf, content: one, restarts: [demo.service] }
    - { type: systemd_unit, name: demo.service, state: started }
  created: active one
  change:
    - { type: file, path: /srv/unit.conf, content: two, restarts: [demo.service] }
    - { type: systemd_unit, name: demo.service, state: started }
  changed: active two
  tamper: systemctl stop demo
  remove: [{ type: systemd_unit, name: demo.service, state: stopped }, { type: file, path: /srv/unit.conf, state: absent }]
  adopts: true
