import { chmodSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parcelSigner } from "../../../../src/adapters/signatures/sign-parcel.ts";
import { parcelVerifier } from "../../../../src/adapters/signatures/verify-signature.ts";
import { openFleetRepository } from "../../../../src/cli/fleet-repository.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { runRegister } from "../../../../src/features/parcels/register.ts";
import { registrationOptions } from "../../../../src/features/parcels/register-flags.ts";
import { runGenerationBump, runGenerationShow } from "../../../../src/features/roster/generation.ts";
import { runNodeSet } from "../../../../src/features/roster/nodes/node-edit.ts";
import { EMPTY_OBSERVED_STATE } from "../../../../src/observed/observed-state.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { unitsOf } from "../../../../src/units/index.ts";
import { runValidate } from "../../../../src/workspace/validate.ts";
import { type GitFleet, gitFleet, temporaryDirectory } from "../../../support/desired/git-fleet.ts";
import { node } from "../../../support/desired/text-files.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";
import { pushedCommits } from "../../../support/git-remote/pushed-commits.ts";

const FLEET = "roster/fleet.yaml";
const WEB = "host-roles/web.yaml";
const written = (generation: number) =>
  `version: 3\nfleet: { id: 0123456789abcdef }\ncounters: written\ngeneration: ${generation}\n`;
const derived = (generation = 1) => written(generation).replace("counters: written", "counters: derived");
const web = (content: string, more = "") =>
  `role: web\n${more}description: Site.\nresources:\n  - { type: file, path: /etc/site, content: "${content}" }\n`;

function fleetWith(files: Record<string, string> = {}, directory = "."): GitFleet {
  const fleet = gitFleet(directory);
  fleet.commit({ [FLEET]: derived(), "roster/nodes/a.yaml": node("a", "roles: [web]\n"), [WEB]: web("0"), ...files });
  return fleet;
}

async function stateOf({ root }: Pick<GitFleet, "root">) {
  const { state, diagnostics } = loadDesired(await openFleetRepository(root).repository.workingTree());
  return state ?? expect.unreachable(JSON.stringify(diagnostics));
}

async function numbersOf(fleet: Pick<GitFleet, "root">) {
  const state = await stateOf(fleet);
  return [state.fleet.generation, state.roles.get("web")?.version];
}

async function problemsOf({ root }: GitFleet) {
  const { document } = await runValidate({ ...openFleetRepository(root), signatures: parcelVerifier }, { base: null });
  return (document as { diagnostics: { code: string }[] }).diagnostics.map(({ code }) => code);
}

it("a switch to derived counters continues the written numbers and changes no digest", async () => {
  const fleet = fleetWith({ [FLEET]: written(12), [WEB]: web("0", "version: 7\n") }, "infra");
  const before = (await stateOf(fleet)).roles.get("web")?.digest;
  fleet.commit({ [FLEET]: derived(12) });
  expect([await numbersOf(fleet), (await stateOf(fleet)).roles.get("web")?.digest]).toEqual([[13, 7], before]);
  fleet.commit({ [WEB]: web("1") });
  expect(await numbersOf(fleet)).toEqual([14, 8]);
});

it.each([
  ["version: 2", [1, 1], ["untracked-bit"]],
  ["version: 2\nexecutable_bits: tracked", [2, 2], []],
  ["version: 3", [2, 2], []],
])(
  "with %j, chmod in a build context gives the numbers %j, and the problems %j",
  async (setting, numbers, problems) => {
    const fleet = fleetWith({
      [FLEET]: derived().replace("version: 3", setting),
      [WEB]: "role: web\ndescription: Site.\nresources: [{ type: compose, name: web, source: web, build: [app] }]\n",
      "host-roles/web/files/web/compose.yaml": "services: { app: { build: ., restart: always } }\n",
      "host-roles/web/files/web/Dockerfile": "FROM base:1\n",
    });
    const digestOf = async () => (await stateOf(fleet)).roles.get("web")?.digest;
    const before = await digestOf();
    chmodSync(join(fleet.root, "host-roles/web/files/web/Dockerfile"), 0o755);
    expect([await numbersOf(fleet), await problemsOf(fleet)]).toEqual([numbers, problems]);
    fleet.commit();
    expect([await numbersOf(fleet), (await digestOf()) === before]).toEqual([numbers, problems.length > 0]);
  },
);

