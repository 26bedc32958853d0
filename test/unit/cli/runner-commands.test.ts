import { expect, it, onTestFinished, vi } from "vitest";
import { printResult } from "../../../src/cli/output.ts";

/** Returns what a command prints in a GitHub workflow when a node's output contains `text`. */
function printed(text: string, json: boolean): string {
  vi.stubEnv("GITHUB_ACTIONS", "true");
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const before = process.exitCode;
  onTestFinished(() => {
    vi.unstubAllEnvs();
    write.mockRestore();
    process.exitCode = before;
  });
  printResult({ exitCode: 0, document: { text }, text: () => text }, json);
  return String(write.mock.calls.at(-1)?.[0]);
}

it("output in GitHub Actions neutralizes workflow commands that came from a node", () => {
  const text = "a\n  ::add-mask::x\n::stop-commands::y\nz ##[error]w\n";
  expect(printed(text, false)).toBe("a\n  : :add-mask::x\n: :stop-commands::y\nz ## [error]w\n");
  const document = printed(text, true);
  expect(document).not.toMatch(/##\[|^\s*::/m);
  expect(JSON.parse(document)).toEqual({ text });
});
