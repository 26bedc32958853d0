import type { UnitKind } from "../../../src/units/contract.ts";
import { UNIT_KIND_CATALOGUE } from "../../../src/units/kinds.ts";
import { NOTES } from "../../fixtures/kinds/notes-kind.ts";

// Registers the test-only unit kind once for all files that a worker runs.
if (!UNIT_KIND_CATALOGUE.includes(NOTES)) (UNIT_KIND_CATALOGUE as UnitKind[]).push(NOTES);
