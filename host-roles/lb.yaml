description: haproxy in front of the web nodes of its environment.
# A new web node enters the list of servers only once it is healthy.
rollout: { after: [role:web] }
health:
  - { http_ok: "http://127.0.0.1/lb-health" }
  # A request must reach a web node, unless all are drained, as the only one is during its change.
  - curl -fsS -m 10 -o /dev/null http://127.0.0.1/ || lbctl empty
resources:
  - { type: package, names: [haproxy, socat] }
  - { type: file, path: /usr/local/sbin/lbctl, source: lbctl, mode: "0755" }
  - type: file
    path: /etc/haproxy/haproxy.cfg
    source: haproxy.cfg.j2
    validate: haproxy -c -f %s
    reloads: [haproxy.service]
  - { type: systemd_unit, name: haproxy.service, state: started, enabled: true }
