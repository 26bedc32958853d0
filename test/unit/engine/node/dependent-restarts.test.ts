import { describe, expect, it } from "vitest";
import { nodeWork } from "../../../../src/engine/node/node-work.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { givenSecrets } from "../../../support/engine/given-secrets.ts";
import { applyWorks } from "../../../support/engine/run/apply-works.ts";
import { REPOSITORY } from "../../../support/simulation/fixture.ts";
import { runContext } from "../run-in-memory.ts";
import { NODE, smallFleet } from "../small-fleet.ts";

/** A role with one service, whose configuration has the id `config`. */
function serviceRole(name, content, { file = {}, unit = { restart_on: ["config"] } } = {}) {
  const definition = `[Service]\nExecStart=/bin/${name}\nExecReload=/bin/true\n`;
  return {
    resources: [
      { type: "file", id: "config", path: `/etc/${name}.conf`, content, ...file },
      { type: "file", path: `/etc/systemd/system/${name}.service`, content: definition },
      { type: "systemd_unit", name: `${name}.service`, state: "started", ...unit },
    ],
  };
}

/** Applies the named roles, and returns the outcome with what was done to services. */
async function apply(web, roles, only = Object.keys(roles)) {
  const state = smallFleet(roles);
  web.journal = [];
  const works = state.nodes.map((node) => nodeWork(state, node, new Set(only), givenSecrets()));
  const { reports } = await applyWorks(works, runContext(new MemoryTransport(new Map([[NODE, web]]))));
  const services = web.journal.flatMap(({ operation }) =>
    /^(restart|reload)-unit$/.test(operation.do) ? `${operation.do.replace("-unit", "")} ${operation.unit.name}` : [],
  );
  return { left: reports.at(-1).items.map(({ resource }) => resource.id), services };
}

async function nodeWith(roles) {
  const web = debianNode({ name: NODE, repository: REPOSITORY });
  await apply(web, roles);
  return web;
}

describe("two roles of a node that use the same resource id", () => {
  it("restart only their own service when both change and one is applied", async () => {
    const web = await nodeWith({ a: serviceRole("a", "1"), b: serviceRole("b", "1") });
    const roles = { a: serviceRole("a", "2"), b: serviceRole("b", "2") };
    expect(await apply(web, roles, ["a"])).toEqual({ left: [], services: ["restart a.service"] });
    expect(await apply(web, roles, ["b"])).toEqual({ left: [], services: ["restart b.service"] });
  });

  it("leave a restart that the other role still owes to that role", async () => {
    const web = await nodeWith({ a: serviceRole("a", "1"), b: serviceRole("b", "1") });
    const unit = { restart_on: ["config"], validate: "check b" };
    web.commands.set("check b", { exitCode: 1, output: "invalid" });
    const b = serviceRole("b", "2", { unit });
    await apply(web, { a: serviceRole("a", "1"), b }, ["b"]);
    const roles = { a: serviceRole("a", "2"), b };
    expect(await apply(web, roles, ["a"])).toEqual({ left: [], services: ["restart a.service"] });
  });

  it("restart the other role's service once if `restarts` names it, although that role has a change waiting", async () => {
    const file = { restarts: ["b.service"] };
    const web = await nodeWith({ a: serviceRole("a", "1", { file }), b: serviceRole("b", "1") });
    const roles = { a: serviceRole("a", "2", { file }), b: serviceRole("b", "2") };
    expect(await apply(web, roles, ["a"])).toEqual({ left: [], services: ["restart a.service", "restart b.service"] });
  });

  it("do not turn the restart that one asks for into the reload that the other asks for", async () => {
    const roles = (content) => ({
      a: serviceRole("a", content, { file: { restarts: ["b.service"] } }),
      b: serviceRole("b", content, { unit: { reload_on: ["config"] } }),
    });
    const web = await nodeWith(roles("1"));
    expect(await apply(web, roles("2"))).toEqual({ left: [], services: ["restart a.service", "restart b.service"] });
  });
});
