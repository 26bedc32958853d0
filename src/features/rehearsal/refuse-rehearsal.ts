import type { Refusal } from "../../output/result.ts";

/** Where a rehearsal is about to run. */
export interface RehearsalHost {
  readonly engine: string;
  readonly isRootlessPodman: boolean;
  /** The environment of this process as it was started. */
  readonly variables: Readonly<Record<string, string | undefined>>;
}

/** These variables give access to nodes, secrets, signatures or an identity token. */
const KEY_VARIABLE =
  /^(ROLLCALL_(SSH|AGE|SIGNING|PARCEL|PUSH)_(KEY|KEY_FILE|SIGNER|CERT_FILE)|SSH_AUTH_SOCK|ACTIONS_ID_TOKEN_REQUEST_TOKEN)$/;

/**
 * Refuses to run a change's commands where they could reach the fleet's keys. A machine has capabilities with which
 * malicious code can become root on its host, unless that root is only a user.
 */
export function refuseUnsafeHost(
  { engine, isRootlessPodman, variables }: RehearsalHost,
  secretVariables: readonly string[],
): Refusal | null {
  if (isRootlessPodman) return null;

  const code = "rehearsal-untrusted";
  if (variables.GITHUB_ACTIONS !== "true") {
    const message = `the change's commands would run under ${engine} as root, from where malicious ones could reach the keys on this machine`;
    return { code, message, hint: "use rootless Podman, or pass --trust if you trust the working tree and its base" };
  }

  if (variables.RUNNER_ENVIRONMENT !== "github-hosted") {
    const message = "this runner is not hosted by GitHub, so a malicious change could reach later jobs and their keys";
    return { code, message, hint: "run the job on ubuntu-24.04, or with rootless Podman" };
  }

  const isKey = (name: string): boolean => KEY_VARIABLE.test(name) || secretVariables.includes(name);
  const keys = Object.keys(variables).filter((name) => variables[name] && isKey(name));
  if (keys.length === 0) return null;

  const message = `this job has ${keys.sort().join(", ")}, which a malicious change could read`;
  return { code, message, hint: "rehearse in a job without secrets" };
}

/** Says what to install. `problems` has one line for each engine that is installed but does not work. */
export function missingEngineRefusal(problems: readonly string[]): Refusal {
  const install = "install Podman (sudo apt install podman) or Docker (sudo apt install docker.io)";
  const code = "no-container-engine";
  if (problems.length === 0) return { code, message: "a rehearsal needs Podman or Docker", hint: install };
  return { code, message: `no container engine answers: ${problems.join("; ")}`, hint: `start it, or ${install}` };
}
