- name: any version will do
  given: apt-get install -y demo-tool=1.2
  resources: [{ type: package, name: demo-tool }]
  check: []

- name: an exact version, newer than the one there
  given: apt-get install -y demo-tool=1.2
  resources: [{ type: package, name: demo-tool, version: "1.10" }]
  check: ["upgrade package:demo-tool"]
  then: dpkg-query -W -f='${Version}\n' demo-tool
  prints: "1.10\n"

- name: an exact version, older than the one there
  given: apt-get install -y demo-tool
  resources: [{ type: package, name: demo-tool, version: "1.2" }]
  check: ["upgrade package:demo-tool"]
  then: demo-tool
  prints: "demo-tool 1.2\n"

- name: a version that nobody offers
  resources: [{ type: package, name: demo-tool, version: "9.9" }]
  check: ["install package:demo-tool"]
  outcome: failed
  says: package-unknown
  left: ["install package:demo-tool"]

- name: what it depends on comes along
  resources: [{ type: package, name: demo-depends }]
  check: ["install package:demo-depends"]
  then: dpkg-query -W -f='${Package} ${Version}\n' demo-tool
  prints: "demo-tool 2:0.9~rc1\n"

- name: a hold is not lifted
  given: apt-get install -y demo-tool=1.2; apt-mark hold demo-tool
  resources: [{ type: package, name: demo-tool, version: "1.10" }]
  check: ["error noop package:demo-tool"]
  outcome: not-converged
  left: ["error noop package:demo-tool"]
  then: dpkg-query -W -f='${Status} ${Version}\n' demo-tool
  prints: "hold ok installed 1.2\n"

- name: removed, with its configuration left behind, is absent
  given: apt-get install -y demo-conf; apt-get remove -y demo-conf
  resources: [{ type: package, name: demo-conf, state: absent }]
  check: []
  then: cat /etc/demo-conf.conf
  prints: "level = 2\n"

- name: a configuration file that was edited stays
  given: apt-get install -y demo-conf=1.0; echo 'level = 7' >/etc/demo-conf.conf
  resources: [{ type: package, name: demo-conf, version: "2.0" }]
  check: ["upgrade package:demo-conf"]
  then: cat /etc/demo-conf.conf
  prints: "level = 7\n"

- name: one that cannot be configured
  resources:
    - { type: package, name: demo-broken }
    - { type: file, path: /etc/after, content: "a\n" }
  check: ["install package:demo-broken", "write file:/etc/after"]
  outcome: failed
  says: package-failed
  left: ["install package:demo-broken", "write file:/etc/after"]

- name: a name that another package provides
  given: apt-get install -y demo-mta-a
  resources: [{ type: package, name: demo-mta }]
  check: []

- name: a package to remove, and one that was never there
  given: apt-get install -y demo-tool
  resources:
    - { type: package, name: demo-tool, state: absent }
    - { type: package, name: demo-never, state: absent }
  check: ["remove package:demo-tool"]
