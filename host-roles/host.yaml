description: The base role, which every Linux node has.
resources:
  - { type: package, name: curl }
  - { type: self_check, schedule: weekly, metrics_file: /var/lib/prometheus/node-exporter/rollcall.prom }
  - type: file
    path: /etc/motd
    content: "{{ node.name }} ({{ node.labels.env }}) is managed by rollcall.\n"
