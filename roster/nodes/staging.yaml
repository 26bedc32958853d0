name: staging
class: web
address: 203.0.113.20
labels: { env: staging }
roles: [lb, db]
facts: { codename: bookworm, ipv4: 203.0.113.20 }
