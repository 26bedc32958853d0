const LABEL = "[a-zA-Z0-9]+(?:-+[a-zA-Z0-9]+)*";
const REGISTRY = `${LABEL}(?:\\.${LABEL})*(?::\\d+)?`;
const COMPONENT = "[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*";
const TAG = "\\w[\\w.-]{0,127}";
const REFERENCE = new RegExp(
  `^(?:${REGISTRY}/)?(${COMPONENT}(?:/${COMPONENT})*)(?::${TAG})?(?:@sha256:[0-9a-f]{64})?$`,
);

const MAX_PATH = 255;

/** Returns whether Docker's grammar allows an image's name. It answers any other with "invalid reference format". */
export function isImageReference(image: string): boolean {
  const path = REFERENCE.exec(image)?.[1];
  return path !== undefined && path.length <= MAX_PATH;
}
