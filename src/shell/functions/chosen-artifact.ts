import type { Artifact } from "../../model/upgrade-operation.ts";

/** Returns shell that selects the artifact for the node's architecture and runs the code that `then` renders for it. */
export function renderArtifactChoice(artifacts: readonly Artifact[], then: (artifact: Artifact) => string): string {
  const [only] = artifacts;
  if (only?.architecture === "any") return then(only);
  const cases = artifacts.map((artifact) => `${artifact.architecture}) ${then(artifact)} ;;`);
  return `rc_up_machine
case $rc_up_own in
${cases.join("\n")}
*) rc_fail wrong-program "the upgrade has no program for $rc_up_own" ;;
esac`;
}
