import { randomUUID } from "node:crypto";
import { mkdir, writeFile } from "node:fs/promises";
import { basename, join, posix } from "node:path";
import * as core from "@actions/core";
import { context } from "@actions/github";
import { listRandomFields } from "../../../kit/masking/secret-pieces.ts";
import { readWorkflowEvent, type WorkflowEvent } from "../../../model/github/workflow-event.ts";
import { SUMMARY_LIMIT, type WorkflowRun } from "../../../ports/workflow-run.ts";

export function eventDefaultBranch(): string | undefined {
  return context.payload.repository?.default_branch;
}

/** Returns the event that triggered the workflow. */
export function workflowEvent(): WorkflowEvent {
  return readWorkflowEvent(context.eventName ?? "", context.payload);
}

/**
 * Gives access to the current GitHub Actions run; features that are unavailable elsewhere do nothing. `directory`
 * receives output files. `quiet` suppresses workflow commands, for when stdout must be pure JSON.
 */
export function workflowRun({
  directory,
  quiet,
  prefix = "",
}: {
  directory: string | null;
  quiet: boolean;
  prefix?: string;
}): WorkflowRun {
  const { GITHUB_REPOSITORY: repository, GITHUB_STEP_SUMMARY, GITHUB_OUTPUT } = process.env;
  const pages = repository ? `${context.serverUrl}/${repository}` : null;
  const command = (write: () => void): void => (quiet ? undefined : write());

  async function written(what: string, write: () => Promise<unknown> | unknown): Promise<void> {
    try {
      await write();
    } catch (error) {
      const text = `${what} could not be written: ${(error as Error).message}`;
      command(() => core.warning(text, { title: "rollcall" }));
    }
  }

  return {
    pages,
    url: pages && context.runId ? `${pages}/actions/runs/${context.runId}` : null,
    prefix,
    actor: context.actor ?? "",
    commit: context.sha || null,
    async summary(markdown) {
      const summary = core.summary.emptyBuffer().addRaw(withinBytes(markdown, SUMMARY_LIMIT));
      if (GITHUB_STEP_SUMMARY) await written("the summary", () => summary.write({ overwrite: true }));
    },
    async output(name, value) {
      if (GITHUB_OUTPUT) await written(`the output ${name}`, () => core.setOutput(name, value));
    },
    async document(file, content) {
      if (directory === null) return;
      const text = typeof content === "string" ? content : `${JSON.stringify(content, null, 2)}\n`;
      await written(file, async () => {
        await mkdir(directory, { recursive: true });
        await writeFile(join(directory, basename(file)), text);
      });
    },
    annotate: ({ level, title = "rollcall", text, file, line }) =>
      command(() =>
        ANNOTATE[level](text, {
          title,
          ...(file && { file: posix.join(prefix, file), ...(line && { startLine: line }) }),
        }),
      ),
    group: (title, text) =>
      command(() => {
        // The text is untrusted, so the runner must not interpret workflow commands in it.
        const word = randomUUID();
        core.startGroup(title);
        core.info(`::stop-commands::${word}\n${text.trimEnd()}\n::${word}::`);
        core.endGroup();
      }),
    mask(value) {
      // Outside GitHub Actions this command would print the secret. Very short values would mask unrelated text.
      if (process.env.GITHUB_ACTIONS !== "true" || value.length <= 3) return;
      // The runner finds a value and its lines, but not a field of one.
      for (const part of [value, ...listRandomFields(value)]) command(() => core.setSecret(part));
    },
  };
}

const ANNOTATE = { error: core.error, warning: core.warning, notice: core.notice } as const;

/** Truncates Markdown to `limit` bytes at a line boundary, because a partial line could leave markup unclosed. */
function withinBytes(text: string, limit: number): string {
  if (Buffer.byteLength(text) <= limit) return text;
  const note = "\n\nThe rest is over GitHub's limit of a summary; the artifact has all of it.\n";
  const kept = Buffer.from(text)
    .subarray(0, limit - note.length)
    .toString();
  return kept.slice(0, kept.lastIndexOf("\n")) + note;
}
