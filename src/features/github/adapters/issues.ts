import type { ForgeIssue } from "../../../model/github/forge.ts";
import type { Forge } from "../../../ports/forge.ts";
import { callGitHub, callGitHubWithBody } from "./call-github.ts";
import type { GitHubResponseData } from "./client.ts";
import { createExactlyOnce, type GitHubRepo, PAGE_SIZE, startsWithMarker } from "./repo.ts";

type Issues = Pick<Forge, "findIssues" | "createIssue" | "updateIssue" | "ensureLabel">;

export function gitHubIssuesApi(repo: GitHubRepo): Issues {
  const { client, place, me } = repo;
  const { issues: api } = client.rest;
  const all = (query: { state: "open" | "closed" | "all"; labels?: string; since?: string }) =>
    client.paginate(api.listForRepo, { ...place, ...PAGE_SIZE, sort: "created", direction: "asc", ...query });

  return {
    findIssues: ({ label, mark, state }) =>
      callGitHub(async () => {
        const login = await me();
        const isIt = ({ user, body, pull_request }: GitHubResponseData<"issues", "create">) =>
          // GitHub lists pull requests as issues.
          pull_request === undefined && user?.login === login && (mark === null || startsWithMarker(body, mark));
        return (await all({ labels: label, state })).filter(isIt).map(issue);
      }),

    createIssue: ({ title, body, labels }) =>
      callGitHubWithBody(body, async () => {
        const make = async () => (await api.create({ ...place, title, body, labels: [...labels] })).data;
        return issue(await createExactlyOnce(repo, make, (since) => all({ state: "all", since }), { title, body }));
      }),

    updateIssue: (number, change) =>
      callGitHubWithBody(change.body, async () =>
        issue((await api.update({ ...place, issue_number: number, ...change })).data),
      ),

    async ensureLabel(label) {
      const answer = await callGitHub(() => api.createLabel({ ...place, ...label, request: { retries: 3 } }));
      const isThere = answer.kind === "ok" || answer.message.includes("already_exists");
      return isThere ? { kind: "ok", value: null } : answer;
    },
  };
}

function issue({ number, title, body, state }: GitHubResponseData<"issues", "create">): ForgeIssue {
  return { number, title, body: body ?? "", state: state === "closed" ? "closed" : "open" };
}
