# Written by `rollcall register`.
generation: 5
by: octocat
at: "2026-12-17T13:24:38Z"
targets:
  - db-01
  - db-02
escapes:
  - { gate: rollback, reason: "risk: safe", by: octocat }
