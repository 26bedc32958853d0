version: 3
counters: written
fleet: { id: "4b1e7c02a95d43f8b6c07d3e51a9f264" }
generation: 1
secrets: { env: [BACKUP_PASSWORD] }
