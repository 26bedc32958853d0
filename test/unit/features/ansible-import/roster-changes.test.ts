import { describe, expect, it } from "vitest";
import { readDraft } from "../../../../src/desired/draft.ts";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { expandRoles } from "../../../../src/desired/expansion/expand-roles.ts";
import { expandedOn } from "../../../../src/desired/expansion/expanded-role.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { refuseNewWarnings } from "../../../../src/desired/refuse-new-warnings.ts";
import { contentText } from "../../../../src/model/text-content.ts";
import { readSettings } from "../../../../src/resources/ansible-role/pack-role.ts";
import { imported } from "./imported.ts";

const UNTRANSLATABLE = "frobnicate: { level: 1 }";
const WEB = "[web]\nweb9\nweb10\n";
const ALL = "roster/groups/all.yaml";

const print = (expression: string) => `copy: { dest: /etc/out, content: "<{{ ${expression} }}>" }`;
const bridged = (expression: string, more = {}) => imported([print(expression), UNTRANSLATABLE], more, [], true).files;
const textOf = (files, path: string) => contentText(files.read(path));
const edited = (files, texts: Record<string, string>) =>
  overlayWrites(
    files,
    Object.entries(texts).map(([path, text]) => ({ path, text })),
  );
const without = (files, gone: string) => ({ ...files, paths: files.paths.filter((path) => path !== gone) });
const nodeFile = (name: string, labels: object, vars = {}) => ({
  [`roster/nodes/${name}.yaml`]: JSON.stringify({ name, class: "web", address: name, roles: [], labels, vars }),
});

function contentOn(files, node: string) {
  const { roles, diagnostics } = expandRoles(readDraft(files));
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  return expandedOn(roles.get("app"), node).value.resources.at(-1).declared.content;
}
const printedOn = (files, node: string) => contentText(contentOn(files, node));
const variablesOn = (files, node: string) => readSettings(contentOn(files, node)).vars;

function findingsOfChange(base, files) {
  const { diagnostics } = loadDesired(files);
  return refuseNewWarnings(base, diagnostics).map(({ severity, message }) => `${severity}: ${message}`);
}

describe("the groups of an import", () => {
  it.each(["groups['web']", "groups[['web'] | first]", "groups.all"])(
    "%s keeps its order and follows the roster",
    (group) => {
      const { files } = imported([print(`${group} | join(',')`)], { hosts: WEB });
      expect(printedOn(files, "web9")).toBe("<web9,web10>");

      const grown = edited(files, nodeFile("web11", { web: "yes" }));
      expect(printedOn(grown, "web9")).toBe("<web9,web10,web11>");
      expect(printedOn(without(grown, "roster/nodes/web10.yaml"), "web9")).toBe("<web9,web11>");
    },
  );

  it("give a bridged role a new node, a new group and a changed label", () => {
    const files = bridged("group_names", { hosts: `${WEB}[db]\nweb10\n[empty]\n` });
    const changed = edited(files, {
      ...nodeFile("web1", { web: "yes", cache: "yes", zone: "a" }),
      ...nodeFile("web10", { web: "yes" }),
    });

    const members = ["web9", "web10", "web1"];
    expect(variablesOn(changed, "web1").groups).toEqual({
      all: members,
      web: members,
      db: [],
      empty: [],
      cache: ["web1"],
    });
  });

  it("keep the spelling of hosts and groups, and the hosts that are no nodes", () => {
    const hosts = "[web]\nWeb-B\nlocalhost ansible_connection=local\nweb-a\n[DB]\nWeb-B\n";
    const { files } = imported([print("groups.web + group_names")], {
      hosts,
      "site.yml": "- { hosts: 'web:!localhost', become: yes, roles: [app] }",
    });
    expect(printedOn(files, "web-b")).toBe("<['Web-B', 'localhost', 'web-a', 'DB', 'web']>");

    const moved = edited(files, nodeFile("web-a", { web: "yes", db: "yes" }));
    expect(printedOn(moved, "web-a")).toBe("<['Web-B', 'localhost', 'web-a', 'DB', 'web']>");
  });

  it("refuse a new node that a written map lacks, and accept the advised expression", () => {
    const map = "{ all: [web9, web10], web: [web9, web10] }";
    const base = edited(bridged("groups.web", { hosts: WEB }), { [ALL]: `match: [all]\nvars: { groups: ${map} }\n` });
    const grown = edited(base, nodeFile("web11", { web: "yes" }));
    expect(findingsOfChange(base, base).join()).not.toContain("groups.");
    expect(findingsOfChange(base, grown)).toContain("error: groups.web lacks web11, unlike the roster");
    expect(findingsOfChange(grown, grown)).toContain("warning: groups.web lacks web11, unlike the roster");

    const groups = `"{{ nodes('all') | inventory_groups(inventory_order) }}"`;
    const advised = edited(base, { [ALL]: `match: [all]\nvars: { inventory_order: ${map}, groups: ${groups} }\n` });
    expect(contentOn(advised, "web9").sha256).toBe(contentOn(base, "web9").sha256);
  });
});

