import type { PasswordCheck } from "../../../model/node/stack-change.ts";
import { defineOperation } from "../../operations/contract.ts";
import { quote, quoteWords } from "../../text.ts";
import { COMPOSE, yesOrNo } from "../stack-script.ts";
import checkPasswordScript from "./check-password.sh";
import tryPasswordScript from "./try-password.sh";

/** It counts as not needed if the password is unchanged or accepted. A simulated database cannot be asked. */
export const checkPassword = defineOperation<PasswordCheck>("check-password", {
  shell: ({ stack, service, variable, login, password, isRequired }) => {
    const script = `rc_db_variable=${quote(variable)} rc_db_password=${quote(password)}
rc_db_client=${quote(login?.client ?? "")} rc_db_user=${quote(login?.user ?? "")}
${tryPasswordScript}`;
    return `rc_st_name=${quote(stack)}\nrc_st_check_password ${quoteWords(service, script, yesOrNo(isRequired))}`;
  },
  functions: [...COMPOSE, checkPasswordScript],
  simulate: () => null,
  inverse: () => [],
  flush: "itself",
  runsProgram: true,
});
