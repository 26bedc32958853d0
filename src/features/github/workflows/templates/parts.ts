import { DESIRED_DIRECTORIES } from "../../../../model/desired-paths.ts";
import type { ScheduleInterval } from "./schedule.ts";

/** The settings from which a fleet's GitHub workflows are generated. */
export interface WorkflowSetup {
  readonly controller: ActionSource;
  /** The repository's default branch. It defaults to `main`. */
  readonly branch?: string;
  /** The fleet's directory within the repository. It is absent or empty for the root. */
  readonly directory?: string;
  /** Whether a role references files outside the fleet's directories. */
  readonly hasReferences?: boolean;
  /** Additional write permissions that the merge run needs for reporting, such as `deployments` and `statuses`. */
  readonly reports?: readonly string[];
  /** Whether plans set a commit status, because `github.unattended` lists an author. */
  readonly judgesUnattended?: boolean;
  /** The environment variables that secret references may use, from `secrets.env` in fleet.yaml. */
  readonly secrets: readonly string[];
  /** The URL of the SSH certificate signer from fleet.yaml, or null if the SSH key is stored as a secret. */
  readonly signer: string | null;
  /** The approximate number of nodes per shard job from fleet.yaml, or null to apply each wave in one job. */
  readonly shardSize: number | null;
  /** How often reconcile.yml runs by itself. The default is hourly. */
  readonly schedule?: ScheduleInterval;
  /** Whether rehearsals need a runner with an ARM processor, because the nodes have one. */
  readonly rehearsesOnArm?: boolean;
  /** Whether pull requests are rehearsed, which takes two more workflows. */
  readonly rehearses?: boolean;
  /** Set if applications release from their CI. It says whether the action is stored in the fleet's own repository. */
  readonly launcher?: "stored" | "published" | undefined;
}

export type ActionSource =
  /** The action is pinned as `OWNER/rollcall@COMMIT`, with `version` shown in a comment next to it. */
  | { readonly kind: "released"; readonly action: string; readonly version: string }
  /** Each job builds the action from the default branch. Only rollcall's own repository uses this. */
  | { readonly kind: "built" };

/** Wraps text in GitHub Actions expression syntax. */
export const githubExpression = (expression: string): string => `\${{ ${expression} }}`;

export const DEFAULT_BRANCH = githubExpression("github.event.repository.default_branch");
const CHECKOUT = "actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1";
const SETUP_NODE = "actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0";
const UPLOAD = "actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1";
const DOWNLOAD = "actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1";

const DEPLOY_PAGES = "actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0";

/**
 * Renders the steps that check out the fleet at `ref`. A null `ref` checks out the pull request, which is only read as
 * data.
 */
