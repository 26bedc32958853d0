import { canaryNotATarget } from "./canary-not-a-target.ts";
import type { RegistrationGate, TargetFacts } from "./contract.ts";
import { nodeLocalPath } from "./node-local-path.ts";
import { portability } from "./portability.ts";
import { promisedDelivery } from "./promised-delivery.ts";
import { rollback } from "./rollback.ts";
import { unknownTarget } from "./unknown-target.ts";
import { unresolvableFile } from "./unresolvable-file.ts";
import { zeroTargets } from "./zero-targets.ts";

/** The gates that check a parcel's targets. `validate` runs them on drafts too. */
export const TARGET_GATES: readonly RegistrationGate<TargetFacts>[] = [unknownTarget, zeroTargets, canaryNotATarget];

/** The gates that check a parcel's steps and payload. `register` runs them. */
export const STEP_GATES: readonly RegistrationGate[] = [
  promisedDelivery,
  unresolvableFile,
  nodeLocalPath,
  portability,
  rollback,
];

/** The gates that depend on the targets. A recurring parcel must pass them again before each round. */
export const RECURRING_GATES: readonly RegistrationGate[] = [...TARGET_GATES, nodeLocalPath, portability];
