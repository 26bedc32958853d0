role: lb
version: 1
description: haproxy in front of the web nodes.
rollout: { after: [role:web] }
health:
  - { http_ok: "http://127.0.0.1/" }
resources:
  - { type: package, name: haproxy }
  - { type: file, id: config, path: /etc/haproxy/haproxy.cfg, source: haproxy.cfg, template: true, validate: "haproxy -c -f %s" }
  - { type: systemd_unit, name: haproxy.service, state: started, enabled: true, reload_on: [config] }
