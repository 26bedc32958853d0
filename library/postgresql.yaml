description: PostgreSQL with the listed users and databases. It never drops one.
vars:
  postgresql_users: []
  postgresql_databases: []
  postgresql_access: []
  postgresql_settings: {}
  postgresql_version: >-
    {{ {'bookworm': 15, 'trixie': 17, 'jammy': 14, 'noble': 16, 'resolute': 18}.get(facts.codename)
    or ('set postgresql_version, because the role does not know the release ' ~ facts.codename) | fail }}
  postgresql_cluster: main
  postgresql_directory: "/etc/postgresql/{{ postgresql_version }}/{{ postgresql_cluster }}"
  postgresql_service: "postgresql@{{ postgresql_version }}-{{ postgresql_cluster }}.service"
  postgresql_port: "{{ postgresql_settings.port | default(5432) }}"
  postgresql_all_settings: "{{ {'listen_addresses': '*' if postgresql_access else 'localhost'} | combine(postgresql_settings) }}"
  # Any other setting may admit clients or run a program, as `listen_addresses` and `archive_command` do.
  postgresql_trusted_settings: >-
    {{ postgresql_settings | dict2items
    | rejectattr('key', 'match', '(max_|min_wal_|autovacuum|checkpoint_|effective_|log_min_|.*_(mem|buffers|cost|timeout)$)')
    | items2dict }}
