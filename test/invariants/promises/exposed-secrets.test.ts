import { expect, it } from "vitest";
import { reviewed, SETTLED } from "./planned.ts";

it("the plan warns about a password and a private key in git, and prints neither", async () => {
  const resources =
    '  - { type: file, path: /etc/db, template: true, content: "login {{ db_password }}\\n" }\n  - { type: file, path: /etc/key, source: key }\n';
  const { document, comment, terminal } = await reviewed({
    "host-roles/web.yaml":
      SETTLED["host-roles/web.yaml"].replace("version: 1", "version: 2\nvars: { db_password: hunter2hunter2 }") +
      resources,
    "host-roles/web/files/key": "-----BEGIN PRIVATE KEY-----\nbm90IGEga2V5\n-----END PRIVATE KEY-----\necho shown\n",
  });
  const plan = JSON.stringify(document);
  expect(plan.match(/"inline-secret"/g)).toHaveLength(2);
  expect(terminal).toMatch(/login <hidden>.*echo shown/s);
  expect(plan + comment + terminal).not.toMatch(/hunter2|bm90IGEga2V5/);
});
