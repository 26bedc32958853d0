import { stringify } from "yaml";
import { parcelDirectory, parcelManifestPath } from "../../desired/layout.ts";
import { fileDiagnostic, problemAt } from "../../desired/problem-at.ts";
import { validateAgainstSchema } from "../../desired/schema/check.ts";
import { upgradeSchema } from "../../desired/schema/parcel.ts";
import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { FileContent } from "../../model/file-content.ts";
import { readYaml } from "../../model/yaml/read-yaml.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";

/** An upgrade manifest in the form `upgrades/PROFILE/ID.yaml`, with `upgrade_id` and `chain_profile_id`. */
export interface ForeignManifest {
  readonly path: string;
  readonly content: FileContent;
  /** Finds a template by the name that the manifest gives it. */
  template(name: string): { readonly path: string; readonly text: string } | undefined;
}

export interface ConvertedManifest {
  readonly id: string;
  readonly writes: readonly FileWrite[];
  readonly diagnostics: readonly Diagnostic[];
}

/** Converts the manifest and its templates to a draft parcel. Problems point into the original files. */
export function convertManifest(
  manifest: ForeignManifest,
  wanted: { readonly id: string | null; readonly profile: string | null },
): ConvertedManifest {
  const { source, diagnostics: unreadable } = readYaml(manifest.path, manifest.content);
  if (source === null) return { id: "", writes: [], diagnostics: unreadable };

  // The node type belongs to the profile, and the parcel's digest replaces the content hash.
  const {
    upgrade_id = "",
    chain_profile_id = "",
    node_type: _type,
    manifest_content_hash: _hash,
    ...rest
  } = source.value;
  const keys = { id: wanted.id ?? upgrade_id, kind: "upgrade", profile: wanted.profile ?? chain_profile_id, ...rest };
  const checked = validateAgainstSchema(upgradeSchema, keys, source);
  if (checked.value === null) return { id: "", writes: [], diagnostics: checked.diagnostics };

  const { id, config_changes } = checked.value;
  const diagnostics: Diagnostic[] = [];
  const files = new Map([[parcelManifestPath(id), stringify(keys, { lineWidth: 0 })]]);
  for (const [index, { template }] of config_changes.entries()) {
    const found = manifest.template(template);
    if (found === undefined) {
      const problem = {
        code: "missing-template",
        message: `the template ${template} was not found`,
        hint: "Specify the template directory with `--templates DIR`.",
      };
      diagnostics.push(problemAt(source, ["config_changes", index, "template"], "value", problem));
      continue;
    }

    diagnostics.push(...unsupportedActions(found.path, found.text));
    files.set(`${parcelDirectory(id)}templates/${template}`, convertTemplate(found.text));
  }
  return { id, writes: [...files].map(([path, text]) => ({ path, text })), diagnostics };
}

/** Matches an action in a Go template. A dash beside a delimiter trims the whitespace on that side. */
const ACTION = /(?:\s*\{\{-\s|\{\{)(.*?)(?:\s-\}\}\s*|\}\})/gs;

function convertAction(action: string): string | null {
  const text = action.trim();
  if (/^\/\*.*\*\/$/s.test(text)) return "";
  if (/^"[^"\\\n]*"$/.test(text)) return `{{ ${text} }}`;
  return /^\.[A-Za-z_]\w*$/.test(text) ? `{{ vars${text} }}` : null;
}

function convertTemplate(text: string): string {
  return text.replace(ACTION, (whole: string, action: string) => convertAction(action) ?? whole);
}

function unsupportedActions(path: string, text: string): readonly Diagnostic[] {
  return [...text.matchAll(ACTION)].flatMap(({ 0: whole, 1: action = "", index }) => {
    if (convertAction(action) !== null) return [];
    const lines = text.slice(0, index + whole.indexOf("{{")).split("\n");
    const problem = fileDiagnostic(path, {
      code: "malformed-tag",
      message: `${whole.trim()} cannot be converted`,
      hint: "Only {{ .name }} is supported. Replace conditions, loops and functions with a variable.",
    });
    return [{ ...problem, line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 }];
  });
}
