import { stringify } from "yaml";
import type { Node, Role } from "../../../desired/desired-state.ts";
import { rolesOf } from "../../../desired/roles/roles-of.ts";
import type { FileContent } from "../../../model/file-content.ts";
import { secretPlaceholder } from "../../../model/secret/secret-placeholder.ts";
import { findReferencedSource } from "../../../output/json/referenced-files.ts";
import type { CommandResult } from "../../../output/result.ts";
import { didYouMeanHint, EXIT, refused } from "../../../output/result.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { SecretValues } from "../../../resources/contract.ts";
import { declaredSource } from "../../../resources/declared-content.ts";
import { isHealthCheck } from "../../../resources/health-check.ts";
import { resourceType } from "../../../resources/index.ts";
import { bindResource } from "../../../resources/marked-secrets.ts";
import { MAX_TEMPLATE_OUTPUT } from "../../../templates/jinja/functions/signature.ts";
import { roleOnNode } from "../../../units/role.ts";
import { loadState } from "../../../workspace/load-state.ts";

const BY_REFERENCE: SecretValues = { valueOf: secretPlaceholder, hash: () => "hidden" };

/** Runs `render`, which prints a node's expanded resources. No node is contacted and no secret is read. */
export function runRender(files: DesiredFiles, name: string, only: string | undefined): CommandResult {
  const state = loadState(files);
  if ("exitCode" in state) return state;

  const node = state.nodes.find((candidate) => candidate.name === name || candidate.aliases.includes(name));
  if (node === undefined)
    return refuseUnknownNode(
      name,
      state.nodes.map((node) => node.name),
    );

  const all = rolesOf(node, state);
  if (only !== undefined && !all.some((role) => role.name === only)) {
    const names = all.map((role) => role.name);
    return refused(
      {
        code: "unknown-role",
        message: `${node.name} does not have the role ${only}`,
        hint: didYouMeanHint(only, names, `its roles: ${names.join(", ") || "none"}`),
      },
      EXIT.refused,
    );
  }

  const roles = all
    .filter((role) => role.name === (only ?? role.name))
    .map((role) => described(roleOnNode(role, node), node, files));
  const text = roles.map((role) => stringify(role, { lineWidth: 0, aliasDuplicateObjects: false })).join("---\n");
  return { exitCode: EXIT.ok, document: { node: node.name, roles }, text: () => text };
}

export function refuseUnknownNode(name: string, names: readonly string[]): CommandResult {
  return refused(
    {
      code: "unknown-node",
      message: `there is no node ${name}`,
      hint: didYouMeanHint(name, names, [{ do: "list-roster" }] as const),
    },
    EXIT.refused,
  );
}

function described({ name, resources, rendering }: Role, node: Node, files: DesiredFiles): object {
  if (resources === undefined) return { role: name, blocked: rendering?.blockedBy, health: [], resources: [] };
  return {
    role: name,
    health: resources.flatMap(({ spec }) => (isHealthCheck(spec) ? [spec.check] : [])),
    resources: resources
      .filter(({ spec }) => !isHealthCheck(spec) && resourceType(spec.type).order === undefined)
      .map((resource) => bindResource(resource, { secrets: BY_REFERENCE, node }))
      .map(({ spec, content }) => ({
        ...spec,
        referenced_file: findReferencedSource(files, name, declaredSource(spec)),
        template: undefined,
        derived: undefined,
        ...(content === null ? {} : { content: undefined, ...shownContent(content) }),
      })),
  };
}

function shownContent(content: FileContent): object {
  const { size, sha256 } = content;
  if (size > MAX_TEMPLATE_OUTPUT || content.bytes().includes(0)) return { size, sha256 };
  return { content: new TextDecoder().decode(content.bytes()) };
}
