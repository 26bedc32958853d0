role: host
version: 1
description: The base role.
risk: safe
resources:
  - { type: file, path: /etc/motd, content: "Managed by rollcall.\n" }
