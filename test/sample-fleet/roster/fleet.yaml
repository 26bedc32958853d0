# The fleet: what holds for all its machines. Every change under roster/, host-roles/ or parcels/ raises `generation`.
version: 2
fleet: { id: "51a4d48a9370b41205f059edd298d3d4" }
generation: 7

defaults:
  user: deploy
  port: 22
  become: sudo # sudo without a password, or none when the login is root
  connect_timeout: 10s
  step_timeout: 180s

rollout:
  parallel: 50 # nodes at work at one time
  health_wait: 1s # how long a started service must run before it counts; 10s unless written
