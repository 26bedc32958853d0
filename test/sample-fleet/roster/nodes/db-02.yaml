name: db-02
class: database
os: linux
address: 203.0.113.21
roles: [gyrum-prober]
labels: { region: us, tier: data }
