- name: purge removes what is not declared
  declared: { type: directory, path: /srv/a, purge: true }
  facts: { paths: { /srv/a: { type: directory, mode: "0755" } }, probes: { entries /srv/a: [stray, lost+found] } }
  finding: { "write: undeclared-entries": { purges: [stray] } }
  effects: [make-directory /srv/a 0755 root root, remove-tree /srv/a/stray]
- name: a name that leads out of the directory is never purged
  declared: { type: directory, path: /srv/a, purge: true }
  facts: { paths: { /srv/a: { type: directory, mode: "0755" } }, probes: { entries /srv/a: [..] } }
  finding: "error noop: unreadable"
- name: a system directory is not purged
  declared: { type: directory, path: /etc, purge: true }
  problems: [not-ours]
