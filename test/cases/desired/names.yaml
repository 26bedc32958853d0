# host-state/2.role-stem
- name: a node and a role that are called otherwise than their files
  files:
    roster/nodes/web-01.yaml: |
      name: web-02
      class: server
      address: a.example.org
    host-roles/web.yaml: |
      role: www
      version: 1
      description: Test.
      resources: []
  diagnostics:
    - { file: host-roles/web.yaml, code: role-name, line: 1, column: 7, key: role, says: "role: web" }
    - { file: roster/nodes/web-01.yaml, code: node-name, line: 1, column: 7, key: name, says: "name: web-01" }
# host-state/0.manifest-per-role, host-state/1.join-key, host-state/1.static, host-state/1.closed-roles
- name: roles and ignored nodes that are not there
  files:
    roster/fleet.yaml: |
      version: 2
      generation: 1
      drift: { ignore: [{ host: web-1, resource: x, reason: y, until: 2026-12-01 }] }
    roster/nodes/web-01.yaml: |
      name: web-01
      class: server
      address: a.example.org
      roles: [web, egde, edge]
    host-roles/edge.yaml: |
      role: edge
      version: 1
      description: Test.
      requires: [base]
      mutually_exclusive: [nope]
      resources: []
  diagnostics:
    - { file: host-roles/edge.yaml, code: unknown-role, line: 4, column: 12, key: requires.0 }
    - { file: host-roles/edge.yaml, code: unknown-role, line: 5, column: 22, key: mutually_exclusive.0 }
    - { file: roster/fleet.yaml, code: unknown-node, line: 3, column: 27, key: drift.ignore.0.host, says: Did you mean web-01? }
    - { file: roster/nodes/web-01.yaml, code: unknown-role, line: 4, column: 9, key: roles.0, says: Add host-roles/web.yaml }
    - { file: roster/nodes/web-01.yaml, code: unknown-role, line: 4, column: 14, key: roles.1, says: Did you mean edge? }
# host-state/2.version
- name: a broken file is still there, and only its own findings are said
  files:
    roster/nodes/web-01.yaml: |
      name: web-01
      class: server
      address: a.example.org
      roles: [edge]
      jump: gate
    roster/nodes/gate.yaml: "name: ["
    host-roles/edge.yaml: |
      role: edge
      version: one
  diagnostics:
    - { file: host-roles/edge.yaml, code: missing-key, line: 1, column: 1, key: description }
    - { file: host-roles/edge.yaml, code: missing-key, line: 1, column: 1, key: resources }
    - { file: host-roles/edge.yaml, code: invalid-value, line: 2, column: 10, key: version }
    - { file: roster/nodes/gate.yaml, code: yaml-syntax, line: 1, column: 8, key: name }
- name: a name twice in a list
  files:
    roster/nodes/web-01.yaml: |
      name: web-01
      class: server
      address: a.example.org
      aliases: [www, www]
      roles:
        - edge
        - edge
    host-roles/edge.yaml: |
      role: edge
      version: 1
      description: Test.
      resources: []
  diagnostics:
    - { file: roster/nodes/web-01.yaml, code: repeated-name, line: 4, column: 16, key: aliases.1 }
    - { file: roster/nodes/web-01.yaml, code: repeated-name, line: 7, column: 5, key: roles.1 }
- name: aliases that mean two nodes
  files:
    roster/nodes/a.yaml: "{ name: a, class: server, address: a.example.org, aliases: [b, www] }"
    roster/nodes/b.yaml: "{ name: b, class: server, address: b.example.org, aliases: [www, own, b] }"
  diagnostics:
    - { file: roster/nodes/a.yaml, code: alias-clash, line: 1, column: 61, key: aliases.0, says: is the name of a node }
    - { file: roster/nodes/b.yaml, code: alias-clash, line: 1, column: 61, key: aliases.0, says: already an alias of a }
    - { file: roster/nodes/b.yaml, code: alias-clash, line: 1, column: 71, key: aliases.2, says: is the name of a node }
- name: files that nothing reads
  files:
    roster/fleet.yml: "version: 2"
    roster/nodes/web-01.yml: "name: web-01"
    roster/web-02.yaml: "name: web-02"
    host-roles/edge/edge.yaml: "role: edge"
    host-roles/README.md: notes are fine
    roster/known_hosts: "# no keys yet"
    parcels/x/notes.yaml: "later: [issues, read, these"
  diagnostics:
    - { file: host-roles/edge/edge.yaml, code: stray-file, line: 1, column: 1, key: "", says: "host-roles/<role>.yaml" }
    - { file: roster/fleet.yml, code: stray-file, line: 1, column: 1, key: "", says: Keep one }
    - { file: roster/nodes/web-01.yml, code: stray-file, line: 1, column: 1, key: "", says: Keep one }
    - { file: roster/web-02.yaml, code: stray-file, line: 1, column: 1, key: "", says: "roster/nodes/<name>.yaml" }
