import type { Command } from "commander";
import { findFleetDirectory } from "../adapters/files/fleet-directory.ts";
import { actorName } from "../adapters/git/actor.ts";
import { branchEditor } from "../adapters/git/branch-editor.ts";
import { gitHistory } from "../adapters/git/git-history.ts";
import { lacksHistory } from "../adapters/git/git-lineage.ts";
import { readFileFromMain } from "../adapters/git/git-repository.ts";
import { gitObservedStore } from "../adapters/observed/git-store.ts";
import { remoteCommits } from "../adapters/observed/remote-commits.ts";
import { checkLockStatus } from "../adapters/observed/remote-refs.ts";
import type { SigningRules, StateSigning } from "../adapters/observed/signed-branches.ts";
import { signStatement } from "../adapters/signatures/sign.ts";
import { parcelVerifier, verifySignature } from "../adapters/signatures/verify-signature.ts";
import type { ConnectionOptions } from "../adapters/ssh/connections.ts";
import { createDownloader } from "../adapters/system/download.ts";
import { originalEnvironment } from "../adapters/system/environment.ts";
import { describeThisHolder } from "../adapters/system/lock-holder.ts";
import { networkRecheck } from "../adapters/system/recheck.ts";
import { newRunId, systemClock } from "../adapters/system/system-clock.ts";
import { readFleetIdFromFile } from "../desired/fleet-id.ts";
import { ALLOWED_SIGNERS, FLEET_FILE } from "../desired/layout.ts";
import { stateSigners } from "../desired/state-signers.ts";
import { withFactsConverter } from "../engine/node/facts-converter.ts";
import { redactSecretsDeep, withMaskedFailures } from "../engine/node/masked.ts";
import { withConvertedCommits, withMigrationGuard } from "../features/migration/adapters/guards.ts";
import { observedConverter } from "../features/migration/observed/observed-converter.ts";
import { ExpectedError, RefusedError } from "../kit/expected-error.ts";
import type { FileContent } from "../model/file-content.ts";
import type { CommandResult } from "../output/result.ts";
import type { Repository } from "../ports/repository.ts";
import type { SecretCipher } from "../ports/secret-cipher.ts";
import type { Secrets } from "../ports/secrets.ts";
import type { RunFactory } from "../workspace/ports.ts";
import { openFleetRepository } from "./fleet-repository.ts";

export type FleetContext = ReturnType<typeof createFleetContext>;

/** Overrides the SSH keys or known hosts that are used to reach nodes. */
type ConnectionOverrides = Pick<Partial<ConnectionOptions>, "environment" | "knownHosts">;

type Work<Ports> = (ports: Ports, report: Report) => Promise<CommandResult>;

/** Prints a result while the nodes are still connected. */
type Report = (result: CommandResult) => void;

/**
 * Wires up the real adapters for the fleet repository in `directory`, loading and reading everything lazily. `onSecret`
 * is called with each secret that a run resolves.
 */
