# Written by `rollcall register`.
generation: 4
by: octocat
at: "2026-12-17T13:24:37Z"
targets:
  - db-01
  - db-02
  - desk-01
  - web-01
  - web-02
