import * as fc from "fast-check";
import { expect, it } from "vitest";
import { indexByPath } from "../../../src/kit/path-index.ts";
import { isWithin } from "../../../src/kit/paths.ts";
import { FileTree } from "../../../src/simulation/files/file-tree.ts";

const path = fc
  .array(fc.constantFrom("a", "ab", "a b", "b"), { minLength: 1, maxLength: 4 })
  .map((parts) => `/${parts.join("/")}`);

it("an index of paths finds the same items, in the same order, as a search of the list", async () => {
  await fc.assert(
    fc.property(fc.array(fc.option(path)), path, (paths, directory) => {
      const items = paths.map((one, index) => ({ one, index }));
      const searched = items.filter(({ one }) => one !== null && isWithin(one, directory));
      expect(indexByPath(items, ({ one }) => one)(directory)).toEqual(searched);
    }),
  );
});

it("a simulated directory lists the same names as a search of all entries, whenever it was first listed", async () => {
  const entry = { type: "directory", mode: "0755", owner: "root", group: "root", immutable: false } as const;
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.constantFrom("put", "put", "remove", "list"), path), { minLength: 20 }),
      (steps) => {
        const tree = new FileTree();
        for (const [step, at] of steps) {
          if (step === "put") tree.put(at, entry);
          if (step === "remove") tree.remove(at);
          if (step !== "list") continue;
          const inner = tree.entries().flatMap(([one]) => (one.startsWith(`${at}/`) ? one.slice(at.length + 1) : []));
          const names = inner.filter((name) => !name.includes("/"));
          expect([tree.list(at), tree.isEmpty(at)]).toEqual([names, names.length === 0]);
        }
      },
    ),
  );
});
