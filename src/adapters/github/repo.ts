import { setTimeout } from "node:timers/promises";
import type { Client } from "./client.ts";

/** One repository on GitHub, and who this run writes as. */
export interface Repo {
  readonly client: Client;
  readonly place: { readonly owner: string; readonly repo: string };
  /** The login. */
  readonly me: () => Promise<string>;
  readonly now: () => number;
  /** Milliseconds until what was made shows in lists. */
  readonly settleMs: number;
}

/** What a list's route asks for. */
export const PAGE_SIZE = { per_page: 100 } as const;

/** The author of what a workflow writes with its own token. No person can have a name with brackets. */
const WORKFLOW_AUTHOR = "github-actions[bot]";

/** A workflow's token may not ask who it is, which is what tells it from a person's. */
export function userLogin(client: Client): () => Promise<string> {
  let known: string | undefined;
  return async () => {
    known ??= await client.rest.users.getAuthenticated().then(
      ({ data }) => data.login,
      (error) => {
        if (error.status === 403) return WORKFLOW_AUTHOR;
        throw error;
      },
    );
    return known;
  };
}

/** Ours and marked (DESIGN §6): the mark is the first line, so that a quotation of it further down is no mark. */
export function isMarked(body: string | null | undefined, mark: string): boolean {
  return body?.split(/\r?\n/, 1)[0] === mark;
}

interface Written {
  readonly created_at: string;
  readonly user: { readonly login: string } | null;
}

/**
 * Makes something once. After an answer that was lost it looks in `list` for one of ours with these `words`; only when it surely
 * is not there, it is made again.
 */
export async function madeOnce<T extends Written>(
  { me, now, settleMs }: Repo,
  make: () => Promise<T>,
  list: (since: string) => Promise<readonly T[]>,
  words: Partial<T>,
): Promise<T> {
  // Some minutes before ours, because clocks differ.
  const since = new Date(now() - 120_000);
  for (let left = 2; ; left--) {
    try {
      return await make();
    } catch (error) {
      if ((error as { status?: number }).status !== undefined && (error as { status: number }).status < 500)
        throw error;
      await setTimeout(settleMs);
      const login = await me();
      const isIt = (one: T) =>
        one.user?.login === login &&
        new Date(one.created_at) >= since &&
        Object.entries(words).every(([key, value]) => one[key as keyof T] === value);
      const found = await list(since.toISOString()).catch(() => {
        throw error;
      });
      const made = found.findLast(isIt);
      if (made !== undefined) return made;
      if (left === 0) throw error;
    }
  }
}
