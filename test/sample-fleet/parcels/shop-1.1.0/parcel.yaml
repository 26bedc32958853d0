# A new version of a running service: docs/upgrades.md.
id: shop-1.1.0
kind: upgrade
title: Shop 1.1.0, with a faster search
profile: shop
source_version: 1.0.0
binary_name: shop
target_version: 1.1.0
target_url: https://releases.example.org/shop/1.1.0/shop
target_checksum: sha256:ac921a41922faf97f9cea59dc7e370a051af3359e70234c68fd58c5e1442aa70
strategy: { health_wait: 1s }
