/** Converts boolean words to 1 or 0, as Ansible does, because the kernel accepts only numbers. */
export function kernelValue(written: string): string {
  if (/^(true|yes|on)$/i.test(written)) return "1";
  return /^(false|no|off)$/i.test(written) ? "0" : written;
}

/** Returns whether a live sysctl value equals the declared value. The kernel accepts more spellings than it prints. */
export function isSameValue(name: string, wanted: string, live: string): boolean {
  if (/(_reserved_ports|\.watchdog_cpumask)$/.test(name)) return mergedRanges(wanted) === mergedRanges(live);
  const [wantedWords = [], liveWords = []] = [wanted, live].map((value) => value.trim().split(/\s+/));
  if (wantedWords.join(" ") === liveWords.join(" ")) return true;
  // Writing fewer numbers than a parameter has, as is usual for kernel.printk, leaves the others alone.
  return wantedWords.every((word, index) => decimal(word) === liveWords[index]);
}

function decimal(word: string): string | null {
  if (/^0[0-7]+$/.test(word)) return String(BigInt(`0o${word}`));
  return /^(0x[\da-f]+|-?\d+)$/i.test(word) ? String(BigInt(word)) : null;
}

function mergedRanges(list: string): string {
  const ranges = [...list.matchAll(/(\d+)(?:-(\d+))?/g)]
    .map(([, first, last = first]) => ({ first: Number(first), last: Number(last) }))
    .sort((a, b) => a.first - b.first);
  const merged: typeof ranges = [];

  for (const range of ranges) {
    const previous = merged.at(-1);
    if (previous === undefined || range.first > previous.last + 1) merged.push(range);
    else previous.last = Math.max(previous.last, range.last);
  }
  return merged.map(({ first, last }) => `${first}-${last}`).join(",");
}
