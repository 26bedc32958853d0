import { expect, it } from "vitest";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { all, PRODUCTION, shop } from "../../../support/github/team/shop.ts";
import type { Team } from "../../../support/github/team/team.ts";

const PASSWORD = "correct-horse";
const [LOST] = PRODUCTION;

const role = (name: string, ...resources: readonly object[]) => ({
  [`host-roles/${name}.yaml`]: JSON.stringify({ role: name, description: "Test.", resources }),
});
const backup = (repository: string) => role("api", { type: "backup", repository, password: { secret_ref: "env:KEY" } });
const CART = role(
  "cart",
  { type: "directory", path: "/var/lib/cart", data: { written_by: [] } },
  { type: "file", path: "/etc/cart", content: "open" },
);

function newTeam(): Promise<Team> {
  const files = all(backup("sftp:vault:backups"), CART);
  return shop({ fleet: { secrets: { env: ["KEY"] }, drift: { heal: true } }, secrets: { "env:KEY": PASSWORD }, files });
}

it("the audit's issue sends a rebuilt node to the command line, and no run or comment starts it empty", async () => {
  const team = await newTeam();
  team.nodes.set(LOST, debianNode({ name: "new" }));
  await team.audit();
  await team.reconcile({ isScheduled: true });
  const { number, body } = await team.audit();
  expect(body).toMatch(/var\/lib\/cart .* is not backed up/);
  expect(body).toContain(`rollcall restore ${LOST}`);
  expect(body).not.toContain("/rollcall restore");
  const answer = await team.command(number, `/rollcall restore role:cart ${LOST} --empty --reason "it was lost"`);
  expect(answer.reply).toContain("in a terminal");
  expect(answer.exitCode).not.toBe(0);
  await team.command(number, "/rollcall retry role:cart");
  expect(team.read(LOST, "/etc/cart")).toBeUndefined();
  expect(JSON.stringify([team.issues(), team.comments(number)])).not.toContain(PASSWORD);
});
