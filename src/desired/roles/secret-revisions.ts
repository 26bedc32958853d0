import { managedSecret, revisionOf, secretFile } from "../../model/secret/managed-secret.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { mapResourceStrings, secretRefsOf } from "../../resources/marked-secrets.ts";
import { secretMark } from "../../templates/jinja/secret-marks.ts";

/** Adds the revision to each reference to a managed secret. Other resources are returned as they are. */
export function withSecretRevisions(resource: DeclaredResource, files: DesiredFiles): DeclaredResource {
  return mapSecretReferences(resource, (reference) => {
    const name = managedSecret(reference)?.name;
    const content = name === undefined ? undefined : files.read(secretFile(name));
    return content === undefined ? reference : `age:${name}@${revisionOf(content.sha256)}`;
  });
}

/** Replaces the references of a resource that has a managed secret. */
export function mapSecretReferences(
  resource: DeclaredResource,
  pinned: (reference: string) => string,
): DeclaredResource {
  if (!secretRefsOf(resource).some(managedSecret)) return resource;

  const { marked } = resource;
  const converted = mapResourceStrings(resource, (text, key) =>
    key === "secret_ref"
      ? pinned(text)
      : (marked ?? []).reduce(
          (result, reference) => result.replaceAll(secretMark(reference), secretMark(pinned(reference))),
          text,
        ),
  );
  return marked === undefined ? converted : { ...converted, marked: marked.map(pinned) };
}
