/** The part of a workstation that follows advice. */
interface Shell {
  attempt(line: string): Promise<{ code: number; output: string }>;
}

const COMMAND = /\b(rollcall|git|export) .*/;
/** A word that the reader has to replace, such as NAME. */
const PLACEHOLDER = /(^| )(?!HEAD\b)[A-Z]{3,}( |$)/;

/** Returns the commands after each `next:`. Of alternatives, it takes the first. */
export function readAdvice(output: string): string[] {
  const steps = [...output.matchAll(/^ *next:(?: (.*)|((?:\n {2}.*)+))/gm)].flatMap(([, line, block]) =>
    line === undefined ? block.split("\n") : line.split(", or ")[0].split(", then "),
  );
  return steps
    .map((step) => COMMAND.exec(step.replace(/\s+# .*| \(.*\)$/, ""))?.[0].replace('"…"', '"as advised"'))
    .filter((command) => command !== undefined && !PLACEHOLDER.test(command));
}

/** Runs the advice of an output, and the advice of each result. It throws if advice fails, or leads back to a command on its way. */
export async function followAdvice(shell: Shell, output: string, way: readonly string[] = []): Promise<void> {
  const commands = readAdvice(output);
  for (const command of commands) {
    if (way.includes(command)) throw new Error(`the advice leads in a circle: ${[...way, command].join(" → ")}`);

    const result = await shell.attempt(command);
    const showsDifferences = command.startsWith("rollcall check") && result.code === 1;
    if (result.code !== 0 && !showsDifferences)
      throw new Error(`the advised command failed: ${command}\n${result.output}`);

    // Within a list of steps, the reader goes on with that list.
    if (command === commands.at(-1)) await followAdvice(shell, result.output, [...way, command]);
  }
}