describe("a variable that is added after the import", () => {
  const added = (files, vars: object) => edited(files, nodeFile("a", { web: "yes" }, vars));
  const DEFAULTS = "roles/app/defaults/main.yml";

  it.each([
    ["a default", "app_timeout", { [DEFAULTS]: "app_timeout: 5\n" }],
    ["a name without a default", "app_timeout | default(5)", {}],
    ["what a default reads", "limit", { [DEFAULTS]: "limit: '{{ app_timeout | default(5) }}'\n" }],
    [
      "what a variable of the play reads",
      "limit",
      { "site.yml": "- { hosts: web, become: yes, roles: [{ role: app, limit: '{{ app_timeout | default(5) }}' }] }" },
    ],
    ["a computed name", "lookup('vars', 'app_' + 'timeout', default=5)", {}],
    [
      "the default of another role",
      "app_timeout",
      {
        "site.yml": "- { hosts: web, become: yes, roles: [base, app] }",
        "roles/base/tasks/main.yml": "- file: path=/srv/base state=directory\n",
        "roles/base/defaults/main.yml": "app_timeout: 5\n",
      },
    ],
  ])("reaches a bridged role as %s", (_kind, expression, more) => {
    const files = added(bridged(expression, more), { app_timeout: 60 });
    expect(variablesOn(files, "a")).toMatchObject({ app_timeout: 60 });
    expect(variablesOn(files, "b")?.app_timeout ?? 5).toBe(5);
  });

  it("overrides a default that the import has made a secret", () => {
    const files = bridged("db_password", { [DEFAULTS]: "db_password: hunter2\n" });
    const changed = added(files, { db_password: { secret_ref: "age:own" } });
    expect(contentText(contentOn(changed, "a"))).toContain("age:own");
    expect(contentText(contentOn(changed, "b"))).toContain("age:db_password");
  });

  it("changes nothing if the role does not read it, or has it in its own vars", () => {
    const files = bridged("level", { "roles/app/vars/main.yml": "level: low\n" });
    expect(contentOn(added(files, { level: "high", other: 1 }), "a").sha256).toBe(contentOn(files, "a").sha256);
  });

  it("is refused if inherit_vars keeps it from the role, unless that is merged already", () => {
    const files = bridged("app_timeout ~ item.port }} port {{ 1", { [DEFAULTS]: "app_timeout: 5\nport: 1\n" });
    const manifest = textOf(files, "host-roles/app.yaml").replace(/^( +)source: app$/m, "$&\n$1inherit_vars: []");
    const base = edited(files, { "host-roles/app.yaml": manifest });
    const changed = added(base, { app_timeout: 60 });

    expect(findingsOfChange(base, changed).join()).toContain("error: the role reads app_timeout, and the node has");
    expect(findingsOfChange(changed, changed).join()).toContain("warning: the role reads app_timeout");
    expect(findingsOfChange(base, added(base, { port: 80 })).join()).not.toContain("the role reads");
  });
});
