import { describe, expect, it, vi } from "vitest";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const DRAIN = { drain: { out: "lb out", in: "lb in" } };
const BRIDGED = ["a", "b"];

function role(name: string, version: number, resources: readonly object[], keys: object = {}): Record<string, string> {
  const manifest = { role: name, version: String(version), description: "Test.", resources, ...keys };
  return { [`host-roles/${name}.yaml`]: JSON.stringify(manifest) };
}

function bridged(name: string, version: number, keys: object = {}): Record<string, string> {
  return {
    ...role(name, version, [{ type: "ansible_role", source: name }], keys),
    [`host-roles/${name}/files/${name}/tasks/main.yml`]: `- copy: { dest: /srv/${name}, content: v${version} }\n`,
  };
}

const generation = (number: number) => ({ "roster/fleet.yaml": JSON.stringify({ version: "3", generation: number }) });
const file = (path: string, content: string) => ({ type: "file", path, content });

/** One converged node with the bridged roles `a` and `b`, and the ordinary role `plain`. */
async function converged() {
  const desk = new FleetDesk(["n1"], {
    ...generation(1),
    "roster/nodes/n1.yaml": JSON.stringify({
      name: "n1",
      class: "server",
      address: "n1.example.org",
      roles: [...BRIDGED, "plain"],
    }),
    ...bridged("a", 1, DRAIN),
    ...bridged("b", 1),
    ...role("plain", 1, [file("/etc/plain", "one")]),
  });
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  const node = desk.nodes.get("n1");
  if (node === undefined) throw new Error("there is no node");
  const answers = vi.spyOn(node.saying, "get");
  return {
    desk,
    /** Returns the roles whose check has run, in order. */
    asked: () => answers.mock.calls.flatMap(([key]) => /^ansible_role:(\w)/.exec(key)?.[1] ?? []).join(""),
    tamper: (name: string) => node.saying.set(`ansible_role:${name}+${name}`, "drift 1\nchanged\tWrite it"),
  };
}

describe("slow checks", () => {
  it("run in the first and last read of a change, however many passes and drain commands it has", async () => {
    const { desk, asked } = await converged();
    const command = { type: "command", id: "make", run: "make", creates: "/srv/made" };
    desk.merge({ ...generation(2), ...role("plain", 2, [command, file("/etc/plain", "one")]) });
    await desk.reconcile();
    expect(desk.sent.at(-1)?.steps).not.toContainEqual(expect.objectContaining({ resource: "make" }));
    expect(asked()).toBe("abab");
  });

  it("of the changed role run again after its drain, and read the change back", async () => {
    const { desk, asked } = await converged();
    desk.merge({ ...generation(2), ...bridged("a", 2, DRAIN) });
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(asked()).toBe("abaab");
  });

  it.each([
    ["succeeds", []],
    ["fails in its first pass", [{ ...file("/etc/failing", "x"), owner: "nosuch" }]],
  ])("find a role that a change broke, if that change %s", async (_result, more) => {
    const { desk, tamper } = await converged();
    const resources = [...more, { type: "package", name: "htop" }, file("/etc/plain", "one")];
    desk.merge({ ...generation(2), ...role("plain", 2, resources) });
    desk.afterVisit = () => tamper("b");
    expect((await desk.reconcile()).text).toMatch(/role:b +changed on the node/);
  });

  it("that a read leaves out neither clear recorded drift nor add any", async () => {
    const { desk, tamper } = await converged();
    tamper("b");
    // The last visit has no steps, and so reports the read that followed the drain of the one before.
    const resources = [file("/etc/plain", "one"), { type: "file", path: "/etc/gone", state: "absent" }];
    desk.merge({ ...generation(2), ...bridged("a", 2, DRAIN), ...role("plain", 2, resources) });
    await desk.reconcile();
    const { document, text } = await desk.board();
    expect(document.units).toMatchObject([{ applied: ["n1"] }, { applied: [] }, { applied: ["n1"] }]);
    expect(text + (await desk.node("n1")).text).not.toContain("not-observed");
  });

  it("all have a result in the final report of apply", async () => {
    const { desk, tamper } = await converged();
    tamper("a");
    const { exit, document } = await desk.apply();
    expect(exit).toBe(0);
    expect(JSON.stringify(document)).not.toContain("not-observed");
  });
});
