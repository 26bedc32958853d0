type Json = Record<string, unknown>;
type Paths = Record<string, Record<string, Json & { operationId: string }>>;

const REPO = "/repos/{owner}/{repo}";
const PAGES = ["per-page", "page"].map((name) => ({ $ref: `#/components/parameters/${name}` }));

const schema = (name: string): Json => ({ $ref: `#/components/schemas/${name}` });
const listOf = (items: Json): Json => ({ type: "array", items });
const objectWith = (...required: string[]): Json => ({ type: "object", required });
const idInPath = (name: string): Json => ({ name, in: "path", required: true, schema: { type: "integer" } });
const inQuery = (name: string): Json => ({ name, in: "query", schema: { type: "string" } });
const asJson = (described: Json): Json => ({ content: { "application/json": { schema: described } } });
const bodyOf = (...names: string[]): Json =>
  asJson({ ...objectWith(...names), properties: Object.fromEntries(names.map((name) => [name, { type: "string" }])) });

function operation(operationId: string, parameters: readonly Json[], response: Json): Json & { operationId: string } {
  return { operationId, parameters, responses: { 200: { content: { "application/json": { schema: response } } } } };
}

/** Describes the operations that the saved description lacks, with its schemas where it has them. */
export function addedOperations(saved: Paths): Paths {
  const parents = { name: "includes_parents", in: "query", schema: { type: "boolean" } };
  const ruleset = schema("repository-ruleset");
  const pull = schema("pull-request");
  const runs = objectWith("total_count", "workflow_runs");
  return {
    [`${REPO}/pulls`]: {
      post: {
        operationId: "pulls/create",
        requestBody: bodyOf("head", "base", "title", "body"),
        responses: { 201: asJson(pull) },
      },
    },
    [`${REPO}/pulls/{pull_number}`]: {
      patch: { ...operation("pulls/update", [idInPath("pull_number")], pull), requestBody: bodyOf("state", "title") },
    },
    [`${REPO}/pulls/{pull_number}/merge`]: {
      put: {
        ...operation("pulls/merge", [idInPath("pull_number")], objectWith("sha", "merged", "message")),
        requestBody: bodyOf("sha", "merge_method", "commit_title", "commit_message"),
      },
    },
    [`${REPO}/actions/runs`]: {
      get: operation("actions/list-workflow-runs-for-repo", [...PAGES, inQuery("head_sha"), inQuery("branch")], runs),
    },
    [`${REPO}/actions/workflows/{workflow_id}/runs`]: {
      get: operation("actions/list-workflow-runs", [...PAGES, inQuery("branch")], runs),
    },
    [`${REPO}/keys`]: { get: operation("repos/list-deploy-keys", PAGES, listOf(schema("deploy-key"))) },
    [`${REPO}/rulesets`]: { get: operation("repos/get-repo-rulesets", [...PAGES, parents], listOf(ruleset)) },
    [`${REPO}/rulesets/{ruleset_id}`]: {
      get: operation("repos/get-repo-ruleset", [idInPath("ruleset_id")], ruleset),
      put: {
        ...operation("repos/update-repo-ruleset", [idInPath("ruleset_id")], ruleset),
        requestBody: saved[`${REPO}/rulesets`].post.requestBody,
      },
    },
    [`${REPO}/actions/secrets/public-key`]: {
      get: operation("actions/get-repo-public-key", [], schema("actions-public-key")),
    },
    [`${REPO}/actions/secrets/{secret_name}`]: {
      put: {
        operationId: "actions/create-or-update-repo-secret",
        requestBody: bodyOf("encrypted_value", "key_id"),
        responses: { 201: asJson(schema("empty-object")), 204: {} },
      },
    },
    [`${REPO}/actions/organization-secrets`]: {
      get: operation("actions/list-repo-organization-secrets", PAGES, objectWith("total_count", "secrets")),
    },
    [`${REPO}/actions/policies`]: {
      get: operation("actions/get-repo-actions-policies", PAGES, objectWith("total_count", "policies")),
    },
    [`${REPO}/actions/policies/{policy_id}`]: {
      get: operation(
        "actions/get-repo-actions-policy",
        [idInPath("policy_id")],
        objectWith("id", "name", "target", "source_type", "source", "enforcement"),
      ),
    },
    [`${REPO}/actions/permissions/artifact-and-log-retention`]: {
      get: operation("actions/get-artifact-and-log-retention-settings-repository", [], objectWith("days")),
    },
  };
}
