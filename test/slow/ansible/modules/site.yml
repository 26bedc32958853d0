- hosts: all
  remote_user: deploy
  become: yes
  gather_facts: no
  vars_files: [published.yml]
  vars:
    server: http://127.0.0.1:8000
    published: /var/www/published
    public_prefix: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHk0bXBsZWtleW9ubHlmb3JkZW1vbnN0cmF0aW9uMTI
    switch: yes
    gone: absent
  tasks:
    - import_tasks: tasks/accounts.yml
    - import_tasks: tasks/files.yml
    - import_tasks: tasks/edits.yml
    - import_tasks: tasks/ini.yml
    - import_tasks: tasks/lookups.yml
    - import_tasks: tasks/downloads.yml
    - import_tasks: tasks/packages.yml
    - import_tasks: tasks/system.yml
  # These become a role of their own, so that their slow checks are not repeated after each command above.
  post_tasks:
    - import_tasks: tasks/mounts.yml
    - import_tasks: tasks/firewall.yml
