const LEFT = "(?<![0-9A-Za-z.+~-])";
const RIGHT = "(?![0-9A-Za-z+~-]|\\.[0-9A-Za-z])";
const VERSION = new RegExp(`${LEFT}v?[0-9]+(\\.[0-9A-Za-z]+)+([-+~][0-9A-Za-z.+~-]*[0-9A-Za-z])?${RIGHT}`);

/**
 * Returns whether a program's output contains this exact version, ignoring a leading `v`. 1.5.0 matches neither 11.5.0
 * nor 1.5.0-rc1.
 */
export function outputHasVersion(printed: string, version: string): boolean {
  const escaped = bare(version).replace(/[^0-9A-Za-z]/g, "\\$&");
  return new RegExp(`${LEFT}v?${escaped}${RIGHT}`).test(printed);
}

/** The maximum length of a version string that observed state accepts. */
const LONGEST = 100;

/** Returns the first version number in a program's output, or null if there is none. */
export function extractVersion(printed: string): string | null {
  const [found = ""] = VERSION.exec(printed) ?? [];
  return found === "" || found.length > LONGEST ? null : found;
}

function bare(version: string): string {
  return version.replace(/^v(?=[0-9])/, "");
}

/** Orders two versions by their leading numbers, or returns null if one has none. */
export function compareVersions(a: string, b: string): number | null {
  const [first, second] = [a, b].map((version) =>
    /^[0-9]+(\.[0-9]+)*(?![0-9A-Za-z])/.exec(bare(version))?.[0].split(".").map(Number),
  );
  if (first === undefined || second === undefined) return null;
  const differences = [...first, ...second].map((_, index) => (first[index] ?? 0) - (second[index] ?? 0));
  return differences.find((difference) => difference !== 0) ?? 0;
}
