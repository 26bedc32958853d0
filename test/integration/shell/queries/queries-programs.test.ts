import { chmodSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { NO_QUERIES } from "../../../../src/model/node/node-query.ts";
import { renderQueries } from "../../../../src/shell/queries/index.ts";
import { answerOf, inDirectory, SHELLS } from "../../../support/shell/real-shells.ts";

const path = (name: string) => ({ path: name, hash: true, entries: true });
const EVERYTHING = {
  ...NO_QUERIES,
  paths: [path("/etc/hostname"), path("/etc"), path("/nowhere")],
  texts: ["/etc/hostname"],
  packages: ["dpkg", "no-such-package"],
  units: [{ name: "ssh.service", user: null }],
};

/** Returns a line of shell after which every program on the PATH logs its name and arguments before it runs. */
function watched(directory: string): string {
  const names = (process.env.PATH ?? "").split(":").flatMap((place) => {
    try {
      return readdirSync(place);
    } catch {
      return [];
    }
  });
  const watcher = `${directory}/watcher`;
  writeFileSync(
    watcher,
    `#!/bin/sh\nprintf '%s\\n--end\\n' "\${0##*/} $*" >>${directory}/calls\nPATH=\${PATH#*:}; exec "\${0##*/}" "$@"\n`,
  );
  chmodSync(watcher, 0o755);
  mkdirSync(`${directory}/all`);
  for (const name of new Set([...names, "systemctl", "dpkg-query"])) symlinkSync(watcher, `${directory}/all/${name}`);
  return `PATH=${directory}/all:$PATH\n`;
}

/** The read-only commands that the resource types' docs name, plus reading the log of failed units. */
const READERS =
  /^(dpkg-query -W|stat -c|ls -ld|getfacl -s|sha256sum|find .* -maxdepth 0 -type d -empty$|systemctl (show|is-enabled)|journalctl|head|grep -F|sed s\/\^\$\/\.\/$) ?/;

// host-state/3.closed-queries
it.each(SHELLS)("the queries of all resource types run only read-only commands (%s %s)", (...shell) =>
  inDirectory(async (directory) => {
    await answerOf(shell, watched(directory) + renderQueries(EVERYTHING), `${directory}/state`);
    const calls = readFileSync(`${directory}/calls`, "utf8").split("\n--end\n").slice(0, -1);
    expect(calls.length).toBeGreaterThan(5);
    expect(calls.filter((call) => !READERS.test(call.replaceAll("\n", " ")))).toEqual([]);
  }),
);
