role: host
description: The base role, which every Linux node has.
syntax: jinja
resources:
  - { type: package, name: curl }
  - type: file
    path: /etc/motd
    template: true
    content: "{{ node.name }} ({{ node.labels.env }}) is managed by rollcall.\n"
