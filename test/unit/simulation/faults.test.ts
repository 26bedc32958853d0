import { describe, expect, it } from "vitest";
import { NO_QUERIES } from "../../../src/model/node/node-query.ts";
import { CONNECT_FAULTS, type ConnectFault } from "../../../src/simulation/adapters/faults.ts";
import { MemoryTransport } from "../../../src/simulation/adapters/memory-transport.ts";
import { node, nothing, portrait, reach, request, STEPS, target } from "../../support/simulation/fixture.ts";

describe("fault injection in MemoryTransport", () => {
  it.each(Object.keys(CONNECT_FAULTS) as ConnectFault[])(
    "the connection fault %s is returned as the outcome and changes nothing",
    async (fault) => {
      const web = node();
      const before = portrait(web);
      const transport = reach(web, [
        { node: "web-01", fault },
        { node: "other", fault: "unreachable" },
      ]);
      expect(await transport.observe(target(), NO_QUERIES)).toMatchObject({ kind: "failure", outcome: fault });
      expect(await transport.change(target(), request(STEPS), nothing)).toMatchObject({
        kind: "failure",
        outcome: fault,
      });
      expect(portrait(web)).toEqual(before);
    },
  );

  it("an unknown node is reported as unreachable", async () => {
    expect(await reach(node()).observe(target("web-99"), NO_QUERIES)).toMatchObject({ outcome: "unreachable" });
  });

  it("a fault can be limited to one call", async () => {
    const transport = reach(node(), [{ node: "web-01", fault: "unreachable", on: { kind: "observe", nth: 1 } }]);
    const kinds = [];
    for (let call = 0; call < 3; call++) kinds.push((await transport.observe(target(), NO_QUERIES)).kind);
    expect(kinds).toEqual(["observed", "failure", "observed"]);
    expect(transport.calls("web-01")).toEqual({ observe: 3, change: 0, confirm: 0 });
  });

  it("an operation can be made to fail before or after it takes effect", async () => {
    for (const done of [false, true]) {
      const web = node();
      const fault = {
        node: "web-01",
        fault: "effect-fails",
        step: 1,
        operation: 1,
        code: "disk-full",
        detail: "full",
        done,
      } as const;
      const result = await reach(web, [fault]).change(target(), request(STEPS), nothing);
      expect(result).toMatchObject({
        steps: [{ state: "done" }, { state: "failed", code: "disk-full", detail: "full" }, { state: "skipped" }],
      });
      expect(web.files.get("/etc/a") !== undefined).toBe(done);
    }
  });

  it("a slow node fails only when the delay exceeds the timeout", async () => {
    const slow = (connectMs: number, programMs: number) =>
      reach(node(), [{ node: "web-01", fault: "slow", connectMs, programMs }]);
    expect(await slow(10_001, 0).observe(target(), NO_QUERIES)).toMatchObject({ outcome: "unreachable" });
    expect(await slow(10_000, 180_001).change(target(), request(STEPS), nothing)).toMatchObject({
      steps: [{ code: "step-timeout" }, {}, {}],
    });
    expect(await slow(10_000, 180_000).change(target(), request(STEPS), nothing)).toMatchObject({
      steps: [{ state: "done" }, {}, {}],
    });
  });

  it("a late node answers after the other nodes", async () => {
    const transport = new MemoryTransport(
      new Map([
        ["a", node("a")],
        ["b", node("b")],
      ]),
      [{ node: "a", fault: "late", turns: 20 }],
    );
    const order: string[] = [];
    await Promise.all(
      ["a", "b"].map(async (name) => {
        await transport.observe(target(name), NO_QUERIES);
        order.push(name);
      }),
    );
    expect(order).toEqual(["b", "a"]);
  });
});
