# pitfall 46: words that are booleans to other readers. Every scalar arrives as written; our schemas decide.
- name: a class called no stays the text no
  text: |
    name: web-01
    class: no
    address: web-01.example.org
    labels: { answer: NO, switch: on }
  values: { nodes.0.class: "no", nodes.0.labels: { answer: "NO", switch: "on" } }
- name: yes is true for a boolean key
  file: &fleet roster/fleet.yaml
  text: |
    version: 2
    generation: 1
    drift:
      heal: yes
  values: { fleet.drift.heal: true }
- name: a quoted true is the same word
  file: *fleet
  text: |
    version: 2
    generation: 1
    drift:
      heal: "true"
  values: { fleet.drift.heal: true }
- name: an empty value is not false
  file: *fleet
  text: |
    version: 2
    generation: 1
    drift:
      heal:
  diagnostics: [{ code: invalid-value, line: 4, column: 8, key: drift.heal }]
- name: null is a word
  text: |
    name: web-01
    class: "null"
    address: ~
  diagnostics: [{ code: invalid-value, line: 3, column: 10, key: address, says: host name }]
