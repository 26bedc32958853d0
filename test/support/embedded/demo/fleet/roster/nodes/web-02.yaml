name: web-02
class: web
address: 203.0.113.12
roles: [web]
