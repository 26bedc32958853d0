role: orders
version: 1
description: The shop's orders and their database.
resources:
  - { type: compose, name: orders, source: orders, rollback_data: true }
