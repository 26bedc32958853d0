import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { nodeStatePath, segmentPath } from "../../../../src/model/observed/observed-layout.ts";
import type { NewRolloutEvent } from "../../../../src/model/observed/rollout-event.ts";
import { nodeStateText } from "../../../../src/observed/stored-files.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { node } from "../../../support/desired/text-files.ts";
import { marker } from "../../../support/plan/recorded.ts";
import { fleetText, repository, revert, roleText, validated } from "./revert-fleet.ts";

describe("revert COMMIT", () => {
  it("undoes the newest commit in the working tree, and increments the generation and role version", async () => {
    const fleet = repository();
    const bad = fleet.commit({
      "roster/fleet.yaml": fleetText(2),
      "host-roles/web.yaml": roleText(2, "two"),
      "roster/nodes/b.yaml": node("b"),
      "host-roles/web/files/x.bin": Uint8Array.of(0, 255, 254, 10),
    });
    const result = await revert(fleet, bad, 2);
    expect(result).toMatchObject({
      exitCode: 0,
      document: {
        ok: true,
        generation: 3,
        changed: ["roster/fleet.yaml", "host-roles/web/files/x.bin", "roster/nodes/b.yaml", "host-roles/web.yaml"],
        from: bad,
      },
    });
    expect(result.text(PLAIN)).toContain(`git commit -m "revert: undo ${bad.slice(0, 12)}"`);
    expect(fleet.read("host-roles/web.yaml")).toBe(roleText(3, "one"));
    expect(fleet.generation()).toBe(3);
    expect(fleet.git("rev-parse", "HEAD").trim()).toBe(bad);
    await validated(fleet);
  });

  it("restores a deleted binary file byte for byte", async () => {
    const fleet = repository();
    const bytes = Uint8Array.of(0, 255, 254, 10);
    fleet.commit({ "roster/fleet.yaml": fleetText(2), "roster/known_hosts": bytes });
    const gone = fleet.commit({ "roster/fleet.yaml": fleetText(3), "roster/known_hosts": null });
    expect(await revert(fleet, gone, 3)).toMatchObject({ exitCode: 0 });
    expect(new Uint8Array(readFileSync(join(fleet.root, "roster/known_hosts")))).toEqual(bytes);
  });

  it("undoes an older commit line by line, keeping later changes", async () => {
    const fleet = repository();
    const end = "\n# what follows\n# is further down\n";
    fleet.commit({ "roster/fleet.yaml": fleetText(2, end) });
    const older = fleet.commit({
      "roster/fleet.yaml": fleetText(3, `rollout: { parallel: 7 }\n${end}`),
      "host-roles/web.yaml": roleText(2, "two"),
    });
    fleet.commit({
      "roster/fleet.yaml": fleetText(4, `rollout: { parallel: 7 }\n${end}drift: { heal: true }\n`),
      "roster/nodes/c.yaml": node("c"),
    });
    expect(await revert(fleet, older, 4)).toMatchObject({ exitCode: 0 });
    expect(fleet.read("roster/fleet.yaml")).toBe(fleetText(5, `${end}drift: { heal: true }\n`));
    expect(fleet.read("host-roles/web.yaml")).toBe(roleText(3, "one"));
    expect(fleet.read("roster/nodes/c.yaml")).toBe(node("c"));
    await validated(fleet);
  });

  it("names the file and writes nothing when later commits changed the same lines", async () => {
    const fleet = repository();
    const older = fleet.commit({ "roster/fleet.yaml": fleetText(2), "host-roles/web.yaml": roleText(2, "two") });
    fleet.commit({ "roster/fleet.yaml": fleetText(3), "host-roles/web.yaml": roleText(3, "three") });
    const result = await revert(fleet, older, 3);
    expect(result).toMatchObject({ exitCode: 1, document: { error: { code: "revert-conflict" } } });
    expect(result.text(PLAIN)).toMatch(/host-roles\/web.yaml: the same lines.*revert the later changes first/s);
    expect(fleet.git("status", "--porcelain")).toBe("");
  });

  it("undoes a merge relative to its first parent, and keeps uncommitted changes", async () => {
    const fleet = repository();
    fleet.git("switch", "--quiet", "-c", "side");
    fleet.commit({ "roster/fleet.yaml": fleetText(2), "roster/nodes/b.yaml": node("b") });
    fleet.git("switch", "--quiet", "main");
    fleet.git("merge", "--quiet", "--no-ff", "--no-edit", "side");
    writeFileSync(join(fleet.root, "roster/nodes/d.yaml"), node("d"));
    expect(await revert(fleet, "HEAD", 2)).toMatchObject({ exitCode: 0, document: { generation: 3 } });
    expect(fleet.git("status", "--porcelain").split("\n").sort()).toEqual(
      ["", " D roster/nodes/b.yaml", " M roster/fleet.yaml", "?? roster/nodes/d.yaml"].sort(),
    );
    expect(await revert(fleet, "HEAD", 3)).toMatchObject({ exitCode: 0, document: { changed: [], generation: 3 } });
  });

  it("refuses a stale generation, an unknown or unrelated commit, a parcel and a role still in use", async () => {
    const fleet = repository();
    const role = fleet.commit({
      "roster/fleet.yaml": fleetText(2),
      "host-roles/db.yaml": roleText(1, "x").replaceAll("web", "db").replace("/etc/site", "/etc/db"),
    });
    expect(await revert(fleet, role, 1)).toMatchObject({ exitCode: 2, document: { ok: false } });
    expect(await revert(fleet, "nowhere", 2)).toMatchObject({ exitCode: 64 });
    expect(await revert(fleet, "--all", 2)).toMatchObject({ exitCode: 64 });
    fleet.commit({ "roster/fleet.yaml": fleetText(3), "roster/nodes/a.yaml": node("a", "roles: [web, db]\n") });
    expect(await revert(fleet, role, 3)).toMatchObject({
      exitCode: 1,
      document: { diagnostics: [{ code: "unknown-role" }] },
    });
    const readme = fleet.commit({ "README.md": "x" });
    expect(await revert(fleet, readme, 3)).toMatchObject({ document: { error: { code: "nothing-to-revert" } } });
    const parcel = fleet.commit({ "roster/fleet.yaml": fleetText(4), "parcels/p/parcel.yaml": "id: p\n" });
    expect(await revert(fleet, parcel, 4)).toMatchObject({
      document: { error: { message: expect.stringContaining("parcels are never deleted") } },
    });
    expect(await revert(fleet, "parcel:p", 4)).toMatchObject({ document: { error: { code: "not-a-state" } } });
    expect(fleet.git("status", "--porcelain")).toBe("");
  });
});

