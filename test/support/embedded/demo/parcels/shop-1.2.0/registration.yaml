# Written by `rollcall register`.
generation: 8
by: octocat
at: "2026-12-23T19:20:13Z"
targets:
  - web-01
  - web-02
