import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { trustChanges } from "../../../../src/plan/trust/trust-changes.ts";
import { FLEET_WITH_SECRETS, node, textFiles } from "../../../support/desired/text-files.ts";

export const role = (resources, more = {}) =>
  JSON.stringify({ role: "web", version: "1", description: "Test.", ...more, resources });

export function revision(resources, more = {}) {
  const files = textFiles({
    "roster/fleet.yaml": FLEET_WITH_SECRETS,
    "roster/nodes/web-01.yaml": node("web-01", "roles: [web]\n"),
    "roster/nodes/web-02.yaml": node("web-02", "roles: [web]\n"),
    "host-roles/web.yaml": role(resources),
    ...more,
  });
  const { state, diagnostics } = loadDesired(files);
  if (state === null) throw new Error(JSON.stringify(diagnostics));
  return { state, files };
}

/** Returns the trust changes of files between two revisions, without their digests. */
export function accessChanges(base, head) {
  return trustChanges(base, head).flatMap(({ versions, ...change }) => (versions === undefined ? [] : [change]));
}

export const added = (resources, more = {}) => accessChanges(revision([]), revision(resources, more));
export const changed = (before, after) => accessChanges(revision(before), revision(after));
export const file = (path, content, more = {}) => ({ type: "file", path, content, ...more });
