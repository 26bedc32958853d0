# pitfall 29: an octal mode as a number is 420, 644 or 0644, depending on the reader. Only quoted text is a mode.
- name: unquoted
  file: host-roles/web.yaml
  text: |
    role: web
    version: 1
    description: Test.
    resources:
      - type: file
        path: /etc/motd
        content: hello
        mode: 644
  diagnostics:
    - { code: unquoted-mode, line: 8, column: 11, key: resources.0.mode, says: Modes are quoted octal }
# host-state/2.file-mode
- name: unquoted, written as YAML 1.2 writes octal
  file: host-roles/web.yaml
  text: |
    role: web
    version: 1
    description: Test.
    resources:
      - { type: file, path: /etc/motd, content: hello, mode: 0o644 }
  diagnostics:
    - { code: invalid-value, line: 5, column: 58, key: resources.0.mode }
    - { code: unquoted-mode, line: 5, column: 58, key: resources.0.mode }
# host-state/2.file-mode
- name: quoted, in each style and length
  file: host-roles/web.yaml
  text: |
    role: web
    version: 1
    description: Test.
    resources:
      - { type: file, path: /a, content: "", mode: "0644" }
      - { type: file, path: /b, content: "", mode: '644' }
      - { type: file, path: /c, content: "", mode: "4755" }
  values:
    roles.web.resources.0.record.mode: "0644"
    roles.web.resources.1.record.mode: "0644"
    roles.web.resources.2.record.mode: "4755"
- name: symbolic, too long, and not octal
  file: host-roles/web.yaml
  text: |
    role: web
    version: 1
    description: Test.
    resources:
      - { type: file, path: /a, content: "", mode: u+rw }
      - { type: file, path: /b, content: "", mode: "000644" }
      - { type: file, path: /c, content: "", mode: "0689" }
  diagnostics:
    - { code: invalid-value, line: 5, column: 48, key: resources.0.mode, says: quoted octal }
    - { code: invalid-value, line: 6, column: 48, key: resources.1.mode }
    - { code: invalid-value, line: 7, column: 48, key: resources.2.mode }
- name: the mode of a role is another thing
  file: host-roles/web.yaml
  text: |
    role: web
    version: 1
    description: Test.
    mode: observe
    resources: []
  values: { roles.web.mode: observe }
