// The loop's whole view of the parcel checks. They are pure, have one implementation, and take part in every
// validation, so this port is bound here. Other ports are bound by cli/ and passed down.
export type {
  GateFacts,
  GateFinding,
  ManifestPath,
  RegistrationGate,
  SelectorFacts,
  StepFacts,
  TargetFacts,
} from "../tools/parcel-checks/registration/contract.ts";
export { RECURRING_GATES, STEP_GATES, TARGET_GATES } from "../tools/parcel-checks/registration/index.ts";
export { analyzeShellStep, type StepVerdict } from "../tools/parcel-checks/shell-analysis/analyze-shell-step.ts";
export { referencesOf } from "../tools/parcel-checks/shell-analysis/step-references.ts";
