# What an upgrade must know of the shop: docs/upgrades.md. Nodes that run it say so in `profiles:`.
profile: shop
runtime: { type: systemd, service: shop.service }
install_target: /usr/local/bin/shop
data_dir: /var/lib/shop
version: { command: /usr/local/bin/shop --version }
