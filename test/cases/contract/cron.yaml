- look: cat /etc/cron.d/rollcall-tick
  create: [{ type: cron, name: tick, schedule: "0 3 * * mon-fri", run: date +%F }]
  created: 0 3 * * mon-fri root date +\%F
  change: [{ type: cron, name: tick, schedule: "@daily", run: "true", user: daemon, env: { MAILTO: "" } }]
  changed: MAILTO="" @daily daemon true
  tamper: rm /etc/cron.d/rollcall-tick
