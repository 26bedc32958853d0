import { readFile } from "node:fs/promises";
import type { Command } from "commander";
import { InvalidArgumentError } from "commander";
import type { BootstrapOptions } from "../features/github/bootstrap/bootstrap.ts";
import type { AgeKey } from "../features/github/setup/setup-secrets.ts";
import { RefusedError } from "../kit/expected-error.ts";
import { recommendCommand } from "../model/next-step.ts";
import type { CommandResult } from "../output/result.ts";
import { EXIT, type Refusal, refused } from "../output/result.ts";
import { directoryWriter } from "./directory-writer.ts";
import type { FleetContext } from "./fleet.ts";
import { addCiCommands } from "./github/ci.ts";
import { NO_ACTION, openForge, ownAction, repositoryName } from "./github/origin.ts";
import { parseWholeNumber } from "./options.ts";
import type { ActionWrapper } from "./output.ts";

const APPROVALS_OPTION = [
  "--approvals <n>",
  "approvals that a pull request needs; 0 if you work alone (default: as it is, or 1)",
  approvalCount,
] as const;

export function addGitHubCommands(program: Command, run: ActionWrapper): void {
  addWorkflows(program, run);
  const github = program.command("github").description("configure the fleet's repository on GitHub");
  addGitHubBootstrap(github, run);
  addGitHubSetup(github, run);
  addDoctor(program, run);
  addCiCommands(program, run);
}

function addDoctor(program: Command, run: ActionWrapper): void {
  program
    .command("doctor")
    .description("with --repo: check the repository's settings on GitHub")
    .requiredOption("--repo", "check the settings, and say where to change each")
    .action(run(checkRepositorySettings));
}

function addWorkflows(program: Command, run: ActionWrapper): void {
  program
    .command("workflows")
    .description("show the fleet repository's GitHub workflows, for this version of rollcall")
    .option("--write", "write them into .github/workflows, keeping your changes", false)
    .option("--rehearse", "add the workflows that rehearse each pull request; later calls keep them", false)
    .option("--release", "add the action with which applications release from their CI; later calls keep it", false)
    .option(
      "--action <action>",
      "OWNER/rollcall@COMMIT to use (default: this version's published action, or else a copy pushed to your repository)",
    )
    .action(
      run(async (fleet, options: { write: boolean; rehearse: boolean; release: boolean; action?: string }) => {
        const { runWorkflows } = await import("../features/github/workflows/workflows.ts");
        const { workflowFiles } = await import("../features/github/adapters/workflow-files.ts");
        const { repositoryPrefixOf, workTreeOf } = await import("../adapters/git/git-directory.ts");
        const { RELEASE_LAUNCHER } = await import("../features/github/workflows/templates/release-launcher.ts");
        const { directory, repository } = fleet;
        const version = program.version() ?? "";
        const hasOrigin = (await repository.remote()) !== null;

        const { action, push } = options.action === undefined ? await ownAction(fleet, version) : NO_ACTION;
        return runWorkflows(fleet, {
          version,
          named: options.action ?? null,
          rehearses: options.rehearse,
          releases: options.release,
          home: await repositoryName(fleet),
          released: action,
          branch: await defaultBranch(fleet, options.write && push !== null),
          directory: repositoryPrefixOf(directory).slice(0, -1),
          present: await workflowFiles(directory, [RELEASE_LAUNCHER]),
          write: options.write ? directoryWriter(`${workTreeOf(directory)}/.github/workflows`) : null,
          async publish(observedBranch) {
            const { resolveCommit } = await import("../adapters/git/git-objects.ts");
            const isLocal = async () => (await resolveCommit(directory, `refs/heads/${observedBranch}`)) !== undefined;
            const notes = push === null ? [] : [`the action is on origin as the tag ${await push()}`];
            if (!hasOrigin || !(await isLocal())) return notes;

            // In an empty repository, GitHub would make the observed branch the default one.
            if ((await repository.main()) === null) {
              const hint = "run git push -u origin HEAD, then this command again";
              throw new RefusedError({ code: "no-main-branch", message: "origin has no default branch yet", hint });
            }

            // Reading the store has the side effect of moving local-only observed state to the remote.
            await fleet.store(observedBranch).read();
            const both = `origin has its own branch ${observedBranch}, which runs will use; the local one was not pushed`;
            return [...notes, (await isLocal()) ? both : "moved the observed state to origin"];
          },
        });
      }),
    );
}

/**
 * Returns the default branch. For an empty remote that is the current branch, because the first one pushed becomes the
 * default.
 */
