- look: id -u ana; id -nG ana
  create: [{ type: user, name: ana, uid: 4000, groups: [adm] }]
  created: 4000 ana adm
  change: [{ type: user, name: ana, uid: 4001, groups: [staff] }]
  changed: 4001 ana staff
  tamper: usermod -aG sudo ana
  removalIsFinal: true