it("a branch has one provisional number however many commits it has, and its digest survives a later merge", async () => {
  const fleet = fleetWith();
  fleet.git("switch", "--quiet", "-c", "topic");
  for (const content of ["1", "2"]) fleet.commit({ [WEB]: web(content) });
  fleet.write({ [WEB]: web("3") });
  const { repository } = openFleetRepository(fleet.root);
  expect((await runGenerationShow(repository)).document).toMatchObject({ generation: 2, provisional: true });
  expect([await numbersOf(fleet), await problemsOf(fleet)]).toEqual([[2, 2], []]);
  const reviewed = (await stateOf(fleet)).roles.get("web")?.digest;
  fleet.commit();
  fleet.git("switch", "--quiet", "main");
  fleet.git("merge", "--quiet", "--ff-only", "topic");
  expect([await numbersOf(fleet), (await stateOf(fleet)).roles.get("web")?.digest]).toEqual([[4, 4], reviewed]);
  expect((await runGenerationShow(repository)).text(PLAIN)).toBe("4\n");
});

it("commits that do not load are counted, and do not restart the count", async () => {
  const fleet = fleetWith();
  for (const broken of [
    "generation: [",
    derived().replace("derived", "derivd"),
    written(1).replace("counters", "conters"),
    null,
  ])
    fleet.commit({ [FLEET]: broken });
  fleet.commit({ [WEB]: "{" });
  fleet.commit({ [FLEET]: derived(), [WEB]: web("1") });
  expect(await numbersOf(fleet)).toEqual([7, 3]);
});

it("lower bounds count in any YAML layout and under the extension .yml", async () => {
  const fleet = fleetWith();
  fleet.commit({ [WEB]: null, "host-roles/web.yml": web("1", '"version": "20"\n') });
  fleet.commit({ [FLEET]: JSON.stringify({ version: 3, counters: "derived", generation: 30 }) });
  fleet.commit({ [FLEET]: derived(), "host-roles/web.yml": web("2") });
  expect(await numbersOf(fleet)).toEqual([31, 21]);
});

it("a role gets a new version when only the target of one of its links changes", async () => {
  const fleet = fleetWith({ "roster/shared": "one", [WEB]: web("").replace('content: ""', "source: site") });
  mkdirSync(join(fleet.root, "host-roles/web/files"), { recursive: true });
  symlinkSync("../../../roster/shared", join(fleet.root, "host-roles/web/files/site"));
  fleet.commit();
  fleet.commit({ "roster/shared": "two" });
  expect(await numbersOf(fleet)).toEqual([3, 3]);
});

it("an edit writes the generation only with --generation, and bump always does", async () => {
  const fleet = fleetWith();
  fleet.commit({ [WEB]: web("1") });
  const ports = openFleetRepository(fleet.root);
  const set = (rack: string, generation: number | null) =>
    runNodeSet(ports.editor, { name: "a", words: [`labels.rack=${rack}`], generation });
  const text = () => readFileSync(join(fleet.root, FLEET), "utf8");
  expect((await set("x", null)).document).toMatchObject({ generation: 3, changed: ["roster/nodes/a.yaml"] });
  expect((await set("y", null)).document).toMatchObject({ generation: 3 });
  expect([(await set("z", 2)).exitCode, (await set("z", 3)).exitCode, text()]).toEqual([2, 0, derived(4)]);
  await runGenerationBump(ports, { generation: null, above: null });
  expect([text(), readFileSync(join(fleet.root, WEB), "utf8")]).toEqual([derived(5), web("1")]);
});

it("a return to written counters is refused until bump has written the derived numbers", async () => {
  const fleet = fleetWith();
  for (const content of ["1", "2"]) fleet.commit({ [WEB]: web(content) });
  fleet.write({ [FLEET]: written(1) });
  expect((await problemsOf(fleet)).toSorted()).toEqual(["missing-key", "role-version", "stale-generation"]);
  await runGenerationBump(openFleetRepository(fleet.root), { generation: null, above: null });
  expect([await numbersOf(fleet), await problemsOf(fleet)]).toEqual([[4, 3], []]);
});

