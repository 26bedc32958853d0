import { expect, it } from "vitest";
import { desiredFleet, file } from "../run/reconcile-world.ts";
import { checkedNode } from "./checked-node.ts";

/** The migration is needed unless the release brings the file that it would create. */
function release(name, { isMigrated, more = {}, last = [] }) {
  const resources = [
    file(isMigrated ? `/etc/${name}.done` : `/etc/${name}.todo`, ""),
    { type: "command", id: "migrate", run: "migrate", creates: `/etc/${name}.done`, ...more },
    file("/etc/app", name),
    ...last,
  ];
  return desiredFleet({ nodes: { n1: { roles: ["app"] } }, roles: { app: { health: ["pg_isready"], resources } } });
}

async function settled() {
  const checked = checkedNode();
  await checked.reconcile(release("one", { isMigrated: true }));
  return checked;
}

it.each([{}, { cwd: "/etc" }])("a skipped command with %j does not prevent the rollback", async (more) => {
  const { text, reconcile } = await settled();
  expect((await reconcile(release("bad", { isMigrated: true, more }))).outcomes).toMatchObject([
    { outcome: "rolled-back" },
  ]);
  expect(text()).toBe("one");
});

it("a command that ran prevents the rollback and is named, and the next version is rolled back only to it", async () => {
  const { text, reconcile } = await settled();
  const { outcomes } = await reconcile(release("bad", { isMigrated: false }));
  expect(outcomes[0].message).toContain("not rolled back, because `migrate` ran and has no undo");
  expect(text()).toBe("bad");
  const next = await reconcile(release("three", { isMigrated: true, last: [file("/etc/x", "", { owner: "nosuch" })] }));
  expect(next.outcomes).toMatchObject([{ outcome: "rolled-back" }]);
  expect(text()).toBe("bad");
});

it.each([true, false])("a command is reported as a change only if it ran (skipped: %s)", async (isMigrated) => {
  const { reconcile } = await settled();
  const { reports } = await reconcile(release("two", { isMigrated }));
  const { items } = reports.find(({ stage }) => stage === "before");
  expect(items.some(({ resource }) => resource.id === "migrate")).toBe(!isMigrated);
});
