import { expect, it, onTestFinished, vi } from "vitest";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { renderPlaybookImport } from "../../../../src/features/ansible-import/report/imported-playbooks.ts";
import { imported } from "./imported.ts";

const PLAIN = new Proxy({}, { get: () => (text) => text });
const play = (keys) => ({ "site.yml": `- { hosts: web, become: yes, ${keys} }` });
const config = (...lines) => ({ "ansible.cfg": ["[defaults]", ...lines].join("\n") });
const MOTD = "ansible_collections/acme/base/roles/motd/tasks/main.yml";

it.each([
  ["roles: [acme.base.motd]", "collections", {}],
  ["roles: [acme.base.motd]", "vendor", config("collections_path = $PWD/vendor")],
  ["roles: [acme.base.motd]", "vendor", config("collections_paths = none:vendor/ansible_collections")],
  ["collections: [acme.base], roles: [motd]", "collections", {}],
  ["tasks: [{ include_role: { name: acme.base.motd } }]", "collections", {}],
])("the role of %s is found in %s", (keys, directory, more) => {
  const result = imported([], { ...play(keys), [`${directory}/${MOTD}`]: "- apt: name=figlet", ...more });
  expect(result.on("a")).toMatchObject([{ type: "package", name: "figlet" }]);
  expect(result.missingRoles).toEqual([]);
});

it("a bridged role of a collection gets the collection's other roles, and names the modules that it needs", () => {
  const result = imported(
    [],
    {
      ...play("roles: [acme.base.motd]"),
      [`collections/${MOTD}`]: "- include_role:\n    name: acme.base.common\n- acme.base.banner: text=hello\n",
      "collections/ansible_collections/acme/base/roles/common/tasks/main.yml": "- command: x",
    },
    [],
    true,
  );
  expect(result.on("a")[1]).toMatchObject({ source: "motd", dependencies: ["common"] });
  expect(result.file("host-roles/motd/files/motd/tasks/main.yml")).toContain("name: common\n- acme.base.banner:");
  expect(result.notes).toMatchObject([{ line: 3, reason: "the bridged role needs acme.base.banner on the node" }]);
});

it("a collection's own module is not taken for Ansible's of the same name", () => {
  const files = {
    ...play("roles: [acme.base.motd]"),
    [`collections/${MOTD}`]: "- apt: name=figlet",
    "collections/ansible_collections/acme/base/plugins/modules/apt.py": "",
  };
  expect(imported([], files, [], true).outcomes).toMatchObject([
    { status: "left-over", instead: "Write acme.base.apt, and import again." },
  ]);
});

it("the summary names the roles that are not installed", () => {
  const result = imported(["apt: name=curl"], play("roles: [app, acme.base.gone, gone]"));
  expect(renderPlaybookImport(result, ["x"], PLAIN)).toContain("roles that were not found: acme.base.gone, gone");
});

// biome-ignore lint/suspicious/noTemplateCurlyInString: This is the syntax of the shell.
it.each(["$PWD/galaxy", "none:${PWD}/galaxy", "$GALAXY_ROLES", "{{CWD}}/galaxy"])(
  "roles_path = %s is expanded",
  (path) => {
    vi.stubEnv("GALAXY_ROLES", "galaxy");
    onTestFinished(() => vi.unstubAllEnvs());
    const files = {
      ...config(`roles_path = ${path}`),
      ...play("roles: [ntp]"),
      "galaxy/ntp/tasks/main.yml": "- apt: name=chrony",
    };
    expect(imported([], files)).toMatchObject({ roles: ["ntp"], notes: [] });
  },
);

it("a variable in roles_path that is not set is reported", () => {
  expect(imported([], config("roles_path = $NOT_SET/roles")).notes).toMatchObject([
    { file: "ansible.cfg", line: 2, reason: "roles_path has the variable $NOT_SET, which is not set" },
  ]);
});

