import { type CodeBlock, codeBlocks } from "../../support/docs/code-blocks.ts";

export const END_OF_BLOCK = "--- end of block ---";

/** Turns a code block into what a reader would run. A command must exit 0 unless its comment names another code. */
export function asShell({ language, text, path }: CodeBlock): string {
  if (language === "yaml") return `cat >${path} <<'YAML'\n${text}YAML`;
  if (language !== "sh") return "";
  return text.replace(/^(.*?) +# exits (\d).*$/gm, "status=0; $1 || status=$?; test $status = $2");
}

/** An ellipsis in the printed output stands for any text. */
export function asPattern(output: string): RegExp {
  const parts = output.split("…").map((part) =>
    part
      .trim()
      .replace(/[.*+?^${}()|[\]\\]/g, "\\$&")
      .replace(/\s+/g, "\\s+"),
  );
  return new RegExp(parts.join(".*"), "s");
}

/** Returns the tutorial's two paths. The one in containers starts a second fleet, and uses the role of the first. */
export function tutorialBlocks() {
  const onMachines = codeBlocks("docs/guides/tutorial.md");
  const role = onMachines.find(({ language }) => language === "yaml");

  const blocks = codeBlocks("docs/guides/rehearsal.md");
  const start = blocks.findLastIndex(({ text }) => text.startsWith("rollcall init"));
  return { onMachines, inContainers: [blocks[start], role, ...blocks.slice(start + 1)] };
}
