# Why a target is behind, the most telling first (src/plan/status/cell.ts), and the command that moves it on. A log is of three waves:
# db-01, db-02, web-01.
- name: of an OS on which nothing can be done, before all else
  node: { os: windows, down: { reason: psu dead, recheck: reachable, by: octocat, since: "2026-11-29T00:00:00Z" } }
  heartbeat: null
  log: [begin web-01, fail web-01]
  cell: { state: pending, reason: unsupported-os, hint: 'rollcall node decline web-01 role:edge --generation 42 --reason "…"' }
- name: applied, but still out of service
  marker: { drained: [edge] }
  cell: { state: pending, reason: drained, hint: rollcall reconcile }
- name: disabled in its node file
  node: { inactive: disabled }
  cell: { state: pending, reason: disabled, hint: rollcall node set web-01 enabled= --generation 42 }
- name: with steps that only a person can carry out
  by_hand: it is a sentence
  cell:
    state: pending
    reason: by-hand
    detail: "must be done by hand: it is a sentence"
    hint: 'rollcall node claim web-01 role:edge --generation 42 --note "…"'
- name: whose signature does not hold
  refusal: { detail: it is not signed, hint: rollcall register tz }
  cell: { state: pending, reason: refused, detail: it is not signed, hint: rollcall register tz }
- name: verified before anything ran
  log: [begin web-01, doubt web-01]
  cell:
    state: pending
    reason: inconclusive
    hint: 'rollcall rollout resume role:edge --accept-already-true --reason "…"'
- name: failed
  marker: { result: differs, proved: null }
  log: [begin web-01, fail web-01]
  cell: { state: pending, reason: failed, since: "2026-11-30T10:00:00.000Z", detail: "not-converged: it broke", hint: "rollcall rollout retry role:edge web-01" }
- name: failed, and unreachable by now
  heartbeat: { failing_since: "2026-11-30T08:30:00Z", outcome: unreachable, message: no route }
  log: [begin web-01, fail web-01]
  cell: { state: pending, reason: failed }
- name: failed, and proved since
  marker: {}
  log: [begin web-01, fail web-01]
  cell: { state: applied }
- name: failed, and to be tried again
  marker: { result: differs, proved: null }
  log: [begin web-01, fail web-01, retry]
  cell: { state: pending, reason: unfinished, detail: the last change did not succeed there, hint: rollcall reconcile }
# rollout-model/6.down
- name: down
  node: { down: { reason: psu dead, recheck: reachable, by: octocat, since: "2026-11-29T00:00:00Z" } }
  heartbeat: { observed_at: "2026-11-28T00:00:00Z", failing_since: "2026-11-28T01:00:00Z", outcome: unreachable }
  cell:
    state: pending
    reason: down
    since: "2026-11-29T00:00:00Z"
    detail: "psu dead (octocat), until 2026-12-29; when it is back: rollcall node up web-01 --generation 42"
    hint: ""
# rollout-model/6.down-expires
- name: down for longer than a verdict lasts
  node: { down: { reason: psu dead, recheck: reachable, by: octocat, since: "2026-09-01" } }
  heartbeat: { observed_at: null, failing_since: "2026-09-01T01:00:00Z", outcome: unreachable }
  cell: { state: pending, reason: unreachable, detail: "unreachable; marked down on 2026-09-01, expired on 2026-10-01" }
# rollout-model/6.down-asked-again
- name: down, and its recheck passed
  node: { down: { reason: psu dead, recheck: "tcp:443", by: octocat, since: "2026-11-29T00:00:00Z" } }
  heartbeat: { recheck: { at: "2026-11-30T09:00:00Z", passed: true, message: "" } }
  cell: { state: pending, reason: due, detail: "marked down, but its recheck passed on 2026-11-30" }
- name: silent since a visit began
  marker: { result: begun, proved: null }
  heartbeat: { failing_since: "2026-11-30T08:30:00Z", outcome: unreachable }
  log: [begin web-01, lose web-01]
  cell:
    state: pending
    reason: cut-off
    since: "2026-11-30T08:30:00Z"
    detail: "no answer since the change started: unreachable"
    hint: "rollcall rollout retry role:edge web-01"
- name: silent since a visit began, and an operator has said retry - it is unreachable like any other
  marker: { result: begun, proved: null }
  heartbeat: { failing_since: "2026-11-30T08:30:00Z", outcome: unreachable }
  log: [begin web-01, lose web-01, retry]
  cell: { state: pending, reason: unreachable }
