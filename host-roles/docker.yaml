description: Docker with Compose, and container logs that cannot fill the disk.
vars:
  docker_packages: [docker.io, docker-cli, docker-compose]
  docker_settings: {}
  docker_all_settings: >-
    {{ {'log-driver': 'local', 'live-restore': true} | combine(docker_settings)
    | dict2items | rejectattr('value', 'none') | list | items2dict }}
vars_schema:
  docker_packages:
    description: The packages of the engine and of Compose. The default fits Debian 13, and the example Ubuntu 24.04
    examples: [[docker.io, docker-compose-v2]]
    type: array
    minItems: 1
    items: { type: string }
  docker_settings:
    description: "The content of daemon.json, besides `log-driver: local` and `live-restore: true`. The value `\"{{ none }}\"` leaves a key out. A change restarts the engine, and containers keep running unless live restore is turned off. New log settings apply only to new containers, so the role names those whose logs have no limit. With the containerd image store, `data-root` moves volumes and logs, while images stay in `/var/lib/containerd`"
    examples: [{ data-root: /data/docker }]
    access: true
    type: object
    propertyNames: { pattern: "^[a-z0-9-]+$" }
    properties:
      data-root: { type: [string, "null"], pattern: "^/" }
      features: { type: [object, "null"], additionalProperties: { type: boolean } }
      live-restore: { type: [boolean, "null"] }
      log-driver: { type: [string, "null"] }
      log-opts: { type: [object, "null"], additionalProperties: { type: string } }
health:
  - docker version --format '{% raw %}{{ .Server.Version }}{% endraw %}' | grep -q .
  - docker compose version | grep -q 'Compose version'
resources:
  - type: assert
    name: keeps containers and settings
    env:
      PACKAGES: "{{ docker_packages | join(' ') }}"
      DECLARED_KEYS: "{{ docker_settings | list | join(' ') }}"
      WRITTEN_KEYS: "{{ docker_all_settings | list | join(' ') }}"
      DATA_ROOT: "{{ docker_all_settings['data-root'] | default('/var/lib/docker') }}"
      STORAGE_DRIVER: "{{ docker_all_settings['storage-driver'] | default('') }}"
      SNAPSHOTTER: "{{ docker_all_settings.get('features', {}).get('containerd-snapshotter') | to_json }}"
      USERNS_REMAP: "{{ docker_all_settings['userns-remap'] | default('') }}"
      LIVE_RESTORE: "{{ docker_all_settings['live-restore'] | default(false) | to_json }}"
    source: can-apply.sh
    template: false
  - { type: package, names: "{{ docker_packages }}" }
  - { type: directory, path: /etc/docker }
  - type: file
    path: /etc/docker/daemon.json
    content: |
      {{ docker_all_settings | to_nice_json }}
    validate: dockerd --validate --config-file %s
    restarts: [docker.service]
  - { type: file, path: /usr/local/bin/docker-settings, source: docker-settings, template: false, mode: "0755" }
  - { type: directory, path: /etc/systemd/system/docker.service.d }
  - { type: file, path: /etc/systemd/system/docker.service.d/loaded-settings.conf, source: loaded-settings.conf }
  - type: command
    id: settings-loaded
    env:
      # These are the settings that the engine reports. For the others, the file that it has loaded counts.
      SETTINGS: |-
        {% for key in ['live-restore', 'log-driver', 'data-root', 'storage-driver', 'default-runtime', 'debug',
          'bip', 'bridge', 'fixed-cidr', 'icc', 'ip', 'ip-masq', 'ipv6', 'mtu'] if key in docker_all_settings %}
        {{ key }} {{ docker_all_settings[key] | to_json if docker_all_settings[key] is boolean else docker_all_settings[key] }}
        {% endfor %}
    unless: docker-settings compare
    explain: true
    run: docker-settings prepare-restart
    undo: docker-settings prepare-rollback
    restarts: [docker.service]
  - { type: systemd_unit, name: docker.service, state: started, enabled: true }
  - type: assert
    name: container logs have a limit
    when: docker_all_settings.get('log-driver', 'json-file') != 'json-file' or 'max-size' in docker_all_settings.get('log-opts', {})
    source: unlimited-logs.sh
    template: false
    severity: warn
