import { quote } from "../text.ts";
import { hereDocumentOnFd5 } from "./steps.ts";

/**
 * Returns shell that runs a `validate` command. Its output goes to the step's log, from which the failure message is
 * taken.
 */
export function runValidation(command: string): string {
  return `{ rc_my_bounded rc_timed /bin/sh -c "$rc_my_reader" ${hereDocumentOnFd5(command)}\n} || rc_fail config-refused`;
}

/** The same for a server that stops together with the changed unit. A command that cannot be started has refused nothing. */
export function runValidationOfDependent(command: string, server: string): string {
  const cause = quote(`${server} would stop with it, and could not start again with these files`);
  return `{ rc_my_bounded rc_timed /bin/sh -c "$rc_my_reader" ${hereDocumentOnFd5(command)}\n}
case $? in 0 | 126 | 127) ;; *) printf '%s\\n' ${cause}; rc_fail config-refused ;; esac`;
}

/** Defines `rc_my_validate`, which `rc_my_write` calls in the private directory that contains the new file. */
export function candidateValidation(command: string): string {
  const filled = command.replace(/%%|'%s'|"%s"|%s/g, (found) => (found === "%%" ? "%" : '"$CANDIDATE"'));
  return `rc_my_validate() {\nexport CANDIDATE="$PWD/.rollcall.new"\n${runValidation(filled)}\n}\nrc_my_validator=rc_my_validate\n`;
}
