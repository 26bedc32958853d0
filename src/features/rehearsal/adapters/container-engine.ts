import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { childEnvironment } from "../../../adapters/system/environment.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";

export const ENGINE_NAMES = ["podman", "docker"] as const;
export type EngineName = (typeof ENGINE_NAMES)[number];

export interface EngineOutput {
  /** The exit status, or null if the program is not installed. */
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** The variables that tell the command-line clients where their engine is. */
const CLIENT_SETTINGS = /^(DOCKER|CONTAINERS?|PODMAN)_\w+$|^(DBUS_SESSION_BUS_ADDRESS|REGISTRY_AUTH_FILE)$/;

/** Both clients copy these into containers, and the URL of a proxy may contain a password. */
const PROXY_VARIABLES = ["http_proxy", "https_proxy", "ftp_proxy", "all_proxy", "no_proxy"];

/** A machine controls what its commands print, so only this many characters are kept. */
const MAX_OUTPUT = 1_000_000;

/** Runs the command-line client of Docker or Podman. */
export class ContainerEngine {
  readonly name: EngineName;
  readonly #environment: NodeJS.ProcessEnv;

  constructor(name: EngineName, environment: NodeJS.ProcessEnv) {
    this.name = name;
    const settings = Object.entries(environment).filter(([variable]) => CLIENT_SETTINGS.test(variable));
    this.#environment = { ...childEnvironment(environment), ...Object.fromEntries(settings) };
  }

  /** The options for a container that runs the repository's code. */
  get isolationOptions(): readonly string[] {
    const variables = PROXY_VARIABLES.flatMap((variable) => [variable, variable.toUpperCase()]);
    const own = this.name === "podman" ? ["--http-proxy=false", "--systemd=false", "--pids-limit=-1"] : [];
    return [...variables.flatMap((variable) => ["--env", `${variable}=`]), ...own];
  }

  /** A log driver whose output can be read back. The engine's default may send it elsewhere. */
  get logDriver(): string {
    return this.name === "podman" ? "k8s-file" : "json-file";
  }

  /** Starts the client in its own process group, so that Ctrl-C cannot end it halfway through creating a container. */
  start(words: readonly string[]): ChildProcessWithoutNullStreams {
    return spawn(this.name, words, { env: this.#environment, detached: true });
  }

  attempt(words: readonly string[]): Promise<EngineOutput> {
    return new Promise((resolve) => {
      const child = this.start(words);
      const output = { stdout: "", stderr: "" };
      for (const stream of ["stdout", "stderr"] as const)
        child[stream].setEncoding("utf8").on("data", (text: string) => {
          output[stream] = (output[stream] + text).slice(-MAX_OUTPUT);
        });
      child.stdin.on("error", () => {}).end();
      child.on("error", ({ message }) => resolve({ status: null, stdout: "", stderr: message }));
      child.on("close", (status) => resolve({ status: status ?? 1, ...output }));
    });
  }

  /** Returns the client's output, and throws if it fails. */
  async run(words: readonly string[]): Promise<string> {
    const { status, stdout, stderr } = await this.attempt(words);
    if (status === 0) return stdout.trim();
    throw this.failure(`${this.name} ${words[0]} failed: ${lastLines(stderr || stdout)}`);
  }

  /** Runs the client on this process's terminal, and returns its exit status. */
  attach(words: readonly string[]): Promise<number> {
    return new Promise((resolve, reject) => {
      const child = spawn(this.name, words, { env: this.#environment, stdio: "inherit" });
      child.on("error", reject);
      child.on("close", (status) => resolve(status ?? 1));
    });
  }

  failure(message: string): ExpectedError {
    const hint = `check that ${this.name} can run Linux containers with cgroup v2`;
    return new ExpectedError(message, { code: "container-engine-failed", hint });
  }
}

export function lastLines(output: string): string {
  return output.trim().split("\n").slice(-3).join(" | ").slice(-600);
}

export type EngineSearch =
  | { readonly kind: "found"; readonly engine: ContainerEngine; readonly isRootlessPodman: boolean }
  /** `problems` has one line for each client that is installed but does not work. */
  | { readonly kind: "missing"; readonly problems: readonly string[] };

/** Finds an engine that answers. Rootless Podman goes first, because its containers cannot become root on the host. */
export async function findContainerEngine(
  named: EngineName | null,
  environment: NodeJS.ProcessEnv,
): Promise<EngineSearch> {
  const answers = await Promise.all(
    (named === null ? ENGINE_NAMES : [named]).map(async (name) => {
      const engine = new ContainerEngine(name, environment);
      const question =
        name === "podman" ? ["info", "--format={{.Host.Security.Rootless}}"] : ["version", "--format={{.Server.Os}}"];
      return { engine, ...(await engine.attempt(question)) };
    }),
  );
  const working = answers.filter(({ status }) => status === 0);
  const rootless = working.find(({ engine, stdout }) => engine.name === "podman" && stdout.trim() === "true");
  const chosen = rootless ?? working.at(-1);
  if (chosen !== undefined) return { kind: "found", engine: chosen.engine, isRootlessPodman: chosen === rootless };

  const installed = answers.filter(({ status }) => status !== null);
  return { kind: "missing", problems: installed.map(({ engine, stderr }) => `${engine.name}: ${lastLines(stderr)}`) };
}