describe("revert UNIT", () => {
  it("restores an agent's previous definition on each node, and leaves other keys alone", async () => {
    const agents = (model: string) => `agents: [{ name: x, model: ${model}, launch: { command: sh } }]\n`;
    const fleet = repository();
    fleet.commit({ "roster/fleet.yaml": fleetText(2), "roster/nodes/b.yaml": node("b", agents("m-1")) });
    fleet.commit({
      "roster/fleet.yaml": fleetText(3),
      "roster/nodes/b.yaml": node("b", `labels: { a: b }\n${agents("m-2")}`),
      "roster/nodes/c.yaml": node("c", agents("m-2")),
    });
    expect(await revert(fleet, "agent:x", 3)).toMatchObject({ exitCode: 0, document: { generation: 4 } });
    expect(fleet.read("roster/nodes/b.yaml")).toBe(node("b", `labels: { a: b }\n${agents("m-1")}`));
    expect(fleet.read("roster/nodes/c.yaml")).toBe(node("c"));
    expect(await revert(fleet, "agent:y", 4)).toMatchObject({ exitCode: 64 });
  });

  it("restores the role as it was before its newest change when there is no observed state", async () => {
    const fleet = repository();
    fleet.commit({ "roster/fleet.yaml": fleetText(2), "host-roles/web.yaml": roleText(5, "two") });
    fleet.commit({ "roster/fleet.yaml": fleetText(3), "roster/nodes/b.yaml": node("b") });
    expect(await revert(fleet, "role:web", 3)).toMatchObject({ exitCode: 0, document: { generation: 4 } });
    expect(fleet.read("host-roles/web.yaml")).toBe(roleText(6, "one"));
    expect(fleet.read("roster/nodes/b.yaml")).toBe(node("b"));
    await validated(fleet);
  });

  it("restores the role and its files from the last completed rollout", async () => {
    const fleet = repository();
    const good = fleet.commit({
      "roster/fleet.yaml": fleetText(2),
      "host-roles/web.yaml": roleText(2, "two"),
      "host-roles/web/files/a": "a\n",
    });
    fleet.commit({
      "roster/fleet.yaml": fleetText(3),
      "host-roles/web.yaml": roleText(3, "three"),
      "host-roles/web/files/a": null,
      "host-roles/web/files/b": "b\n",
    });
    fleet.commit({ "roster/fleet.yaml": fleetText(4), "host-roles/web.yaml": roleText(4, "four") });
    const done = completedRollout({ digest: "a".repeat(64), generation: 2, commit: good });
    const failed = { ...completedRollout({ digest: "b".repeat(64), generation: 3, commit: "c".repeat(40) }) };
    const lines = Object.entries(failed).map(([path, text]) => [
      path,
      text.split("\n").slice(0, 2).join("\n").concat("\n"),
    ]);
    const result = await revert(fleet, "role:web", 4, { ...done, ...Object.fromEntries(lines) });
    expect(result).toMatchObject({ exitCode: 0, document: { from: good } });
    expect(result.text(PLAIN)).toContain("role:web@aaaaaaaaaaaa");
    expect(fleet.read("host-roles/web.yaml")).toBe(roleText(5, "two"));
    const changed = fleet.git("status", "--porcelain").split("\n");
    const web = ["host-roles/web.yaml", "host-roles/web/files/a", "host-roles/web/files/b"];
    expect(changed.map((line) => line.slice(3)).sort()).toEqual(["", ...web, "roster/fleet.yaml"]);
    await validated(fleet);
  });

  it("restores a deleted role, and prints the command that assigns it to its nodes again", async () => {
    const fleet = repository();
    fleet.commit({
      "roster/fleet.yaml": fleetText(2),
      "roster/nodes/a.yaml": node("a"),
      "host-roles/web.yaml": null,
    });
    const { document } = await revert(fleet, "role:web", 2);
    expect(document).toMatchObject({ changed: ["roster/fleet.yaml", "host-roles/web.yaml"] });
    expect((document as { next: string[] }).next[0]).toBe("rollcall node set a roles+=web");
  });

  it("also restores a required role that was deleted together with the role", async () => {
    const fleet = repository();
    const base = roleText(1, "x").replace("role: web", "role: base").replace("/etc/site", "/etc/base");
    const roles = { "host-roles/base.yaml": base, "host-roles/web.yaml": `${roleText(2, "two")}requires: [base]\n` };
    const having = node("a", "roles: [base, web]\n");
    fleet.commit({ ...roles, "roster/fleet.yaml": fleetText(2), "roster/nodes/a.yaml": having });
    const gone = { "host-roles/web.yaml": null, "host-roles/base.yaml": null };
    fleet.commit({ ...gone, "roster/fleet.yaml": fleetText(3), "roster/nodes/a.yaml": node("a") });
    const { document } = await revert(fleet, "role:web", 3);
    expect(JSON.stringify(document)).toContain("node set a roles+=base roles+=web");
    await validated(fleet);
  });

  it("deletes a newly added role, and removes it from its nodes", async () => {
    const fleet = repository();
    const nodes = { "roster/nodes/a.yaml": node("a", "roles: [web, new]\n"), "roster/nodes/b.yaml": node("b") };
    const text = roleText(1, "x").replace("role: web", "role: new").replace("/etc/site", "/etc/new");
    fleet.commit({ ...nodes, "roster/fleet.yaml": fleetText(2), "host-roles/new.yaml": text });
    const added = await revert(fleet, "role:new", 2);
    const changed = ["roster/fleet.yaml", "host-roles/new.yaml", "roster/nodes/a.yaml"];
    expect(added).toMatchObject({ exitCode: 0, document: { changed } });
    expect(fleet.read("roster/nodes/a.yaml")).toBe(node("a", "roles: [web]\n"));
    await validated(fleet);
    // This role was added in the repository's first commit.
    expect(await revert(fleet, "role:web", 3)).toMatchObject({ exitCode: 0 });
    expect(fleet.read("roster/nodes/a.yaml")).not.toContain("web");
    await validated(fleet);
  });

  it("gives each node back the role that a new role replaced, but not roles removed later", async () => {
    const fleet = repository();
    const named = (name: string) =>
      roleText(1, name).replace("role: web", `role: ${name}`).replace("/site", `/${name}`);
    const having = (name: string, ...roles: string[]) => ({
      [`roster/nodes/${name}.yaml`]: node(name, `roles: [${roles.join(", ")}]\n`),
    });
    fleet.commit({
      "roster/fleet.yaml": fleetText(2),
      "host-roles/tool.yaml": named("tool"),
      ...having("a", "web", "tool"),
      ...having("b", "web"),
    });
    const swap = { ...having("a", "new", "tool"), "host-roles/new.yaml": named("new") };
    fleet.commit({ ...swap, "roster/fleet.yaml": fleetText(3) });
    fleet.commit({ ...having("b", "new"), "roster/fleet.yaml": fleetText(4) });
    const renamed = { "roster/nodes/b.yaml": null, "roster/nodes/c.yaml": node("c", "aliases: [b]\nroles: [new]\n") };
    fleet.commit({ ...renamed, "roster/fleet.yaml": fleetText(4, "# b is c\n") });
    fleet.commit({ ...having("a", "new"), "roster/fleet.yaml": fleetText(5), "host-roles/web.yaml": null });
    expect(await revert(fleet, "role:new", 5)).toMatchObject({ exitCode: 0 });
    const nodes = ["a", "c"].map((name) => fleet.read(`roster/nodes/${name}.yaml`));
    expect(nodes).toEqual([node("a", "roles: [web]\n"), node("c", "aliases: [b]\nroles: [web]\n")]);
    expect(fleet.read("host-roles/web.yaml")).toContain("/etc/site");
    await validated(fleet);
  });

  it.each([
    ["a role", "role:new", "roles: [new]\n"],
    ["an agent", "agent:x", "agents: [{ name: x, model: m, launch: { command: sh } }]\n"],
  ])("keeps the old roles that are still applied on the node when %s was newly added", async (_what, unit, having) => {
    const fleet = repository();
    const manifest = roleText(1, "new").replace("role: web", "role: new").replace("/site", "/new");
    fleet.commit({ "roster/fleet.yaml": fleetText(2), "roster/nodes/a.yaml": node("a", "aliases: [was-a]\n") });
    const brings = { "roster/nodes/a.yaml": node("a", `aliases: [was-a]\n${having}`), "host-roles/new.yaml": manifest };
    fleet.commit({ ...brings, "roster/fleet.yaml": fleetText(3) });
    const markers = [marker({ unit: "role:web" }), marker({ unit: "role:host" }), marker({ unit: "role:gone" })];
    const state = { v: 8 as const, node: "was-a", machine_id: null, markers };
    const record = { [nodeStatePath("was-a")]: nodeStateText(state) };
    expect(await revert(fleet, unit, 3, record)).toMatchObject({ exitCode: 0 });
    expect(fleet.read("roster/nodes/a.yaml")).toBe(node("a", "aliases: [was-a]\nroles: [web]\n"));
    await validated(fleet);
  });

  it("suggests a similar name for an unknown role", async () => {
    const fleet = repository();
    expect(await revert(fleet, "role:wbe", 1)).toMatchObject({
      exitCode: 64,
      document: { error: { hint: "did you mean role:web?" } },
    });
  });
});

