role: shop
version: 1
description: |
  The shop, a web service in its first version. Newer ones are upgrades
  (parcels/shop-1.1.0), which find it by roster/profiles/shop.yaml.
requires: [edge]
resources:
  # Brought once; from then on it is the upgrades' file.
  - { type: file, path: /usr/local/bin/shop, source: shop, mode: "0755", create_only: true }
  - { type: file, path: /etc/systemd/system/shop.service, source: shop.service }
  - type: systemd_unit
    name: shop.service
    state: started
    enabled: true
    unit_file: /etc/systemd/system/shop.service
