name: staging
class: web
address: 203.0.113.20
labels: { env: staging }
roles: [lb, db, prober]
profiles: [prober]
agents:
  - { name: load, launch: { command: top } } # rollcall agent attach staging/load
facts: { codename: bookworm, ipv4: 203.0.113.20 }
