import { agentSchema } from "../../../desired/schema/agent.ts";
import { fleetSchema } from "../../../desired/schema/fleet.ts";
import { nodeSchema } from "../../../desired/schema/node.ts";
import { fileFields } from "../../../desired/schema/resource-fields.ts";
import { completeRoleSchema } from "../../../desired/schema/role.ts";
import { type ExampleFile, exampleFile } from "../../roster/init/example-files.ts";
import { fieldTable } from "./docs-table.ts";

/** Generates the reference pages for the fleet, node and role files, keyed by file name. */
export function rosterPages(): ReadonlyMap<string, string> {
  return new Map([
    ["fleet-keys.md", page("fleet", "the fleet", "roster/fleet.yaml", fieldTable(fileFields(fleetSchema)))],
    [
      "node-keys.md",
      page(
        "node",
        "a node",
        "roster/nodes/web-01.yaml",
        `${fieldTable(fileFields(nodeSchema))}\n\n## An agent, in \`agents:\`\n\n${fieldTable(fileFields(agentSchema))}`,
      ),
    ],
    ["role-keys.md", page("role", "a role", "host-roles/shop.yaml", fieldTable(fileFields(completeRoleSchema)))],
  ]);
}

function page(schema: string, what: string, path: ExampleFile, keys: string): string {
  return `<!-- Generated from src/desired/schema/ by \`npm run docs\`; a test keeps it fresh. -->

# Keys of ${what}

[Desired state](desired-state.md) shows how the files work together. JSON Schema for editors: [\`schemas/${schema}.json\`](../../schemas/${schema}.json).

${keys}

## With every key

${exampleFile(path)}
`;
}
