- look: getent group crew
  create: [{ type: group, name: crew, gid: 3000 }]
  created: "crew:x:3000:"
  change: [{ type: group, name: crew, gid: 3001 }]
  changed: "crew:x:3001:"
  tamper: groupdel crew
