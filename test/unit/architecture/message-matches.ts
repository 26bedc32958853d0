const TEXT = String.raw`(?:\b(?:message|detail|hint)|\bformat(?:Advice|Step)\([^()]*\))`;

const MATCHES = [
  new RegExp(
    String.raw`${TEXT}\??\.(?:includes|startsWith|endsWith|match|matchAll|split|replace|replaceAll|indexOf|search)\(`,
  ),
  new RegExp(String.raw`\.(?:test|exec)\([\w.?]*${TEXT}`),
  new RegExp(String.raw`(?<!typeof )${TEXT} [!=]== ["'\`][^"'\`]`),
];

/** A command that has a variant of `NextStep`, written as text in a layer that decides what to advise. */
const WRITTEN_ADVICE =
  /\b(format|recommend)Command\("(rollout|reconcile|apply|check|revert|unfreeze|parcel withdraw)\b/;
const ADVISING_LAYERS =
  /^src\/(plan|engine|units|observed|features\/(backups|restarts|rollback|rehearsal|\w+\/(document|predict|findings|prepare)))\//;

/** These read the messages of other programs and libraries, which have no codes. */
const FOREIGN = [
  "src/adapters/",
  "src/simulation/adapters/",
  "src/features/github/adapters/",
  "src/features/rehearsal/adapters/",
  "src/features/roster/adapters/",
  "src/features/ansible-import/",
  "src/templates/",
  "src/kit/schedule.ts",
  "src/features/roster/sync/read-node-list.ts",
  "src/cli/output.ts",
  "src/cli/program.ts",
  "src/features/rehearsal/run/other-causes.ts",
];

const READER_OF_OLD_LOGS = "src/features/migration/observed/cause-in-message.ts";

/** It cuts a message into lines, at parts that the outcome names, and decides nothing. */
const LAYOUT = "src/output/nodes/visit-lines.ts";

const COMMENT = /^\s*(\/\/|\/?\*)/;

/** Finds code that decides by the wording of a message or of advice. */
export function messageMatches(files) {
  return files
    .filter(({ path }) => /^src\/.*\.ts$/.test(path) && !FOREIGN.some((start) => path.startsWith(start)))
    .filter(({ path }) => path !== READER_OF_OLD_LOGS && path !== LAYOUT)
    .flatMap(({ path, text }) => {
      const patterns = ADVISING_LAYERS.test(path) ? [...MATCHES, WRITTEN_ADVICE] : MATCHES;
      const lines = text.split("\n").filter((line) => !COMMENT.test(line) && patterns.some((one) => one.test(line)));
      const found = lines.map((line) => line.trim()).join(" | ");
      return lines.length > 0 ? `${path}: ${found} (use a code, a FailureCause or a NextStep)` : [];
    });
}
