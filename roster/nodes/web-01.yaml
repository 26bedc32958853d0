name: web-01
class: web
address: 203.0.113.11
labels: { env: production }
facts: { codename: bookworm, ipv4: 203.0.113.11 }
