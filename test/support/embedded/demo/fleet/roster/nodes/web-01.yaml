name: web-01
class: web
address: 203.0.113.11
roles: [web]
