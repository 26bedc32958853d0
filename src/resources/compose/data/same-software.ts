import { buildHashOf } from "../../../model/node/image-build.ts";
import { repositoryName } from "../../../model/node/servers.ts";

/** A service of a stack, as it is declared or as it last ran. */
export interface Software {
  readonly name: string;
  readonly image: string;
  readonly build?: object | null;
}

/** An image that is built, or that its owner publishes, changes its name with its project. */
export function isSameSoftware(one: Software, other: Software): boolean {
  const hasSameName = one.name === other.name;
  if ([one, other].some(({ image, build = null }) => build !== null || buildHashOf(image) !== null)) return hasSameName;

  const owner = ownerOfImage(one.image);
  const isRenamed = hasSameName && owner !== "" && owner === ownerOfImage(other.image);
  return isRenamed || repositoryName(one.image) === repositoryName(other.image);
}

/** Returns `ghcr.io/acme/` for `ghcr.io/acme/notes:2`, and nothing for an official image. */
function ownerOfImage(image: string): string {
  return image.replace(/[^/]*$/, "").replace(/^(docker\.io\/)?(library\/)?/, "");
}
