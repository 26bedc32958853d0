import { setFleetIdentity } from "../../desired/edit/fleet-identity.ts";
import type { EditRequest } from "../../desired/edit/guarded-edit.ts";
import { FLEET_FILE } from "../../desired/layout.ts";
import { fileDiagnostic } from "../../desired/problem-at.ts";
import { formatCommand } from "../../model/next-step.ts";
import { readYaml } from "../../model/yaml/read-yaml.ts";
import type { CommandResult } from "../../output/result.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Repository } from "../../ports/repository.ts";
import { runEdit } from "../../workspace/edit-result.ts";

interface IdentityPorts {
  readonly editor: DesiredEditor;
  readonly repository: Pick<Repository, "remote">;
}

/** Runs `fleet identity --new`, which gives a copied repository a new fleet ID and sets its remote as `home`. */
export async function runNewIdentity(
  { editor, repository }: IdentityPorts,
  { generation }: { readonly generation: number | null },
): Promise<CommandResult> {
  const home = await repository.remote();
  return runEdit(editor, { generation }, (files, freshId) => renamed(files, freshId, home));
}

function renamed(files: DesiredFiles, id: string, home: string | null): EditRequest {
  const content = files.read(FLEET_FILE);
  const source = content === undefined ? null : readYaml(FLEET_FILE, content).source;
  const text = source === null ? null : setFleetIdentity(source.text, id, home);
  if (text !== null) return { writes: [{ path: FLEET_FILE, text }] };
  const message = "the identity is written in a form that rollcall cannot edit";
  const hint = `Write fleet: { id: ${id} } there and run ${formatCommand("generation bump")}.`;
  return { diagnostics: [fileDiagnostic(FLEET_FILE, { code: "edit-not-possible", message, hint })] };
}
