import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { ansibleSource } from "../../../../src/features/ansible-import/adapters/ansible-source.ts";
import { importInventory } from "../../../../src/features/ansible-import/inventory/import-inventory.ts";
import { importPlaybooks } from "../../../../src/features/ansible-import/playbooks/import-playbooks.ts";
import { writeFiles } from "../../../slow/ansible/ansible.ts";
import { FLEET, textFiles } from "../../../support/desired/text-files.ts";

it("a role that a playbook reaches through a link is imported once", () => {
  const project = mkdtempSync(join(tmpdir(), "rollcall-playbooks-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  writeFiles(project, {
    "playbooks/site.yml": "- { hosts: web, become: yes, roles: [app] }",
    "roles/app/tasks/main.yml": "- apt: name=curl",
  });
  symlinkSync("../roles", join(project, "playbooks/roles"));
  const request = {
    source: ansibleSource(join(project, "playbooks"), []),
    playbooks: [join(project, "playbooks/site.yml")],
    roles: [join(project, "roles/app")],
    extraVariables: {},
  };
  const { report } = importPlaybooks(request, importInventory([], {}, []), textFiles({ "roster/fleet.yaml": FLEET }));
  expect(report.outcomes).toMatchObject([{ role: "app", status: "translated" }]);
});

it("the files of a linked directory are listed, except through a link that leads back or out of the project", () => {
  const outer = mkdtempSync(join(tmpdir(), "rollcall-playbooks-"));
  onTestFinished(() => rmSync(outer, { recursive: true }));
  writeFiles(outer, { "project/tree/own": "", "project/shared/a": "", "private/key": "" });
  symlinkSync("../shared", join(outer, "project/tree/linked"));
  symlinkSync("../tree", join(outer, "project/shared/back"));
  symlinkSync("..", join(outer, "project/tree/up"));
  symlinkSync("../../private", join(outer, "project/tree/out"));
  expect(ansibleSource(join(outer, "project"), []).list(join(outer, "project/tree"))).toEqual(["linked/a", "own"]);
});
