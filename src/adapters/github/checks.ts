import type { Forge } from "../../ports/forge.ts";
import { answered } from "./answered.ts";
import { PAGE_SIZE, type Repo } from "./repo.ts";

type Checks = Pick<Forge, "createCheck" | "findChecks">;

export function checks({ client, place, me }: Repo): Checks {
  const { create, listForRef } = client.rest.checks;
  return {
    createCheck: ({ commit, name, title, text }) =>
      answered(async () => {
        const done = { status: "completed", conclusion: "neutral" } as const;
        await create({ ...place, ...done, name, head_sha: commit, output: { title, summary: text } });
        return null;
      }),

    findChecks: (commit, name) =>
      answered(async () => {
        const login = await me();
        const wish = { ...place, ...PAGE_SIZE, ref: commit, check_name: name, filter: "all" } as const;
        return (await client.paginate(listForRef, wish))
          .filter(({ app, completed_at }) => `${app?.slug}[bot]` === login && completed_at !== null)
          .map(({ output, completed_at }) => ({ text: output.summary ?? "", completedAt: completed_at ?? "" }))
          .sort((a, b) => Date.parse(b.completedAt) - Date.parse(a.completedAt));
      }),
  };
}
