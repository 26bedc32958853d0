description: All that differs from production.
match: ["label:env=staging"]
priority: 1
vars:
  work_mem: 4MB
  db_password: { secret_ref: "age:staging_db_password" }
  api_token: { secret_ref: "age:staging_api_token" }
