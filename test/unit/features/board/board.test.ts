import { describe, expect, it } from "vitest";
import { parcelVerifier } from "../../../../src/adapters/signatures/verify-signature.ts";
import { type BoardOptions, runBoard } from "../../../../src/features/board/board.ts";
import type { Board } from "../../../../src/model/document/board.ts";
import { textContent } from "../../../../src/model/text-content.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import type { ObservedFiles } from "../../../../src/ports/observed-store.ts";
import type { Lineage, Repository, RepositoryStatus } from "../../../../src/ports/repository.ts";
import { FLEET, node, role, textFiles } from "../../../support/desired/text-files.ts";

const MAIN = "3".repeat(40);
const files = (roles: string, more: Readonly<Record<string, string>> = {}) =>
  textFiles({
    "roster/fleet.yaml": FLEET,
    "roster/nodes/web-01.yaml": node("web-01", `roles: [${roles}]\n`),
    "host-roles/edge.yaml": role("edge"),
    "host-roles/other.yaml": role("other"),
    ...more,
  });

const CLEAN: RepositoryStatus = {
  git: true,
  head: MAIN,
  dirty: [],
  mainBranch: "main",
  merged: true,
  behind: null,
  unpushed: false,
};
const SAME: Lineage = { shallow: false, descends: true, same: true, newest: null, recordedFleetFile: undefined };
const EMPTY: ObservedFiles = { commit: null, paths: [], read: () => undefined };
const ALL: BoardOptions = { unit: null, markdown: false, page: null };

interface World {
  readonly merged?: ReturnType<typeof textFiles> | null;
  readonly repositoryStatus?: Partial<RepositoryStatus>;
  readonly lineage?: Partial<Lineage>;
}

/** Main declares `edge` and the working tree declares `other`. `asked` lists the observed branches that were read. */
async function board(
  options: Partial<BoardOptions> = {},
  { merged = files("edge"), repositoryStatus = {}, lineage = {} }: World = {},
) {
  const asked: string[] = [];
  const repository: Repository = {
    workingTree: async () => files("other"),
    at: async (ref) => (ref === MAIN && merged !== null ? merged : undefined),
    status: async () => ({ ...CLEAN, ...repositoryStatus }),
    main: async () => (merged === null ? null : { branch: "origin/main", commit: MAIN }),
    remote: async () => null,
    lineage: async () => ({ ...SAME, ...lineage }),
  };
  const store = (branch: string) => {
    asked.push(branch);
    return { read: async () => ({ observed: EMPTY, live: EMPTY }) };
  };
  const clock = { now: () => new Date("2026-11-30T09:20:00Z") };
  const result = await runBoard({ repository, store, clock, signatures: parcelVerifier }, { ...ALL, ...options });
  return { ...result, shown: result.text(PLAIN), asked };
}

const unitsOf = (document: unknown) => (document as Board).units.map(({ unit }) => unit);

describe("the board command", () => {
  it("compares main with the observed state, and exits 1 while a unit is unverified", async () => {
    const { exitCode, document, shown, asked } = await board();
    expect([exitCode, unitsOf(document), asked]).toEqual([1, ["role:edge"], ["observed"]]);
    expect(document).toMatchObject({
      desired: { source: "main", branch: "origin/main", commit: MAIN, unmerged: false },
    });
    expect(shown).toContain("generation 42 at 3333333");
  });

  it.each([
    ["is dirty", { dirty: ["roster/fleet.yaml"] }],
    ["stands on an unmerged commit", { merged: false }],
  ])("notes that local changes are not shown when the working tree %s", async (_what, standing) => {
    const { shown, document } = await board({}, { repositoryStatus: standing });
    expect(unitsOf(document)).toEqual(["role:edge"]);
    expect(shown).toContain("local changes that are not on origin/main are not shown");
  });

  it("explains that a lowered generation blocks runs, and prints the fix", async () => {
    const fleetFile = textContent(FLEET);
    const newest = { commit: MAIN, fleetFile, parentFleetFile: textContent(FLEET.replace("42", "43")) };
    const { shown, document } = await board({}, { lineage: { same: false, newest } });
    expect(document).toMatchObject({ desired: { refused: { code: "stale-generation" } } });
    expect(shown).toContain("no run applies origin/main: 333333333333 lowered the generation");
    expect(shown).toContain("Run: rollcall generation bump --generation 42");
  });

  it("falls back to the working tree, with a notice, when there is no main branch", async () => {
    const { shown, document } = await board(
      {},
      { merged: null, repositoryStatus: { mainBranch: null, merged: false } },
    );
    expect(unitsOf(document)).toEqual(["role:other"]);
    expect(shown).toContain("no main branch found: showing the unreviewed working tree");
  });

  it("writes or prints an HTML page with the same exit code", async () => {
    const kept: string[] = [];
    const { exitCode, shown } = await board({ page: async (page) => void kept.push(page) });
    expect([exitCode, shown]).toEqual([1, (await board()).shown]);
    expect(kept).toEqual([expect.stringContaining("<title>1 unit due in the next run · rollcall board</title>")]);
    expect(await board({ page: "text" })).toMatchObject({ exitCode: 1, shown: kept[0] });
  });

  it("does not read the observed state outside a git repository", async () => {
    const { asked, exitCode } = await board(
      {},
      { merged: null, repositoryStatus: { git: false, head: null, mainBranch: null } },
    );
    expect([asked, exitCode]).toEqual([[], 1]);
  });

  it("shows only the requested unit", async () => {
    const both = { merged: files("edge, other") };
    expect(unitsOf((await board({}, both)).document)).toEqual(["role:edge", "role:other"]);
    expect(unitsOf((await board({ unit: "role:other" }, both)).document)).toEqual(["role:other"]);
  });

  it("exits 64 for an unknown unit and suggests the closest name", async () => {
    const { exitCode, document } = await board({ unit: "role:edgee" });
    expect([exitCode, document]).toEqual([
      64,
      {
        ok: false,
        error: { code: "unknown-unit", message: "there is no unit role:edgee", hint: "did you mean role:edge?" },
      },
    ]);
  });

  it("prints Markdown on request", async () => {
    expect((await board({ markdown: true })).shown).toMatch(
      /^# Board\n\nGeneration 42\. \*\*0 of 1 unit applied\.\*\*\n/,
    );
  });

  it("exits 1 with the diagnostics when main is invalid", async () => {
    const { exitCode, document } = await board({}, { merged: files("edge, nowhere") });
    expect([exitCode, document]).toMatchObject([1, { ok: false, diagnostics: [{ code: "unknown-role" }] }]);
  });
});
