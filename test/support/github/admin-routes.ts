import sodium from "libsodium-wrappers";
import { listed, notFound, ok, refused } from "./answers.ts";
import { exampleOf } from "./contract.ts";
import type { Call, Route } from "./routes.ts";

await sodium.ready;
const KEY = sodium.crypto_box_keypair();
export const PUBLIC_KEY = { key_id: "1", key: Buffer.from(KEY.publicKey).toString("base64") };

export function openSecret(encrypted: string): string {
  return sodium.crypto_box_seal_open(Buffer.from(encrypted, "base64"), KEY.publicKey, KEY.privateKey, "text");
}

const ADMIN = ["administration:write"];
export const ADMIN_PERMISSIONS = [...ADMIN, "environments:write", "secrets:read", "actions:read", "metadata:read"];
/** What the token of an administrator who has logged in with `gh` may do. */
export const OWNER_TOKEN = {
  login: "octocat",
  kind: "person",
  scopes: ["gist", "read:org", "repo", "workflow"],
  permissions: [...ADMIN_PERMISSIONS, "secrets:write", "actions:write"],
} as const;

const environmentOf = ({ operation }: Call): string => operation.path.environment_name ?? "";
const branchesOf = (call: Call): readonly string[] => call.world.environmentBranches.get(environmentOf(call)) ?? [];

const SOURCE = { source: "acme/fleet", source_type: "Repository" };
const rulesetOf = ({ world, operation }: Call) =>
  world.rulesets.find(({ id }) => String(id) === operation.path.ruleset_id);

const policyOf = (pattern: string) => ({
  name: pattern.replace("refs/tags/", ""),
  type: pattern.startsWith("refs/tags/") ? "tag" : "branch",
});

/** The operations that change settings. Secrets are decrypted with the real libsodium. */
export const adminRoutes: Readonly<Record<string, Route>> = {
  "actions/set-github-actions-default-workflow-permissions-repository": {
    needs: ADMIN,
    answer: ({ world, body }) => {
      world.workflowToken = { ...world.workflowToken, ...body };
      return { status: 204 };
    },
  },
  "repos/create-or-update-environment": {
    needs: ADMIN,
    answer: (call) => {
      const { world, body } = call;
      const name = environmentOf(call);
      world.environments = [...world.environments.filter((one) => one.name !== name), { name, ...body }];
      world.environmentSecrets.set(name, world.environmentSecrets.get(name) ?? []);
      return ok({ ...exampleOf("environment"), name, protection_rules: [] });
    },
  },
  "repos/list-deployment-branch-policies": {
    needs: ["actions:read"],
    answer: (call) => listed(branchesOf(call).map(policyOf), "branch_policies"),
  },
  "repos/create-deployment-branch-policy": {
    needs: ADMIN,
    answer: (call) => {
      call.world.environmentBranches.set(environmentOf(call), [...branchesOf(call), call.body.name]);
      return ok(call.body);
    },
  },
  "actions/get-environment-public-key": {
    needs: ["environments:read"],
    answer: () => ok(PUBLIC_KEY),
  },
  "actions/create-or-update-environment-secret": {
    needs: ["environments:write"],
    answer: (call) => {
      const { world, body, operation } = call;
      const value = openSecret(body.encrypted_value);
      const values = { ...world.secretValues.get(environmentOf(call)), [operation.path.secret_name ?? ""]: value };
      world.secretValues.set(environmentOf(call), values);
      world.environmentSecrets.set(environmentOf(call), Object.keys(values));
      return ok({}, 201);
    },
  },
  "actions/get-repo-public-key": {
    needs: ["secrets:read"],
    answer: () => ok(PUBLIC_KEY),
  },
  "actions/create-or-update-repo-secret": {
    needs: ["secrets:write"],
    answer: ({ world, body, operation: { path } }) => {
      world.repositorySecretValues[path.secret_name] = openSecret(body.encrypted_value);
      if (world.secrets.includes(path.secret_name)) return { status: 204 };
      world.secrets.push(path.secret_name);
      return ok({}, 201);
    },
  },
  "repos/list-deploy-keys": {
    needs: ["administration:read"],
    answer: ({ world }) => listed(world.keys.map((key) => ({ ...exampleOf("deploy-key"), ...key }))),
  },
  "repos/create-deploy-key": {
    needs: ADMIN,
    answer: ({ world, body }) => {
      world.keys.push({ key: body.key, title: body.title, read_only: body.read_only });
      return ok(exampleOf("deploy-key"), 201);
    },
  },
  "repos/create-repo-ruleset": {
    needs: ADMIN,
    answer: ({ world, body }) => {
      if (world.rulesets.some(({ name }) => name === body.name))
        return refused(422, "Validation Failed", ["Name must be unique"]);
      const ruleset = { id: world.id(), bypass_actors: [], rules: [], ...body };
      world.rulesets.push(ruleset);
      world.onRulesetChange();
      return ok({ ...SOURCE, ...ruleset }, 201);
    },
  },
  "repos/update-repo-ruleset": {
    needs: ADMIN,
    answer: (call) => {
      const ruleset = rulesetOf(call);
      if (ruleset === undefined) return notFound();
      Object.assign(ruleset, call.body);
      call.world.onRulesetChange();
      return ok({ ...SOURCE, ...ruleset });
    },
  },
  "repos/get-repo-rulesets": {
    needs: ["metadata:read"],
    answer: ({ world }) =>
      listed(world.rulesets.map(({ id, name, enforcement }) => ({ ...SOURCE, id, name, enforcement }))),
  },
  "repos/get-repo-ruleset": {
    needs: ["metadata:read"],
    answer: (call) => {
      if (rulesetOf(call) === undefined) return notFound();
      // Only those who may edit a ruleset see its bypass list.
      const { bypass_actors, ...rest } = rulesetOf(call);
      return ok({ ...SOURCE, ...rest, ...(call.token.permissions.includes(ADMIN[0]) && { bypass_actors }) });
    },
  },
};
