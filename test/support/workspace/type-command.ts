import { parseArgs } from "node:util";
import type { Answer, FleetDesk } from "./fleet-desk.ts";

/** Lists the distinct commands that an output advises, and that change something. */
export function advisedCommands(text: string): readonly string[] {
  const changing =
    /rollcall (?:revert|rollback|restore|apply|reconcile|rollout (?:retry|start|resume|promote))\b[^,;(\n]*/g;
  const unwrapped = text.replace(/(rollcall rollout \w+)\n +/g, "$1 ");
  return [...new Set(Array.from(unwrapped.matchAll(changing), ([command]) => command.split("  ")[0].trim()))];
}

const WITH_VALUE = ["reason", "to", "stage", "snapshot", "from", "unit"];
const SWITCHES = [
  "allow-irreversible",
  "with-data",
  "keep-images",
  "allow-missing",
  "empty",
  "as-is",
  "main-rewritten",
  "dry-run",
];
const OPTIONS = Object.fromEntries([
  ...WITH_VALUE.map((name) => [name, { type: "string" }]),
  ...SWITCHES.map((name) => [name, { type: "boolean", default: false }]),
]);

/** Runs a printed command. A revert is also merged. */
export function typeCommand(desk: FleetDesk, command: string): Promise<Answer> {
  const args = command.replace('"…"', "advised").split(" ").slice(1);
  const { values, positionals } = parseArgs({ args, options: OPTIONS, allowPositionals: true });
  const { reason = null, to = null, stage = null, snapshot = null, from = null, unit = null } = values;
  const [name, ...words] = positionals;

  switch (name) {
    case "reconcile":
      return desk.reconcile(false, { reason, mainRewritten: values["main-rewritten"] });
    case "apply":
      return desk.apply({ nodes: words, unit });
    case "revert":
      return desk.mergeRevert(words[0]);
    case "rollout":
      return desk.signal(words[0], words[1], {
        reason,
        nodes: words.slice(2),
        allowIrreversible: values["allow-irreversible"],
      });
    case "rollback":
      return desk.rollBack(words[0], {
        to,
        stage,
        allowsIrreversible: values["allow-irreversible"],
        dryRun: values["dry-run"],
        withData: values["with-data"],
      });
    default:
      return desk.restore(words.at(-1), {
        unit: words.length > 1 ? words[0] : null,
        to,
        snapshot,
        from,
        keepsImages: values["keep-images"],
        allowsMissing: values["allow-missing"],
        isEmpty: values.empty || values["as-is"],
      });
  }
}