export function checkoutSteps({ controller }: WorkflowSetup, ref: string | null, history = true): string {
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

/**
 * Renders the checkout for jobs that push observed state. If the deploy key secret is not set, git uses the job's
 * token.
 */
export function pushingCheckoutSteps(setup: WorkflowSetup): string {
  // The `ssh-key` line is kept away from the action's pin, so that an upgrade still merges into an edited file that
  // lacks it.
  const history = lines("    fetch-depth: 0");
  return [
    checkoutSteps(setup, DEFAULT_BRANCH, false),
    lines(`    ssh-key: ${githubExpression("secrets.ROLLCALL_PUSH_KEY")}`),
    history,
  ].join("\n");
}

export function unattendedPermission({ judgesUnattended }: WorkflowSetup): string {
  return judgesUnattended ? "\n      statuses: write" : "";
}

export function reportingPermissions({ reports = [], judgesUnattended }: WorkflowSetup): string {
  const permissions = new Set([...reports, ...(judgesUnattended ? ["statuses"] : [])]);
  return [...permissions].map((permission) => `\n      ${permission}: write`).join("");
}

const REAL_FLEET = "vars.ROLLCALL_FLEET == 'true'";

/**
 * Renders the `if` of a job that connects to nodes. In rollcall's own repository the fleet is an example, so a variable
 * must enable such jobs.
 */
export function nodeJobCondition({ controller }: WorkflowSetup, ...conditions: readonly string[]): string {
  const all = controller.kind === "built" ? [REAL_FLEET, ...conditions] : conditions;
  return all.length === 0 ? "" : `\n    if: ${githubExpression(all.join(" && "))}`;
}

/** Quotes a name unless YAML reads it as the same string anyway. */
export function yamlName(name: string): string {
  return /^(?!(true|false|null)$)[a-z][\w./-]*$/i.test(name) ? name : JSON.stringify(name);
}

/** A list of the referenced paths would be out of date with the next stack. */
export const ALL_PATHS = '["**"] # Roles reference files elsewhere in the repository.';

/** Renders the `paths` filter that matches the fleet's files. */
export function fleetPaths({ directory, hasReferences }: WorkflowSetup): string {
  if (hasReferences) return ALL_PATHS;
  const prefix = directory ? `${directory.replace(/[*?+[\]!\\]/g, "\\$&")}/` : "";
  const patterns = DESIRED_DIRECTORIES.map((name) => JSON.stringify(`${prefix}${name}/**`));
  return `[${patterns.join(", ")}]`;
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
  "    node-version: 26",
  "    package-manager-cache: false",
  "- name: Build the action",
  "  working-directory: controller",
  "  run: npm ci --no-audit --no-fund --ignore-scripts && node build.mjs --action",
];

export interface ActionCall {
  readonly id: string | null;
  readonly command: string;
  /** The action's inputs, in the order in which they are written. */
  readonly inputs?: Readonly<Record<string, string>>;
  /** Additional command-line arguments. */
  readonly words?: readonly string[];
  /** True to pass the fleet's secrets to the step as environment variables. */
  readonly secrets?: boolean;
  /** The expression that decides whether the step runs. */
  readonly condition?: string;
}

export function actionStep(
  setup: WorkflowSetup,
  { id, command, inputs = {}, words = [], secrets, condition }: ActionCall,
): string {
  const { controller } = setup;
  const uses = controller.kind === "built" ? "./controller/action" : `${controller.action} # v${controller.version}`;
  const named = secrets ? setup.secrets : [];
  return lines(
    ...(id === null ? [`- uses: ${uses}`] : [`- id: ${id}`, `  uses: ${uses}`]),
    ...(condition === undefined ? [] : [`  if: ${githubExpression(condition)}`]),
    "  with:",
    `    command: ${command}`,
    ...(controller.kind === "built" ? ["    directory: fleet"] : []),
    ...(setup.directory ? [`    directory: ${yamlName(setup.directory)}`] : []),
    ...Object.entries(inputs).map(([name, value]) => `    ${name}: ${value}`),
    ...(words.length === 0 ? [] : ["    arguments: |", ...words.map((word) => `      ${word}`)]),
    ...(named.length === 0
      ? []
      : ["  env:", ...named.map((name) => `    ${name}: ${githubExpression(`secrets.${name}`)}`)]),
  );
}

/** Returns the action input that gives a job SSH access: either the key or the certificate signer. */
export function sshKeyInput({ signer }: WorkflowSetup): Readonly<Record<string, string>> {
  return signer === null ? { "ssh-key": githubExpression("secrets.ROLLCALL_SSH_KEY") } : { "ssh-signer": signer };
}

/** Renders the `id-token` permission that a job needs if an SSH certificate signer is configured. */
export function idTokenPermission({ signer }: WorkflowSetup): string {
  return signer === null ? "" : "\n      # Proves to the signer of its SSH key which job it is.\n      id-token: write";
}

interface ArtifactOptions {
  /** True to upload the artifact even if the job was cancelled. */
  readonly always?: boolean;
  /** The YAML value of `continue-on-error`. It must be false if later jobs need the artifact. */
  readonly optional?: string;
}

/**
 * Renders the step that uploads the output of step `id`. By default a failure is ignored, so that full storage cannot
 * block merges.
 */
export function uploadArtifactStep(
  id: string,
  name: string,
  { always = false, optional = "true" }: ArtifactOptions = {},
): string {
  return lines(
    `- name: Keep the full ${name === "rollcall-plan" ? "plan" : "reports"}`,
    `  if: ${githubExpression(`${always ? "always" : "!cancelled"}() && steps.${id}.outputs.folder != ''`)}`,
    `  continue-on-error: ${optional}`,
    `  uses: ${UPLOAD}`,
    "  with:",
    `    name: ${name}`,
    "    retention-days: 7",
    `    path: ${githubExpression(`steps.${id}.outputs.folder`)}`,
    "    if-no-files-found: ignore",
  );
}

/** The directory into which {@link downloadArtifactsStep} downloads the artifacts of this run's earlier jobs. */
export const ARTIFACT_DIRECTORY = `${githubExpression("runner.temp")}/handed`;

export const downloadArtifactsStep = (pattern: string): string =>
  lines(
    `- uses: ${DOWNLOAD}`,
    "  with:",
    `    pattern: ${pattern}`,
    "    merge-multiple: true",
    `    path: ${ARTIFACT_DIRECTORY}`,
  );

/** Renders the step that downloads an artifact of the run that started this workflow. That run may have left none. */
export const downloadFromRunStep = (name: string): string =>
  lines(
    `- uses: ${DOWNLOAD}`,
    "  continue-on-error: true",
    "  with:",
    `    name: ${name}`,
    `    run-id: ${githubExpression("github.event.workflow_run.id")}`,
    `    github-token: ${githubExpression("github.token")}`,
    `    path: ${ARTIFACT_DIRECTORY}`,
  );

/** Renders the steps that package the board from step `id` for GitHub Pages, if the variable ROLLCALL_PAGES is true. */
export function packSiteSteps(id: string): string {
  const directory = `steps.${id}.outputs.folder`;
  return lines(
    "- id: site",
    "  name: Pack the board for GitHub Pages",
    `  if: ${githubExpression(`!cancelled() && vars.ROLLCALL_PAGES == 'true' && ${directory} != ''`)}`,
    "  env:",
    `    FOLDER: ${githubExpression(directory)}`,
    // The site is built in the runner's temporary directory, because the checkout may already have a `site` directory.
    '  run: cd "$RUNNER_TEMP" && mkdir site && cp "$FOLDER/board.html" site/index.html && tar -cf artifact.tar -C site .',
    `- if: ${githubExpression("!cancelled() && steps.site.outcome == 'success'")}`,
    `  uses: ${UPLOAD}`,
    "  with:",
    "    name: github-pages",
    `    path: ${githubExpression("runner.temp")}/artifact.tar`,
    "    retention-days: 1",
  );
}

export const deploySiteStep = lines("- id: pages", `  uses: ${DEPLOY_PAGES}`);

/** Joins lines, indenting them to the level of a job's steps. */
function lines(...all: readonly string[]): string {
  return all.map((line) => `      ${line}`).join("\n");
}
