# Written by `rollcall register`.
generation: 7
by: octocat
at: "2026-12-23T19:20:07Z"
targets:
  - web-01
  - web-02
