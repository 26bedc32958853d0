description: Values that several roles share.
match: [all]
vars:
  environment: "label:env={{ node.labels.env }}"
  web_nodes: "{{ nodes('role:web', environment) }}"
  web_port: 8080
  db_password: { secret_ref: "age:db_password" }
  api_token: { secret_ref: "age:api_token" }
