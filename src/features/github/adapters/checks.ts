import type { Forge } from "../../../ports/forge.ts";
import { callGitHub } from "./call-github.ts";
import { type GitHubRepo, PAGE_SIZE } from "./repo.ts";

type Checks = Pick<Forge, "createCheck" | "findChecks">;

export function gitHubChecksApi({ client, place, me }: GitHubRepo): Checks {
  const { create, listForRef } = client.rest.checks;
  return {
    createCheck: ({ commit, name, title, text }) =>
      callGitHub(async () => {
        const done = { status: "completed", conclusion: "neutral" } as const;
        // Retrying is safe, because a duplicate stores the same plan.
        const request = { retries: 3 };
        await create({ ...place, ...done, name, head_sha: commit, output: { title, summary: text }, request });
        return null;
      }),

    findChecks: (commit, name) =>
      callGitHub(async () => {
        const login = await me();
        const query = { ...place, ...PAGE_SIZE, ref: commit, check_name: name, filter: "all" } as const;
        return (await client.paginate(listForRef, query))
          .filter(({ app, completed_at }) => `${app?.slug}[bot]` === login && completed_at !== null)
          .map(({ output, completed_at }) => ({ text: output.summary ?? "", completedAt: completed_at ?? "" }))
          .sort((a, b) => Date.parse(b.completedAt) - Date.parse(a.completedAt));
      }),
  };
}
