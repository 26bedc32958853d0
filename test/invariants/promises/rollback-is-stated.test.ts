import { expect, it } from "vitest";
import { reviewed, SETTLED } from "./planned.ts";

it.each([
  ["{ type: file, path: /srv/f, content: two }", null],
  ["{ type: user, name: ana }", null],
  ["{ type: package, name: nginx }", null],
  ["{ type: user, name: leaver, state: absent }", "because user:leaver "],
  ["{ type: command, run: touch /srv/x, creates: /srv/x }", "rolled back unless command:/srv/x has run"],
])("the plan states whether a failure is rolled back automatically for %s", async (resource, reason) => {
  const role = `${SETTLED["host-roles/web.yaml"].replace("version: 1", "version: 2")}  - ${resource}\n`;
  const { document } = await reviewed({ "host-roles/web.yaml": role });
  const { rollback } = document.units.find(({ unit }) => unit === "role:web");
  expect(rollback.automatic).toBe(reason === null);
  if (reason !== null) expect(rollback.on_failure).toContain(reason);
});
