# Each case is a node of its own: `given` runs there as root first, then check, apply, check. What is not said: the
# apply converges and the last check finds nothing.
- name: an empty file
  resources: [{ type: file, path: /etc/empty, content: "" }]
  check: ["write file:/etc/empty"]
  then: wc -c </etc/empty
  prints: "0\n"

# host-state/2.file-content
- name: no newline at the end, and none added
  resources: [{ type: file, path: /etc/plain, content: "one\ntwo" }]
  check: ["write file:/etc/plain"]
  then: od -An -c /etc/plain | tail -n 1
  prints: "   o   n   e  \\n   t   w   o\n"

- name: carriage returns stay
  resources: [{ type: file, path: /etc/dos, content: "one\r\ntwo\r\n" }]
  check: ["write file:/etc/dos"]
  then: wc -c </etc/dos
  prints: "10\n"

- name: characters beyond ASCII, in the content and in the name
  resources: [{ type: file, path: /etc/größe 📏, content: "größer\n" }]
  check: ["write file:/etc/größe 📏"]
  then: cat '/etc/größe 📏'
  prints: "größer\n"

- name: quotes, dollars, backslashes and a leading dash in names
  resources:
    - { type: directory, path: "/srv/it's" }
    - { type: file, path: "/srv/it's/$HOME \"x\" \\n", content: "a\n" }
    - { type: file, path: "/srv/it's/-rf", content: "b\n" }
    - { type: file, path: "/srv/it's/* ; : #", content: "c\n" }
  check:
    - "install directory:/srv/it's"
    - 'write file:/srv/it''s/$HOME "x" \n'
    - "write file:/srv/it's/-rf"
    - "write file:/srv/it's/* ; : #"
  then: cd "/srv/it's" && cat ./*
  prints: "a\nc\nb\n"

- name: a file that is as declared is left alone
  given: printf 'a\n' >/etc/same
  resources: [{ type: file, path: /etc/same, content: "a\n" }]
  check: []

- name: other content is replaced, and the omitted mode and owner stay
  given: printf 'b\n' >/etc/other; chmod 0600 /etc/other; chown deploy:deploy /etc/other
  resources: [{ type: file, path: /etc/other, content: "a\n" }]
  check: ["write file:/etc/other"]
  then: stat -c '%a %U %G' /etc/other
  prints: "600 deploy deploy\n"

- name: only the mode differs
  given: printf 'a\n' >/etc/mode; chmod 0666 /etc/mode
  resources: [{ type: file, path: /etc/mode, content: "a\n", mode: "0640" }]
  check: ["chmod file:/etc/mode"]
  then: stat -c %a /etc/mode
  prints: "640\n"

- name: a set-id bit survives the change of owner
  given: printf 'a\n' >/usr/local/bin/tool; groupadd ops
  resources: [{ type: file, path: /usr/local/bin/tool, content: "a\n", mode: "2755", group: ops }]
  check: ["chown file:/usr/local/bin/tool"]
  then: stat -c '%a %G' /usr/local/bin/tool
  prints: "2755 ops\n"

- name: a link in the way is neither followed nor replaced
  given: printf 'kept\n' >/srv/target; ln -s /srv/target /etc/linked
  resources: [{ type: file, path: /etc/linked, content: "a\n" }]
  check: ["error noop file:/etc/linked"]
  outcome: not-converged
  left: ["error noop file:/etc/linked"]
  then: cat /srv/target; readlink /etc/linked
  prints: "kept\n/srv/target\n"

- name: a directory in the way
  given: mkdir /etc/folder
  resources: [{ type: file, path: /etc/folder, content: "a\n" }]
  check: ["error noop file:/etc/folder"]
  outcome: not-converged
  left: ["error noop file:/etc/folder"]

- name: no folder to put it in
  resources: [{ type: file, path: /srv/none/a, content: "a\n" }]
  check: ["error noop file:/srv/none/a"]
  outcome: not-converged
  left: ["error noop file:/srv/none/a"]

- name: an owner that does not exist
  resources: [{ type: file, path: /etc/owned, content: "a\n", owner: nobody-here }]
  check: ["write file:/etc/owned"]
  outcome: failed
  says: no-such-owner
  left: ["write file:/etc/owned"]
  then: ls -A /etc | grep -c '^\.rollcall'
  prints: "0\n"

- name: a file to remove, and a link to remove
  given: touch /etc/gone; ln -s /nowhere /etc/dangling
  resources:
    - { type: file, path: /etc/gone, state: absent }
    - { type: file, path: /etc/dangling, state: absent }
  check: ["remove file:/etc/gone", "remove file:/etc/dangling"]

- name: directories are made, adorned and removed
  given: mkdir /srv/loose /srv/empty; chmod 0777 /srv/loose
  resources:
    - { type: directory, path: /srv/new, mode: "0750", owner: deploy, group: deploy }
    - { type: directory, path: /srv/loose, mode: "0755" }
    - { type: directory, path: /srv/empty, state: absent }
  check: ["install directory:/srv/new", "chmod directory:/srv/loose", "remove directory:/srv/empty"]
  then: stat -c '%a %U' /srv/new /srv/loose
  prints: "750 deploy\n755 root\n"

- name: a directory that is not empty is not removed
  given: mkdir /srv/full; touch /srv/full/a
  resources: [{ type: directory, path: /srv/full, state: absent }]
  check: ["error noop directory:/srv/full"]
  outcome: not-converged
  left: ["error noop directory:/srv/full"]
