import { quote } from "../../shell/text.ts";
import type { Paint } from "../text/colour.ts";

/** What was made, and the way to the first machine, as commands that run as printed once their capitals are filled in. */
export function renderInit(folder: string, created: readonly string[], paint: Paint): string {
  const steps = [
    ...(folder === "." ? [] : [`cd ${quote(folder.replace(/^-/, "./-"))}`]),
    "ssh-keyscan -t ed25519 ADDRESS >> roster/known_hosts   # then compare it with the machine's console",
    "rollcall node add NAME --class server --address ADDRESS",
    "export ROLLCALL_SSH_KEY_FILE=~/.ssh/id_ed25519         # the key that the account deploy accepts",
    "rollcall check --diff                                  # what would change; nothing is changed",
    'git add -A && git commit -m "first machine"',
    "rollcall reconcile && rollcall board",
  ];
  const fresh = "rollcall bootstrap NAME > ../user-data.yaml";
  return [
    ...created.map((path) => `  ${paint.green("wrote")} ${path}`),
    "",
    "next:",
    ...steps.map((step) => `  ${paint.cyan(step)}`),
    `for a machine that does not exist yet, after node add: ${paint.cyan(fresh)}   # cloud-init's part; no ssh-keyscan`,
    "",
  ].join("\n");
}
