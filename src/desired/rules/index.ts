import { agents } from "../agents/agent-rules.ts";
import { drafts } from "../parcels/drafts.ts";
import { registeredUpgrades } from "../parcels/upgrade-fit.ts";
import { aliases } from "./aliases.ts";
import { canaries } from "./canaries.ts";
import { conflicts } from "./conflicts.ts";
import { healthChecks } from "./health-checks.ts";
import { jumps } from "./jumps.ts";
import { knownNames, knownSelectors } from "./known-names.ts";
import { machines } from "./machines.ts";
import { ownNames } from "./own-names.ts";
import { repeatedNames } from "./repeated-names.ts";
import { requirements, requiresCycles, rolloutOrder } from "./requirements.ts";
import { resourceIds } from "./resource-ids.ts";
import { listedSecrets, resourceProblems } from "./resource-problems.ts";
import { auditChecks, editedFiles, notifiedUnits } from "./resource-references.ts";
import type { Rule } from "./rule.ts";
import { templates } from "./templates.ts";
import { unloadedNetwork } from "./unloaded-network.ts";
import { unusedFiles } from "./unused-files.ts";

/** What must hold across files (DESIGN §3.2); a new rule is one file and one line here. */
export const RULES: readonly Rule[] = [
  ownNames,
  knownNames,
  repeatedNames,
  agents,
  aliases,
  canaries,
  jumps,
  machines,
  requiresCycles,
  requirements,
  rolloutOrder,
  healthChecks,
  resourceIds,
  resourceProblems,
  listedSecrets,
  knownSelectors,
  conflicts,
  notifiedUnits,
  editedFiles,
  auditChecks,
  templates,
  unloadedNetwork,
  unusedFiles,
  drafts,
  registeredUpgrades,
];
