role: web
version: 1
description: nginx in front of the shop.
rollout: { after: [role:db] }
health:
  - { http_ok: "http://127.0.0.1/" }
resources:
  - { type: package, name: nginx }
  - { type: file, id: default-site, path: /etc/nginx/sites-enabled/default, state: absent }
  - { type: file, id: site, path: /etc/nginx/conf.d/shop.conf, source: shop.conf, template: true }
  - { type: systemd_unit, name: nginx.service, state: started, enabled: true, validate: nginx -t, reload_on: [default-site, site] }
