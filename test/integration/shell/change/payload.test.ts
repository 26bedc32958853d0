import { execFileSync, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { expect, it } from "vitest";
import { STATE_DIRECTORY } from "../../../../src/model/node/state-directory.ts";
import { payloadOf } from "../../../../src/model/node/step.ts";
import { textContent } from "../../../../src/model/text-content.ts";
import { payloadPresentCondition, shipPayload } from "../../../../src/shell/functions/payloads.ts";
import { renderChecks } from "../../../../src/shell/queries/checks.ts";
import { answerOf, inDirectory, SHELLS } from "../../../support/shell/real-shells.ts";
import { fakeTools } from "../fake-tools.ts";

const NAMES = ["-", "--help", "-rf", "*x", " x ", "a\\b", "\\x", "$(id)", "a'b", "d/-", "100%s", "`id`", "é\u202e"];

it.each(SHELLS)("payload files with unusual names are uploaded intact (%s %s)", (...shell) =>
  inDirectory(async (directory) => {
    for (const names of [...NAMES.map((name) => [name]), ["a", "d/b", "d/e/c"]]) {
      const payload = payloadOf(names.map((name) => ({ name, content: textContent(`of ${name}\n`) })));
      if (payload === null) throw new Error("it has files");
      const [program = "sh", ...words] = shell;
      const ask = `if ${payloadPresentCondition(payload)}; then echo there; else echo missing; fi`;
      // chown is faked, because the user who runs the test owns the files.
      const before = fakeTools(directory, { chown: "exit 0" });
      const script = `${before}rc_state=${STATE_DIRECTORY}\n${ask}\n${shipPayload(payload)}\n${ask}\n`;
      const input = script.replaceAll(STATE_DIRECTORY, `${directory}/state`);
      expect([names, execFileSync(program, words, { input, encoding: "utf8" })]).toEqual([names, "missing\nthere\n"]);
    }
  }),
);

it.each(SHELLS)(
  "a check's output is not left in a temporary file when the connection drops (%s %s)",
  async (...shell) => {
    const mark = `marked-${randomBytes(8).toString("hex")}`;
    const run = `echo ${mark}; kill -HUP "$main"; sleep 0.2`;
    const step = { run, shell: "sh", runAs: null, parcel: "x", node: "n", payload: null } as const;
    const body = `main=$$; export main\n${renderChecks([{ key: "x", step }], [])}`;
    await inDirectory((directory) => answerOf(shell, body, directory));
    expect(spawnSync("sh", ["-c", 'grep -ls "$0" /tmp/tmp.*', mark], { encoding: "utf8" }).stdout).toBe("");
  },
);
