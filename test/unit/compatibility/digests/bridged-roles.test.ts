import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { EMPTY_OBSERVED_STATE } from "../../../../src/observed/observed-state.ts";
import { reviewTasks } from "../../../../src/resources/ansible-role/review-tasks.ts";
import { unitsOf } from "../../../../src/units/index.ts";
import { BRIDGED_FLEET } from "../../../compatibility/digests/bridged-roles.ts";
import { textFiles } from "../../../support/desired/text-files.ts";

const RECORDED = new URL("../../../compatibility/digests/bridged-roles.json", import.meta.url);

it("the roles that release 0.9.0 bridged keep their digests and listings, and run as they are written", () => {
  const { state, diagnostics } = loadDesired(textFiles(BRIDGED_FLEET));
  expect(diagnostics).toEqual([]);

  const found = unitsOf(state, EMPTY_OBSERVED_STATE).map(({ id, digest, spec, targets }) => {
    const [resource] = state.roles.get(id.replace("role:", "")).resources;
    expect(reviewTasks(resource.files, resource.spec).copy).toBe(resource.files);
    const { directory, sha256: files } = resource.spec;
    return [id, { digest, spec, node: targets[0].digest, directory, files, listing: resource.content.sha256 }];
  });
  expect(Object.fromEntries(found)).toEqual(JSON.parse(readFileSync(RECORDED, "utf8")));
});

it.each(["", "syntax: jinja\n"])(
  "a role of version 2 with %j keeps its listing although the roster has a variable that it reads",
  (syntax) => {
    const load = (vars: string) => {
      const { state, diagnostics } = loadDesired(
        textFiles({
          "roster/fleet.yaml": "version: 2\ngeneration: 1\n",
          "roster/nodes/n1.yaml": `{ name: n1, class: web, address: n1.example.org, roles: [app], vars: ${vars} }`,
          "host-roles/app.yaml": `role: app\nversion: 1\ndescription: A.\n${syntax}resources: [{ type: ansible_role, source: app }]\n`,
          "host-roles/app/files/app/defaults/main.yml": "port: 80\n",
          "host-roles/app/files/app/tasks/main.yml": "- debug: { msg: '{{ port }}' }\n",
        }),
      );
      const [{ digest, targets }] = unitsOf(state, EMPTY_OBSERVED_STATE);
      return {
        digests: [digest, targets[0].digest],
        findings: diagnostics.map(({ severity, code }) => `${severity} ${code}`),
      };
    };
    expect(load("{ port: 81 }")).toEqual({ digests: load("{}").digests, findings: ["warning ambiguous-value"] });
  },
);
