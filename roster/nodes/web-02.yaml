name: web-02
class: web
address: 203.0.113.12
labels: { env: production }
facts: { codename: bookworm, ipv4: 203.0.113.12 }
