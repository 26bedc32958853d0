/** What a fleet repository's workflows are written for. */
export interface WorkflowSetup {
  readonly controller: Controller;
  /** The default branch; `main` if absent. */
  readonly branch?: string;
  /** The fleet's directory in the repository; absent or empty at the root. */
  readonly directory?: string;
  /** Further write permissions for the merge run's reports: `deployments`, `statuses`. */
  readonly reports?: readonly string[];
  /** Environment variables that secret references may name (`secrets.env` of fleet.yaml). */
  readonly secrets: readonly string[];
  /** Who signs the key that a run makes for the nodes (`ssh_signer` of fleet.yaml); null: the key is a secret. */
  readonly signer: string | null;
  /** Waves of more nodes go to jobs of about so many each (`shard_size` of fleet.yaml); null: one job carries out all. */
  readonly shardSize: number | null;
}

export type Controller =
  /** The action at a commit: `OWNER/rollcall@…`; `version` is told beside it. */
  | { readonly kind: "released"; readonly action: string; readonly version: string }
  /** Built from the default branch in each job: the repository of rollcall itself. */
  | { readonly kind: "built" };

/** An expression of GitHub's. */
export const x = (expression: string): string => `\${{ ${expression} }}`;

export const DEFAULT_BRANCH = x("github.event.repository.default_branch");
const CHECKOUT = "actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1";
const SETUP_NODE = "actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0";
const UPLOAD = "actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1";
const DOWNLOAD = "actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1";

const DEPLOY_PAGES = "actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0";

/** How far apart the runs of reconcile.yml are: the longest wait that a plan names. */
export const SCHEDULE = ["--schedule", "1h"];

/** The fleet repository, with its history unless only files are needed; `ref` null: the change itself, of which only data is read. */
export function checkout({ controller }: WorkflowSetup, ref: string | null, history = true): string {
  const beside = controller.kind === "built";
  return lines(
    ...(beside ? BUILT : []),
    ...(ref === null ? ["- name: Check out the change, as data", `  uses: ${CHECKOUT}`] : [`- uses: ${CHECKOUT}`]),
    "  with:",
    ...(ref === null ? [] : [`    ref: ${ref}`]),
    ...(beside ? ["    path: fleet"] : []),
    ...(history ? ["    fetch-depth: 0"] : []),
  );
}

/** For jobs that write observed state. While the secret is not set, git uses the job's token. */
export function pushingCheckout(setup: WorkflowSetup): string {
  // The line stays clear of the action's pin, so that an upgrade still merges into an edited file that lacks it.
  const history = lines("    fetch-depth: 0");
  return [
    checkout(setup, DEFAULT_BRANCH, false),
    lines(`    ssh-key: ${x("secrets.ROLLCALL_PUSH_KEY")}`),
    history,
  ].join("\n");
}

export function reporting({ reports = [] }: WorkflowSetup): string {
  return reports.map((permission) => `\n      ${permission}: write`).join("");
}

const REAL_FLEET = "vars.ROLLCALL_FLEET == 'true'";

/** The fleet in rollcall's own repository is an example. Jobs that reach nodes are skipped there unless a variable turns them on. */
export function ifReachesNodes({ controller }: WorkflowSetup, ...conditions: readonly string[]): string {
  const all = controller.kind === "built" ? [REAL_FLEET, ...conditions] : conditions;
  return all.length === 0 ? "" : `\n    if: ${x(all.join(" && "))}`;
}

/** Quotes a name unless YAML reads it as the same string anyway. */
export function yamlName(name: string): string {
  return /^(?!(true|false|null)$)[a-z][\w./-]*$/i.test(name) ? name : JSON.stringify(name);
}

const BUILT = [
  "- name: Check out the controller, from the default branch",
  `  uses: ${CHECKOUT}`,
  "  with:",
  `    ref: ${DEFAULT_BRANCH}`,
  "    path: controller",
  "    persist-credentials: false",
  `- uses: ${SETUP_NODE}`,
  "  with:",
  "    node-version: 24",
  "    package-manager-cache: false",
  "- name: Build the action",
  "  working-directory: controller",
  "  run: npm ci --no-audit --no-fund --ignore-scripts && node build.mjs --action",
];

