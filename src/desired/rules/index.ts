import type { Diagnostic } from "../../kit/diagnostic.ts";
import { agents } from "../agents/agent-rules.ts";
import type { Draft } from "../draft.ts";
import type { Expansion } from "../expansion/expand-roles.ts";
import { resourceViews } from "../expansion/resource-views.ts";
import { exposedSecrets } from "../exposed-secrets.ts";
import { drafts } from "../parcels/drafts.ts";
import { registeredUpgrades } from "../parcels/upgrade-fit.ts";
import { aliases } from "./aliases.ts";
import { canaries } from "./canaries.ts";
import { conflicts } from "./conflicts.ts";
import { healthChecks } from "./health-checks.ts";
import { jumps } from "./jumps.ts";
import { readableHostKeys } from "./known-hosts.ts";
import { knownNames, knownSelectors } from "./known-names.ts";
import { machines } from "./machines.ts";
import { emptyGroups, groupConflicts } from "./node-groups.ts";
import { ownNames } from "./own-names.ts";
import { repeatedNames } from "./repeated-names.ts";
import { requirements, requiresCycles, rolloutOrder } from "./requirements.ts";
import { resourceIds } from "./resource-ids.ts";
import { listedSecrets, resourceProblems } from "./resource-problems.ts";
import {
  auditChecks,
  editedFiles,
  notifiedUnits,
  opposedEdits,
  pathsBelowLinks,
  purgedContent,
} from "./resource-references.ts";
import type { Rule } from "./rule.ts";
import { drainHosts, stageMembers } from "./stages.ts";
import { templates } from "./templates.ts";
import { unloadedNetwork } from "./unloaded-network.ts";
import { unrenderedJinja } from "./unrendered-jinja.ts";
import { unusedFiles } from "./unused-files.ts";

/** The cross-file validation rules. To add a rule, write it in its own file and list it here. */
const RULES: readonly Rule[] = [
  ownNames,
  knownNames,
  repeatedNames,
  readableHostKeys,
  agents,
  aliases,
  canaries,
  jumps,
  machines,
  requiresCycles,
  requirements,
  rolloutOrder,
  knownSelectors,
  templates,
  stageMembers,
  drainHosts,
  groupConflicts,
  emptyGroups,
  unrenderedJinja,
  exposedSecrets,
  drafts,
  registeredUpgrades,
];

/** The validation rules for resources. They receive drafts in which Jinja roles are already expanded. */
const RESOURCE_RULES: readonly Rule[] = [
  healthChecks,
  resourceIds,
  resourceProblems,
  listedSecrets,
  conflicts,
  notifiedUnits,
  editedFiles,
  opposedEdits,
  pathsBelowLinks,
  purgedContent,
  auditChecks,
  unloadedNetwork,
];

export function checkRules(draft: Draft, expansion: Expansion): readonly Diagnostic[] {
  const [plain = [], ...expanded] = resourceViews(draft, expansion).map((view) =>
    RESOURCE_RULES.flatMap((rule) => rule(view)),
  );
  const placeOf = ({ file, key, code, hint }: Diagnostic): string => `${file} ${key} ${code} ${hint}`;
  const further = new Map(expanded.flat().map((diagnostic) => [placeOf(diagnostic), diagnostic]));
  for (const diagnostic of plain) further.delete(placeOf(diagnostic));
  return [
    ...RULES.flatMap((rule) => rule(draft)),
    ...expansion.diagnostics,
    ...plain,
    ...further.values(),
    ...unusedFiles(draft, expansion),
  ];
}
