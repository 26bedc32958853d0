import { ExpectedError } from "../../kit/expected-error.ts";

export function unreadableVersion(unit: string, commit: string): ExpectedError {
  return new ExpectedError(`${unit} cannot be read from commit ${commit.slice(0, 12)} of main's history`, {
    code: "unreadable-version",
    hint: "fetch the whole history of main; if it was rewritten, merge a correction instead",
  });
}

export function unfitVersion(unit: string, commit: string): ExpectedError {
  return new ExpectedError(`${unit} of commit ${commit.slice(0, 12)} cannot be rendered with today's nodes`, {
    code: "unreadable-version",
    hint: "its templates need a role, label or variable that the nodes no longer have; merge a correction instead",
  });
}
