import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { DesiredState } from "../../../src/desired/desired-state.ts";
import { guardedEdit } from "../../../src/desired/edit/guarded-edit.ts";
import { parseNodeChanges } from "../../../src/desired/edit/node-change.ts";
import {
  addClaimOrDecline,
  claimUnit,
  markNodeDown,
  markNodeUp,
  withdrawStatement,
} from "../../../src/desired/edit/node-statements.ts";
import { formatYamlString } from "../../../src/desired/edit/yaml-text.ts";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { declarationOf } from "../../../src/units/index.ts";
import { FLEET, node, role, textFiles } from "../../support/desired/text-files.ts";
import { parcelFiles } from "../../support/units/parcel-files.ts";

const AT = "2026-05-06T10:00:00Z";
const SPEAKER = { by: "octocat", at: AT };
const digestOf = (unit: string, state: DesiredState) => declarationOf(unit, state)?.digest;
type Edit = Parameters<typeof guardedEdit>[2];

function run(text: string, edit: Edit, generation = 42) {
  const files = textFiles({
    "roster/fleet.yaml": FLEET,
    "roster/nodes/a.yaml": text,
    "host-roles/web.yaml": role("web"),
    "host-roles/edge.yaml": role("edge"),
  });
  const { ok, writes, diagnostics } = guardedEdit(files, { generation, above: null }, edit, "7c1f0a3b5d7e9f10");
  const after = writes.find(({ path }) => path === "roster/nodes/a.yaml")?.text ?? null;
  return { ok, text: after === null ? null : String(after), codes: diagnostics.map(({ code }) => code), diagnostics };
}

const decline = (unit: string, reason: string): Edit =>
  addClaimOrDecline("a", { kind: "decline", unit, reason, ...SPEAKER });
const claim = (unit: string, note: string): Edit => claimUnit("a", { unit, note, ...SPEAKER }, digestOf);
/** The digest of `role("web")`, shortened as in a claim. */
const WEB = loadDesired(textFiles({ "roster/fleet.yaml": FLEET, "host-roles/web.yaml": role("web") }))
  .state?.roles.get("web")
  ?.digest.slice(0, 12);

