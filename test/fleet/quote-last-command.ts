// A failed comparison of exit codes says nothing about the cause, and a run on real nodes may not fail the same way twice.
import { beforeEach } from "vitest";
import { lastCommand } from "./last-command.ts";

beforeEach(({ onTestFailed }) => {
  lastCommand.text = "";
  onTestFailed(({ task }) => {
    const [error] = task.result?.errors ?? [];
    if (error !== undefined && lastCommand.text !== "") error.message += `\n\n${lastCommand.text.slice(0, 4000)}`;
  });
});