export function createFleetContext(
  directory: string,
  onSecret: (secret: string) => void = () => {},
  command?: Command,
  print?: Report,
) {
  const protectedHint = command && (() => adviseOnProtectedPush(command));
  const runId = newRunId(systemClock.now());
  const signing = stateSigning(
    (path) => readFileFromMain(directory, path),
    originalEnvironment,
    async () => (await repository.workingTree()).read(FLEET_FILE),
  );

  const opened = openFleetRepository(directory);
  const repository = withConvertedCommits(opened.repository, directory);
  const convert = observedConverter(repository);
  const history = gitHistory(directory);
  /** The main branch as the command last fetched it, or null if it has not done so. */
  let main: Awaited<ReturnType<Repository["main"]>> = null;
  let hasRefreshFailed = false;

  /** Opens the SSH transport for `work` and always closes it. Secrets are redacted from the result and from errors. */
  async function overNodes(work: Work<RunFactory>, more: ConnectionOverrides = {}): Promise<CommandResult> {
    const { sshTransport } = await import("../adapters/ssh/transport.ts");
    const { convertNodeFacts } = await import("../features/migration/nodes/convert-node-facts.ts");
    const { createRunSecrets } = await import("../adapters/secrets/run-secrets.ts");
    const { postEvent } = await import("../adapters/system/webhook.ts");
    const { terminalProgress } = await import("../adapters/system/terminal-progress.ts");
    const commits = (): readonly string[] => (main === null ? ["HEAD"] : ["HEAD", main.commit]);
    const secrets = createRunSecrets({ root: directory, environment: originalEnvironment(), onSecret }, commits);
    const progress = await terminalProgress(process.stderr);
    const fetcher = createDownloader();

    const way = { knownHostsFile: `${directory}/roster/known_hosts`, environment: originalEnvironment(), ...more };
    const transport = withFactsConverter(withMaskedFailures(await sshTransport(way), secrets), convertNodeFacts);
    const report: Report = (result) => {
      progress.end();
      print?.(answerWithoutSecrets(result, secrets));
    };

    try {
      return answerWithoutSecrets(
        await work(
          (parallel) => ({
            runId,
            transport,
            secrets,
            clock: systemClock,
            progress,
            parallel,
            download: fetcher,
            webhook: postEvent,
          }),
          report,
        ),
        secrets,
      );
    } catch (error) {
      throw withoutCause(error, secrets);
    } finally {
      progress.end();
      await transport.close();
    }
  }

  return {
    repository: {
      ...repository,
      async main() {
        main = await repository.main();
        return main;
      },
    } satisfies Repository,
    history,
    async openCipher(): Promise<SecretCipher> {
      const { ageCipher } = await import("../adapters/secrets/age-cipher.ts");
      return ageCipher({ root: directory, environment: originalEnvironment() });
    },
    /** Fetches main and the history that relates HEAD to it. Returns false if the remote does not answer at once. */
    async refreshMain(): Promise<boolean> {
      try {
        main = await repository.main({ isOptional: true });
      } catch (error) {
        if (!(error instanceof ExpectedError)) throw error;
        hasRefreshFailed = true;
        return false;
      }

      const head = main === null ? undefined : (await history.commit("HEAD"))?.id;
      if (head !== undefined && head !== main?.commit && (await lacksHistory(directory, head)))
        await repository.deepen?.(head);
      return true;
    },
    /** Returns a note if the command has compared with main, and this clone is behind it or has unpushed commits. */
    async checkoutNote(advisesPull = true): Promise<string | null> {
      const isOnTip = main !== null && (await history.commit("HEAD"))?.id === main.commit;
      if (isOnTip || (main === null && !hasRefreshFailed)) return null;

      const status = await repository.status();
      const { catchUpCommand } = await import("../workspace/next-step-to-main.ts");
      if (advisesPull && status.behind !== null)
        return `this clone is behind ${status.mainBranch}: ${catchUpCommand(status)}`;
      if (main === null) return "main could not be fetched, so this clone may be behind it";
      return status.unpushed
        ? `your local commits are not on ${main.branch} yet, and do not count before: git push`
        : null;
    },
    convertObserved: convert,
    commits: remoteCommits(directory, signing, convert),
    store: (branch: string) =>
      withMigrationGuard(
        gitObservedStore(directory, { branch, clock: systemClock, signing, convert, protectedHint }),
        repository,
        directory,
      ),
    signing,
    isLockHeld: (branch: string, own: { readonly runId: string; readonly epoch: number }) =>
      checkLockStatus(directory, branch, own),
    readObserved: async (branch: string) =>
      (await gitObservedStore(directory, { branch, clock: systemClock, signing, convert }).read()).observed,
    /** Returns ports that work without the remote. They use the last fetched state and record nothing. */
    async unrecorded() {
      const { offlinePorts } = await import("../adapters/observed/without-remote.ts");
      const { memorySimulator: simulator } = await import("../simulation/adapters/simulator.ts");
      const local = offlinePorts(directory, { repository, simulator, clock: systemClock, convert });
      return { ...local, store: (branch: string) => withMigrationGuard(local.store(branch), repository, directory) };
    },
    editor: opened.editor,
    branch: branchEditor(directory, repository, systemClock),
    signatures: parcelVerifier,
    recheck: networkRecheck(),
    clock: systemClock,
    directory,
    runId,
    /** Identifies the user for the audit trail and for the fleet lock. */
    async caller() {
      const actor = await actorName(directory, process.env);
      return { actor, holder: describeThisHolder(actor, process.env) };
    },
    overNodes,
    /** Like `overNodes`, but lets `work` stop at a safe point when the process is interrupted. */
    async untilInterrupted(work: Work<{ readonly open: RunFactory; readonly interrupted: () => boolean }>) {
      const { untilInterrupted } = await import("../adapters/system/interruption.ts");
      return untilInterrupted((interrupted) => overNodes((open, report) => work({ open, interrupted }, report)));
    },
  };
}

