- look: id -u ana; id -nG ana
  create: [{ type: user, name: ana, uid: 4000, groups: [adm] }]
  created: 4000 ana adm
  change: [{ type: user, name: ana, uid: 4001, groups: [staff] }]
  changed: 4001 ana staff
  tamper: usermod -aG sudo ana
  removalIsFinal: true
- look: id -gn bea; getent passwd bea | cut -d':' -f5
  create:
    - type: user
      name: bea
      uid: 4100
      group: staff
      comment: Béa O'Neil
      authorized_keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHk0bXBsZWtleW9ubHlmb3JkZW1vbnN0cmF0aW9uMTIz bea]
  created: staff Béa O'Neil
  change: [{ type: user, name: bea, group: 4, comment: "" }]
  changed: adm
  tamper: usermod -g users bea
  removalIsFinal: true
