import type { ForgeResponse, StartedRun } from "../../../model/github/forge.ts";
import type { Refusal } from "../../../output/result.ts";
import { AUDIT_WORKFLOW } from "../comments/dispatch-workflow.ts";
import { requireReadable } from "../setup/setup-step.ts";
import type { BootstrapPorts, BootstrapStep } from "./bootstrap-ports.ts";
import type { BootstrapTarget } from "./preconditions.ts";

/** GitHub finds a new workflow only some time after its push. */
const INDEXING_WAITS_MS = [2000, 4000, 8000, 16_000];

/** Returns whether the newest audit is running or has passed. One that failed may have run before GitHub had the keys. */
export async function hasAudit({ forge }: BootstrapPorts, { branch }: BootstrapTarget): Promise<boolean> {
  const runs = await forge.workflowRuns({ workflow: AUDIT_WORKFLOW, branch });
  if (runs.kind === "failed" && runs.code === "not-found") return false;

  const [newest] = requireReadable(runs);
  return newest !== undefined && (newest.conclusion ?? "success") === "success";
}

export function auditStep(ports: BootstrapPorts, { branch }: BootstrapTarget): BootstrapStep {
  async function run(): Promise<Refusal | null> {
    const started = await dispatchOnceIndexed(ports, branch);
    if (started.kind === "ok") return null;
    return {
      code: "not-started",
      message: `${AUDIT_WORKFLOW} could not be started: ${started.message}`,
      hint: "check under Actions that the workflow is enabled, and that the token may start workflows",
    };
  }
  return { what: "start the audit", run };
}

async function dispatchOnceIndexed({ forge, wait }: BootstrapPorts, branch: string): ForgeResponse<StartedRun> {
  for (const ms of INDEXING_WAITS_MS) {
    const started = await forge.dispatch(AUDIT_WORKFLOW, branch, {});
    if (started.kind === "ok" || started.code !== "not-found") return started;
    await wait(ms);
  }
  return forge.dispatch(AUDIT_WORKFLOW, branch, {});
}