/** Like `createFleetContext`, but first searches upwards from `directory` for the fleet repository. */
export function findFleetContext(directory: string, command?: Command, print?: Report): FleetContext {
  return createFleetContext(findFleetDirectory(directory), undefined, command, print);
}

async function adviseOnProtectedPush(command: Command): Promise<string> {
  const { protectedPushHint } = await import("../features/github/protected-push.ts");
  const { typedCommand } = await import("./typed-command.ts");
  return protectedPushHint(typedCommand(command));
}

/** Copies an error with secrets redacted from its message. The cause is dropped because it may contain secrets. */
function withoutCause(error: unknown, secrets: Secrets): Error {
  const message = secrets.redact(error instanceof Error ? error.message : String(error));
  if (error instanceof RefusedError)
    return new RefusedError({ ...error.refusal, message, hint: secrets.redact(error.refusal.hint) });
  return error instanceof ExpectedError
    ? new ExpectedError(message, { code: error.code, hint: secrets.redact(error.hint) })
    : new Error(message);
}

/** Redacts secrets from a command's result, because a failing program on a node may have printed them. */
function answerWithoutSecrets(result: CommandResult, secrets: Secrets): CommandResult {
  return {
    exitCode: result.exitCode,
    document: redactSecretsDeep(result.document, secrets.redactAnswer),
    text: (paint) => secrets.redactAnswer(result.text(paint)),
    advice: result.advice && redactSecretsDeep(result.advice, secrets.redactAnswer),
    isPrinted: result.isPrinted,
  };
}

/** Configures the signing of observed state from the rules on main. `ofMain` reads a file from main as last fetched. */
export function stateSigning(
  ofMain: (path: string) => Promise<FileContent | undefined>,
  environment: () => NodeJS.ProcessEnv,
  localFleetFile: () => Promise<FileContent | undefined> = async () => undefined,
): StateSigning {
  let known: Promise<SigningRules> | undefined;
  return {
    rules: () => {
      known ??= rulesOf(ofMain, localFleetFile, environment());
      return known;
    },
    sign: (text, { signers }) =>
      signStatement("git", text, { keyFile: null, signers: signers ?? new Uint8Array() }, environment()),
    verify: (statement, signature, signers) => verifySignature("git", { statement, signature, signers }),
  };
}

async function rulesOf(
  ofMain: (path: string) => Promise<FileContent | undefined>,
  localFleetFile: () => Promise<FileContent | undefined>,
  { ROLLCALL_SIGNING_KEY: text, ROLLCALL_SIGNING_KEY_FILE: file }: NodeJS.ProcessEnv,
): Promise<SigningRules> {
  const signsAnyway = Boolean(text || file);
  const listed = await ofMain(ALLOWED_SIGNERS);
  const signers = stateSigners({ read: () => listed });
  if (signers === null && !signsAnyway) return { signers, fleet: "none", signsAnyway };
  const fleet = readFleetIdFromFile(await ofMain(FLEET_FILE));
  if (fleet !== null) return { signers, fleet, signsAnyway };
  return { signers, fleet: "none", nextFleet: readFleetIdFromFile(await localFleetFile()), signsAnyway };
}
