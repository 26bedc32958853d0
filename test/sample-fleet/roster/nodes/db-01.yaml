name: db-01
class: database
os: linux
address: 203.0.113.20
roles: [gyrum-prober]
labels: { region: eu, tier: data }
