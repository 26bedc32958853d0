- manager: apt
  look: dpkg -l | awk '/^.i +demo-/ { print $1, $2, $3 }'
  create:
    - { type: package, name: demo-tool, version: "1.2", hold: true }
    - { type: package, names: [demo-mta-a, demo-conf], recommends: false }
  created: ii demo-conf 2.0 ii demo-mta-a 1.0 hi demo-tool 1.2
  change:
    - { type: package, name: demo-tool, version: "1.10", hold: true }
    - { type: package, names: [demo-mta-a, demo-conf] }
  changed: ii demo-conf 2.0 ii demo-mta-a 1.0 hi demo-tool 1.10
  tamper: apt-mark unhold demo-tool
  remove: [{ type: package, names: [demo-tool, demo-mta-a, demo-conf], hold: false, state: absent }]

- manager: dnf
  look: rpm -qa '*demo' | sort
  create: [{ type: package, name: demo, version: 1.0-1 }, { type: package, name: needs-demo }]
  created: demo-1.0-1.noarch needs-demo-1-1.noarch
  change: [{ type: package, name: demo, version: 2.0-1 }, { type: package, name: needs-demo }]
  changed: demo-2.0-1.noarch needs-demo-1-1.noarch
  tamper: rpm -e needs-demo
  remove: [{ type: package, names: [demo, needs-demo], state: absent }]
