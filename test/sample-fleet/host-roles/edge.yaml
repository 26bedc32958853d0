role: edge
version: 3
description: |
  The public web edge: Caddy with the sites we serve, its log rotation, and a
  nightly job that purges the page cache.
requires: [gyrum-prober]
mutually_exclusive: []
risk: risky
resources:
  # Caddy, and nobody else on ports 80 and 443.
  - { type: package, name: apache2, state: absent }
  - { type: package, name: caddy, version: present }

  # The sites. `source` names a file under host-roles/edge/files/, shipped byte for byte.
  - { type: file, path: /etc/caddy/Caddyfile, source: Caddyfile }
  - { type: directory, path: /etc/caddy/sites, mode: "0755" }
  - { type: file, path: /etc/caddy/sites/api.caddy, source: sites/api.caddy }
  - { type: file, path: /etc/caddy/sites/www.caddy, source: sites/www.caddy }
  - { type: directory, path: /srv/www, mode: "0755" }
  - type: file
    path: /srv/www/index.html
    content: |
      <!doctype html>
      <title>Example</title>
      <p>It works.

  # Many connections: socket backlog and file handles.
  - type: file
    path: /etc/sysctl.d/70-edge.conf
    content: |
      net.core.somaxconn = 4096
      fs.file-max = 262144

  # Restarted when a site changes: see `rollcall apply --dry-run`, which shows each restart before it happens.
  - type: systemd_unit
    name: caddy.service
    state: started
    enabled: true
    restart_on: ["file:/etc/caddy/Caddyfile"]
    reload_on: ["file:/etc/caddy/sites/api.caddy", "file:/etc/caddy/sites/www.caddy"]

  - { type: package, name: logrotate, version: present }
  - { type: file, path: /etc/logrotate.d/caddy, source: logrotate }

  # The purge: a script, a service and its timer. The unit's own files restart it when they change.
  - { type: file, path: /usr/local/bin/edge-purge, source: edge-purge, mode: "0755" }
  - { type: file, path: /etc/systemd/system/edge-purge.service, source: edge-purge.service }
  - { type: file, path: /etc/systemd/system/edge-purge.timer, source: edge-purge.timer }
  - type: systemd_unit
    name: edge-purge.timer
    state: started
    enabled: true
    unit_file: /etc/systemd/system/edge-purge.timer
