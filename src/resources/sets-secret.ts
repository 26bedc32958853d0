import { withoutRevision } from "../model/secret/managed-secret.ts";
import { asCommand } from "./command/command-spec.ts";
import { modelOf } from "./compose/compose-spec.ts";
import { presentStack } from "./compose/find-stack.ts";
import type { DeclaredResource } from "./contract.ts";
import { resourceType } from "./index.ts";
import { secretRefsOf } from "./marked-secrets.ts";

/** Returns whether a resource passes a secret to a command or a stack's job, which may then set it in a database. */
export function maySetSecret(resource: DeclaredResource, reference: string): boolean {
  const isIt = (other: string): boolean => withoutRevision(other) === withoutRevision(reference);
  const stack = presentStack(resource);
  if (stack !== undefined)
    return modelOf(stack).services.some(
      ({ isJob, secrets }) => isJob && secrets.some(({ secret_ref }) => isIt(secret_ref)),
    );

  const { spec } = resource;
  const scripts = resourceType(spec.type).scripts?.runs(spec) ?? [];
  return scripts.some(({ step }) => step === "apply") && secretRefsOf(resource).some(isIt);
}

/** Returns whether a new value of a secret changes a resource. Only its `unless` makes a command run again for one. */
export function followsRotation(resource: DeclaredResource, reference: string): boolean {
  const command = asCommand(resource.spec);
  return (command === undefined || command.unless !== undefined) && secretRefsOf(resource).includes(reference);
}
