import { NOT_OBSERVED } from "../paths/path-docs.ts";
import type { ResourceDocs } from "../resource-docs.ts";

export const COMMAND_DOCS: ResourceDocs = {
  example: `- type: command
  run: openssl dhparam -out /etc/ssl/dhparam.pem 2048
  creates: /etc/ssl/dhparam.pem`,
  verbs: [
    {
      verb: "run",
      does: "runs it with sh, stdin closed",
      params: {
        new_secret: "true: it has not run with these secrets yet, so this is a rollout and no drift",
        because: "the ids that triggered it",
        repeats: "true: only the trigger makes it run",
        unverified: "true: nothing proves its result",
        run: "as declared",
        creates: "as declared",
        reason: "why it is not idempotent",
      },
    },
    { verb: "noop", does: "only reported: it has run", params: { reason: "why it is not idempotent" } },
  ],
  reasons: [
    {
      codes: ["has-not-run"],
      severity: "drift",
      means: "the path in creates does not exist, or is an empty file that an interrupted command left",
    },
    {
      codes: ["not-idempotent"],
      severity: "warn",
      means: "declared idempotent: false, listed in every report; it runs when creates is missing or not declared",
    },
    {
      codes: ["unless-fails"],
      severity: "drift",
      means: "the check in `unless` fails; it is asked again after a resource above it has changed",
    },
    { codes: ["not-in-force"], severity: "drift", means: "the same with `explain: true`; its output follows" },
    {
      codes: ["run-due"],
      severity: "drift",
      means: "a resource in `run_on` changes, or has changed since the command last ran",
    },
    { codes: ["secret-absent"], severity: "warn", means: "this run lacks a secret, so it is not checked" },
    NOT_OBSERVED,
  ],
};
