description: A status page in a container, behind HTTPS.
requires: [docker]
vars:
  acme_server: https://acme-v02.api.letsencrypt.org/directory
health:
  - { http_ok: "http://127.0.0.1:3001/" }
resources:
  - { type: compose, name: status, source: status }
  - { type: package, names: [nginx, certbot] }
  - type: certificate
    name: status
    domains: ["{{ status_domain }}"]
    server: "{{ acme_server }}"
    webroot: /var/www/acme
    reloads: [nginx.service]
  - { type: file, path: /etc/nginx/conf.d/status.conf, source: nginx.conf.j2, reloads: [nginx.service] }
  - { type: systemd_unit, name: nginx.service, state: started, enabled: true, validate: nginx -t }
