# A role whose manifest never changes: each version is a value in a group, so all versions share one rollout.
unit: role:NAME
always:
  roster/nodes/NODE.yaml: { roles: [NAME] }
  roster/groups/NAME.yaml: { match: [all], vars: { NAME_text: TEXT, NAME_run: RUN } }
  host-roles/NAME.yaml:
    role: NAME
    version: "1"
    description: A file.
    resources:
      - { type: file, path: /srv/NAME, content: "{{ NAME_text }}", template: "true" }
      - { type: command, when: NAME_run != '', run: "{{ NAME_run }}", creates: "/srv/NAME-{{ NAME_text }}" }
