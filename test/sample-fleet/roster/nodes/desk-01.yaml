# Another class of machine, and so another place where a change can go wrong.
name: desk-01
class: desktop
os: linux
address: 203.0.113.30
roles: [gyrum-prober]
labels: { region: eu }
# Programs with a terminal, kept running: docs/agents.md. Look at one: rollcall agent attach desk-01/clock
agents:
  - { name: clock, class: demo, launch: { command: "while :; do date; sleep 1; done" } }
  - { name: scratch, class: demo, launch: { command: "exec bash", restart: always } }
