import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { desiredEditor } from "../../../../src/adapters/files/desired-editor.ts";
import { gitHistory } from "../../../../src/adapters/git/git-history.ts";
import { gitRepository } from "../../../../src/adapters/git/git-repository.ts";
import { parcelVerifier } from "../../../../src/adapters/signatures/verify-signature.ts";
import { runRevert } from "../../../../src/features/revert/revert.ts";
import type { ObservedFiles, ObservedStore } from "../../../../src/ports/observed-store.ts";
import { runValidate } from "../../../../src/workspace/validate.ts";
import { type GitFleet, gitFleet } from "../../../support/desired/git-fleet.ts";
import { node } from "../../../support/desired/text-files.ts";

export const fleetText = (generation: number, more = "") =>
  `# fleet\nversion: 3\ncounters: written\nfleet: { id: 0123456789abcdef }\ngeneration: ${generation}\n${more}`;
export const roleText = (version: number, content: string) =>
  `# the site\nrole: web\nversion: ${version}\ndescription: Site.\nresources:\n  - type: file\n    path: /etc/site\n    content: "${content}"\n`;

export function repository(): GitFleet & { read(path: string): string; generation(): number } {
  const fleet = gitFleet();
  fleet.commit({
    "roster/fleet.yaml": fleetText(1),
    "roster/nodes/a.yaml": node("a", "roles: [web]\n"),
    "host-roles/web.yaml": roleText(1, "one"),
  });
  const read = (path: string) => readFileSync(join(fleet.root, path), "utf8");
  return { ...fleet, read, generation: () => Number(/generation: (\d+)/.exec(read("roster/fleet.yaml"))?.[1]) };
}

export function revert(fleet: GitFleet, what: string, generation: number, record: Record<string, string> = {}) {
  const ports = {
    repository: gitRepository(fleet.root),
    history: gitHistory(fleet.root),
    editor: desiredEditor(fleet.root),
    store: () => recordOf(record),
  };
  return runRevert(ports, { what, generation });
}

function recordOf(texts: Record<string, string>): ObservedStore {
  const files: ObservedFiles = {
    commit: "f".repeat(40),
    paths: Object.keys(texts).sort(),
    read: (path) => texts[path],
  };
  const never = () => Promise.reject(new Error("a revert only reads the record"));
  return {
    read: () => Promise.resolve({ observed: files, live: { commit: null, paths: [], read: () => undefined } }),
    record: never,
    publish: never,
    lock: never,
    objection: never,
  };
}

/** Expects the working tree to pass validation against main, as a pull request must. */
export async function validated(fleet: GitFleet): Promise<void> {
  expect(
    await runValidate({ repository: gitRepository(fleet.root), signatures: parcelVerifier }, { base: "main" }),
  ).toMatchObject({ exitCode: 0 });
}
