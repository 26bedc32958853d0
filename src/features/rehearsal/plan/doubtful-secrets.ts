import type { DesiredState } from "../../../desired/desired-state.ts";
import type { RehearsalSettings } from "../../../model/rehearsal/settings.ts";
import { withoutRevision } from "../../../model/secret/managed-secret.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { declaredSource } from "../../../resources/declared-content.ts";
import { secretRefsOf } from "../../../resources/marked-secrets.ts";
import { resourcesOf, textOfResource } from "./node-versions.ts";

/** The fleet on the machines, and the one that has already worked on them with its dummies. */
export interface TriedFleet {
  readonly state: DesiredState;
  readonly proved: DesiredState | null;
}

/** Returns one sentence for each dummy secret on these nodes that a program may have refused. */
export function describeDoubtfulSecrets(
  { state, proved }: TriedFleet,
  nodes: ReadonlySet<string>,
  { secrets: shapes, certificates }: Pick<RehearsalSettings, "secrets" | "certificates">,
): readonly string[] {
  const resources = resourcesOf(state, nodes);
  const known = new Set(referencesIn(proved === null ? [] : resourcesOf(proved, null)));
  const untried = referencesIn(resources).filter((reference) => !known.has(reference));
  const shapeless = untried.filter((reference) => shapes[reference] === undefined && !isNamedAsPassword(reference));

  const hasNewKey = untried.some((reference) => shapes[reference] === "tls-key");
  const unfit = hasNewKey ? resources.filter((resource) => isRealCertificate(resource, certificates)) : [];
  return [
    ...shapeless.map(
      (reference) =>
        `${reference} got a dummy of letters and digits, which may be the cause; name its shape in rehearsal.secrets, or password if that will do`,
    ),
    ...[...new Set(unfit.map(({ spec }) => spec.id))].map(
      (id) => `${id} has a certificate that does not fit the dummy key; list its file in rehearsal.certificates`,
    ),
  ];
}

function referencesIn(resources: readonly DeclaredResource[]): readonly string[] {
  return [...new Set(resources.flatMap(secretRefsOf).map(withoutRevision))];
}

function isNamedAsPassword(reference: string): boolean {
  return /(pass|passwd|password|passphrase|token)(\.age|\.txt)?$/i.test(reference);
}

function isRealCertificate(resource: DeclaredResource, replaced: readonly string[]): boolean {
  const { spec, role } = resource;
  const source = declaredSource(spec);
  const isReplaced = source !== undefined && replaced.includes(`host-roles/${role}/files/${source}`);
  return !isReplaced && textOfResource(resource).includes("-----BEGIN CERTIFICATE-----");
}
