import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { BoardDocument } from "../../../src/model/document/board.ts";
import { readObservedState } from "../../../src/observed/read-observed-state.ts";
import { boardOf } from "../../../src/plan/fleet/board.ts";
import { NO_FILES } from "../../../src/ports/no-files.ts";
import { snapshotBranch } from "../../../src/simulation/adapters/observed/memory-refs.ts";
import { findingText, Judge, settled } from "../laws/search.ts";
import { fleetOf } from "../laws/world/declared.ts";
import { KINDS, kindNamed } from "../laws/world/kind.ts";
import { World } from "../laws/world/world.ts";
import { expectAnswers } from "./answers.ts";
import { canPlay, run, type Story, seen, stepsFor, textOf } from "./story.ts";

const topics = readdirSync("test/invariants/stories").filter((file) => file.endsWith(".yaml"));
const stories = topics.map((file): [string, readonly Story[]] => [
  file.replace(".yaml", ""),
  parse(readFileSync(`test/invariants/stories/${file}`, "utf8")),
]);

describe.each([...KINDS.keys()])("rollout scenarios for the unit kind %s", (name) => {
  const kind = kindNamed(name);
  const judge = new Judge();
  const playable = stories.map(([topic, all]) => [topic, all.filter((story) => canPlay(kind, story))] as const);
  describe.each(playable.filter(([, all]) => all.length > 0))("topic %s", (_topic, all) => {
    it.each(all.map((story) => [story.name, story] as const))(
      "meets every step's expectations and breaks no invariant: %s",
      async (_name, story) => {
        const fleet = fleetOf(story.fleet, kind);
        const world = story.new === true ? new World(fleet) : await settled(fleet);
        const path: string[] = [];
        for (const { do: names, meanwhile = {}, says = [], answers, ...expected } of stepsFor(world, story)) {
          world.meanwhile = new Map(
            Object.entries(meanwhile).map(([moment, then]) => [
              moment,
              async () => {
                for (const one of [then].flat()) await run(world, one);
              },
            ]),
          );
          for (const one of [names].flat()) await run(world, one);
          path.push(...[names].flat(), ...Object.values(meanwhile).flat());
          const is = Object.fromEntries(Object.entries(seen(world)).filter(([key]) => key in expected));
          expect(is, `${path.join(", ")}\n${textOf(world)}`).toEqual(expected);
          for (const words of says) expect(inOneLine(textOf(world))).toContain(inOneLine(words));
          const { observed, live } = world.refs;
          expect([...observed.files.values(), ...live.files.values()].join("")).not.toContain(world.secret.value);
          expect(appliedThen(world), `what --at will say\n${path.join(", ")}`).toEqual(appliedIn(world.board));
          if (answers !== undefined) await expectAnswers(world.clone(), answers);
          // The invariants must hold after each step.
          expect((await judge.findings(world, path)).map(findingText)).toEqual([]);
        }
      },
    );
  });
});

/** Uses only the permanent branch, because heartbeats and reports on `observed-live` have no history. */
function appliedThen({ state, refs, nowMs }: World) {
  const observedState = readObservedState(snapshotBranch(refs.observed), NO_FILES);
  const desired = { source: "main" as const, branch: "main", commit: null, unmerged: false };
  return appliedIn(boardOf(state, observedState, new Date(nowMs), desired));
}

function appliedIn({ units }: BoardDocument) {
  return units.map(({ unit, applied }) => [unit, applied]);
}

function inOneLine(text: string): string {
  return text.replace(/\s+/g, " ");
}

it("every YAML rollout scenario runs with at least one unit kind", () => {
  const unplayed = stories.flatMap(([, all]) =>
    all.filter((story) => ![...KINDS.values()].some((kind) => canPlay(kind, story))),
  );
  expect(unplayed.map(({ name }) => name)).toEqual([]);
});
