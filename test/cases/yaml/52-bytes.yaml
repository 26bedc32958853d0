# pitfalls 38 and 52: what editors of other systems leave in a file.
- name: a byte-order mark, and no invisible mark in the first key
  text: "\uFEFFname: web-01\nclass: server\naddress: web-01.example.org\n"
  values: { nodes.0.name: web-01 }
- name: UTF-16, as Notepad may save it
  base64: //5uAGEAbQBlADoAIAB3AGUAYgAtADAAMQAKAA==
  diagnostics: [{ code: invalid-utf8, line: 1, column: 1, key: "" }]
- name: Latin-1
  # name: w\xe9b
  base64: bmFtZTogd+liCg==
  diagnostics: [{ code: invalid-utf8, line: 1, column: 1, key: "" }]
- name: CRLF line ends are warned of, and read
  text: "name: web-01\r\nclass: server\r\naddress: web-01.example.org\r\n"
  diagnostics: [{ code: carriage-return, severity: warning, line: 1, column: 13, key: "" }]
  values: { nodes.0.address: web-01.example.org }
- name: text outside ASCII is text
  text: |
    name: web-01
    class: server
    address: web-01.example.org
    labels: { ort: Zürich 🚀 }
    label: x
  diagnostics: [{ code: unknown-key, line: 5, column: 1, key: label }]
