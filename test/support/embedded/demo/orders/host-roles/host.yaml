role: host
version: 1
description: The base role, with backups.
resources:
  - { type: backup, repository: /srv/backups, password: { secret_ref: "env:BACKUP_PASSWORD" } }