async function defaultBranch({ directory, repository }: FleetContext, online: boolean): Promise<string> {
  const { tryGit } = await import("../adapters/git/git-process.ts");
  const known = online ? (await repository.main())?.branch : (await repository.status()).mainBranch;
  return known?.replace(/^origin\//, "") || (await tryGit(directory, "branch", "--show-current")) || "main";
}

interface SetupFlags {
  readonly apply: boolean;
  readonly sshKey?: string;
  readonly ageKey?: string;
  readonly approvals?: number;
  readonly releaseApp?: number;
  readonly adminPush?: boolean;
  readonly commentSigning: boolean;
}

function addGitHubBootstrap(github: Command, run: ActionWrapper): void {
  github
    .command("bootstrap")
    .description("show the steps from this clone to the first audit on GitHub; needs an administrator's GITHUB_TOKEN")
    .option(
      "--apply",
      "run them: keys for CI, their authorization on the nodes, workflows, settings and the audit",
      false,
    )
    .option(...APPROVALS_OPTION)
    .option(
      "--free-plan",
      "accept that everyone who can push can read the keys, if the plan has no environments",
      false,
    )
    .action(
      run(async (fleet, options: BootstrapOptions) => {
        const { bootstrapGitHub } = await import("./github/bootstrap.ts");
        return bootstrapGitHub(fleet, github.parent?.version() ?? "", options);
      }),
    );
}

function addGitHubSetup(github: Command, run: ActionWrapper): void {
  github
    .command("setup")
    .description("show the environments, secrets and rules that are missing; needs an administrator's GITHUB_TOKEN")
    .option("--apply", "create them", false)
    .option("--ssh-key <file>", "the private key for the nodes, stored as the secret ROLLCALL_SSH_KEY")
    .option("--age-key <file>", "the private key for the fleet's secrets, stored as the secret ROLLCALL_AGE_KEY")
    .option(...APPROVALS_OPTION)
    .option(
      "--release-app <id>",
      "let this GitHub App merge without an approval, which gives it root on the fleet",
      parseWholeNumber,
    )
    .option("--admin-push", "let administrators roll back, freeze and apply from a clone (default: as it is, or yes)")
    .option("--no-admin-push", "let only the workflows write observed state")
    .option("--comment-signing", "let everyone with write access sign parcels with /rollcall register", false)
    .action(
      run(async (fleet, options: SetupFlags) => {
        const { runGitHubSetup } = await import("../features/github/setup/github-setup.ts");
        const { newKeyPair } = await import("../adapters/ssh/keys/private-keys.ts");
        const { tryGit } = await import("../adapters/git/git-process.ts");
        const { repository, editor, directory } = fleet;
        const sshKey = options.sshKey === undefined ? null : await readSshKey(options.sshKey);
        if (sshKey !== null && typeof sshKey !== "string") return refused(sshKey, EXIT.usage);

        const ageKey = options.ageKey === undefined ? null : await readAgeKey(options.ageKey);
        if (ageKey !== null && "code" in ageKey) return refused(ageKey, EXIT.usage);

        const setup = await openForge(repository);
        if (setup.kind === "problem") return refused(setup, EXIT.failed);

        const main = await repository.main();
        const mergedWorkflow = async (file: string) =>
          (main && (await tryGit(directory, "cat-file", "blob", `${main.commit}:.github/workflows/${file}`))) ?? "";
        return runGitHubSetup(
          { repository, editor, forge: setup.forge, newKeyPair, mergedWorkflow },
          { ...options, sshKey, ageKey },
        );
      }),
    );
}

async function readSshKey(file: string): Promise<string | Refusal> {
  const { isEncrypted, isUnlockedPrivateKey } = await import("../adapters/ssh/keys/private-keys.ts");
  const { SSH_KEY_RECIPE } = await import("../features/github/setup/setup-secrets.ts");
  const text = await readFile(file, "utf8").catch(() => "");
  if (isEncrypted(text))
    return { code: "key", message: `${file} has a passphrase, which a workflow cannot enter`, hint: SSH_KEY_RECIPE };
  const hint = "specify the private key that the nodes accept, not its .pub file";
  return isUnlockedPrivateKey(text) ? text : { code: "key", message: `${file} is not a readable private key`, hint };
}

async function readAgeKey(file: string): Promise<AgeKey | Refusal> {
  const { readAgeKeyFile } = await import("../adapters/secrets/age-cipher.ts");
  const hint = [
    {
      ...recommendCommand("secret keygen"),
      before: "specify a file that ",
      after: " or age-keygen wrote, without a passphrase",
    },
  ];
  return (await readAgeKeyFile(file)) ?? { code: "key", message: `${file} is not a readable age key`, hint };
}

function approvalCount(text: string): number {
  if (!/^(\d|10)$/.test(text)) throw new InvalidArgumentError("It must be a number from 0 to 10.");
  return Number(text);
}

/** Runs `doctor --repo` with GITHUB_TOKEN. The repository is GITHUB_REPOSITORY if set, and otherwise `origin`. */
async function checkRepositorySettings({ directory, repository }: FleetContext): Promise<CommandResult> {
  const { runDoctorRepo } = await import("../features/github/doctor/doctor-repo.ts");
  const { RELEASE_LAUNCHER } = await import("../features/github/workflows/templates/release-launcher.ts");
  const { workflowFiles } = await import("../features/github/adapters/workflow-files.ts");
  const setup = await openForge(repository);
  if (setup.kind === "problem") return refused(setup, EXIT.failed);
  return runDoctorRepo({
    repository,
    forge: setup.forge,
    workflows: () => workflowFiles(directory, [RELEASE_LAUNCHER]),
  });
}
