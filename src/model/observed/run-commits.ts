import * as z from "zod";
import { commitId, label } from "../recorded-scalar.ts";

/**
 * The commit of main from which each of the latest runs that were no `reconcile` has changed nodes, keyed by run id. Its
 * markers cannot tell, because a restore verifies older releases. It is stored as `run-commits.json`.
 */
export const runCommitsSchema = z.record(label, commitId);
export type RunCommits = z.output<typeof runCommitsSchema>;
