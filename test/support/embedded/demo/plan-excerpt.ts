/** The parts of a plan comment that read well in a terminal: no HTML, tables or footer. */
export function planExcerpt(markdown: string): string[] {
  const parts =
    markdown.match(/^```diff\n[\s\S]*?^```$|^(?:#{3,4} |\*\*\d|- \*\*(?:If it fails|Restarts|Waves)).*$/gm) ?? [];
  return parts.flatMap((part) =>
    part.startsWith("```")
      ? part
          .split("\n")
          .slice(1, -1)
          .map((line) => `    ${line}`)
      : [part.replace(/^- \*\*(.*?)\*\*/, "$1:").replace(/^#+ |\*\*|`|\\/g, "")],
  );
}
