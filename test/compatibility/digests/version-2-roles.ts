// biome-ignore-all lint/suspicious/noTemplateCurlyInString: The shell has the same syntax for its variables
// version-2-roles.json has the digests that release 0.10.0 (c9032545) computed for these files. Never edit either.

const node = (name: string, vars: string) =>
  `name: ${name}\nclass: ${name === "n1" ? "web" : "db"}\naddress: ${name}.example.org\nroles: [fixed, personal, selective, stack, jinja, constant]\nvars: ${vars}\n`;

const COMPOSE =
  "services: { app: { image: app:1, restart: always, env_file: ../common.env, volumes: [./data:/data] } }\n";

export const EXECUTABLE = ["host-roles/stack/files/shop/run.sh", "host-roles/jinja/files/wiki/run.sh"];

export const VERSION_2_ROLES = {
  "roster/fleet.yaml": "version: 2\ngeneration: 1\nsecrets: { env: [KEY] }\nagents: { holder: a }\n",
  "roster/nodes/n1.yaml": node("n1", "{ tls: true, port: 80 }"),
  "roster/nodes/n2.yaml": node("n2", "{ tls: false, port: 81 }"),
  "host-roles/fixed.yaml": `role: fixed
version: 2
description: Reads nothing of its nodes.
vars: { unused: 1 }
on_release: remove
drain: { out: "docker ps -f '{{.ID}}' {{ x }}", in: "echo {% {#" }
health: ["docker inspect -f '{{.State.Running}}' a | grep -qx true"]
resources:
  - { type: package, names: [curl, jq] }
  - { type: directory, path: /etc/fixed, source: tree }
  - { type: file, path: /etc/fixed.j2, source: literal.j2 }
  - { type: file, path: /etc/gone, state: absent, template: true }
  - { type: env, path: /etc/fixed.env, vars: { KEY: { secret_ref: "env:KEY" }, FORMAT: "{{.ID}} {% {#" } }
  - { type: block, path: /etc/hosts, name: fixed, content: "{{ literal }}\\n" }
  - { type: line, path: /etc/profile, line: "n=\${#PATH}" }
  - { type: systemd_unit, name: fixed.service, state: started, restart_on: ["directory:/etc/fixed", "env:/etc/fixed.env"] }
`,
  "host-roles/fixed/files/tree/a": "a\n",
  "host-roles/fixed/files/tree/b.j2": "{{ b }}\n",
  "host-roles/fixed/files/literal.j2": "{{ c }}\n",
  "host-roles/personal.yaml": `role: personal
version: 1
description: Has simple templates.
resources:
  - { type: file, path: /etc/motd, content: "{{ node.name }} {{ node.vars.tls }}\\n", template: true }
  - { type: file, path: /etc/personal, source: conf, template: true }
`,
  "host-roles/personal/files/conf": "{% {{ node.address }}:{{ node.vars.port }}\r\n",
  "host-roles/selective.yaml": `role: selective
version: 1
description: Has other resources for each class.
resources:
  - { type: file, path: /etc/selective, content: web, only: ["class:web"] }
  - { type: file, path: /etc/selective, content: db, only: ["class:db"] }
  - { type: file, path: /etc/web-only, content: web, only: [n1] }
  - { type: package, names: [htop, less], only: [n1] }
  - { type: systemd_unit, name: selective.service, state: started, restart_on: ["file:/etc/selective", "file:/etc/web-only"] }
  - { type: directory, path: /etc/selective.d, source: tree, only: [n2] }
  - { type: command, id: rebuild, run: rebuild, run_on: ["file:/etc/web-only", "directory:/etc/selective.d"] }
`,
  "host-roles/selective/files/tree/a": "a\n",
  "host-roles/stack.yaml": `role: stack
version: 1
description: Has a stack.
resources:
  - { type: file, path: /srv/common.env, content: "A=1\\n" }
  - { type: directory, path: /srv/shop/data, only: [n1] }
  - { type: compose, name: shop, source: shop, env: { KEY: { secret_ref: "env:KEY" } } }
`,
  "host-roles/stack/files/shop/compose.yaml": COMPOSE,
  "host-roles/stack/files/shop/run.sh": "#!/bin/sh\n",
  "host-roles/jinja.yaml": `role: jinja
version: 1
description: Was Jinja already.
syntax: jinja
drain: { out: "leave {{ port }}", in: "join {{json .}}" }
resources:
  - { type: file, path: /etc/jinja, content: "{{ port }} \${# gone #}\\n", template: true }
  - { type: file, path: /etc/forgotten, content: "{{ pw }}\\n" }
  - { type: file, path: /etc/whole, source: whole.j2, template: true }
  - { type: file, path: /etc/jinja-gone, state: absent, template: true }
  - { type: package, name: git, template: false }
  - { type: compose, name: wiki, source: wiki }
`,
  "host-roles/jinja/files/whole.j2": "{{ vars }} {% include 'part' %}\n",
  "host-roles/jinja/files/part": "${# gone #}",
  "host-roles/jinja/files/wiki/compose.yaml": "services: { app: { image: wiki:1, restart: always } }\n",
  "host-roles/jinja/files/wiki/page.j2": "{{ title }}\n",
  "host-roles/jinja/files/wiki/run.sh": "#!/bin/sh\n",
  "host-roles/constant.yaml":
    "role: constant\nversion: 1\ndescription: Jinja without a tag.\nsyntax: jinja\nresources: [{ type: package, name: rsync }]\n",
  "host-roles/unassigned.yaml":
    "role: unassigned\nversion: 1\ndescription: Was never rendered.\nsyntax: jinja\nresources: [{ type: file, path: /etc/a, source: missing }]\n",
};
