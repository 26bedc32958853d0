name: db-01
class: db
address: 203.0.113.21
roles: [orders]
