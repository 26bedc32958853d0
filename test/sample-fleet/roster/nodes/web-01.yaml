# A web server. The file's stem is the node's name; `host` is every Linux node's base role and need not be listed.
name: web-01
class: headless-server
os: linux
address: 203.0.113.10
roles: [gyrum-prober, edge, shop]
profiles: [shop]
labels: { region: eu, tier: front }
aliases: [www]
