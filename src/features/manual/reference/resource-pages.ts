import { resourceFields } from "../../../desired/schema/resource-fields.ts";
import { SEVERITIES, type Severity } from "../../../model/node/drift-item.ts";
import { RESOURCE_CATALOGUE, resourceType } from "../../../resources/index.ts";
import type { ReasonDoc, ResourceVerbDoc } from "../../../resources/resource-docs.ts";
import type { ResourceType } from "../../../resources/resource-type.ts";
import { fieldTable, inlineCode, markdownTable } from "./docs-table.ts";

const GENERATED = "<!-- Generated from src/resources/ by `npm run docs`; a test keeps it fresh. -->";

const PROCEDURE = resourceType("procedure");
const SESSION = resourceType("session");

/** Generates the pages of docs/reference/resources/, one for each resource type plus an index, keyed by file name. */
export function resourcePages(): ReadonlyMap<string, string> {
  const types = RESOURCE_CATALOGUE as unknown as readonly ResourceType[];
  const common = listCommonReasons(types);
  return new Map([
    ["resources/README.md", indexPage(types, common)],
    ...types.map((type) => [`resources/${type.type}.md`, page(type, common)] as const),
  ]);
}

/** A reason that this many types have is explained only in the index. */
const MIN_SHARING_TYPES = 6;

function listCommonReasons(types: readonly ResourceType[]): readonly ReasonDoc[] {
  const alike = Map.groupBy(
    types.flatMap(({ docs }) => docs.reasons),
    reasonKey,
  );
  const common = [...alike.values()]
    .filter(({ length }) => length >= MIN_SHARING_TYPES)
    .flatMap((all) => all.slice(0, 1));

  // A page lists only codes, so each must have one meaning.
  return [...new Map(common.map((reason) => [reason.codes.join(), reason])).values()];
}

function reasonKey(reason: ReasonDoc): string {
  return reasonRow(reason).join();
}

function indexPage(types: readonly ResourceType[], common: readonly ReasonDoc[]): string {
  const commonFields = resourceFields(resourceType("file")).filter(({ key }) => COMMON_KEYS.has(key));
  const rows = types.map(({ type, summary, docs }) => [
    `[\`${type}\`](${type}.md)`,
    summary,
    [...new Set(docs.verbs.map(({ verb }) => inlineCode(verb)))].join(" "),
  ]);

  return `${GENERATED}

# Resource types

The resources that a role can declare. Resources are compared and applied in the order of
the role's list. The [guides](../../README.md#further-guides) have complete examples.

${markdownTable(["type", "what it is", "verbs"], rows)}

## Common fields

${fieldTable(commonFields)}

## Differences

Each resource that differs from its declaration is one *drift item*. It names one verb; \`params\` has the details, and
\`params.reasons\` the reasons, most important first. Severities:

${markdownTable(
  ["severity", "means", "converged with it", "exit of check"],
  SEVERITIES.map((severity) => [inlineCode(severity), ...SEVERITY_ROWS[severity]]),
)}

A resource that no role of the node declares any more has \`released\` as its first reason. [Removals](../removals.md) says what happens to it.

## Common reasons

${markdownTable(["severity", "reason", "when"], common.map(reasonRow))}

## Parcels and agents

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

function page(type: ResourceType, common: readonly ReasonDoc[]): string {
  const commonKeys = new Set(common.map(reasonKey));
  const own = type.docs.reasons.filter((reason) => !commonKeys.has(reasonKey(reason)));
  const shared = type.docs.reasons.filter((reason) => !own.includes(reason)).flatMap(({ codes }) => codes);
  const further =
    shared.length === 0 ? "" : `\n[Common reasons](README.md#common-reasons): ${shared.map(inlineCode).join(", ")}.\n`;

  const fields = resourceFields(type);
  return `${GENERATED}

# ${type.type}

${type.summary}

\`\`\`yaml
${type.docs.example.trimEnd()}
\`\`\`

See also what happens when it is [no longer declared](../removals.md).

## Fields

${fieldTable(fields.filter(({ key }) => !COMMON_KEYS.has(key)))}

It also takes the [common fields](README.md#common-fields).

## Verbs

${markdownTable(["verb", "what it does", "params"], type.docs.verbs.map(verbRow))}

## What differs

rollcall reads: ${type.query}.

${markdownTable(["severity", "reason", "when"], own.map(reasonRow))}
${further}`;
}

/** A parameter is explained in the first row that has it. */
function verbRow(
  { verb, does, params }: ResourceVerbDoc,
  index: number,
  all: readonly ResourceVerbDoc[],
): readonly string[] {
  const list = Object.entries(params).map(([name, meaning]) => {
    const isExplained = all.slice(0, index).some((earlier) => earlier.params[name] === meaning);
    return isExplained ? inlineCode(name) : `${inlineCode(name)}: ${meaning}`;
  });
  return [inlineCode(verb), does, list.join("<br>") || "–"];
}

export function reasonRow({ codes, severity, means }: ReasonDoc): readonly string[] {
  return [severity, codes.map(inlineCode).join(" "), means];
}
