role: db
version: 1
description: PostgreSQL.
resources:
  - { type: package, name: postgresql }
  - { type: file, id: settings, path: /etc/postgresql/15/main/conf.d/shop.conf, source: shop.conf }
  - { type: systemd_unit, name: postgresql.service, state: started, enabled: true, restart_on: [settings] }
