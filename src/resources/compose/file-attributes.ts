import { isWithin } from "../../kit/paths.ts";
import type { DeclaredResource } from "../contract.ts";
import { asEnv } from "../env/env-spec.ts";
import { declaredPath } from "../paths/declared-path.ts";
import type { PartAttributes } from "../paths/part-attributes.ts";
import type { ComposeSpec } from "./compose-spec.ts";
import type { StackModel } from "./project/stack-model.ts";
import { filesWrittenInPlace } from "./proxy/reloads.ts";

/** Gives a file or directory of a stack its stated mode and owner, and the rules for those that are not stated. */
export function withAttributes(part: DeclaredResource, spec: ComposeSpec, model: StackModel): DeclaredResource {
  const path = declaredPath(part) ?? "";
  const name = path.slice(spec.directory.length + 1) || ".";
  const mode = statedFor(name, spec.modes);
  const [owner, group] = statedFor(name, spec.owners)?.split(":") ?? [];
  const stated = { ...(mode !== undefined && { mode }), ...(owner !== undefined && { owner, group }) };
  const vars = asEnv(part.spec)?.vars ?? {};
  const hasSecrets = part.marked !== undefined || Object.values(vars).some((value) => typeof value !== "string");

  // A container may run as any user, so a file that it mounts stays readable.
  const isMounted = model.services.some(({ mounts }) =>
    mounts.some(({ source }) => isWithin(source, spec.directory) && isWithin(path, source)),
  );
  const isEnvFile = name !== ".env" && model.variableFiles.includes(path) && !isMounted;

  const derived: PartAttributes = {
    unstated: (["owner", "group", "mode"] as const).filter((key) => !(key in stated)),
    isExecutable: part.content?.isExecutable === true,
    isBitTracked: part.hasTrackedBit === true,
    readWith: name === ".env" || isEnvFile ? `${spec.directory}/${model.files[0]}` : null,
    isPrivate: hasSecrets || isEnvFile,
    keepsInode: filesWrittenInPlace(spec, model.services).includes(path),
  };
  return { ...part, spec: { ...part.spec, ...stated, derived } };
}

function statedFor(name: string, values: Readonly<Record<string, string>> = {}): string | undefined {
  return Object.hasOwn(values, name) ? values[name] : undefined;
}
