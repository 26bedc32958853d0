- setup: mkdir -p /srv/link/one /srv/link/two
  look: readlink /srv/link/current /srv/link/other
  create:
    - { type: link, path: /srv/link/current, target: one }
    - { type: link, path: /srv/link/other, target: "/no \"where\" é" }
  created: one /no "where" é
  change:
    - { type: link, path: /srv/link/current, target: /srv/link/two }
    - { type: link, path: /srv/link/other, target: "/no \"where\" é" }
  changed: /srv/link/two /no "where" é
  tamper: ln -sfn /nowhere /srv/link/current
