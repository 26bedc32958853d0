- name: a directory that left its role is shown, kept, and then no longer rollcall's
  given: |
    mkdir -p /var/lib/rollcall /etc/old
    echo x >/etc/old/a.conf
    printf '%s\n' 'own {"role":"released-01","type":"directory","id":"directory:/etc/old","removal":{"path":"/etc/old","state":"absent"},"origin":"added"}' 'own {"role":"released-01","type":"file","id":"file:/etc/never","removal":{"path":"/etc/never","state":"absent"},"origin":"added"}' >/var/lib/rollcall/owned
  resources:
    - { type: file, path: /etc/new.conf, content: "new\n" }
  check:
    - warn noop directory:/etc/old
    - write file:/etc/new.conf
  then: cat /etc/old/a.conf; grep -c . /var/lib/rollcall/owned; grep -c new.conf /var/lib/rollcall/owned
  prints: "x\n1\n1\n"
