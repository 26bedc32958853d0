import { plural } from "../../../kit/text.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { fitText } from "../../../output/text/fit-lines.ts";
import { nextSteps } from "../../../output/text/next-steps.ts";
import { quote } from "../../../shell/text.ts";

const FIRST_NODE = [
  "rollcall node add NAME --class server --address ADDRESS --scan   # compare the key with the machine's console",
  "export ROLLCALL_SSH_KEY_FILE=~/.ssh/id_ed25519         # the key that the account deploy accepts",
];

const IMPORT = "rollcall node import ADDRESS --user USER --scan --stacks";

const RUNNING_STACKS = [
  "rollcall secret keygen                                 # then set ROLLCALL_AGE_KEY_FILE as it says",
  `${IMPORT} --sources /   # the stacks' files stay where they are`,
];

const MAX_NAMES = 6;

/** A repository that had files before `init`. */
interface ExistingRepository {
  /** What to commit. Other untracked files may be decrypted secrets. */
  readonly ownPaths: readonly string[];
  readonly hasStacks: boolean;
  /** Runs apply the remote's main branch, if there is one. */
  readonly hasRemote: boolean;
}

const EXAMPLE_NODES = [
  "rollcall node set NAME address=ADDRESS                 # for each node in roster/nodes/",
  "ssh-keyscan -t ed25519 ADDRESS >> roster/known_hosts   # then compare it with the machine's console",
  "export ROLLCALL_SSH_KEY_FILE=~/.ssh/id_ed25519         # the key that the account deploy accepts",
  "rollcall node set NAME vars.status_domain=DOMAIN       # for the node status: a name that points to it",
  "rollcall node facts --write",
  "rollcall secret keygen                                 # then set ROLLCALL_AGE_KEY_FILE as it says",
  "rollcall secret list",
  "rollcall secret generate NAME                          # for each secret in that list",
];

/** Renders the result of `init`: the created files and the commands for adding a first machine. */
export function renderInit(
  directory: string,
  created: readonly string[],
  example: boolean,
  paint: Paint,
  existing: ExistingRepository | null = null,
): string {
  const importsStacks = existing?.hasStacks === true && !example;
  const firstSteps = example ? EXAMPLE_NODES : FIRST_NODE;
  const steps = [
    ...(directory === "." ? [] : [`cd ${quote(directory.replace(/^-/, "./-"))}`]),
    ...(importsStacks ? RUNNING_STACKS : firstSteps),
    "rollcall check --diff                                  # what would change; nothing is changed",
    `git add ${existing?.ownPaths.join(" ") ?? "-A"} && git commit -m "first machine"${existing?.hasRemote ? " && git push" : ""}`,
    "rollcall reconcile && rollcall board",
  ];

  if (paint.isBrief) {
    const names = created.length > MAX_NAMES ? plural(created.length, "file") : created.join(", ");
    const other = importsStacks || example ? [] : [`For a server that is in use, replace node add with ${IMPORT}`];
    return fitText(
      [
        `Wrote ${names}.`,
        ...nextSteps(
          steps.map((step) => step.replace(/ +# /, "   # ")),
          paint,
        ),
        ...other,
      ],
      paint,
    );
  }

  const fresh = "rollcall bootstrap NAME > ../user-data.yaml";
  return [
    ...created.map((path) => `  ${paint.green("wrote")} ${path}`),
    "",
    "next:",
    ...steps.map((step) => `  ${paint.cyan(step)}`),
    ...(importsStacks ? [] : [`for a server that is in use, instead of node add: ${paint.cyan(IMPORT)}`]),
    `for a machine that does not exist yet, after node add: ${paint.cyan(fresh)}   # cloud-init's part; no ssh-keyscan`,
    "",
  ].join("\n");
}
