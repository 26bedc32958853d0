import { setTimeout } from "node:timers/promises";
import type { GitHubApiClient } from "./client.ts";

/** A GitHub repository, with the API client and the identity that this run uses. */
export interface GitHubRepo {
  readonly client: GitHubApiClient;
  readonly place: { readonly owner: string; readonly repo: string };
  /** Returns the login of the authenticated user. */
  readonly me: () => Promise<string>;
  readonly now: () => number;
  /** How long a newly created item takes to appear in GitHub's listings, in milliseconds. */
  readonly settleMs: number;
}

/** The page size parameter for GitHub's list endpoints. */
export const PAGE_SIZE = { per_page: 100 } as const;

/** The author of anything written with a workflow's token. No user can have brackets in their login. */
const WORKFLOW_AUTHOR = "github-actions[bot]";

/**
 * Returns a cached lookup of the token's login. A 403 identifies a workflow token, which may not call this endpoint.
 */
export function userLogin(client: GitHubApiClient): () => Promise<string> {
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

/** Returns true if the first line of `body` is the marker. A marker that is quoted further down does not count. */
export function startsWithMarker(body: string | null | undefined, mark: string): boolean {
  return body?.split(/\r?\n/, 1)[0] === mark;
}

interface AuthoredItem {
  readonly created_at: string;
  readonly user: { readonly login: string } | null;
}

/**
 * Creates an issue or comment exactly once. After a server or network error it searches `list` for the item, and
 * retries only if the item is not there.
 */
export async function createExactlyOnce<T extends AuthoredItem>(
  { me, now, settleMs }: GitHubRepo,
  make: () => Promise<T>,
  list: (since: string) => Promise<readonly T[]>,
  words: Partial<T>,
): Promise<T> {
  // The search starts two minutes early to allow for clock skew.
  const since = new Date(now() - 120_000);
  for (let left = 2; ; left--) {
    try {
      return await make();
    } catch (error) {
      if ((error as { status?: number }).status !== undefined && (error as { status: number }).status < 500)
        throw error;

      await setTimeout(settleMs);
      const login = await me();
      const isIt = (item: T) =>
        item.user?.login === login &&
        new Date(item.created_at) >= since &&
        Object.entries(words).every(([key, value]) => item[key as keyof T] === value);

      const found = await list(since.toISOString()).catch(() => {
        throw error;
      });
      const made = found.findLast(isIt);
      if (made !== undefined) return made;
      if (left === 0) throw error;
    }
  }
}
