description: An SSH server that accepts only keys.
vars:
  sshd_settings: {}
  sshd_defaults:
    PasswordAuthentication: "no"
    KbdInteractiveAuthentication: "no"
    PermitRootLogin: prohibit-password
    X11Forwarding: "no"
  sshd_all_settings: "{{ sshd_defaults | combine(sshd_settings) }}"
  sshd_lines: |
    {% for key, values in sshd_all_settings | items %}
    {% for value in [values] | flatten %}
    {{ key }} {{ value | ternary('yes', 'no') if value is boolean else value }}
    {% endfor %}
    {% endfor %}
vars_schema:
  sshd_settings:
    description: Settings of sshd_config, which are added to `sshd_defaults`. A list gives one line for each item. With SELinux, allow a new `Port` first with `semanage port -a -t ssh_port_t -p tcp PORT`
    examples: [{ PermitRootLogin: "no", Port: [22, 2222] }]
    access: true
    type: object
    propertyNames: &keyword { pattern: "^[A-Z][A-Za-z0-9]+$" }
    additionalProperties: &values
      type: [string, integer, boolean, array]
      pattern: &line "^[^\\r\\n]+$"
      items: { type: [string, integer, boolean], pattern: *line }
  sshd_defaults:
    description: The settings that apply unless `sshd_settings` has them
    access: true
    type: object
    propertyNames: *keyword
    additionalProperties: *values
health:
  - /usr/sbin/sshd -t
resources:
  - type: assert
    name: keeps logins
    env:
      SETTINGS: "{{ sshd_lines }}"
      DECLARED_KEYS: "{{ sshd_settings | list | join(' ') }}"
      DEFAULTS: "{% for key, value in sshd_defaults | items if key not in sshd_settings %} {{ key }}={{ value }} {% endfor %}"
    source: can-apply.sh
  - { type: assert, name: no exceptions, severity: warn, source: has-no-exceptions.sh }
  # sshd uses the first value that it reads, so this file sorts before those of cloud-init.
  - type: file
    path: /etc/ssh/sshd_config.d/00-rollcall.conf
    content: "{{ sshd_lines }}"
  # Where ssh.socket is in use, systemd listens instead of sshd.
  - { type: directory, path: /etc/systemd/system/ssh.socket.d }
  - { type: file, path: /etc/systemd/system/ssh.socket.d/rollcall.conf, source: socket.conf.j2 }
  - { type: file, path: /usr/local/bin/sshd-settings, source: sshd-settings, mode: "0755" }
  - type: command
    id: settings-loaded
    unless: sshd-settings compare
    explain: true
    run: sshd-settings load
    undo: sshd-settings load
    confirm: true