export interface ActionCall {
  readonly id: string | null;
  readonly command: string;
  /** Name → value, in order. */
  readonly inputs?: Readonly<Record<string, string>>;
  /** More words of the command line. */
  readonly words?: readonly string[];
  /** It reaches nodes: what roles reference is read from its environment. */
  readonly secrets?: boolean;
}

export function action(setup: WorkflowSetup, { id, command, inputs = {}, words = [], secrets }: ActionCall): string {
  const { controller } = setup;
  const uses = controller.kind === "built" ? "./controller/action" : `${controller.action} # v${controller.version}`;
  const named = secrets ? setup.secrets : [];
  return lines(
    ...(id === null ? [`- uses: ${uses}`] : [`- id: ${id}`, `  uses: ${uses}`]),
    "  with:",
    `    command: ${command}`,
    ...(controller.kind === "built" ? ["    directory: fleet"] : []),
    ...(setup.directory ? [`    directory: ${yamlName(setup.directory)}`] : []),
    ...Object.entries(inputs).map(([name, value]) => `    ${name}: ${value}`),
    ...(words.length === 0 ? [] : ["    arguments: |", ...words.map((word) => `      ${word}`)]),
    ...(named.length === 0 ? [] : ["  env:", ...named.map((name) => `    ${name}: ${x(`secrets.${name}`)}`)]),
  );
}

/** How a job that reaches nodes gets its key. */
export function sshKey({ signer }: WorkflowSetup): Readonly<Record<string, string>> {
  return signer === null ? { "ssh-key": x("secrets.ROLLCALL_SSH_KEY") } : { "ssh-signer": signer };
}

/** For its permissions. */
export function identity({ signer }: WorkflowSetup): string {
  return signer === null ? "" : "\n      # Proves to the signer of its SSH key which job it is.\n      id-token: write";
}

interface ArtifactOptions {
  /** Uploads also after the step was cancelled. */
  readonly always?: boolean;
  /** Whether the job survives a failed upload, as YAML. It must not where later jobs read the artifact. */
  readonly optional?: string;
}

/** Uploads the full documents of the step `id`. Uploads fail while the account's storage is full, and that must not block merges. */
export function artifact(
  id: string,
  name: string,
  { always = false, optional = "true" }: ArtifactOptions = {},
): string {
  return lines(
    `- name: Keep the full ${name === "rollcall-plan" ? "plan" : "reports"}`,
    `  if: ${x(`${always ? "always" : "!cancelled"}() && steps.${id}.outputs.folder != ''`)}`,
    `  continue-on-error: ${optional}`,
    `  uses: ${UPLOAD}`,
    "  with:",
    `    name: ${name}`,
    "    retention-days: 7",
    `    path: ${x(`steps.${id}.outputs.folder`)}`,
    "    if-no-files-found: ignore",
  );
}

/** Where {@link handedOver} puts what earlier jobs of this run kept. No other run is asked. */
export const HANDED = `${x("runner.temp")}/handed`;

export const handedOver = (pattern: string): string =>
  lines(`- uses: ${DOWNLOAD}`, "  with:", `    pattern: ${pattern}`, "    merge-multiple: true", `    path: ${HANDED}`);

/** The board that the step `id` left behind, as a site; only where the repository's variable ROLLCALL_PAGES says so. */
export function site(id: string): string {
  const directory = `steps.${id}.outputs.folder`;
  return lines(
    "- id: site",
    "  name: Pack the board for GitHub Pages",
    `  if: ${x(`!cancelled() && vars.ROLLCALL_PAGES == 'true' && ${directory} != ''`)}`,
    "  env:",
    `    FOLDER: ${x(directory)}`,
    // The checkout may have a folder of any name.
    '  run: cd "$RUNNER_TEMP" && mkdir site && cp "$FOLDER/board.html" site/index.html && tar -cf artifact.tar -C site .',
    `- if: ${x("!cancelled() && steps.site.outcome == 'success'")}`,
    `  uses: ${UPLOAD}`,
    "  with:",
    "    name: github-pages",
    `    path: ${x("runner.temp")}/artifact.tar`,
    "    retention-days: 1",
  );
}

export const deploySite = lines("- id: pages", `  uses: ${DEPLOY_PAGES}`);

/** At the depth of a job's steps. */
function lines(...all: readonly string[]): string {
  return all.map((line) => `      ${line}`).join("\n");
}
