# What a role NAME says in the version TEXT: always, and what more with an option of the fleet or a version that does harm.
unit: role:NAME
always:
  roster/nodes/NODE.yaml: { roles: [NAME] }
  host-roles/NAME.yaml:
    { role: NAME, version: VERSION, description: A file., resources: [{ type: file, path: /srv/NAME, content: TEXT }] }
safe: { host-roles/NAME.yaml: { risk: safe } }
remove: { host-roles/NAME.yaml: { on_release: remove } }
chain: { host-roles/b.yaml: { requires: [a] } }
nested:
  host-roles/a.yaml: { resources: [{ type: directory, path: /srv/in }] }
  host-roles/b.yaml: { resources: [{ type: file, path: /srv/in/b, content: b }] }
concurrent: { host-roles/NAME.yaml: { rollout: { concurrent: true } } }
secret:
  host-roles/NAME.yaml:
    resources: [{ type: env, path: /srv/NAME.env, vars: { TOKEN: { secret_ref: "env:TOKEN" } } }]
single: { host-roles/NAME.yaml: { rollout: { parallel: "1" } } }
named:
  host-roles/NAME.yaml:
    resources: [{ type: file, path: /srv/NAME.node, content: "{{ node.name }}", template: "true" }]
guarded:
  host-roles/NAME.yaml:
    resources: [{ type: file, path: /srv/NAME.conf, content: TEXT, confirm: "true" }]
# A service of its own; one of another role that reads its file.
served:
  host-roles/NAME.yaml:
    resources:
      - { type: file, path: /etc/systemd/system/app.service, content: "[Service]\nExecStart=/bin/app\nRestart=no\n" }
      - { type: systemd_unit, name: app.service, state: started, unit_file: /etc/systemd/system/app.service }
shared:
  roster/nodes/NODE.yaml: { roles: [app] }
  host-roles/app.yaml:
    role: app
    version: "1"
    description: A service.
    resources:
      - { type: file, path: /etc/systemd/system/app.service, content: "[Service]\nExecStart=/bin/app\nEnvironmentFile=/srv/NAME\n" }
      - { type: systemd_unit, name: app.service, state: started, unit_file: /etc/systemd/system/app.service }
dies:
  host-roles/NAME.yaml:
    resources:
      - { type: file, path: /etc/systemd/system/NAME.service, content: "[Service]\nExecStart=/bin/app\n" }
      - { type: systemd_unit, name: NAME.service, state: started, unit_file: /etc/systemd/system/NAME.service }
runs: { host-roles/NAME.yaml: { resources: [{ type: command, run: RUN, creates: /srv/NAME-TEXT }] } }
drained: { host-roles/NAME.yaml: { rollout: { max_unavailable: "1" }, drain: { out: take out, in: put back } } }
