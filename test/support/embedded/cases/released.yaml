- name: what left its role is shown, kept, and then no longer rollcall's
  given: |
    mkdir -p /var/lib/rollcall /etc/old
    echo x >/etc/old/a.conf
    printf '%s\n' 'own {"role":"released-01","type":"directory","id":"directory:/etc/old","removal":{"path":"/etc/old","state":"absent"},"on_release":"keep"}' 'own {"role":"released-01","type":"file","id":"it","removal":{"path":"/etc/old/a.conf","state":"absent"},"on_release":"keep"}' 'own {"role":"released-01","type":"file","id":"file:/etc/never","removal":{"path":"/etc/never","state":"absent"},"on_release":"keep"}' >/var/lib/rollcall/owned
  resources:
    - { type: file, path: /etc/new.conf, content: "new\n" }
  check:
    - warn noop it
    - warn noop directory:/etc/old
    - write file:/etc/new.conf
  then: cat /etc/old/a.conf /var/lib/rollcall/owned
  prints: |
    x
    own {"role":"released-01","type":"file","id":"file:/etc/new.conf","removal":{"path":"/etc/new.conf","state":"absent"},"on_release":"keep"}
