# pitfall 50: keys twice, unknown, missing; and two resources with one id, which no parser sees.
- name: two resources keys, as a merge of two branches leaves them
  file: host-roles/web.yaml
  text: |
    role: web
    version: 1
    description: Test.
    resources: []
    resources:
      - { type: package, name: caddy }
  diagnostics: [{ code: duplicate-key, line: 5, column: 1, key: resources, says: twice }]
- name: twice in a flow map, and quoted
  text: |
    name: web-01
    class: server
    address: web-01.example.org
    labels: { region: eu, "region": us }
  diagnostics: [{ code: duplicate-key, line: 4, column: 23, key: labels.region }]
# host-state/4.resource-id
- name: two resources with one id
  file: host-roles/web.yaml
  text: |
    role: web
    version: 1
    description: Test.
    resources:
      - { type: package, name: caddy }
      - { type: package, name: caddy }
      - { type: package, name: curl, id: "package:caddy" }
  diagnostics:
    - { code: duplicate-id, line: 6, column: 5, key: resources.1.id }
    - { code: duplicate-id, line: 7, column: 38, key: resources.2.id }
- name: unknown keys are told the nearest one; missing keys where they belong
  text: |
    name: web-01
    klass: server
    adress: web-01.example.org
    label: { region: eu }
    colour: red
  diagnostics:
    - { code: missing-key, line: 1, column: 1, key: address }
    - { code: missing-key, line: 1, column: 1, key: class }
    - { code: unknown-key, line: 2, column: 1, key: klass, says: Did you mean class? }
    - { code: unknown-key, line: 3, column: 1, key: adress, says: Did you mean address? }
    - { code: unknown-key, line: 4, column: 1, key: label, says: Did you mean labels? }
    - { code: unknown-key, line: 5, column: 1, key: colour, says: "Valid keys: name, class" }
- name: deep down
  file: roster/fleet.yaml
  text: |
    version: 2
    generation: 1
    rollout:
      failure-threshold: 0.2
    drift:
      ignore:
        - host: web-01
          resource: x
          untill: 2026-01-01
  diagnostics:
    - { code: unknown-key, line: 4, column: 3, key: rollout.failure-threshold, says: Did you mean failure_threshold? }
    - { code: missing-key, line: 7, column: 7, key: drift.ignore.0.reason }
    - { code: missing-key, line: 7, column: 7, key: drift.ignore.0.until }
    - { code: unknown-key, line: 9, column: 7, key: drift.ignore.0.untill, says: Did you mean until? }
# host-state/2.flat, host-state/2.type-field
- name: unknown and missing keys of a resource
  file: host-roles/web.yaml
  text: |
    role: web
    version: 1
    description: Test.
    resources:
      - type: package
        nmae: caddy
      - typ: package
      - caddy
      - [caddy]
      - type: [package]
  diagnostics:
    - { code: unknown-key, line: 6, column: 5, key: resources.0.nmae, says: Did you mean name? }
    - { code: missing-key, line: 7, column: 5, key: resources.1.type }
    - { code: wrong-type, line: 8, column: 5, key: resources.2 }
    - { code: wrong-type, line: 9, column: 5, key: resources.3 }
    - { code: wrong-type, line: 10, column: 11, key: resources.4.type }
# host-state/2.type-closed
- name: resource types that do not exist
  file: host-roles/web.yaml
  text: |
    role: web
    version: 1
    description: Test.
    resources:
      - { type: systemd-unit, name: web.service }
      - { type: cron_job, name: nightly }
  diagnostics:
    - { code: unknown-resource-type, line: 5, column: 13, key: resources.0.type, says: Did you mean systemd_unit? }
    - { code: unknown-resource-type, line: 6, column: 13, key: resources.1.type, says: "The types are block" }
- name: keys that programs trip over
  text: |
    name: web-01
    class: server
    address: web-01.example.org
    labels: { __proto__: x, constructor: y, toString: z }
    vars: { constructor: y, 1st: z }
  diagnostics:
    - { code: reserved-key, line: 4, column: 11, key: labels.__proto__ }
    - { code: invalid-key, line: 4, column: 41, key: labels.toString }
    - { code: invalid-key, line: 5, column: 25, key: vars.1st }
- name: a key that is a list
  text: |
    name: web-01
    ? [class]
    : server
    address: web-01.example.org
  diagnostics: [{ code: complex-key, line: 2, column: 3, key: "" }]
