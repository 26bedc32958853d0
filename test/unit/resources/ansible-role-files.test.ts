import { expect, it, vi } from "vitest";
import { readDraft } from "../../../src/desired/draft.ts";
import { expandRoles } from "../../../src/desired/expansion/expand-roles.ts";
import { expandedOn } from "../../../src/desired/expansion/expanded-role.ts";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { replaceMarks } from "../../../src/templates/jinja/secret-marks.ts";
import { FLEET, textFiles } from "../../support/desired/text-files.ts";

/** A fleet with one node, whose role runs the Ansible role `app` with these keys. */
function fleet(keys, more = {}) {
  const role = {
    role: "web",
    version: 1,
    description: "Web.",
    vars: { key: { secret_ref: "age:key" } },
    resources: [{ type: "ansible_role", source: "app", ...keys }],
  };
  return textFiles({
    "roster/fleet.yaml": FLEET,
    "roster/nodes/n1.yaml": "{ name: n1, class: web, address: n1, roles: [web] }",
    "host-roles/web.yaml": JSON.stringify(role),
    "host-roles/web/files/app/tasks/main.yml": "- ping:\n",
    ...Object.fromEntries(Object.entries(more).map(([name, text]) => [`host-roles/web/files/${name}`, text])),
  });
}

const errorsOf = (files) =>
  loadDesired(files).diagnostics.flatMap((one) => (one.severity === "error" ? one.message : []));

it.each([
  ["vars", "text"],
  ["secret_files", "app/files/a"],
])("in %s, a text of several lines keeps its line breaks around a secret", (key, name) => {
  const files = fleet({ [key]: { [name]: "first\n{{ key }}\nlast\n" } });
  const [{ declared }] = expandedOn(expandRoles(readDraft(files)).roles.get("web"), "n1").value.resources;
  const listing = replaceMarks(
    new TextDecoder().decode(declared.content.bytes()),
    () => "a\nb",
    (_call, input) => JSON.stringify(input),
  );
  const settings = JSON.parse(listing.match(/(?<=^settings\|).*/gm).join(""));
  expect(settings[key]).toEqual({ [name]: { __ansible_unsafe: "first\na\nb\nlast\n" } });
});

it.each(["app/files/tls/a.key", "./files/a", "./keys/files/a", "./roles/other/files/a"])(
  "a secret may be the file %s",
  (name) => expect(errorsOf(fleet({ secret_files: { [name]: "{{ key }}" } }))).toEqual([]),
);

it.each([
  "app/tasks/main.yml",
  "app/templates/a.j2",
  "app/files/../tasks/main.yml",
  "/etc/files/a",
  "./a.yml",
  "./library/files/a.py",
  "./roles/app/filter_plugins/files/a.py",
  "./../../../files/a",
])("a secret may not be the file %s", (name) => {
  expect(errorsOf(fleet({ secret_files: { [name]: "{{ key }}" } }))).toHaveLength(1);
});

it.each([{ project_dir: "project" }, { project_dir: "project", playbook_dir: "elsewhere" }])(
  "%j is refused, because project_dir must contain playbook_dir",
  (keys) => {
    expect(errorsOf(fleet(keys, { "project/a": "", "elsewhere/a": "" })).join()).toContain("contains playbook_dir");
  },
);

it("a plugin that reaches a role through playbook_dir needs consent", () => {
  const files = fleet({ playbook_dir: "play" }, { "play/roles/app/filter_plugins/a.py": "" });
  expect(errorsOf(files).join()).toContain("./roles/app/filter_plugins/a.py is a module or plugin");
});

it("a role above 64 MiB is refused without reading its files", () => {
  const files = textFiles({
    "roster/fleet.yaml": FLEET,
    "host-roles/web.yaml":
      "role: web\nversion: 1\ndescription: Web.\nresources: [{ type: ansible_role, source: big }]\n",
    "host-roles/web/files/big/tasks/main.yml": "- ping:\n",
  });
  const bytes = vi.fn(() => new Uint8Array());
  const read = (path: string): ReturnType<typeof files.read> =>
    path.endsWith("main.yml")
      ? { size: 65 * 1024 * 1024, sha256: "0".repeat(64), bytes, range: () => new Uint8Array() }
      : files.read(path);
  expect(
    loadDesired({ ...files, read })
      .diagnostics.map(({ message }) => message)
      .join(),
  ).toContain("more than 64 MiB");
  expect(bytes).not.toHaveBeenCalled();
});
