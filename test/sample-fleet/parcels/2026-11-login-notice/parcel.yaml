# A file that the parcel ships. rollcall reads its hash itself, so that the verify needs no command.
id: 2026-11-login-notice
title: A notice before the login
targets: [all]
verify: { check_file: { path: /etc/issue.net, sha256: 6931181d7825d0a765b72524f1090a28e486693ad000c130d38a1463e408f861 } }
apply: cp notice /etc/issue.net
backup: [/etc/issue.net]
rollback: cp -p "$STATE/before/etc/issue.net" /etc/issue.net || rm -f /etc/issue.net
payload:
  notice: sha256:6931181d7825d0a765b72524f1090a28e486693ad000c130d38a1463e408f861