vars_schema:
  postgresql_users:
    description: The users that can log in
    access: true
    type: array
    items:
      type: object
      required: [name, password]
      additionalProperties: false
      properties:
        name: { description: The user's name, type: string, pattern: &name "^[^/\\p{Cc}]\\P{Cc}{0,62}$" }
        password: { description: "A secret, such as `{ secret_ref: \"age:shop_db\" }`. Rotating it changes the password", type: string, minLength: 1 }
  postgresql_databases:
    description: The databases to create
    examples: [[{ name: shop, owner: shop }]]
    access: true
    type: array
    items:
      type: object
      required: [name]
      additionalProperties: false
      properties:
        name: { description: The database's name, type: string, pattern: *name }
        owner: { description: "Without it, a database keeps its owner, and a new one belongs to `postgres`", type: string, pattern: *name }
  postgresql_access:
    description: Who may log in from other machines, besides the rules that pg_hba.conf already has. With any entry, `listen_addresses` defaults to all addresses
    examples: [[{ database: shop, user: shop, from: 10.99.0.0/24 }]]
    access: true
    type: array
    items:
      type: object
      required: [database, user, from]
      additionalProperties: false
      properties:
        database: { description: "A database, `all` or `replication`", type: string, pattern: *name }
        user: { description: "A user, `+GROUP` or `all`", type: string, pattern: *name }
        from:
          description: An address, network or host name, or a list of them
          type: [string, array]
          pattern: &source "^[A-Za-z0-9.:-]+(/[0-9]+)?$"
          items: { type: string, pattern: *source }
  postgresql_settings:
    description: Settings that override those of postgresql.conf. The server is reloaded, and restarted only for a setting that needs it
    examples: [{ work_mem: 8MB }]
    type: object
    propertyNames: { pattern: "^[A-Za-z_][A-Za-z0-9_.]*$" }
    properties: { listen_addresses: { type: string } }
    additionalProperties: { type: [string, number, boolean] }
  postgresql_trusted_settings:
    description: Those of `postgresql_settings` that do more than tune the server. Plans list their changes under Trust. Do not set it
    access: true
    type: object
  postgresql_version:
    description: The major version. The default is the distribution's. The role never upgrades a cluster
    type: [integer, string]
    pattern: "^[0-9]+$"
  postgresql_cluster:
    description: The cluster's name in `pg_lsclusters`. Any other than `main` must exist already
    type: string
    pattern: "^[A-Za-z0-9_.]+$"
health:
  - pg_isready -q -p {{ postgresql_port | quote }}
resources:
  - type: assert
    name: keeps the cluster and its clients
    env:
      VERSION: "{{ postgresql_version }}"
      CLUSTER: "{{ postgresql_cluster }}"
      DIRECTORY: "{{ postgresql_directory }}"
      PORT: "{{ postgresql_port }}"
      DATA_DIRECTORY: "{{ postgresql_settings.data_directory | default('') }}"
      LISTEN_ADDRESSES: "{{ postgresql_all_settings.listen_addresses }}"
      DECLARED_KEYS: "{{ postgresql_settings | list | join(' ') }}"
    source: can-apply.sh
  - type: assert
    for_each: "{{ postgresql_users }}"
    name: "keeps the password of {{ item.name }}"
    env: { NAME: "{{ item.name }}", PGPASSWORD: "{{ item.password }}", PGCLUSTER: "{{ postgresql_version }}/{{ postgresql_cluster }}" }
    source: keeps-password.sh
    template: true
  - { type: package, name: "postgresql-{{ postgresql_version }}" }
  - type: directory
    path: "{{ postgresql_settings.data_directory | default('/var/lib/postgresql/' ~ postgresql_version ~ '/' ~ postgresql_cluster) }}"
    preserve: [mode, owner, group]
    data: { written_by: ["{{ postgresql_service }}"] }
  - type: file
    path: "{{ postgresql_directory }}/conf.d/rollcall.conf"
    content: |
      {% for key, value in postgresql_all_settings | items %}
      {% set escaped = value | string | replace('\\', '\\\\') | replace("'", "''") | replace('\n', '\\n') %}
      {{ key }} = '{{ escaped }}'
      {% endfor %}
    validate: /usr/lib/postgresql/{{ postgresql_version }}/bin/postgres -C port -D {{ postgresql_directory | quote }} -c config_file=%s
    reloads: ["{{ postgresql_service }}"]
  - type: block
    name: access
    path: "{{ postgresql_directory }}/pg_hba.conf"
    content: "{% include 'access.j2' %}"
    reloads: ["{{ postgresql_service }}"]
  - { type: directory, path: "/etc/systemd/system/{{ postgresql_service }}.d" }
  # The order matters only at boot, so a reload replaces the restart that a drop-in implies.
  - type: file
    path: "/etc/systemd/system/{{ postgresql_service }}.d/after-network.conf"
    source: after-network.conf.j2
    reloads: ["{{ postgresql_service }}"]
  # postgresql.service only groups the clusters, and stays active without them.
  - { type: systemd_unit, name: "{{ postgresql_service }}", state: started, enabled: true }
  - { type: systemd_unit, name: postgresql.service, state: started, enabled: true }
  # Its undo runs after the files are restored, so it cannot use a script that the role installs.
  - type: command
    id: restart-if-settings-need-it
    env: { UNIT: "{{ postgresql_service }}", PGCLUSTER: "{{ postgresql_version }}/{{ postgresql_cluster }}" }
    run_on: ["file:{{ postgresql_directory }}/conf.d/rollcall.conf"]
    may_restart: ["{{ postgresql_service }}"]
    run: &restart-if-needed |
      # Restarts PostgreSQL if a setting needs that.
      systemctl -q is-active "$UNIT" || exit 0
      systemctl reload "$UNIT" && sleep 1
      # This also fails if the files name another port than the server has.
      runuser -u postgres -- psql -XwAt -c 'select bool_or(pending_restart) from pg_settings' postgres | grep -qx f && exit 0
      systemctl reset-failed "$UNIT"
      systemctl restart "$UNIT" || { journalctl -qu "$UNIT" -n 30 -o cat | grep FATAL | tail -n 1 >&2; exit 1; }
    undo: *restart-if-needed
  - { type: file, path: /usr/local/bin/postgresql-settings, source: postgresql-settings, mode: "0755" }
  - { type: file, path: /usr/local/bin/postgresql-ensure, source: postgresql-ensure, template: true, mode: "0755" }
  - type: command
    id: settings-loaded
    env: { VERSION: "{{ postgresql_version }}", CLUSTER: "{{ postgresql_cluster }}", DIRECTORY: "{{ postgresql_directory }}" }
    unless: postgresql-settings compare
    explain: true
    run: postgresql-settings load
    undo: systemctl try-reload-or-restart {{ postgresql_service | quote }}
  - type: command
    for_each: "{{ postgresql_users }}"
    id: "user-{{ item.name }}"
    user: postgres
    env: { NAME: "{{ item.name }}", PGPASSWORD: "{{ item.password }}", PGPORT: "{{ postgresql_port }}" }
    unless: postgresql-ensure has-user
    run: postgresql-ensure user
    undo: postgresql-ensure earlier-password
  - type: command
    for_each: "{{ postgresql_databases }}"
    id: "database-{{ item.name }}"
    user: postgres
    env: { NAME: "{{ item.name }}", OWNER: "{{ item.owner | default('') }}", PGPORT: "{{ postgresql_port }}" }
    unless: postgresql-ensure has-database
    run: postgresql-ensure database
    undo: postgresql-ensure earlier-owner
  - type: assert
    for_each: "{{ postgresql_users }}"
    name: "a standby has got the user {{ item.name }} from its primary"
    severity: warn
    env: { NAME: "{{ item.name }}", PGPASSWORD: "{{ item.password }}", PGPORT: "{{ postgresql_port }}", KIND: user }
    source: is-replicated.sh
  - type: assert
    for_each: "{{ postgresql_databases }}"
    name: "a standby has got the database {{ item.name }} from its primary"
    severity: warn
    env: { NAME: "{{ item.name }}", OWNER: "{{ item.owner | default('') }}", PGPORT: "{{ postgresql_port }}", KIND: database }
    source: is-replicated.sh
