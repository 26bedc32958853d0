import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { packageListsMarkdown } from "../../../../src/features/github/merge/package-lists.ts";
import { renderActionComment, renderMergeStatus } from "../../../../src/features/github/status/merge-status.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { parcelFiles } from "../../../support/units/parcel-files.ts";
import { BACKUP, RecurringDesk } from "../../../support/units/recurring-desk.ts";

const PATCH = { kind: "patch", only_tested: true, apply: undefined, verify: undefined, rollback: undefined };
const stages = [
  { name: "staging", match: ["n1"] },
  { name: "production", approval: "manual" },
];

async function scheduled(manifest = PATCH) {
  const desk = new RecurringDesk({ manifest, fleet: { stages } });
  await desk.runAt();
  await desk.signal("promote", "role:web");
  await desk.runAt();
  return desk;
}

function install(desk, version) {
  desk.nodes
    .get("n1")
    .packages.set("app", { name: "app", version, architecture: "all", status: "installed", provides: [] });
}

/** Returns the tested versions that the latest patch of a node was sent. */
function testedOn(desk, name) {
  const operations = desk.sent.flatMap(({ node, steps }) =>
    node === name ? steps.flatMap((step) => step.operations) : [],
  );
  return operations.findLast((operation) => operation.do === "patch-packages").tested;
}

describe("a recurring patch with only_tested", () => {
  it("holds production to staging's list of the same round, and keeps only the newest list", async () => {
    const desk = await scheduled();
    for (const version of ["1", "2"]) {
      install(desk, version);
      await desk.runAt(`2026-12-0${version}T04:10:00Z`);
      await desk.signal("promote", BACKUP);
      expect(await desk.runAt()).toMatchObject({ exit: 0 });
      expect(["n1", "n2", "n3"].map((node) => testedOn(desk, node))).toEqual([
        undefined,
        `app=${version}`,
        `app=${version}`,
      ]);
    }
    expect([...desk.refs.observed.files.values()].join().match(/app=\d/g)).toEqual(["app=2"]);
  });

  it("does not use the last round's list when production is promoted before staging has finished", async () => {
    const desk = await scheduled();
    install(desk, "1");
    await desk.runAt("2026-12-01T04:10:00Z");
    await desk.signal("promote", BACKUP);
    await desk.runAt();
    desk.nodes.delete("n1");
    await desk.runAt("2026-12-02T04:10:00Z");
    await desk.signal("promote", BACKUP, { reason: "urgent" });
    await desk.runAt();
    expect(testedOn(desk, "n2")).toBe("");
  });

  it("needs a reason for the promotion once the node that tested the round has been replaced", async () => {
    const desk = await scheduled();
    install(desk, "2");
    await desk.runAt("2026-12-01T04:10:00Z");
    desk.join("n9");
    desk.commit({}, { stages: [{ name: "staging", match: ["n9"] }, stages[1]] });
    desk.files = Object.fromEntries(Object.entries(desk.files).filter(([path]) => !path.endsWith("/n1.yaml")));
    await desk.runAt();
    expect(await desk.signal("promote", BACKUP)).toMatchObject({ exit: 2, text: expect.stringContaining("n1") });
    expect(await desk.signal("promote", BACKUP, { reason: "untested is fine" })).toMatchObject({ exit: 0 });
  });

  it("fails a staging node whose package list is too long to read, instead of treating it as empty", async () => {
    const desk = await scheduled();
    install(desk, "1".repeat(300_000));
    expect(await desk.runAt("2026-12-01T04:10:00Z")).toMatchObject({
      exit: 1,
      text: expect.stringContaining("too-many-packages"),
    });
  });

  it("passes on no word from a staging node that is not a package version", async () => {
    const desk = await scheduled();
    install(desk, "1 --option");
    await desk.runAt("2026-12-01T04:10:00Z");
    await desk.signal("promote", BACKUP);
    await desk.runAt();
    expect(testedOn(desk, "n2")).toBe("");
  });
});

it("only_tested in a fleet without stages is an error at its key", () => {
  const { diagnostics } = loadDesired(textFiles(parcelFiles({ steps: PATCH })));
  expect(diagnostics).toContainEqual(
    expect.objectContaining({
      code: "only-tested-without-stages",
      severity: "error",
      file: "parcels/tz/parcel.yaml",
      key: "only_tested",
    }),
  );
});

describe("the request for approval on GitHub", () => {
  it.each([renderActionComment, renderMergeStatus])("lists what staging installed", (render) => {
    const packageLists = [{ title: "staging installed 2 packages", entries: ["app 2", "lib 1:3~a"] }];
    const row = {
      unit: BACKUP,
      standing: "staged",
      detail: "",
      failed: [],
      steps: [],
      escapes: [],
      stages: [],
      packageLists,
    };
    expect(render({ rows: [row], replaced: [], refusal: null, run: null })).toContain(
      "- staging installed 2 packages: `app 2`, `lib 1:3~a`",
    );
  });

  it("counts the packages that do not fit", () => {
    const entries = Array.from({ length: 5000 }, (_, index) => `package-${index} 1`);
    const lines = packageListsMarkdown([{ title: "staging installed", entries }]);
    expect(lines.join().length).toBeLessThan(21_000);
    expect(lines.at(-1)).toBe(
      `- and ${5000 - lines[0].match(/package-/g).length} more, which \`rollcall board\` lists`,
    );
  });
});