describe("node decline and claim", () => {
  // rollout-model/6.decline
  it("add one line to the node's file, which loads back unchanged", () => {
    const said = run(node("a", "# the rest\nroles: [web]   # here\n"), decline("role:web", "no: desktop # session"));
    expect(said.text).toBe(
      `${node("a", "# the rest\nroles: [web]   # here\n")}declines: [{ unit: "role:web", reason: "no: desktop # session", by: octocat, at: "${AT}" }]\n`,
    );
    const { state } = loadDesired(
      textFiles({
        "roster/fleet.yaml": FLEET,
        "roster/nodes/a.yaml": said.text ?? "",
        "host-roles/web.yaml": role("web"),
      }),
    );
    expect(state?.nodes[0]?.declines).toEqual([
      { unit: "role:web", reason: "no: desktop # session", by: "octocat", at: AT },
    ]);
  });

  it("append to an existing YAML list in flow or block style", () => {
    const other = '{ unit: "role:edge", digest: 0123456789ab, note: x, by: y, at: 2026-01-01 }';
    expect(run(node("a", `claims: [${other}]  # old\n`), claim("role:web", "by hand")).text).toBe(
      node(
        "a",
        `claims: [${other}, { unit: "role:web", digest: ${formatYamlString(WEB)}, note: "by hand", by: octocat, at: "${AT}" }]  # old\n`,
      ),
    );
    const lines =
      "claims:\n  # moved\n  - unit: role:edge\n    digest: 0123456789ab\n    note: x # why\n    by: y\n    at: 2026-01-01\n# end\n";
    expect(run(node("a", lines), claim("role:web", "by hand")).text).toBe(
      node(
        "a",
        lines.replace(
          "# end",
          `  - { unit: "role:web", digest: ${formatYamlString(WEB)}, note: "by hand", by: octocat, at: "${AT}" }\n# end`,
        ),
      ),
    );
  });

  it("update an existing entry in place and keep its comments", () => {
    const lines =
      "declines:\n  # moved\n  - at: 2026-01-01\n    unit: role:web\n    reason: 'x' # why\n    by: y\n# end\n";
    const again = run(node("a", lines), decline("role:web", "it's new")).text;
    expect(again).toBe(
      node(
        "a",
        `declines:\n  # moved\n  - at: "${AT}"\n    unit: role:web\n    reason: 'it''s new' # why\n    by: octocat\n# end\n`,
      ),
    );
    expect(run(again ?? "", decline("role:web", "it's new"))).toMatchObject({ ok: true, text: null });
  });

  it("can be removed, which drops an empty list and is idempotent", () => {
    const first = '{ unit: "role:edge", reason: x, by: y, at: 2026-01-01 }';
    const second = '{ unit: "role:web", reason: x, by: y, at: 2026-01-01 }';
    const both = node("a", `declines: [${first}, ${second}] # two\n`);
    const left = run(both, withdrawStatement("a", "decline", "role:web")).text;
    expect(left).toBe(node("a", `declines: [${first}] # two\n`));
    expect(run(left ?? "", withdrawStatement("a", "decline", "role:edge")).text).toBe(node("a"));
    expect(run(node("a"), withdrawStatement("a", "decline", "role:edge"))).toMatchObject({ ok: true, text: null });
  });

  it("can be removed for a deleted unit, but not added for an unknown one", () => {
    const gone = node("a", "claims: [{ unit: role:gone, digest: 0123456789ab, note: x, by: y, at: 2026-01-01 }]\n");
    expect(run(gone, withdrawStatement("a", "claim", "role:gone")).text).toBe(node("a"));
    const unknown = run(node("a"), decline("role:wbe", "x"));
    expect(unknown).toMatchObject({ ok: false, text: null, codes: ["unknown-unit"] });
    expect(unknown.diagnostics[0]?.hint).toBe("Did you mean role:web?");
    expect(run(node("a"), withdrawStatement("a", "claim", "role:wbe")).codes).toEqual(["unknown-unit"]);
  });

  it("claim the unit's merged version, and refuse a unit that is not merged", () => {
    const merged = textFiles({ "roster/fleet.yaml": FLEET, "host-roles/web.yaml": role("web", "risk: safe\n") });
    const digest = loadDesired(merged).state?.roles.get("web")?.digest ?? "";
    const edit = (unit: string) => claimUnit("a", { unit, note: "x", ...SPEAKER }, digestOf, merged);
    expect(run(node("a"), edit("role:web")).text).toContain(`digest: ${formatYamlString(digest.slice(0, 12))}`);
    expect(run(node("a"), edit("role:edge"))).toMatchObject({ ok: false, codes: ["unit-not-merged"] });
  });

  it("can claim a registered parcel but not a draft", () => {
    const files = { ...parcelFiles({ targets: ["a"] }), "roster/nodes/a.yaml": node("a"), "roster/fleet.yaml": FLEET };
    const { "parcels/tz/registration.yaml": _, ...draft } = files;
    const edit = (given: Record<string, string>) =>
      guardedEdit(textFiles(given), { generation: null, above: null }, claim("parcel:tz", "x"), "7c1f0a3b5d7e9f10");
    const { state } = loadDesired(textFiles(files));
    const written = edit(files).writes.find(({ path }) => path === "roster/nodes/a.yaml");
    expect(String(written?.text)).toContain(state?.parcels.get("tz")?.digest.slice(0, 12));
    expect(edit(draft).diagnostics).toMatchObject([{ code: "unit-not-merged" }]);
  });

  it("refuse an unknown node and a stale generation", () => {
    const edit = claimUnit("aa", { unit: "role:web", note: "x", ...SPEAKER }, digestOf);
    expect(run(node("a"), edit)).toMatchObject({ codes: ["unknown-node"], diagnostics: [{ hint: "Did you mean a?" }] });
    expect(run(node("a"), decline("role:web", "x"), 41)).toMatchObject({ ok: false, codes: ["stale-generation"] });
  });

  it("refuse an edit that cannot preserve the YAML formatting", () => {
    const text = node("a", "declines: [{ unit: role:web, reason: |-\n    x\n    y\n  , by: y, at: 2026-01-01 }]\n");
    expect(run(text, decline("role:web", "new")).ok).toBe(false);
  });
});

describe("node down and up", () => {
  const down = (reason: string, recheck = "reachable"): Edit => markNodeDown("a", { reason, recheck, ...SPEAKER });

  // rollout-model/6.down-dated
  it("down writes the reason, recheck, author and time", () => {
    const said = run(node("a"), down("psu dead", "http://a:80/health?full=1#x"));
    expect(said.ok).toBe(true);
    expect(parse(said.text ?? "").down).toEqual({
      reason: "psu dead",
      recheck: "http://a:80/health?full=1#x",
      by: "octocat",
      since: AT,
    });
  });

  it("down on a node that is already down resets its timestamp", () => {
    const old = node("a", "down:\n  reason: old # first\n  by: y\n  since: 2026-01-01\n");
    const text = run(old, down("still")).text;
    expect(text).toBe(
      node("a", `down:\n  reason: still # first\n  by: octocat\n  since: "${AT}"\n  recheck: reachable\n`),
    );
  });

  it("up removes the down entry and is idempotent", () => {
    const said = run(node("a", "# keep\n"), down("x")).text ?? "";
    expect(run(said, markNodeUp("a")).text).toBe(node("a", "# keep\n"));
    expect(run(node("a"), markNodeUp("a"))).toMatchObject({ ok: true, text: null });
  });

  it("down and declines cannot be edited with node set", () => {
    expect(parseNodeChanges(["down=x"])).toMatchObject({ code: "invalid-change" });
    expect(parseNodeChanges(["declines+=role:web"])).toMatchObject({ code: "invalid-change" });
  });
});
