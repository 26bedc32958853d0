import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import type { StackOnNode } from "../release/stack-state.ts";

const ADVICE = "copy them into it when the container starts, or remove the mount";

/** Describes the volumes in which a service sees earlier files than its image has. */
export function describeHiddenFiles(spec: ComposeSpec, { record }: StackOnNode): readonly string[] {
  return (record?.hidden ?? []).flatMap(({ service, imageId, target, file }) => {
    const mounts = modelOf(spec).services.find(({ name }) => name === service)?.mounts ?? [];
    const isMounted = mounts.some(
      (mount) => mount.target === target && (mount.kind === "volume" || mount.kind === "anonymous"),
    );
    if (!isMounted || record?.services.get(service)?.imageId !== imageId) return [];
    return `the volume at ${target} hides newer files of the image of ${service}, such as ${file}; ${ADVICE}`;
  });
}
