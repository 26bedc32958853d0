role: web
version: 1
description: The shop's web server.
resources:
  - { type: package, name: nginx }
  - { type: file, path: /etc/nginx/shop.conf, source: shop.conf, restarts: [nginx.service] }
  - { type: systemd_unit, name: nginx.service, state: started, enabled: true }
