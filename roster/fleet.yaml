# An example fleet: a shop with haproxy, nginx and PostgreSQL, and a status page in a container, on Debian 13.
# Its addresses are reserved for documentation. Start your own copy with: rollcall init --example
version: 3
fleet: { id: "51a4d48a9370b41205f059edd298d3d4" }
generation: 10

defaults: { user: deploy, become: sudo }

# Every change reaches staging first. Add `soak: 30m` to it, or `approval: manual` to production, to wait in between.
stages:
  - { name: staging, match: ["label:env=staging"] }
  - { name: production }
