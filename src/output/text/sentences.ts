import { parseUnit } from "../../model/unit.ts";

/** Gives a clause a capital letter and a period. Its first word must be rollcall's own, because names keep their case. */
export function toSentence(clause: string): string {
  return `${clause.charAt(0).toUpperCase()}${clause.slice(1)}${clause.endsWith(".") ? "" : "."}`;
}

/** Names a role as its author does. Other units keep their kind, as in `parcel:upgrade`. */
export function shortUnitName(id: string): string {
  const unit = parseUnit(id);
  return unit?.kind === "role" ? unit.name : id;
}
