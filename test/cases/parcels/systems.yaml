# rollout-model/3.node-local-path, rollout-model/3.node-local-path-escape
- name: a path in one person's home, for two nodes
  parcel: { apply: install -m 0755 /home/bob/tool /usr/local/bin/tool }
  blocked: { node-local-path: { key: apply, says: /home/bob/tool } }
- name: the same for one node
  parcel: { targets: [web-01], apply: install -m 0755 /home/bob/tool /usr/local/bin/tool }
  passes: true
- name: such a path in what rollcall reads and keeps itself
  parcel:
    verify: { check_file: { path: /home/bob/.profile, sha256: abcd000000000000000000000000000000000000000000000000000000000000 } }
  blocked: { node-local-path: { key: verify.check_file.path, says: /home/bob/.profile } }
# rollout-model/3.portability-powershell, rollout-model/3.portability-escape
- name: PowerShell for a Linux node
  parcel:
    shell: powershell
    verify: if ((Get-Content C:\api.conf) -notcontains 'port = 8080') { exit 1 }
    apply: Set-Content C:\api.conf 'port = 8080'
    rollback: Set-Content C:\api.conf 'port = 80'
  blocked: { portability: { key: verify, says: web-01 and 1 more runs Linux } }
# rollout-model/3.portability-os-mix
- name: PowerShell for Windows nodes alone
  nodes: { w1: "os: windows\n", w2: "os: windows\n", w3: "os: windows\n" }
  parcel: &powershell
    shell: powershell
    verify: if ((Get-Content C:\api.conf) -notcontains 'port = 8080') { exit 1 }
    apply: Set-Content C:\api.conf 'port = 8080'
    rollback: Set-Content C:\api.conf 'port = 80'
  passes: true
# rollout-model/3.portability-os-mix
- name: PowerShell for Windows nodes and one that is not
  nodes: { w1: "os: windows\n", w2: "os: windows\n", w3: "os: windows\n", x: "" }
  parcel: *powershell
  blocked: { portability: { key: verify, says: x runs Linux } }
# rollout-model/3.portability-chmod
- name: a Unix command for a Windows node
  nodes: { w1: "os: windows\n" }
  parcel: { apply: chmod 600 /etc/api.conf }
  blocked: { portability: { key: verify, says: w1 runs Windows } }
- name: a program that macOS does not have
  nodes: { m1: "os: macos\n", x: "" }
  parcel: { apply: systemctl restart api }
  blocked: { portability: { key: apply, says: m1 runs macOS } }
