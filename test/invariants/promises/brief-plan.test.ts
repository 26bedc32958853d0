import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { PlanDocument } from "../../../src/model/document/plan-document.ts";
import { PLAIN } from "../../../src/output/text/colour.ts";
import { putFile } from "../../../src/simulation/files/file-operations.ts";
import { FleetDesk, fleetFiles } from "../../support/workspace/fleet-desk.ts";
import { isDeep, SEARCH_SEED } from "../../tiers.ts";

const absent = (resource: object) => ({ ...resource, state: "absent" });
const MANY = Array.from({ length: 33 }, (_, index) => `/etc/part-${index}.conf`);

/** Each gives its resources in the versions 1 and 2, and removes them in version 3. */
const SUBJECTS: ((version: number) => object[])[] = [
  (version) => [
    version < 3
      ? { type: "file", path: "/etc/site", content: `${version}` }
      : absent({ type: "file", path: "/etc/site" }),
  ],
  (version) =>
    MANY.map((path) => (version < 3 ? { type: "file", path, content: `${version}` } : absent({ type: "file", path }))),
  (version) => [{ type: "file", path: "/etc/sudoers.d/ops", mode: "0440", content: `user${version} ALL=ALL\n` }],
  (version) => [
    version < 3
      ? { type: "user", name: "ana", groups: version === 2 ? ["sudo"] : [] }
      : absent({ type: "user", name: "ana" }),
  ],
  (version) =>
    version === 1
      ? []
      : [{ type: "command", id: "migrate", run: `touch /srv/done-${version}`, creates: `/srv/done-${version}` }],
  (version) => [
    version < 3
      ? { type: "compose", name: "shop", source: `shop${version}`, holds_data: ["db"] }
      : absent({ type: "compose", name: "shop" }),
  ],
];

const service = (image: string, more = {}) => ({ image, restart: "always", ...more });
const database = (tag: number) => service(`postgres:${tag}`, { volumes: ["./db:/var/lib/postgresql/data"] });
const STACKS = {
  "host-roles/web/files/shop1/compose.yaml": JSON.stringify({
    services: { db: database(16), worker: service("app:1") },
  }),
  "host-roles/web/files/shop2/compose.yaml": JSON.stringify({
    services: { db: database(17), app: service("app:2", { ports: ["80:80"] }) },
  }),
};

const change = fc.record({
  names: fc.constantFrom(["n1"], ["n1", "n2", "n3", "n4"]),
  // Version 0 leaves the subject out.
  versions: fc.tuple(...SUBJECTS.map(() => fc.tuple(fc.nat(1), fc.nat(3)))),
  on_release: fc.constantFrom("keep", "remove"),
  edited: fc.subarray(["/etc/site", MANY.at(-1), "/etc/sudoers.d/ops"]),
});

async function planBriefly({ names, versions, on_release, edited }) {
  const filesOf = (side: number) => {
    const resources = SUBJECTS.flatMap((subject, index) =>
      versions[index][side] === 0 ? [] : subject(versions[index][side]),
    );
    return { ...fleetFiles(names, side + 1, "", { resources, on_release }), ...STACKS };
  };
  const desk = new FleetDesk(names, filesOf(0));
  for (const node of desk.nodes.values()) putFile(node, "/etc/sudoers.d/README", "");
  const first = await desk.reconcile();
  expect(first.exit, first.text).toBe(0);

  for (const path of edited) putFile(desk.nodes.get(names.at(-1)), path, "# edited\n");
  await desk.audit();
  desk.merge(filesOf(1));
  desk.paint = { ...PLAIN, isBrief: true };
  const { text, document } = await desk.plan();
  return { text, document: document as PlanDocument };
}

/** Lists the edited files that the change stops declaring. The plan must ask about these, and about nothing else. */
function listDroppedEdits({ versions, on_release, edited }): string[] {
  const isDropped = ([before, after]) => before === 1 && after === 0 && on_release === "remove";
  return ["/etc/site", MANY.at(-1)].filter((path, index) => edited.includes(path) && isDropped(versions[index]));
}

/** Lists what the JSON document obliges the text to say, as a kind, the start of a line, and words on that line. */
function listObligations({ units, decisions, trust }: PlanDocument): [string, RegExp, string][] {
  const items = units.flatMap(({ groups }) => groups.flatMap((group) => group.items));
  const nameOf = ({ id, resource }) => (id === undefined ? resource : `command:${id}`);
  const containers = items.flatMap(({ params }) => params.containers ?? []);
  return [
    ...items.filter(({ kind }) => kind === "remove").map((item) => ["removal", /^Removes:/, nameOf(item)]),
    ...containers.filter(({ action }) => action === "remove").map(({ service }) => ["service", /^Removes:/, service]),
    ...items
      .filter((item) => item.irreversible)
      .map((item) => ["irreversible", /^(No rollback|Removes):/, nameOf(item)]),
    ...items.flatMap(({ runs }) => runs.map(({ text }) => ["command", /^│/, text])),
    ...decisions.filter(({ code }) => code === "overwrites").map(({ subject }) => ["edit", /^Overwrites/, subject]),
    ...trust.flatMap(({ subject, from, to }) =>
      [subject, from, to].flatMap((text) => text?.split("\n") ?? []).map((words) => ["trust", /^/, words]),
    ),
  ];
}

it("the short plan names every removal, trust change, overwritten edit, command and irreversible step", {
  timeout: 600_000,
}, async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(change, async (chosen) => {
      const { text, document } = await planBriefly(chosen);
      const asked = document.blocks.map(({ message }) => /no longer declares file:(\S+)/.exec(message)?.[1] ?? message);
      expect(asked.sort()).toEqual(listDroppedEdits(chosen).sort());

      const lines = text.split("\n").map((line) => line.trim());
      for (const [kind, start, words] of listObligations(document)) {
        seen.add(kind);
        expect(lines.filter((line) => start.test(line)).join("\n"), text).toContain(words);
      }
      if (document.units.some(({ rollback }) => !rollback.automatic))
        expect(text).not.toContain("A failed change is rolled back");
    }),
    { seed: SEARCH_SEED, numRuns: isDeep ? 200 : 25, endOnFailure: true },
  );
  expect([...seen].sort()).toEqual(["command", "edit", "irreversible", "removal", "service", "trust"]);
});
