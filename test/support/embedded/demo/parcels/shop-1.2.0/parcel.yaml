# A new version of a running service: docs/upgrades.md.
id: shop-1.2.0
kind: upgrade
title: Shop 1.2.0, with a new catalogue
profile: shop
source_version: 1.1.0
binary_name: shop
target_version: 1.2.0
target_url: https://releases.example.org/shop/1.2.0/shop
target_checksum: sha256:514bf81b951ed9c9e505ec59f113f6dbe13cd44e1bd5b7b8615945a6a35487a2
strategy: { health_wait: 1s }
