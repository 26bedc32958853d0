// Release 0.9.0 computed the digests in `bridged-roles.json` from these files. Never edit either.
const role = (name: string, keys: object, more: object = {}): string =>
  JSON.stringify({
    role: name,
    version: 1,
    description: "Bridged.",
    resources: [{ type: "ansible_role", source: "app", ...keys }],
    ...more,
  });

export const BRIDGED_FLEET: Readonly<Record<string, string>> = {
  "roster/fleet.yaml": "version: 2\ngeneration: 1\nsecrets: { env: [TOKEN] }\n",
  "roster/nodes/n1.yaml": "{ name: n1, class: web, address: n1.example.org, roles: [plain, claimed, full] }",

  "host-roles/plain.yaml": role("plain", {}),
  "host-roles/plain/files/app/tasks/main.yml": "- ping:\n  delegate_to: '{{ inventory_hostname }}'\n  when: a\n",
  "host-roles/plain/files/app/tasks/unused.yml": "- ping:\n",
  "host-roles/plain/files/app/handlers/main.yml": "- name: Never notified\n  reboot:\n",
  "host-roles/plain/files/app/README.md": "Not shipped.\n",

  "host-roles/claimed.yaml": role("claimed", { id: "legacy", timeout: "5m", allow: { tasks: ["Read"] } }),
  "host-roles/claimed/files/app/tasks/main.yml":
    "- name: Migrate\n  command: migrate\n- name: Read\n  command: id\n  check_mode: false\n",

  "host-roles/full.yaml": role(
    "full",
    {
      dependencies: ["base"],
      playbook_dir: "play",
      inherit_vars: ["token"],
      vars: { port: 80 },
      params: { level: "high" },
      hosts: "{{ nodes('all') }}",
      secret_files: { "app/files/key": "{{ token }}" },
      allow: { lookups: ["pipe"] },
    },
    { syntax: "jinja", vars: { token: { secret_ref: "env:TOKEN" } } },
  ),
  "host-roles/full/files/app/meta/main.yml": "dependencies: [base]\n",
  "host-roles/full/files/app/tasks/main.yml": "- debug: { msg: \"{{ groups.all ~ lookup('pipe', 'id') }}\" }\n",
  "host-roles/full/files/app/files/logo": "\0binary",
  "host-roles/full/files/base/tasks/main.yml": "- service: name=app state=restarted\n",
  "host-roles/full/files/play/templates/site.j2": "{{ port }}\n",
};
