import path from "node:path/posix";
import type { SourceFile } from "./imports.ts";

const CATCH_ALLS = /^(common|helpers?|manager|misc|service|types|utils?)$/;
const DEFAULT_EXPORT = /^export default\b|^export \{[^}]*\bas default\b/m;
/** Matches a unit id that is built or parsed by hand, such as `"role:"` or `` `role:${name}` ``. */
const UNIT_ID = /["'`](role|parcel|agent):(["'`]|\$\{)/;
const COMMENT_LINE = /^\s*(\/\/|\/?\*).*$/gm;
const UNIT_ID_ALLOWED = "src/model/unit.ts";
const STARTS_GIT = /\b(spawn|execFile)(Sync)?\(\s*"git"|"simple-git"/;
const GIT_ADAPTER = "src/adapters/git/start-git.ts";
/** The tools that read these files require a default export. */
const DEFAULT_EXPORT_ALLOWED = new Set(["vitest.config.ts"]);
/** In these files "service" is a domain term, the systemd service of an agent. */
const NAME_ALLOWED = new Set(["src/agents/service.ts"]);

/** Reports files that have a catch-all name or a default export, start git, or build unit ids by hand. */
export function fileViolations(files: readonly SourceFile[]): string[] {
  return files.flatMap((file) => {
    const stem = path.basename(file.path).replace(/(\.test)?\.[a-z]+$/, "");
    const problems = [
      CATCH_ALLS.test(stem) && !NAME_ALLOWED.has(file.path) && `is named "${stem}"; name it for the one idea in it`,
      DEFAULT_EXPORT.test(file.text) && !DEFAULT_EXPORT_ALLOWED.has(file.path) && "has a default export",
      file.path.startsWith("src/") &&
        STARTS_GIT.test(file.text) &&
        file.path !== GIT_ADAPTER &&
        `starts git; only ${GIT_ADAPTER} does`,
      file.path.startsWith("src/") &&
        UNIT_ID.test(file.text.replace(COMMENT_LINE, "")) &&
        `knows how unit ids are written; ${UNIT_ID_ALLOWED} does`,
    ];
    return problems.filter((problem) => problem !== false).map((problem) => `${file.path}: ${problem}`);
  });
}
