description: PostgreSQL with the shop's database.
vars:
  postgresql_versions: { bookworm: 15, trixie: 17 }
  config_dir: "/etc/postgresql/{{ postgresql_versions[facts.codename] }}/main"
  work_mem: 8MB
health:
  - pg_isready -q
  # A reload keeps the old rules if the new ones have an error, and the next restart would fail.
  - command_output:
      run: runuser -u postgres -- psql -Atc 'select error from pg_hba_file_rules where error is not null'
      equals: ""
resources:
  - { type: package, name: postgresql }
  - type: file
    path: "{{ config_dir }}/conf.d/shop.conf"
    source: shop.conf.j2
    restarts: [postgresql.service]
  - type: block
    name: shop
    path: "{{ config_dir }}/pg_hba.conf"
    content: |
      {% for web in web_nodes %}
      host shop shop {{ web.facts.ipv4 }}/32 scram-sha-256
      {% endfor %}
    reloads: [postgresql.service]
  - { type: systemd_unit, name: postgresql.service, state: started, enabled: true }
  - type: command
    id: database-user
    user: postgres
    run: createuser shop
    unless: psql -Atc 'select rolname from pg_roles' | grep -qx shop
  - type: command
    id: database
    user: postgres
    run: createdb --owner shop shop
    unless: psql -Atc 'select datname from pg_database' | grep -qx shop
  - type: command
    id: database-password
    user: postgres
    env: { PGPASSWORD: "{{ db_password }}" }
    run: |
      psql -v ON_ERROR_STOP=1 <<'SQL'
      \getenv password PGPASSWORD
      alter role shop password :'password';
      SQL
    unless: psql -h 127.0.0.1 -U shop -c 'select 1' shop
