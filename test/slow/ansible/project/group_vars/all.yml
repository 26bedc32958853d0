http_port: 8000
stage: overridden by the play
debug: no
ratio: 1.50
people:
  - { name: ana, groups: [staff] }
  - { name: ben }
ansible_user: ops
