- setup: |
    git init -q /srv/origin; cd /srv/origin
    for n in 1 2; do echo $n >version; git add .; git -c user.name=t -c user.email=t@example.org commit -qm $n; git rev-parse HEAD; done
    chown -R deploy .
  look: ls -d /srv/checkout && cat /srv/checkout/version && stat -c %U /srv/checkout/version
  create: [{ type: git, repo: /srv/origin, path: /srv/checkout, commit: SETUP1, owner: deploy }]
  created: /srv/checkout 1 deploy
  change: [{ type: git, repo: /srv/origin, path: /srv/checkout, commit: SETUP2, owner: deploy }]
  changed: /srv/checkout 2 deploy
  tamper: echo 9 >/srv/checkout/version
