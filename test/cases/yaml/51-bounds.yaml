# pitfall 51: what a hostile or broken file may cost is bounded, and says so once.
- name: 6000 brackets
  repeated: { before: "aliases: ", text: "[", times: 6000, after: "" }
  diagnostics: [{ code: too-deep, line: 1, column: 73, key: "" }]
- name: 6000 brackets, closed
  repeated: { before: "", text: "[]", times: 3000, after: "" }
  diagnostics: [{ code: yaml-syntax, line: 1, column: 3, key: "" }]
- name: 6000 dashes
  repeated: { before: "", text: "- ", times: 6000, after: "x" }
  diagnostics: [{ code: too-deep, line: 1, column: 128, key: "" }]
- name: 6000 braces
  repeated: { before: "", text: "{a: ", times: 6000, after: "" }
  diagnostics: [{ code: too-deep, line: 1, column: 254, key: "" }]
- name: 6000 explicit keys
  repeated: { before: "", text: "? ", times: 6000, after: "x" }
  diagnostics: [{ code: too-deep, line: 1, column: 128, key: "" }]
- name: more than a mebibyte
  repeated: { before: "", text: "# 0123456789abcd", times: 65537, after: "" }
  diagnostics: [{ code: file-too-large, line: 1, column: 1, key: "", says: "1048592 bytes" }]
- name: an alias bomb
  text: |
    a: &a [x, x, x, x, x, x, x, x, x, x]
    b: &b [*a, *a, *a, *a, *a, *a, *a, *a, *a, *a]
    c: &c [*b, *b, *b, *b, *b, *b, *b, *b, *b, *b]
    d: &d [*c, *c, *c, *c, *c, *c, *c, *c, *c, *c]
    e: &e [*d, *d, *d, *d, *d, *d, *d, *d, *d, *d]
    f: [*e, *e]
  diagnostics: [{ code: yaml-alias, line: 6, column: 5, key: "", says: too large }]
- name: an alias inside its own anchor
  text: "vars: &a { b: *a }\n"
  diagnostics: [{ code: yaml-alias, line: 1, column: 15, key: vars.b }]
- name: an alias to nothing
  text: |
    name: web-01
    class: *server
  diagnostics: [{ code: yaml-alias, line: 2, column: 8, key: class }]
- name: a merge key
  text: |
    name: web-01
    class: server
    address: web-01.example.org
    labels:
      <<: { region: eu }
      rack: r1
  values: { nodes.0.labels.region: eu, nodes.0.labels.rack: r1 }
- name: two documents
  text: |
    name: web-01
    class: server
    address: web-01.example.org
    ---
    name: web-02
  diagnostics: [{ code: several-documents, line: 5, column: 1, key: "" }]
- name: one document, with its marks
  text: |
    ---
    name: web-01
    class: server
    address: web-01.example.org
    ...
  values: { nodes.0.class: server }
- name: directives
  text: |
    %YAML 1.1
    %TAG !e! tag:example.org,2000:
    ---
    name: web-01
    class: server
    address: web-01.example.org
  diagnostics:
    - { code: yaml-directive, line: 1, column: 1, key: "" }
    - { code: yaml-directive, line: 2, column: 1, key: "" }
- name: an empty file
  text: ""
  diagnostics: [{ code: empty-document, line: 1, column: 1, key: "" }]
- name: comments only
  text: |
    # to do
    ---
  diagnostics: [{ code: empty-document, line: 1, column: 1, key: "" }]
- name: a list at the root
  text: |
    - name: web-01
  diagnostics: [{ code: wrong-type, line: 1, column: 1, key: "", says: not a list }]
- name: a text at the root
  text: web-01
  diagnostics: [{ code: wrong-type, line: 1, column: 1, key: "", says: not a single text }]
- name: wrong kinds of values
  text: |
    name: [web-01]
    class: { a: b }
    address: web-01.example.org
    roles: web
    aliases:
    labels: [region]
    claims: [moved]
  diagnostics:
    - { code: wrong-type, line: 1, column: 7, key: name, says: "must be text, not a list" }
    - { code: wrong-type, line: 2, column: 8, key: class, says: "must be text, not a map" }
    - { code: wrong-type, line: 4, column: 8, key: roles, says: 'must be a list, not the text "web"' }
    - { code: wrong-type, line: 5, column: 9, key: aliases, says: "Write [] for an empty list" }
    - { code: wrong-type, line: 6, column: 9, key: labels, says: "must be a map, not a list" }
    - { code: wrong-type, line: 7, column: 10, key: claims.0, says: "must be a map" }
