import type { ImageBuild } from "../../../model/node/image-build.ts";

type Dockerfile = Pick<ImageBuild, "dockerfile" | "settings">;

const STAGE = /^[ \t]*FROM[ \t]+(?:--\S+[ \t]+)*(\S+)(?:[ \t]+AS[ \t]+(\S+))?/gim;
const OTHER_IMAGE = /^#[ \t]*syntax[ \t]*=[ \t]*(\S+)|^[ \t]*COPY[ \t].*?--from=(\S+)/gim;
const DEFAULT_ARGUMENT = /^[ \t]*ARG[ \t]+(\w+)=["']?([^\s"']*)/gim;

/** Returns the images that a build needs, as far as its Dockerfile names them in the usual ways. */
export function imagesOfDockerfile(build: Dockerfile): readonly string[] {
  const stages = [...build.dockerfile.matchAll(STAGE)];
  const others = [...build.dockerfile.matchAll(OTHER_IMAGE)].map(([, syntax, source]) => syntax ?? source ?? "");
  const ownNames = stages.flatMap(([, , name], index) => [String(index), name?.toLowerCase()]);
  return [...others, ...stages.map(([, image = ""]) => image)]
    .map((image) => withArguments(image, build))
    .filter((image) => image !== "scratch" && !ownNames.includes(image.toLowerCase()));
}

/** Returns the image that the built one most likely extends. */
export function lastBaseImage(build: Dockerfile): string {
  return imagesOfDockerfile(build).at(-1) ?? "";
}

function withArguments(text: string, { dockerfile, settings }: Dockerfile): string {
  const defaults = [...dockerfile.matchAll(DEFAULT_ARGUMENT)].map(([, name, value]) => [name, value] as const);
  const values = new Map([...defaults.toReversed(), ...Object.entries(settings.args)]);
  return text.replace(
    /\$(\w+)|\$\{(\w+)(?::?-([^}]*))?\}/g,
    (_, bare, name, fallback = "") => values.get(bare ?? name) || fallback,
  );
}
