name: web-02
class: headless-server
os: linux
address: 203.0.113.11
roles: [gyrum-prober, edge, shop]
profiles: [shop]
labels: { region: us, tier: front }
