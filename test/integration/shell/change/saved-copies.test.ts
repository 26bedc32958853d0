import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { textContent } from "../../../../src/model/text-content.ts";
import { overwriteFunctions } from "../../../../src/shell/functions/saved-copies.ts";
import { operationLibrary } from "../../../../src/shell/library.ts";
import { answerOf, inDirectory, SHELLS } from "../../../support/shell/real-shells.ts";

describe.each(SHELLS)("backups before a node overwrites a file (%s %s)", (...shell) => {
  /** Announces new content as a run does, writes it, and returns what the node logged about backups. */
  async function overwrite(directory: string, path: string, text: string, saves = "foreign", before = "") {
    const body = `${operationLibrary(5)}
${overwriteFunctions([{ path, sums: [textContent(text).sha256], saves: saves as "foreign" }])}
rc_run=r1 rc_outcome=${directory}/outcome
mkdir -p "$rc_state"; : >"$rc_outcome"; ${before}
rc_save_overwritten || echo failed >>"$rc_outcome"`;
    await answerOf(shell, body, `${directory}/state`);
    writeFileSync(path, text);
    return readFileSync(`${directory}/outcome`, "utf8").replace(` ${path}\n`, "");
  }

  it("a manual edit is saved and rollcall's own content is not, even with an unusual file name", () =>
    inDirectory(async (directory) => {
      const path = `${directory}/it's a\\b  $c`;
      expect(await overwrite(directory, path, "1")).toBe("");
      expect(await overwrite(directory, path, "2")).toBe("");
      writeFileSync(path, "night");
      expect(await overwrite(directory, path, "3")).toBe("saved edit 0");
      expect(readFileSync(`${directory}/state/saved/r1${path}`, "utf8")).toBe("night");
    }));

  it("a manual edit survives an added line, and is saved when a later run replaces the file", () =>
    inDirectory(async (directory) => {
      const path = `${directory}/file`;
      await overwrite(directory, path, "1");
      writeFileSync(path, "night");
      expect(await overwrite(directory, path, "night, added", "preserved")).toBe("");
      expect(await overwrite(directory, path, "2")).toBe("saved edit 0");
    }));

  it("a run saves no more files than its limit", () =>
    inDirectory(async (directory) => {
      const path = `${directory}/file`;
      writeFileSync(path, "first");
      expect(await overwrite(directory, path, "1")).toBe("saved unknown 0");
      writeFileSync(path, "second");
      expect(await overwrite(directory, path, "1")).toBe("saved edit 1");
      writeFileSync(path, "third");
      expect(await overwrite(directory, path, "1", "foreign", "rc_copy_run_files=2")).toBe("saved edit run-limit");
    }));
});
