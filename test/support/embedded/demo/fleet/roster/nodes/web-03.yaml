name: web-03
class: web
address: 203.0.113.13
roles: [web]
