/**
 * Compares two Debian versions by the rules of deb-version(7). The result is negative if `a` is older than `b`, and
 * zero if they are equal.
 */
export function compareDebianVersions(a: string, b: string): number {
  const left = parts(a);
  const right = parts(b);
  return (
    compareRuns(left.epoch, right.epoch) ||
    compareRuns(left.upstream, right.upstream) ||
    compareRuns(left.revision, right.revision)
  );
}

function parts(version: string): { epoch: string; upstream: string; revision: string } {
  const colon = version.indexOf(":");
  const rest = version.slice(colon + 1);
  const dash = rest.lastIndexOf("-");
  return {
    epoch: colon === -1 ? "0" : version.slice(0, colon),
    upstream: dash === -1 ? rest : rest.slice(0, dash),
    revision: dash === -1 ? "0" : rest.slice(dash + 1),
  };
}

/**
 * Compares alternating runs of non-digits and digits: the former by `weight`, and the latter as numbers of any length.
 */
function compareRuns(a: string, b: string): number {
  let left = a;
  let right = b;
  while (left !== "" || right !== "") {
    const leftText = takeText(left);
    const rightText = takeText(right);
    for (let at = 0; at < Math.max(leftText.length, rightText.length); at++) {
      const difference = weight(leftText[at]) - weight(rightText[at]);
      if (difference !== 0) return difference;
    }
    [left, right] = [left.slice(leftText.length), right.slice(rightText.length)];

    const leftDigits = takeDigits(left);
    const rightDigits = takeDigits(right);
    const difference = BigInt(leftDigits || "0") - BigInt(rightDigits || "0");
    if (difference !== 0n) return difference < 0n ? -1 : 1;
    [left, right] = [left.slice(leftDigits.length), right.slice(rightDigits.length)];
  }
  return 0;
}

const takeText = (text: string): string => /^[^0-9]*/.exec(text)?.[0] ?? "";
const takeDigits = (text: string): string => /^[0-9]*/.exec(text)?.[0] ?? "";

/** Returns a character's sort weight: `~` comes first, then the end of the text, then letters, then everything else. */
function weight(character: string | undefined): number {
  if (character === undefined) return 0;
  if (character === "~") return -1;
  const code = character.charCodeAt(0);
  return /[A-Za-z]/.test(character) ? code : code + 256;
}
