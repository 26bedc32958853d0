import { hereDocumentOnFd5 } from "./steps.ts";

/**
 * Returns shell that runs a `validate` command. Its output goes to the step's log, from which the failure message is
 * taken.
 */
export function runValidation(command: string): string {
  return `{ rc_timed /bin/sh -c "$rc_my_reader" ${hereDocumentOnFd5(command)}\n} || rc_fail config-refused`;
}

/** Defines `rc_my_validate`, which `rc_my_write` calls in the private directory that contains the new file. */
export function candidateValidation(command: string): string {
  const filled = command.replace(/%%|'%s'|"%s"|%s/g, (found) => (found === "%%" ? "%" : '"$CANDIDATE"'));
  return `rc_my_validate() {\nexport CANDIDATE="$PWD/.rollcall.new"\n${runValidation(filled)}\n}\nrc_my_validator=rc_my_validate\n`;
}
