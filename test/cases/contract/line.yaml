- setup: printf '[a]\n\351\n[b]\n' >/srv/line; chown daemon /srv/line; chmod 640 /srv/line
  look: tr '\351' e </srv/line; stat -c '%U %a' /srv/line
  create:
    - { type: line, path: /srv/line, match: ^port=, line: port=1, after: '^\[a\]' }
    - { type: line, path: /srv/line, line: "$x 'y'", before: '^\[b\]', validate: grep -q port %s }
  created: "[a] port=1 e $x 'y' [b] daemon 640"
  change:
    - { type: line, path: /srv/line, match: ^port=, line: port=2 }
    - { type: line, path: /srv/line, line: "$x 'y'", before: '^\[b\]' }
  changed: "[a] port=2 e $x 'y' [b] daemon 640"
  tamper: sed -i s/port=2/port=9/ /srv/line
