/** Returns the unfolded part of a plan comment as text for a terminal. */
export function planExcerpt(markdown: string): string[] {
  const [unfolded = ""] = markdown.split(/^<(?:details|sub)>/m);
  return (unfolded.match(/^```\w*\n[\s\S]*?^```$|^.+$/gm) ?? []).flatMap((part) =>
    part.startsWith("```")
      ? part
          .split("\n")
          .slice(1, -1)
          .map((line) => `    ${line}`)
      : [part.replace(/^#+ |\*\*|`|\\/g, "")],
  );
}
