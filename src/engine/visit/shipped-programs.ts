import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, Step } from "../../model/node/node-operation.ts";
import type { Artifact } from "../../model/upgrade-operation.ts";
import type { Download } from "../../ports/download.ts";
import type { RunContext } from "../node/run-context.ts";

/** Downloads programs on the controller and sends them over SSH if the node has neither curl nor wget. */
export async function withDownloadedPrograms(
  steps: readonly Step[],
  { identity: { fetchesNothing } }: NodeFacts,
  { download }: RunContext,
): Promise<readonly Step[]> {
  if (fetchesNothing === null || download === undefined) return steps;
  const all = steps.map(async (step) => {
    const operations = step.operations.map((operation) => shipped(operation, architectureOf(fetchesNothing), download));
    return { ...step, operations: await Promise.all(operations) };
  });
  return Promise.all(all);
}

async function shipped(operation: NodeOperation, own: string, download: Download): Promise<NodeOperation> {
  if (operation.do !== "fetch-program") return operation;
  const artifact = operation.artifacts.find(({ architecture }) => architecture === "any" || architecture === own);
  // Leave the operation unchanged, so that the node reports the unsupported architecture.
  if (artifact === undefined) return operation;
  const content = await download(artifact);
  if (typeof content === "string") return { ...operation, problem: content };
  return { do: "stage-file", path: operation.path, content };
}

/** Maps the output of `uname -m` to the architecture names used by release artifacts. */
function architectureOf(machine: string): Artifact["architecture"] | "" {
  if (machine === "x86_64") return "amd64";
  if (machine === "aarch64") return "arm64";
  if (machine.startsWith("arm")) return "armhf";
  return /^i.86$/.test(machine) ? "i386" : "";
}