function completedRollout(of: { digest: string; generation: number; commit: string }): Record<string, string> {
  const shared = { at: "2026-11-30T10:00:00Z", run_id: "run-1", actor: "t" };
  const bodies: NewRolloutEvent[] = [
    {
      ...shared,
      event: "created",
      unit: "role:web",
      digest: of.digest,
      round: 1,
      generation: of.generation,
      commit: of.commit,
      created_by: "t",
      strategy: "safe",
      targets: [{ node: "a", action: "converge", digest: of.digest }],
      waves: [["a"]],
      reasons: { canary: "", second_canary: { missing: true, why: "" }, warnings: [] },
      left_out: [],
    },
    { ...shared, event: "wave-started", wave: 1 },
    { ...shared, event: "completed" },
  ];
  const lines = bodies.map((body, index) => `${JSON.stringify({ ...body, seq: index + 1 })}\n`);
  return { [segmentPath("role:web", of.digest, "run-1")]: lines.join("") };
}

describe("revert UNIT fails as ambiguous and lists the commits", () => {
  const manifests = (...names: string[]) =>
    Object.fromEntries(
      names.map((name) => [
        `host-roles/${name}.yaml`,
        roleText(1, name).replace("role: web", `role: ${name}`).replace("/site", `/${name}`),
      ]),
    );
  const roles = (list: string) => ({ "roster/nodes/a.yaml": node("a", `roles: [${list}]\n`) });

  it.each([
    ["two roles replaced one", "role:x", [{ ...manifests("x", "y"), ...roles("x, y") }], [0]],
    [
      "one role replaced two",
      "role:x",
      [
        { ...manifests("y"), ...roles("web, y") },
        { ...manifests("x"), ...roles("x") },
      ],
      [1],
    ],
    ["the old role left in an earlier commit", "role:x", [roles(""), { ...manifests("x"), ...roles("x") }], [0, 1]],
    [
      "it would undo a revert",
      "role:web",
      [{ "host-roles/web.yaml": roleText(2, "bad") }, { "host-roles/web.yaml": roleText(3, "one") }],
      [0, 1],
    ],
  ])("when %s", async (_when, unit, changes, named) => {
    const fleet = repository();
    const commits = changes.map((files, index) =>
      fleet.commit({ ...files, "roster/fleet.yaml": fleetText(index + 2) }),
    );
    const result = await revert(fleet, unit, fleet.generation());
    expect(result).toMatchObject({ exitCode: 1, document: { error: { code: "revert-ambiguous" } } });
    for (const index of named) expect(result.text(PLAIN)).toContain(commits[index].slice(0, 12));
    expect(fleet.git("status", "--porcelain")).toBe("");
    for (const index of named.toReversed())
      expect(await revert(fleet, commits[index], fleet.generation())).toMatchObject({ exitCode: 0 });
  });
});
