import { afterEach } from "vitest";
import { gitHubForge } from "../../../src/features/github/adapters/forge.ts";
import type { ForgeAnswer } from "../../../src/model/github/forge.ts";
import type { Forge } from "../../../src/ports/forge.ts";
import { type GitHubServer, startGitHub } from "./server.ts";
import { World } from "./world.ts";

export const START = Date.parse("2026-11-30T10:00:00Z");

export interface Trial {
  readonly github: GitHubServer;
  readonly world: World;
  readonly forge: Forge;
  /** The tokens that the adapter's token source returns, in order. */
  tokens: string[];
}

const open: GitHubServer[] = [];

/** Every violation of GitHub's description fails the test that caused it. */
export function closeServers(): void {
  afterEach(async () => {
    await Promise.all(open.splice(0).map((server) => server.close()));
  });
}

/** Starts a fake GitHub and its client, with a workflow token, or a personal one if `login` is given. */
export async function trial(
  options: { login?: string; permissions?: string[]; timeoutMs?: number } = {},
): Promise<Trial> {
  const world = new World(START);
  const kind = options.login === undefined ? "installation" : "person";
  world.token("first-token", { kind, ...options });
  const github = await startGitHub(world);
  open.push(github);
  const made: Trial = { github, world, tokens: ["first-token"], forge: undefined as never };
  const forge = gitHubForge({
    apiUrl: github.url,
    place: { owner: world.owner, repo: world.repo },
    token: async () => (made.tokens.length > 1 ? made.tokens.shift() : made.tokens[0]),
    login: undefined,
    now: () => world.now,
    settleMs: 0,
    timeoutMs: options.timeoutMs ?? 10_000,
    waits: {
      retry: { retryAfterBaseValue: 1 },
      throttle: { retryAfterBaseValue: 1, write: AT_ONCE, notifications: AT_ONCE },
    },
  });
  return Object.assign(made, { forge });
}

/** Replaces the throttling plugin's queues, which wait one to three seconds between writes. */
const AT_ONCE = {
  key: () => ({
    schedule: async (_options: object, job: (...given: unknown[]) => unknown, ...given: unknown[]) => job(...given),
  }),
};

export function answerOf<T>(answer: ForgeAnswer<T>): T {
  if (answer.kind === "failed") throw new Error(`${answer.code}: ${answer.message}`);
  return answer.value;
}