- name: unreachable
  heartbeat: { failing_since: "2026-11-30T08:30:00Z", outcome: auth-failed, message: no key }
  cell: { state: pending, reason: unreachable, since: "2026-11-30T08:30:00Z", detail: "auth-failed: no key", hint: rollcall audit web-01 }
- name: unreachable, with an older proof
  marker: { digest: "9" }
  heartbeat: { failing_since: "2026-11-30T08:30:00Z", outcome: unreachable }
  cell: { state: pending, reason: unreachable }
# rollout-model/1.pending-no-answer, rollout-model/6.never-reported
- name: never reported
  heartbeat: null
  cell: { state: pending, reason: never-reported, since: null, hint: rollcall audit web-01 }
- name: stale
  heartbeat: { observed_at: "2026-11-28T10:00:00Z" }
  cell: { state: pending, reason: stale, since: "2026-11-28T10:00:00Z", hint: rollcall audit }
- name: without a secret
  missing: ["env:KEY"]
  cell: { state: pending, reason: waits-for-secret, detail: "the secret env:KEY was not set in the last run; set it for the next one", hint: "" }
- name: without the key of an encrypted secret
  missing: ["age:key@16d4f338dee0"]
  cell: { state: pending, reason: waits-for-secret, detail: "the last run could not decrypt age:key@16d4f338dee0; set ROLLCALL_AGE_KEY_FILE or ROLLCALL_AGE_KEY to a recipient's key", hint: "" }
- name: without a secret, and to be released - that needs none
  release: true
  marker: {}
  missing: ["env:KEY"]
  cell: { state: pending, reason: leaving }
- name: at work
  log: [wave 3, begin web-01]
  cell: { state: pending, reason: due }
- name: paused by an operator
  log: [wave 1, pause]
  cell: { state: pending, reason: paused, detail: "the rollout is paused: paused by octocat: because", hint: "rollcall rollout resume role:edge" }
- name: canceled by an operator
  log: [wave 1, cancel]
  cell: { state: pending, reason: canceled, hint: "rollcall rollout start role:edge" }
- name: after a failed canary
  log: [wave 1, begin db-01, fail db-01]
  cell: { state: pending, reason: paused, detail: "the rollout is failed: db-01 not-converged: it broke", hint: "rollcall rollout retry role:edge" }
- name: after a canary that was cut off
  log: [wave 1, begin db-01, lose db-01]
  cell: { state: pending, reason: paused, detail: "the rollout is failed: db-01 has not answered since the change started" }
- name: to be released
  release: true
  marker: { digest: "9" }
  cell: { state: pending, reason: leaving, since: null, detail: "", hint: rollcall reconcile }
- name: to be released, and the rollout is paused
  release: true
  marker: {}
  log: [pause]
  cell: { state: pending, reason: paused }
- name: to be released by a machine that does not answer
  release: true
  marker: {}
  heartbeat: { failing_since: "2026-11-30T08:30:00Z", outcome: unreachable }
  cell: { state: pending, reason: unreachable }
- name: only observed
  enforced: false
  cell: { state: pending, reason: due, since: null, detail: as declared, hint: rollcall check web-01 }
# A node obeys one fleet (DESIGN §3.7).
- name: another fleet has it - the way out is to take it over
  heartbeat: { outcome: foreign-fleet, message: it obeys fleet 7c1f, failing_since: "2026-11-30T08:00:00Z", attempted_at: "2026-11-30T09:00:00Z" }
  cell: { state: pending, reason: unreachable, detail: "foreign-fleet: it obeys fleet 7c1f", hint: "rollcall node adopt web-01 --reason \"…\"" }
- name: another fleet had it when it was last read, and it is to be taken over since
  node: { adopt: { reason: ours, by: octocat, at: "2026-11-30T09:30:00Z" } }
  heartbeat: { outcome: foreign-fleet, message: it obeys fleet 7c1f, failing_since: "2026-11-30T08:00:00Z", attempted_at: "2026-11-30T09:00:00Z" }
  cell: { state: pending, reason: unreachable, hint: "rollcall audit web-01" }
- name: proved before another fleet had it
  marker: { at: "2026-11-30T08:00:00Z" }
  node: { adopt: { reason: ours, by: octocat, at: "2026-11-30T09:30:00Z" } }
  cell: { state: pending, reason: unread }
- name: proved since it was taken over
  marker: { at: "2026-11-30T09:45:00Z" }
  node: { adopt: { reason: ours, by: octocat, at: "2026-11-30T09:30:00Z" } }
  cell: { state: applied }
