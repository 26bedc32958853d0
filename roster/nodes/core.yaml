name: core
class: core
address: 203.0.113.10
labels: { env: production }
roles: [lb, db]
facts: { codename: bookworm, ipv4: 203.0.113.10 }
