import type { UnitKind } from "../../../src/units/contract.ts";
import { KINDS } from "../../../src/units/kinds.ts";
import { NOTES } from "../../fixtures/kinds/notes-kind.ts";

// The made-up kind joins the catalogue, once for all files of a worker.
if (!KINDS.includes(NOTES)) (KINDS as UnitKind[]).push(NOTES);
