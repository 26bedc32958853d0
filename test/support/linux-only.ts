import { expect } from "vitest";
import { LINUX, needs } from "./needs.ts";

/** These tests run the scripts of nodes, or the steps of workflows, on this machine. */
const PATHS = ["integration/shell/", "integration/features/github/workflows/", "invariants/shell-script"];

if (PATHS.some((path) => expect.getState().testPath?.includes(`/test/${path}`))) needs(LINUX);