it("parcels run in the order of their merges, and in the order of registration within one merge", async () => {
  const fleet = fleetWith();
  async function register(branch: string, ...ids: string[]): Promise<void> {
    fleet.git("switch", "--quiet", "-c", branch, "main");
    for (const id of ids) {
      const steps = `verify: test -e /etc/${id}\napply: touch /etc/${id}\nrollback: rm /etc/${id}\n`;
      fleet.write({ [`parcels/${id}/parcel.yaml`]: `id: ${id}\ntitle: Test\ntargets: [all]\n${steps}` });
      const ports = { ...openFleetRepository(fleet.root), signer: parcelSigner({}), signatures: parcelVerifier };
      const request = registrationOptions(id, {}, { by: "octocat", at: "2026-12-01T10:00:00Z" });
      expect((await runRegister(ports, request)).document).toMatchObject({ ok: true });
    }
    fleet.commit();
    fleet.git("switch", "--quiet", "main");
  }
  await register("early", "alpha");
  await register("late", "zulu", "mike");
  for (const branch of ["late", "early"]) fleet.git("merge", "--quiet", "--no-ff", "-m", "merge", branch);
  const parcels = unitsOf(await stateOf(fleet), EMPTY_OBSERVED_STATE).filter(({ kind }) => kind === "command");
  expect(parcels.map(({ id }) => id)).toEqual(["parcel:zulu", "parcel:mike", "parcel:alpha"]);
});

it("a shallow clone that cannot fetch is refused", async () => {
  const fleet = fleetWith();
  fleet.commit({ [WEB]: web("1") });
  const root = join(temporaryDirectory(), "clone");
  gitIn(fleet.root, "clone", "--quiet", "--depth=1", `file://${fleet.root}`, root);
  gitIn(root, "remote", "set-url", "origin", join(root, "gone"));
  await expect(numbersOf({ root })).rejects.toMatchObject({ refusal: { code: "shallow-clone" } });
});

it("a long history has the same numbers without a cache, with one, and with a damaged one", async () => {
  const fleet = fleetWith();
  const commits = Array.from({ length: 450 }, (_, index) => ({
    ref: "refs/heads/main",
    message: "change",
    parents: index === 0 ? ["refs/heads/main^0"] : [],
    files: index % 3 === 0 ? { [WEB]: web(`v${index}`) } : { "roster/notes": String(index) },
  }));
  pushedCommits(fleet.root, commits);
  fleet.git("reset", "--quiet", "--hard");
  expect(await numbersOf(fleet)).toEqual([451, 151]);
  expect(await numbersOf(fleet)).toEqual([451, 151]);
  const cache = join(fleet.root, ".git/rollcall");
  const entries = readdirSync(cache, { recursive: true, encoding: "utf8" }).filter((name) => name.includes("/"));
  expect(entries).toHaveLength(2);
  for (const name of entries)
    writeFileSync(join(cache, name), readFileSync(join(cache, name), "utf8").replace('"generation":', "$&9"));
  expect(await numbersOf(fleet)).toEqual([451, 151]);
});

it("with written counters, a changed Jinja role needs a new version in a branch", async () => {
  const jinja = (content: string, version: number) => web(content, `version: ${version}\n`);
  const fleet = fleetWith({ [FLEET]: written(1), [WEB]: jinja("0", 1) });
  fleet.write({ [FLEET]: written(2), [WEB]: jinja("1", 1) });
  expect(await problemsOf(fleet)).toEqual(["role-version"]);
  fleet.write({ [WEB]: jinja("1", 2) });
  expect(await problemsOf(fleet)).toEqual([]);
});

it.each([
  ["derived", derived(2)],
  ["written", written(2)],
])(
  "with %s counters, validate reports an earlier edit without a bump before and after the commit",
  async (_kind, next) => {
    const fleet = fleetWith({ [FLEET]: written(1), [WEB]: web("0", "version: 1\n") });
    const reconciled = fleet.git("rev-parse", "HEAD").trim();
    const validate = async () => {
      const repository = { ...openFleetRepository(fleet.root).repository, lastReconciled: async () => reconciled };
      return (await runValidate({ repository, signatures: parcelVerifier }, { base: null })).document;
    };
    fleet.commit({ [WEB]: web("1", "version: 1\n") });
    fleet.write({ [FLEET]: next });
    expect(await validate()).toMatchObject({ diagnostics: [{ code: "role-version" }] });
    fleet.commit();
    expect(await validate()).toMatchObject({ diagnostics: [{ code: "role-version" }] });
    fleet.write({ [FLEET]: next.replace("generation: 2", "generation: 3"), [WEB]: web("1", "version: 2\n") });
    expect(await validate()).toMatchObject({ ok: true });
  },
);
