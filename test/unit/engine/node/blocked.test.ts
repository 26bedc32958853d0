import { describe, expect, it } from "vitest";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { portrait } from "../../../support/simulation/fixture.ts";
import { run } from "../run-in-memory.ts";
import { NODE, type RoleText, smallFleet } from "../small-fleet.ts";

const file = (path: string) => ({ type: "file", path, content: `${path}\n` });
const apply = (roles: Readonly<Record<string, RoleText>>, web: MemoryNode, verb: "check" | "apply" = "apply") =>
  run(verb, smallFleet(roles), new Map([[NODE, web]]));

const CHAIN: Readonly<Record<string, RoleText>> = {
  "gyrum-prober": { resources: [file("/closed/a"), file("/etc/b")] },
  edge: { requires: ["gyrum-prober"], resources: [file("/etc/c"), file("/etc/d")] },
  web: { requires: ["edge"], resources: [file("/etc/e")] },
  other: { resources: [file("/etc/f")] },
};

function closedNode(): MemoryNode {
  const web = debianNode({ name: NODE });
  putFile(web, "/closed/x", "");
  web.readOnly.add("/closed");
  return web;
}

describe("a role whose required role failed", () => {
  it("is blocked along with its dependants, while unrelated roles are applied", async () => {
    const web = closedNode();
    const { result } = await apply(CHAIN, web);
    expect(result.outcomes).toEqual([
      {
        node: NODE,
        outcome: "failed",
        message: expect.stringMatching(
          /^file:\/closed\/a: read-only.*; 1 later step not run; blocked: role edge, because gyrum-prober failed; blocked: role web, because gyrum-prober failed$/,
        ),
      },
    ]);
    const there = ["/etc/b", "/etc/c", "/etc/d", "/etc/e", "/etc/f"].filter(
      (path) => web.files.get(path) !== undefined,
    );
    expect(there).toEqual(["/etc/f"]);
  });

  it("is applied once the failure is fixed, even when it is listed before its requirement", async () => {
    const web = closedNode();
    const backwards = Object.fromEntries(Object.entries(CHAIN).reverse());
    expect((await apply(backwards, web)).outcomes).toEqual(["failed"]);
    expect(web.files.get("/etc/e")).toBeUndefined();
    web.readOnly.clear();
    expect((await apply(backwards, web)).outcomes).toEqual(["converged"]);
  });

  it("is also blocked when a directory in the way keeps the required role from converging", async () => {
    const web = closedNode();
    web.readOnly.clear();
    putFile(web, "/closed/a/x", "in the way");
    const { result } = await apply(CHAIN, web);
    expect(result.outcomes[0]).toMatchObject({
      outcome: "not-converged",
      message: expect.stringMatching(
        /^file:\/closed\/a still differs.*directory-in-the-way \(the path is a directory\); not run because of it: file:\/etc\/b; blocked: role edge, because gyrum-prober/,
      ),
    });
    expect(["/etc/b", "/etc/c", "/etc/e"].map((path) => web.files.get(path) !== undefined)).toEqual([
      false,
      false,
      false,
    ]);
  });

  it("is not reported as blocked when it has nothing to change", async () => {
    const web = closedNode();
    web.readOnly.clear();
    await apply(CHAIN, web);
    putFile(web, "/closed/a", "tampered");
    web.readOnly.add("/closed");
    expect((await apply(CHAIN, web)).result.outcomes[0]?.message).not.toContain("blocked");
  });
});

describe("a role with mode: observe", () => {
  const seen: RoleText = { mode: "observe", resources: [file("/etc/a")] };
  const edge: RoleText = { requires: ["seen"], resources: [file("/etc/c")] };

  it("shows drift in check, while apply changes nothing and succeeds", async () => {
    const web = debianNode({ name: NODE });
    const before = portrait(web);
    const checked = await apply({ seen }, web, "check");
    expect(checked.outcomes).toEqual(["drift"]);
    const applied = await apply({ seen }, web);
    expect(applied.outcomes).toEqual(["converged"]);
    expect(applied.result.reports.map(({ items }) => items.length)).toEqual([1, 1]);
    expect(applied.calls(NODE)).toEqual({ observe: 1, change: 0, confirm: 0 });
    expect(portrait(web)).toEqual(before);
  });

  it("blocks the roles that require it for as long as it has drift", async () => {
    const web = debianNode({ name: NODE });
    const before = portrait(web);
    const { result } = await apply({ seen, edge }, web);
    expect(result.outcomes).toEqual([
      {
        node: NODE,
        outcome: "not-converged",
        message: "blocked: role edge, because seen differs; its role only observes",
      },
    ]);
    expect(portrait(web)).toEqual(before);
    putFile(web, "/etc/a", "/etc/a\n");
    expect((await apply({ seen, edge }, web)).outcomes).toEqual(["converged"]);
    expect(web.files.get("/etc/c")).toBeDefined();
    expect(web.owned.map(({ role }) => role)).toEqual(["edge"]);
  });
});
