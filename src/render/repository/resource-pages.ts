import { resourceFields } from "../../desired/schema/resource-fields.ts";
import { SEVERITIES, type Severity } from "../../model/node/drift-item.ts";
import type { ResourceType } from "../../resources/contract.ts";
import { RESOURCE_CATALOGUE, resourceType } from "../../resources/index.ts";
import type { ReasonDoc, ResourceVerbDoc } from "../../resources/resource-docs.ts";
import { fieldTable, inlineCode, markdownTable } from "./docs-table.ts";

const GENERATED = "<!-- Generated from src/resources/ by `npm run docs`; a test keeps it fresh. -->";

const PROCEDURE = resourceType("procedure");
const SESSION = resourceType("session");

/** Generates the pages of docs/reference/resources/, one for each resource type plus an index, keyed by file name. */
export function resourcePages(): ReadonlyMap<string, string> {
  const types = RESOURCE_CATALOGUE as unknown as readonly ResourceType[];
  return new Map([
    ["resources/README.md", indexPage(types)],
    ...types.map((type) => [`resources/${type.type}.md`, page(type)] as const),
  ]);
}

function indexPage(types: readonly ResourceType[]): string {
  const rows = types.map(({ type, summary, docs }) => [
    `[\`${type}\`](${type}.md)`,
    summary,
    [...new Set(docs.verbs.map(({ verb }) => inlineCode(verb)))].join(" "),
  ]);
  return `${GENERATED}

# Resource types

The resources that a role can declare. Resources are compared and applied in the order of
the role's list.

${markdownTable(["type", "what it is", "verbs"], rows)}

Each resource that differs from its declaration is one *drift item*. It names one verb; \`params\` has the details, and
\`params.reasons\` the reasons, most important first. Severities:

${markdownTable(
  ["severity", "means", "converged with it", "exit of check"],
  SEVERITIES.map((severity) => [inlineCode(severity), ...SEVERITY_ROWS[severity]]),
)}

A resource that rollcall created and that no role of the node declares any more is no longer managed: a \`warn\` whose first reason is
\`released\`. It is kept unless its role has \`on_release: remove\`. Even then, what existed on the node before stays. A kept resource is reported until the next
apply of its role, and a kept [login](../../guides/access.md#removing-a-person) until it is gone.

A parcel is one resource on its nodes, of the type \`procedure\`: ${PROCEDURE.summary}

${markdownTable(["severity", "reason", "when"], PROCEDURE.docs.reasons.map(reasonRow))}

An [agent](../../guides/agents.md) is its environment file, its service, and a resource of the type \`session\`: ${SESSION.summary}

${markdownTable(["severity", "reason", "when"], SESSION.docs.reasons.map(reasonRow))}

JSON Schema for editors: [\`schemas/role.json\`](../../../schemas/role.json) · drift items:
[\`schemas/drift-item.v1.json\`](../../../schemas/drift-item.v1.json), and with the types of parcels and agents
[\`schemas/drift-item.v2.json\`](../../../schemas/drift-item.v2.json)
`;
}

const SEVERITY_ROWS: Readonly<Record<Severity, readonly string[]>> = {
  drift: ["`apply` changes it", "no", "1"],
  warn: ["reported, not changed", "yes", "0"],
  error: ["cannot be observed or cannot be applied; not changed, the reason says why", "no", "1"],
};

const COMMON_KEYS = new Set(["id", "confirm", "only", "restarts", "reloads"]);

function page(type: ResourceType): string {
  const fields = resourceFields(type);
  return `${GENERATED}

# ${type.type}

${type.summary}

\`\`\`yaml
${type.docs.example.trimEnd()}
\`\`\`

By default, deleting it from a role [leaves what it has installed on the node](../../guides/roles.md#removing-things). The [guides](../../README.md#further-guides) have complete examples.

## Fields

${fieldTable(fields.filter(({ key }) => !COMMON_KEYS.has(key)))}

It also takes these common fields:

${fieldTable(fields.filter(({ key }) => COMMON_KEYS.has(key)))}

## What is read from the node

One read-only query for all resources of the type: ${type.query}.

## Verbs

${markdownTable(["verb", "what it does", "params"], type.docs.verbs.map(verbRow))}

## What differs

${markdownTable(["severity", "reason", "when"], type.docs.reasons.map(reasonRow))}

[All types](README.md)
`;
}

function verbRow({ verb, does, params }: ResourceVerbDoc): readonly string[] {
  const list = Object.entries(params).map(([name, meaning]) => `${inlineCode(name)}: ${meaning}`);
  return [inlineCode(verb), does, list.join("<br>") || "–"];
}

export function reasonRow({ codes, severity, means }: ReasonDoc): readonly string[] {
  return [severity, codes.map(inlineCode).join(" "), means];
}
