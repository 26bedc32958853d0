import { listed, notFound, ok, refused } from "./answers.ts";
import { exampleOf } from "./contract.ts";
import type { Route } from "./routes.ts";
import { branchRules } from "./rules.ts";

const ADMIN = ["administration:read"];

/** The operations that read settings or dispatch workflows. */
export const settingsRoutes: Readonly<Record<string, Route>> = {
  "repos/get": {
    needs: ["metadata:read"],
    answer: ({ world, token }) => {
      const role = world.roles.get(token.login);
      const {
        source: _source,
        parent: _parent,
        template_repository: _template,
        ...own
      } = exampleOf("full-repository-default-response");
      return ok({
        ...own,
        language: null,
        full_name: "acme/fleet",
        default_branch: world.defaultBranch,
        private: world.isPrivate,
        permissions: {
          admin: role?.permission === "admin",
          push: ["admin", "write"].includes(role?.permission),
          pull: true,
        },
        allow_merge_commit: world.mergeMethods.includes("merge"),
        allow_squash_merge: world.mergeMethods.includes("squash"),
        allow_rebase_merge: world.mergeMethods.includes("rebase"),
      });
    },
  },
  "actions/get-github-actions-permissions-repository": {
    needs: ADMIN,
    answer: ({ world }) => ok({ ...exampleOf("actions-repository-permissions"), ...world.actions }),
  },
  "actions/get-github-actions-default-workflow-permissions-repository": {
    needs: ADMIN,
    answer: ({ world }) => ok({ ...exampleOf("actions-default-workflow-permissions"), ...world.workflowToken }),
  },
  "actions/list-repo-secrets": {
    needs: ["secrets:read"],
    answer: ({ world }) => {
      const [example] = exampleOf("actions-secret-paginated").secrets as object[];
      return listed(
        world.secrets.map((name) => ({ ...example, name })),
        "secrets",
      );
    },
  },
  "actions/list-environment-secrets": {
    needs: ["environments:read"],
    answer: ({ world, operation }) => {
      const names = world.environmentSecrets.get(operation.path.environment_name ?? "");
      if (names === undefined) return notFound();
      const [example] = exampleOf("actions-secret-paginated").secrets as object[];
      return listed(
        names.map((name) => ({ ...example, name })),
        "secrets",
      );
    },
  },
  "repos/get-all-environments": {
    needs: ["actions:read"],
    answer: ({ world }) => {
      const [example] = exampleOf("environments").environments as object[];
      return listed(
        world.environments.map((one) => ({ ...example, protection_rules: [], deployment_branch_policy: null, ...one })),
        "environments",
      );
    },
  },
  "repos/get-branch-protection": {
    needs: ADMIN,
    answer: ({ world, operation }) => {
      const protection = world.protections.get(operation.path.branch ?? "");
      return protection === undefined ? refused(404, "Branch not protected") : ok(protection);
    },
  },
  "repos/get-branch-rules": {
    needs: ["metadata:read"],
    answer: ({ world, operation }) => listed(branchRules(world, operation.path.branch ?? "")),
  },
  "actions/list-repo-organization-secrets": {
    needs: ["secrets:read"],
    answer: ({ world }) => {
      if (world.organizationSecrets === null) return refused(422, "Validation Failed");
      const [example] = exampleOf("actions-secret-paginated").secrets as object[];
      return listed(
        world.organizationSecrets.map((name) => ({ ...example, name })),
        "secrets",
      );
    },
  },
  "actions/get-repo-actions-policies": {
    needs: ADMIN,
    answer: ({ world }) =>
      listed(
        world.policies.map(({ rules: _rules, conditions: _conditions, ...summary }) => summary),
        "policies",
      ),
  },
  "actions/get-repo-actions-policy": {
    needs: ADMIN,
    answer: ({ world, operation }) => {
      const policy = world.policies.find(({ id }) => String(id) === operation.path.policy_id);
      return policy === undefined ? notFound() : ok(policy);
    },
  },
  "actions/get-artifact-and-log-retention-settings-repository": {
    needs: ADMIN,
    answer: ({ world }) => ok({ days: world.retentionDays, maximum_allowed_days: 400 }),
  },
  "actions/create-workflow-dispatch": {
    needs: ["actions:write"],
    answer: ({ world, operation, body }) => {
      const run = world.id();
      world.dispatches.push({ workflow: operation.path.workflow_id, ...body });
      world.onDispatch(operation.path.workflow_id);
      if (body.return_run_details !== true) return { status: 204 };
      return ok({ ...exampleOf("workflow-dispatch-response"), workflow_run_id: run });
    },
  },
};
