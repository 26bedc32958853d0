import { execFile } from "node:child_process";
import { cp, mkdir, readdir, stat } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import type { Contexts } from "./expressions.ts";
import type { Place } from "./run-steps.ts";

/**
 * A substitute for a third-party action, covering what these workflows rely on. It returns the outputs or throws on
 * failure.
 */
export type StandIn = (
  inputs: Readonly<Record<string, string>>,
  place: Place,
  contexts: Contexts,
) => Promise<Record<string, string>>;

const run = promisify(execFile);

const CHECKOUT = fileURLToPath(new URL("checkout/checkout.sh", import.meta.url));

/** Checks out the trial's remote. With `ssh-key`, it connects to that remote's host over SSH instead. */
const checkout: StandIn = async (inputs, place, contexts) => {
  if (place.remote === null) throw new Error("the trial has no remote to check out");
  if (inputs["ssh-key"] && !place.remote.startsWith("http://127.")) throw new Error("a key needs a remote on loopback");
  const cwd = join(place.workspace, inputs.path ?? ".");
  await mkdir(cwd, { recursive: true });
  const env = {
    ...place.base,
    GIT_TERMINAL_PROMPT: "0",
    GIT_CONFIG_SYSTEM: process.env.GIT_CONFIG_SYSTEM,
    REMOTE: place.remote,
    REF: inputs.ref ?? "",
    FETCH_DEPTH: inputs["fetch-depth"] ?? "1",
    PERSIST_CREDENTIALS: inputs["persist-credentials"] ?? "true",
    SSH_KEY: inputs["ssh-key"] ?? "",
    SSH_KNOWN_HOSTS: inputs["ssh-known-hosts"] ?? "",
    TOKEN: inputs.token ?? (contexts.github as { token: string }).token,
  };
  await run("bash", [CHECKOUT], { cwd, env });
  return { commit: (await run("git", ["rev-parse", "HEAD"], { cwd, env })).stdout.trim() };
};

const uploadArtifact: StandIn = async (inputs, place) => {
  if (place.base.TRIAL_STORAGE === "full") throw new Error("the storage quota for artifacts is used up");
  const name = inputs.name ?? "artifact";
  const directory = join(place.artifacts, name);
  // An artifact name can be used only once per run.
  await mkdir(directory);
  const from = resolve(place.workspace, inputs.path ?? ".");
  // For a directory, its contents are uploaded.
  await cp(from, (await stat(from)).isFile() ? join(directory, basename(from)) : directory, { recursive: true });
  return { "artifact-id": "1", "artifact-url": `https://github.com/acme/fleet/actions/runs/1/artifacts/${name}` };
};

const isLike = (name: string, pattern: string): boolean =>
  pattern.endsWith("*") ? name.startsWith(pattern.slice(0, -1)) : name === pattern;

/** Downloads this run's artifacts into one directory, by name or by a pattern that may match nothing. */
const downloadArtifact: StandIn = async ({ path = ".", name, pattern = "", ...inputs }, place) => {
  if (name === undefined && inputs["merge-multiple"] !== "true") throw new Error("the runner merges what it downloads");
  const to = resolve(place.workspace, path);
  await mkdir(to, { recursive: true });
  const names = name === undefined ? (await readdir(place.artifacts)).filter((one) => isLike(one, pattern)) : [name];
  for (const one of names) await cp(join(place.artifacts, one), to, { recursive: true });
  return { "download-path": to };
};

/** Simulates a deployment by putting the artifact's index.html into the returned URL. */
const deployPages: StandIn = async (inputs, place) => {
  const file = join(place.artifacts, inputs.artifact_name ?? "github-pages", "artifact.tar");
  const { stdout } = await run("tar", ["-xOf", file, "./index.html"]);
  return { page_url: `https://acme.github.io/fleet/#${stdout.trim()}` };
};

export const STAND_INS: Readonly<Record<string, StandIn>> = {
  "actions/checkout": checkout,
  "actions/attest": async () => ({}),
  "actions/setup-node": async () => ({ "node-version": process.version }),
  "actions/upload-artifact": uploadArtifact,
  "actions/download-artifact": downloadArtifact,
  "actions/deploy-pages": deployPages,
};
