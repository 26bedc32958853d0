import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { commandStep, tryChange, tryObserve } from "../../../support/shell/change-trial.ts";
import { inDirectory, SHELLS } from "../../../support/shell/real-shells.ts";

describe.each(SHELLS)("the format of a node's state directory (%s %s)", (...shell) => {
  it.each([null, "7\n"])("is declared before the first step of a change, if it was %j", (before) =>
    inDirectory(async (directory) => {
      if (before !== null) writeFileSync(`${directory}/format`, before);
      const steps = [commandStep(`cp ${directory}/format ${directory}/seen`)];
      await tryChange(shell, directory, { runId: "run-1", epoch: 1, seen: null, steps });
      expect(readFileSync(`${directory}/seen`, "utf8")).toBe("8\n");
    }),
  );

  it("is left as it is by a check", () =>
    inDirectory(async (directory) => {
      writeFileSync(`${directory}/format`, "7\n");
      await tryObserve(shell, directory);
      expect(readFileSync(`${directory}/format`, "utf8")).toBe("7\n");
    }));
});
