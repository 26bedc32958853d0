import { describe, expect, it } from "vitest";
import type { FreezeEvent } from "../../../src/model/observed/freeze-event.ts";
import { FREEZES_FILE } from "../../../src/model/observed/observed-layout.ts";
import { activeFreeze, describeFreeze, isExceptedFromFreeze } from "../../../src/observed/freeze.ts";
import { appendFreezeEvent } from "../../../src/observed/freeze-log.ts";
import type { ObservedState } from "../../../src/observed/observed-state.ts";
import { filesWithWrites } from "../../../src/observed/overlaid-files.ts";
import { readObservedState } from "../../../src/observed/read-observed-state.ts";
import { NO_FILES } from "../../../src/ports/no-files.ts";
import type { ObservedFiles } from "../../../src/ports/observed-store.ts";

const AT = "2026-12-24T12:00:00.000Z";
const UNTIL = "2027-01-04T08:00:00.000Z";
const NOW = new Date("2026-12-26T00:00:00Z");
const FREEZE: FreezeEvent = { event: "freeze", at: AT, actor: "alice", reason: "holidays", until: UNTIL, except: [] };
const UNFREEZE: FreezeEvent = { event: "unfreeze", at: AT, actor: "bob", reason: null };

/** Appends events, and strings as they are. */
function stateAfter(...lines: readonly (FreezeEvent | string)[]): ObservedState {
  const append = (files: ObservedFiles, line: FreezeEvent | string): ObservedFiles =>
    filesWithWrites(
      files,
      typeof line === "string"
        ? new Map([[FREEZES_FILE, `${files.read(FREEZES_FILE) ?? ""}${line}`]])
        : appendFreezeEvent(files, line),
    );
  return readObservedState(lines.reduce(append, NO_FILES), NO_FILES);
}

describe("the freeze log", () => {
  it("is absent from a fleet that was never frozen", () => {
    expect(stateAfter()).not.toHaveProperty("freezes");
    expect(activeFreeze(stateAfter(), NOW)).toBeNull();
  });

  it("lets the last event decide", () => {
    expect(stateAfter(FREEZE, UNFREEZE).freezes).toEqual([FREEZE, UNFREEZE]);
    expect(activeFreeze(stateAfter(FREEZE, UNFREEZE), NOW)).toBeNull();
    const second = { ...FREEZE, actor: "bob", until: null, except: ["role:web"] };
    const expected = { by: "bob", at: AT, reason: "holidays", until: null, except: ["role:web"] };
    expect(activeFreeze(stateAfter(FREEZE, second), NOW)).toEqual(expected);
  });

  it("ends a freeze at its end time, and does not return to the one that it replaced", () => {
    const state = stateAfter({ ...FREEZE, until: null }, FREEZE);
    expect(activeFreeze(state, new Date(Date.parse(UNTIL) - 1))).not.toBeNull();
    expect(activeFreeze(state, new Date(UNTIL))).toBeNull();
  });

  it.each(['{"event":"fre', '{"event":"thaw"}\n'])(
    "counts the last line %j as a freeze until it is superseded",
    (line) => {
      const damaged = stateAfter(FREEZE, UNFREEZE, line);
      expect(damaged.damaged).toEqual([{ path: FREEZES_FILE, message: expect.stringMatching(/^line 3: /) }]);
      expect(activeFreeze(damaged, NOW)).toMatchObject({ until: null, except: [] });
      const superseded = stateAfter(FREEZE, line, UNFREEZE);
      expect([superseded.damaged, activeFreeze(superseded, NOW)]).toEqual([[], null]);
    },
  );

  it("marks a line of a newer format as newer", () => {
    expect(stateAfter('{"v":99}\n').damaged).toMatchObject([{ newer: true }]);
  });
});

describe("a freeze", () => {
  const freeze = { by: "alice", at: AT, reason: "holidays", until: UNTIL, except: [] };

  it.each([
    [freeze, "the fleet is frozen by alice until 2027-01-04 08:00 UTC: holidays"],
    [{ ...freeze, until: null, except: ["role:web"] }, "the fleet is frozen by alice, except for role:web: holidays"],
  ])("is described with its author, end, exceptions and reason", (one, sentence) => {
    expect(describeFreeze(one)).toBe(sentence);
  });

  it.each([
    ["role:web", true],
    ["restart:web", true],
    ["role:db", false],
    ["restart:db", false],
    ["parcel:web", false],
    ["reboot:nodes", false],
  ])("that excepts role:web lets %s pass: %s", (unit, passes) => {
    expect(isExceptedFromFreeze({ except: ["role:web"] }, unit)).toBe(passes);
  });
});
