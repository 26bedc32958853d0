import type { UnitKind } from "../../../src/units/contract.ts";
import { KINDS } from "../../../src/units/kinds.ts";
import { NOTES } from "../../fixtures/kinds/notes-kind.ts";

// Registers the test-only unit kind once for all files that a worker runs.
if (!KINDS.includes(NOTES)) (KINDS as UnitKind[]).push(NOTES);
