- look: . /srv/env; echo $A
  create: [{ type: env, path: /srv/env, vars: { A: one } }]
  created: one
  change: [{ type: env, path: /srv/env, vars: { A: two } }]
  changed: two
  tamper: echo A=9 >/srv/env
  remove: [{ type: env, path: /srv/env, state: absent }]
