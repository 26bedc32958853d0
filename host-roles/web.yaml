description: The shop behind nginx.
vars:
  database: "{{ nodes('role:db', environment) | first }}"
  # To deploy an archive instead of files/shop/, set in a group: release: { version: …, url: …, sha256: … }
  release_dir: "/opt/shop/{{ release.version | default('bundled') }}"
rollout: { after: [role:db], max_unavailable: 1 }
drain:
  on: [role:lb]
  out: lbctl disable "$NODE"
  in: lbctl enable "$NODE"
health:
  - { http_ok: "http://127.0.0.1:{{ web_port }}/" }
resources:
  - { type: package, names: [nginx, python3, python3-psycopg2] }
  - { type: group, name: shop, system: true }
  - { type: user, name: shop, system: true, shell: /usr/sbin/nologin }
  - { type: directory, path: /opt/shop }
  - type: directory
    when: release is not defined
    path: "{{ release_dir }}"
    source: shop
    restarts: [shop.service]
  - type: download
    when: release is defined
    path: "{{ release_dir }}"
    url: "{{ release.url }}"
    sha256: "{{ release.sha256 }}"
    unpack: true
    restarts: [shop.service]
  - { type: link, path: /opt/shop/current, target: "{{ release_dir }}", restarts: [shop.service] }
  - type: file
    path: /etc/shop.json
    source: shop.json.j2
    mode: "0640"
    group: shop
    restarts: [shop.service]
  - { type: file, path: /etc/systemd/system/shop.service, source: shop.service }
  - { type: systemd_unit, name: shop.service, state: started, enabled: true }

  - { type: link, path: /etc/nginx/sites-enabled/default, state: absent, reloads: [nginx.service] }
  - type: file
    path: /etc/nginx/sites-available/shop
    source: nginx.conf.j2
    reloads: [nginx.service]
  - { type: link, path: /etc/nginx/sites-enabled/shop, target: ../sites-available/shop, reloads: [nginx.service] }
  - { type: systemd_unit, name: nginx.service, state: started, enabled: true, validate: nginx -t }
