# host-state/2.command-run
- name: a command that has not run yet runs once
  resources: [{ type: command, id: seed, run: "echo $((1 + 1)) >/srv/seeded", creates: /srv/seeded }]
  check: ["run seed"]
  then: cat /srv/seeded
  prints: "2\n"

- name: a command that has run is left alone
  given: touch /srv/seeded
  resources: [{ type: command, id: seed, run: "false", creates: /srv/seeded }]
  check: []

- name: a failed line fails its command
  resources: [{ type: command, id: seed, run: "echo no room >&2\nfalse\ntouch /srv/seeded", creates: /srv/seeded }]
  check: ["run seed"]
  outcome: failed
  says: "no room"
  left: ["run seed"]

- name: a command that fails says how
  resources: [{ type: command, id: seed, run: "echo no room >&2; exit 3", creates: /srv/seeded }]
  check: ["run seed"]
  outcome: failed
  says: "no room"
  left: ["run seed"]