it.each([
  ["ssh_common_args = -F ssh.cfg", "-F in ssh_common_args"],
  ["ssh_args = -C -o ControlMaster=auto -o ForwardAgent=yes", "ForwardAgent in ssh_args"],
  ["ssh_extra_args = -J b -i deploy.pem", "-i in ssh_extra_args"],
  ["ssh_args = -o ProxyCommand='cloud-tunnel %h'", "ProxyCommand in ssh_args"],
  ["become_ask_pass = True", "become_ask_pass"],
  ["ask_pass = yes", "ask_pass"],
  ["become_method = su", "become_method"],
  ["private_key_file = deploy.pem", "private_key_file"],
  ["host_key_checking = False", "host_key_checking"],
  ["transport = docker", "transport"],
])("%s in ansible.cfg is reported", (setting, what) => {
  expect(imported([], config(setting)).notes).toMatchObject([
    { file: "ansible.cfg", line: 2, reason: `${what} is not imported` },
  ]);
});

it("settings that say what rollcall does anyway are not reported", () => {
  const settings = [
    "ssh_args = -o ControlPersist=60s",
    "become_ask_pass = no",
    "become_method = sudo",
    "pipelining = 1",
  ];
  expect(imported([], config(...settings)).notes).toEqual([]);
});

it.each([
  [config("ssh_common_args = -o ProxyJump=b")],
  [config('ssh_args = -o ProxyCommand="ssh b -W %h:%p"')],
  [{ "host_vars/a.yml": "ansible_ssh_args: -J b\nansible_ssh_common_args: -C" }],
])("the jump host of %j is imported", (files) => {
  const result = imported([], files);
  expect([result.node("a").jump, result.node("b").jump]).toEqual(["b", undefined]);
});

it.each(["vars: { ansible_ssh_common_args: -J b }", "vars: { ansible_host: 192.0.2.9 }", "become_method: doas"])(
  "%s of a play is reported",
  (keys) => {
    const reasons = imported([], play(`${keys}, roles: [app]`)).notes.map(({ reason }) => reason);
    expect(reasons).toEqual([expect.stringMatching(/of this play is not imported$/)]);
  },
);

function warningsOf(result, edit) {
  const text = edit(result.file("host-roles/app.yaml"));
  const { diagnostics } = loadDesired(overlayWrites(result.files, [{ path: "host-roles/app.yaml", text }]));
  return diagnostics.filter(({ code }) => code === "unresolved-todo");
}

const enforce = (text) => text.replace("mode: observe", "mode: enforce");

it.each([
  ["in place of a task", "command: /opt/migrate"],
  ["on a resource", "{ apt: name=curl, ignore_errors: true }"],
  ["on a variable", "copy: { content: '{{ unknown }}', dest: /x }"],
])("a role with a TODO %s warns once it is enforced, until the comment is deleted", (_where, task) => {
  const result = imported([task]);
  const line =
    result
      .file("host-roles/app.yaml")
      .split("\n")
      .findIndex((text) => /^ *# TODO/.test(text)) + 1;

  expect(warningsOf(result, (text) => text)).toEqual([]);
  expect(warningsOf(result, enforce)).toMatchObject([{ severity: "warning", line }]);
  expect(warningsOf(result, (text) => text.replace("mode: observe\n", ""))).toHaveLength(1);
  expect(warningsOf(result, (text) => enforce(text).replace(/^ *# TODO.*\n/gm, ""))).toEqual([]);
});

it("neither a TODO in a file's content nor one in a role that was not imported warns", () => {
  const result = imported([`copy: { dest: /x, content: "# TODO main.py:3: later\\n# TODO: soon\\n" }`]);
  expect(result.outcomes).toMatchObject([{ status: "translated" }]);
  expect(warningsOf(result, enforce)).toEqual([]);
  expect(warningsOf(result, () => "role: app\ndescription: Mine.\n# TODO: add more\nresources: []\n")).toEqual([]);
});
