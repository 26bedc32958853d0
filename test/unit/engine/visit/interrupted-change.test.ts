import { describe, expect, it } from "vitest";
import { desiredFleet, file, killed } from "../run/reconcile-world.ts";
import { checkedNode } from "./checked-node.ts";

function fleet(text, { checkedBy = "app", more = [] } = {}) {
  const roles = {
    app: { resources: [file("/etc/app", text), ...more] },
    other: { resources: [file("/etc/other", "")] },
  };
  roles[checkedBy].health = ["pg_isready"];
  return desiredFleet({ nodes: { n1: { roles: ["app", "other"] } }, roles });
}

describe.each(["controller-killed", "link-lost"])("after %s at the end of a change", (fault) => {
  async function interrupted(text, options = {}, prepare = () => {}) {
    const checked = checkedNode();
    await checked.reconcile(fleet("one", { checkedBy: options.checkedBy }));
    prepare(checked.node);
    const faults = [{ node: "n1", fault, at: "end", orphan: "finishes", on: { kind: "change" } }];
    const run = checked.reconcile(fleet(text, options), { faults });
    await (fault === "link-lost" ? run : killed(run));
    expect(checked.text()).toBe(text);
    const { outcomes } = await checked.reconcile(fleet(text, options));
    return { ...outcomes.find(({ unit }) => unit === "role:app"), text: checked.text() };
  }

  it.each(["app", "other"])("the next run rolls it back if it broke a health check of %s", async (checkedBy) => {
    expect(await interrupted("bad", { checkedBy })).toMatchObject({ outcome: "rolled-back", text: "one" });
  });

  it("the next run keeps it if it is healthy", async () => {
    expect(await interrupted("two")).toMatchObject({ outcome: "converged", text: "two" });
  });

  it.each(["app", "other"])(
    "the next run keeps the change if the health check of role %s was already failing",
    async (checkedBy) => {
      const breakCheck = (node) => node.commands.set("pg_isready", { exitCode: 1, output: "" });
      expect(await interrupted("two", { checkedBy }, breakCheck)).toMatchObject({ outcome: "converged", text: "two" });
    },
  );

  it("the next run keeps it and says why if it ran a command without undo", async () => {
    const more = [{ type: "command", id: "migrate", run: "migrate", creates: "/etc/migrated" }];
    expect(await interrupted("bad", { more })).toMatchObject({
      message: expect.stringContaining("not rolled back, because `migrate` ran"),
      text: "bad",
    });
  });
});
