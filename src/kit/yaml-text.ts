/** The size limit of a YAML file in bytes. It far exceeds real files and bounds the cost of malicious input. */
export const MAX_YAML_SIZE = 1024 * 1024;

/**
 * The maximum nesting depth of lists and maps, which protects recursive code from stack overflow. Real files have about
 * eight levels.
 */
export const MAX_DEPTH = 64;

/** Returns a hint if a line has a character that looks like a space and that YAML reads as text. */
export function falseSpaceHint(line: string): string | undefined {
  const space = /[\u00a0\u2000-\u200b\u202f\u3000\ufeff]/.exec(line)?.[0].charCodeAt(0);
  if (space === undefined) return undefined;
  return `This line has a no-break space or a similar character (${codePointName(space)}). Replace it with an ordinary space.`;
}

export function codePointName(code: number): string {
  return `U+${code.toString(16).toUpperCase().padStart(4, "0")}`;
}
