# host-state/2.command-creates, host-state/2.command-idempotent, host-state/4.verb-run
- name: has not run
  declared: { type: command, run: "mkswap /swap", creates: /swap }
  record: { type: command, id: "command:/swap", run: "mkswap /swap", creates: /swap, idempotent: true }
  facts: { paths: { /swap: null } }
  observed: { has_run: false }
  finding: { "run: has-not-run": { run: "mkswap /swap", creates: /swap } }
  effects: ["run-command mkswap /swap /swap"]
# host-state/2.command-creates, host-state/3.command-query
- name: has run
  declared: { type: command, run: "mkswap /swap", creates: /swap }
  facts: { paths: { /swap: { type: file } } }
  observed: { has_run: true }
  finding: null
- name: what it creates may be anything, a broken link too
  declared: { type: command, run: "ln -s x /a", creates: /a }
  facts: { paths: { /a: { type: link, target: x } } }
  finding: null
- name: the path was not asked for
  declared: { type: command, run: "x", creates: /a }
  finding: "error noop: not-observed"
# host-state/2.command-not-idempotent, host-state/4.severity-warn
- name: not idempotent and nothing to tell, it runs at every apply and is always named
  declared: { type: command, id: "command:refresh", run: "refresh-cache", idempotent: false, reason: the cache has no date }
  observed: { has_run: null }
  finding: { "warn run: not-idempotent": { run: "refresh-cache", reason: the cache has no date } }
  effects: ["run-command refresh-cache null"]
- name: not idempotent, and done
  declared: { type: command, run: "x", creates: /a, idempotent: false, reason: why }
  facts: { paths: { /a: { type: file } } }
  finding: { "warn noop: not-idempotent": { reason: why } }
- name: not idempotent, and not done
  declared: { type: command, run: "x", creates: /a, idempotent: false, reason: why }
  facts: { paths: { /a: null } }
  finding: { "warn run: not-idempotent": { run: x, creates: /a, reason: why } }
  effects: ["run-command x /a"]
# host-state/2.command-creates
- name: an idempotent command must say what it creates
  declared: { type: command, run: "apt-get update" }
  record: { type: command, id: "command:apt-get update", run: "apt-get update", idempotent: true }
  problems: [creates-missing]
- name: several lines, named by the first
  declared: { type: command, run: "set -e\necho a >/a\n", idempotent: false, reason: why }
  record: { type: command, id: "command:set -e", run: "set -e\necho a >/a\n", idempotent: false, reason: why }
  finding: { "warn run: not-idempotent": { run: "set -e\necho a >/a\n", reason: why } }
  effects: ["run-command set -e\necho a >/a\n null"]
- name: an empty command
  declared: { type: command, run: "  " }
  invalid: "run: must be a command"
- name: idempotent is true or false
  declared: { type: command, run: x, idempotent: "never" }
  invalid: "idempotent: must be true or false"
# host-state/5.non-idempotent-reason
- name: not idempotent without a reason
  declared: { type: command, run: x, idempotent: false }
  problems: [reason-missing]
- name: a reason of what is idempotent
  declared: { type: command, run: x, creates: /a, reason: why }
  problems: [reason-unused]
