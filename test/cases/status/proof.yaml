# What counts as proof (DESIGN §3.4). Digests and machines are one digit, over and over; the target is to prove 1.
# rollout-model/1.applied
- name: proved
  marker: {}
  cell: { state: applied, grade: transition, at: "2026-11-01T10:00:00Z", lastRead: "2026-11-30T09:00:00Z" }
# rollout-model/5.already-true
- name: proved, the fact was true before anything ran
  marker: { proved: { grade: already-true } }
  cell: { state: applied, grade: already-true }
- name: proved, and silent since - it was proved, and its age is told
  marker: {}
  heartbeat: { observed_at: "2026-11-05T10:00:00Z", failing_since: "2026-11-06T10:00:00Z", outcome: unreachable, message: no route }
  cell: { state: applied, lastRead: "2026-11-05T10:00:00Z" }
- name: proved, and no heartbeat is known
  marker: {}
  heartbeat: null
  cell: { state: applied, lastRead: "2026-11-01T10:00:00Z" }
- name: proved, and drift was seen before that visit - the look was held against another marker and says nothing
  marker: {}
  report: { against: converged run-0, items: [{ id: "file:/etc/edge" }] }
  cell: { state: applied, lastRead: "2026-11-01T10:00:00Z" }
- name: proved, and compared since with another version - nobody has read whether it is still so
  marker: {}
  report: { digests: { "role:edge": "9" } }
  cell: { state: pending, reason: unread, detail: it was last compared with another version, hint: rollcall reconcile }
- name: proved, and only another role drifts
  marker: {}
  report: { items: [{ id: "file:/etc/web", role: web }] }
  cell: { state: applied }
- name: proved, and a command that can never prove itself
  marker: {}
  report: { items: [{ id: "command:x", severity: warn }] }
  cell: { state: applied }
# rollout-model/1.pending-no-marker
- name: never proved
  cell: { state: pending, reason: due, since: null, detail: "", hint: rollcall reconcile }
- name: begun, and no run knows its end
  marker: { result: begun }
  cell: { state: pending, reason: unfinished, detail: "a change started and its result is unknown", hint: rollcall reconcile }
# rollout-model/5.apply-fails, rollout-model/5.verify-fails
- name: visited, and not as declared then
  marker: { result: differs }
  cell: { state: pending, reason: unfinished, detail: the last change did not succeed there }
- name: released, and asked for again
  marker: { result: released }
  cell: { state: pending, reason: due, detail: "" }
- name: a marker of another unit
  marker: { unit: "role:web" }
  cell: { state: pending, reason: due }
- name: a marker of another digest
  marker: { digest: "9" }
  cell: { state: pending, reason: other-digest, since: null, detail: "has version 3, applied 2026-11-01", hint: rollcall reconcile }
- name: a marker of another digest, with drift of that digest - it is due for the change and not for healing
  marker: { digest: "9" }
  report: { digests: { "role:edge": "9" }, items: [{ id: "file:/etc/edge" }] }
  cell: { state: pending, reason: other-digest }
- name: another machine answers
  marker: {}
  report: { machine_id: "b" }
  cell: { state: pending, reason: other-machine, detail: a different machine than the one it was applied on, hint: rollcall reconcile }
- name: another machine proved it, by the state alone
  marker: { machine_id: "b" }
  report: null
  cell: { state: pending, reason: other-machine }
- name: another machine answers, and differs - nothing was lost, it never had it
  marker: {}
  report: { machine_id: "b", items: [{ id: "file:/etc/edge" }] }
  cell: { state: pending, reason: other-machine }
- name: the roster names a different machine than the one it was applied on
  marker: {}
  node: { machineId: "b" }
  cell:
    state: pending
    reason: other-machine
    detail: its machine_id differs from the roster
    hint: rollcall node set web-01 --machine-id aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa --generation 42
- name: a machine without an id, then and now
  marker: { machine_id: null }
  report: { machine_id: null }
  cell: { state: applied }
- name: proved at another address
  marker: { address: "192.0.2.9:22" }
  cell: { state: pending, reason: unread, detail: "its address changed; it was applied at 192.0.2.9:22", hint: rollcall reconcile }
- name: proved, and the machine was visited under another name since - addresses were swapped and swapped back
  marker: {}
  visited_as: db-01
  cell: { state: pending, reason: unread, detail: db-01 was at its address since }
- name: proved, and a secret has another value since
  marker: {}
  report: { items: [{ id: "env:/etc/env", reasons: [secret-rotated] }] }
  cell: { state: pending, reason: secret-changed, hint: rollcall reconcile }
- name: found false since
  marker: {}
  report: { items: [{ id: "file:/etc/edge", at: "2026-11-20T10:00:00Z" }, { id: "package:curl", at: "2026-11-19T10:00:00Z" }, { id: "file:/z" }] }
  cell:
    state: pending
    reason: proof-lost
    since: "2026-11-02T10:00:00Z"
    detail: file:/etc/edge (write), package:curl (write) and 1 more
    hint: rollcall apply web-01
- name: found false since, by what cannot be mended
  marker: {}
  report: { items: [{ id: "file:/etc/edge", severity: error }] }
  cell: { state: pending, reason: proof-lost }
- name: found false since, where drift is healed
  marker: {}
  heal: true
  report: { items: [{ id: "file:/etc/edge" }] }
  cell: { state: pending, reason: proof-lost, hint: rollcall reconcile }
- name: a parcel ran at another address, and another machine answers at this one
  repeats: false
  marker: { address: "192.0.2.9:22" }
  report: { machine_id: "b" }
  cell: { state: pending, reason: not-repeated, hint: "rollcall apply --unit role:edge web-01" }
- name: a health check fails, which healing does not repair
  marker: {}
  heal: true
  report: { items: [{ id: "health:pg_isready" }] }
  cell: { state: pending, reason: unhealthy, hint: rollcall audit web-01 }
- name: a run had an earlier value of a secret
  marker: {}
  report: { items: [{ id: "env:/etc/env", severity: error, reasons: [stale-secret] }] }
  cell: { state: pending, reason: stale-secret }
