import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { seen } from "../stories/story.ts";
import { Liveness } from "./liveness.ts";
import { operationsOf } from "./operations.ts";
import { findingText, Judge, operationNamed, settled } from "./search.ts";
import { fleetOf } from "./world/declared.ts";
import { AGENT } from "./world/kind.ts";
import { Runs } from "./world/runs.ts";

interface Case {
  readonly name: string;
  readonly fleet: string;
  /** The kind of unit, which defaults to roles. */
  readonly kind?: "agent";
  readonly do: readonly string[];
  readonly says: Readonly<Record<string, string>>;
  /** What the next run does although no plan can show it. */
  readonly unplanned?: readonly string[];
  readonly ends: "alone" | "advised";
}

const cases: readonly Case[] = parse(readFileSync("test/invariants/laws/cases.yaml", "utf8"));

describe("regression cases from the invariant search", () => {
  it.each(cases)(
    "reaches the expected board and breaks no invariant: $name",
    async ({ fleet, kind, do: path, says, ends, unplanned = [] }) => {
      const declared = fleetOf(fleet, kind === "agent" ? AGENT : undefined);
      const operations = operationsOf(declared);
      const world = await settled(declared);
      for (const name of path) expect(await operationNamed(operations, name).run(world), name).toBe(true);
      expect(seen(world).board).toEqual(says);
      expect((await new Judge().findings(world, path)).map(findingText)).toEqual(
        unplanned.map((what) => expect.stringContaining(`foresight: ${what}`)),
      );
      expect((await new Liveness(new Runs()).endingOf(world)).by).toBe(ends);
    },
  );
});
