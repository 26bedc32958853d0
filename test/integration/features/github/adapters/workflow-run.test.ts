import { randomUUID } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { SUMMARY_LIMIT } from "../../../../../src/ports/workflow-run.ts";

function emptyDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-actions-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

const FILES = ["GITHUB_STEP_SUMMARY", "GITHUB_OUTPUT", "GITHUB_EVENT_PATH"];

/**
 * Loads the adapter again with this environment, which GitHub's packages read on import. `heard` is what the runner
 * would read.
 */
async function step(environment: Readonly<Record<string, string>>, { quiet = false } = {}) {
  for (const name of FILES) vi.stubEnv(name, undefined);
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
  const file = `../../../../../src/features/github/adapters/workflow-run.ts?again=${randomUUID()}`;
  const { workflowEvent, workflowRun }: typeof import("../../../../../src/features/github/adapters/workflow-run.ts") =
    await import(file);
  const heard: string[] = [];
  const write = vi.spyOn(process.stdout, "write").mockImplementation((text) => heard.push(String(text)) > 0);
  onTestFinished(() => {
    write.mockRestore();
    vi.unstubAllEnvs();
  });
  const directory = join(emptyDirectory(), "documents");
  return { event: workflowEvent(), run: workflowRun({ directory, quiet }), directory, heard };
}

describe("GitHub Actions workflow commands", () => {
  it("escape newlines and separators, so text cannot inject a command or property", async () => {
    const { run, heard } = await step({ GITHUB_ACTIONS: "true" });
    run.annotate({ level: "error", title: "a,file=b::c", text: "100%\r\n::add-mask::x", file: "a:b", line: 3 });
    run.annotate({ level: "warning", title: "t", text: "x", file: null, line: 3 });
    run.mask("one\ntwo");
    run.mask("on");
    expect(heard).toEqual([
      "::error title=a%2Cfile=b%3A%3Ac,file=a%3Ab,line=3::100%25%0D%0A::add-mask::x\n",
      "::warning title=t::x\n",
      "::add-mask::one%0Atwo\n",
    ]);
  });

  it("are disabled for the text inside a log group", async () => {
    const { run, heard } = await step({});
    run.group("Plan", "::add-mask::x\n##[error]y");
    const [open, stop, ...rest] = heard.join("").split("\n");
    const [, word = ""] = /^::stop-commands::(\S+)$/.exec(stop ?? "") ?? [];
    expect(open).toBe("::group::Plan");
    expect(word.length).toBeGreaterThan(20);
    expect(rest).toEqual(["::add-mask::x", "##[error]y", `::${word}::`, "::endgroup::", ""]);
  });

  it("register the random fields of a secret too, and none of its words", async () => {
    const { run, heard } = await step({ GITHUB_ACTIONS: "true" });
    run.mask("postgres://shop:Kx81mQv2LpZ7@localhost/shop");
    expect(heard).toEqual(["::add-mask::postgres://shop:Kx81mQv2LpZ7@localhost/shop\n", "::add-mask::Kx81mQv2LpZ7\n"]);
  });

  it("print no add-mask line outside GitHub Actions, where it would reveal the secret", async () => {
    const { run, heard } = await step({ GITHUB_ACTIONS: "" });
    run.mask("secret");
    expect(heard).toEqual([]);
  });

  it("are suppressed when stdout carries a JSON document", async () => {
    const { run, heard } = await step({ GITHUB_ACTIONS: "true" }, { quiet: true });
    run.annotate({ level: "error", title: "t", text: "x", file: null, line: null });
    run.group("Plan", "x");
    run.mask("secret");
    expect(heard).toEqual([]);
  });
});

describe("workflowRun", () => {
  it("writes the job summary, outputs and artifacts to the files that GitHub names", async () => {
    const [summary, output] = [join(emptyDirectory(), "summary"), join(emptyDirectory(), "output")];
    for (const file of [summary, output]) writeFileSync(file, "");
    const { run, directory, heard } = await step({
      GITHUB_STEP_SUMMARY: summary,
      GITHUB_OUTPUT: output,
      GITHUB_RUN_ID: "7",
      GITHUB_SERVER_URL: "https://github.com",
      GITHUB_REPOSITORY: "a/b",
    });
    await run.summary("first");
    await run.summary("second");
    await run.output("a", "1\nb=2");
    await run.document("plan.json", { a: 1 });
    await run.document("../plan.md", "text");
    expect(run.url).toBe("https://github.com/a/b/actions/runs/7");
    expect(readFileSync(summary, "utf8")).toBe("second");
    expect(readFileSync(output, "utf8")).toMatch(/^a<<(ghadelimiter_\S+)\n1\nb=2\n\1\n$/);
    expect(readdirSync(directory).sort()).toEqual(["plan.json", "plan.md"]);
    expect(heard).toEqual([]);
  });

  it("truncates a job summary to GitHub's limit at a line boundary", async () => {
    const summary = join(emptyDirectory(), "summary");
    writeFileSync(summary, "");
    const { run } = await step({ GITHUB_STEP_SUMMARY: summary });
    await run.summary("é line\n".repeat(200_000));
    const text = readFileSync(summary, "utf8");
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(SUMMARY_LIMIT);
    const lines = text.trimEnd().split("\n");
    expect(lines.at(-1)).toContain("over GitHub's limit");
    expect(new Set(lines.slice(0, -2))).toEqual(new Set(["é line"]));
  });

  it("warns and continues when the summary file cannot be written", async () => {
    const { run, heard } = await step({ GITHUB_STEP_SUMMARY: join(emptyDirectory(), "none/summary") });
    await run.summary("x");
    expect(heard.join("")).toMatch(/^::warning title=rollcall::the summary could not be written: /);
    expect(run.url).toBeNull();
  });
});

describe("workflowEvent", () => {
  const read = async (name: string, payload: object) => {
    const path = join(emptyDirectory(), "event.json");
    writeFileSync(path, JSON.stringify(payload));
    return (await step({ GITHUB_EVENT_NAME: name, GITHUB_EVENT_PATH: path })).event;
  };
  const side = { sha: "a".repeat(40), ref: "main", repo: { full_name: "a/b" } };

  it("keeps only the payload fields that rollcall uses", async () => {
    const payload = { number: 7, more: "x", pull_request: { head: { ...side, repo: null }, base: side, title: "t" } };
    expect(await read("pull_request", payload)).toEqual({
      name: "pull_request",
      payload: { number: 7, pull_request: { head: { ...side, repo: null }, base: side } },
    });
  });

  it.each([
    ["no payload", "pull_request", {}],
    ["another number", "pull_request", { number: "7", pull_request: { head: side, base: side } }],
    [
      "a sha that is an option",
      "pull_request",
      { number: 7, pull_request: { head: { ...side, sha: "--x" }, base: side } },
    ],
    ["a name of an inherited property", "constructor", {}],
    ["another event", "release", {}],
  ])("returns unknown with a reason for %s", async (_what, name, payload) => {
    expect(await read(name, payload)).toMatchObject({ name: "unknown", why: expect.stringMatching(/^the event/) });
  });

  it("returns unknown outside GitHub Actions", async () => {
    vi.stubEnv("GITHUB_EVENT_NAME", undefined);
    expect((await step({})).event).toMatchObject({ name: "unknown" });
  });
});
