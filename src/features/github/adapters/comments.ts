import type { ForgeComment } from "../../../model/github/forge.ts";
import type { Forge } from "../../../ports/forge.ts";
import { callGitHub, callGitHubWithBody } from "./call-github.ts";
import type { GitHubResponseData } from "./client.ts";
import { createExactlyOnce, type GitHubRepo, PAGE_SIZE, startsWithMarker } from "./repo.ts";

type Comments = Pick<Forge, "findComment" | "createComment" | "updateComment" | "react">;

export function gitHubCommentsApi(repo: GitHubRepo): Comments {
  const { client, place, me } = repo;
  const { issues, reactions } = client.rest;
  const all = (number: number, since?: string) =>
    client.paginate(issues.listComments, { ...place, ...PAGE_SIZE, issue_number: number, ...(since && { since }) });

  return {
    findComment: (number, mark) =>
      callGitHub(async () => {
        const login = await me();
        const found = (await all(number)).find(
          ({ user, body }) => user?.login === login && startsWithMarker(body, mark),
        );
        return found === undefined ? null : comment(found);
      }),

    createComment: (number, body) =>
      callGitHubWithBody(body, async () => {
        const make = async () => (await issues.createComment({ ...place, issue_number: number, body })).data;
        return comment(await createExactlyOnce(repo, make, (since) => all(number, since), { body }));
      }),

    updateComment: (id, body) =>
      callGitHubWithBody(body, async () =>
        comment((await issues.updateComment({ ...place, comment_id: id, body })).data),
      ),

    react: (id, content) =>
      callGitHub(async () => {
        // Retrying is safe because GitHub ignores duplicate reactions.
        const request = { retries: 3 };
        await reactions.createForIssueComment({ ...place, comment_id: id, content, request });
        return null;
      }),
  };
}

function comment(raw: GitHubResponseData<"issues", "createComment">): ForgeComment {
  return { id: Number(raw.id), url: raw.html_url, body: raw.body ?? "" };
}
