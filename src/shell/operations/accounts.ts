import { accountOf } from "../../model/node/accounts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import * as simulatedAccounts from "../../simulation/accounts.ts";
import type { OperationBlock } from "../block.ts";
import ACCOUNT_FUNCTIONS from "../functions/accounts.sh";
import { quote, quoteWords } from "../text.ts";
import type { OperationDefinitions, OperationRollback } from "./contract.ts";

/** Creates or changes an account. A null value keeps the current one, or the node's default. */
const setAccount: OperationBlock<"set-account"> = (operation) => {
  const { name, system, home, shell, groups, needsHome, uid, group, comment, appends, password } = operation;
  const number = uid === undefined ? "" : String(uid);
  const directory = home ?? `/home/${name}`;

  const common = [
    ...(comment === undefined ? [] : ["--comment", comment]),
    ...(home === null ? [] : ["--home", home]),
    ...(shell === null ? [] : ["--shell", shell]),
    ...(groups === null ? [] : ["--groups", groups.join(",")]),
  ];

  const changed = [
    ...common,
    ...(appends === true && groups !== null ? ["--append"] : []),
    ...(uid === undefined ? [] : ["--uid", number]),
    ...(group === undefined ? [] : ["--gid", group]),
    ...(password === undefined ? [] : ["--password", password]),
  ];

  const created = [
    ...common,
    ...(system ? ["--system"] : []),
    ...(shell === null ? ["--shell", system ? "/usr/sbin/nologin" : "/bin/bash"] : []),
    needsHome ? "--create-home" : "--no-create-home",
  ];

  return `if rc_my_account ${quote(name)}; then
${changed.length === 0 ? ":" : `rc_my_check_uid ${quoteWords(number, directory)} && rc_my_modify_account ${quoteWords(name, ...changed)}`}
else
rc_my_add_account ${quoteWords(name, number, directory, system ? "yes" : "", group ?? "", ...created)}
fi && rc_my_reopen_home ${quote(name)}`;
};

/** Renders the removal of an account. The home directory is kept, because it may hold the only copy of some data. */
const removeAccount: OperationBlock<"remove-account"> = ({ name, keepsHomeOpen, keepsGroup }) =>
  `rc_my_remove_account ${quoteWords(name, keepsHomeOpen ? "yes" : "", keepsGroup ? "yes" : "")}`;

function accountBefore(
  { name, uid, group, comment, password, groups: wanted }: Extract<NodeOperation, { do: "set-account" }>,
  facts: NodeFacts,
): OperationRollback {
  const was = accountOf(name, facts);
  if (was === undefined) return "changes an account that could not be read";
  if (was === null) return [{ phase: "gone", operation: { do: "remove-account", name } }];

  const { home, shell, groups } = was;
  const operation = {
    do: "set-account",
    name,
    system: false,
    home,
    shell,
    groups: wanted === null ? null : groups,
    needsHome: false,
    ...(uid === undefined ? {} : { uid: was.uid }),
    ...(group === undefined ? {} : { group: was.group }),
    ...(comment === undefined ? {} : { comment: was.comment }),
    ...(password === undefined ? {} : { password: "!" as const }),
  } as const;
  return [{ phase: "account", operation }];
}

export const ACCOUNT_OPERATIONS = {
  "set-account": {
    shell: setAccount,
    functions: [ACCOUNT_FUNCTIONS],
    simulate: simulatedAccounts.setAccount,
    inverse: accountBefore,
  },
  "remove-account": {
    shell: removeAccount,
    functions: [ACCOUNT_FUNCTIONS],
    simulate: simulatedAccounts.removeAccount,
    inverse: () => "removes an account",
  },
} satisfies Partial<OperationDefinitions>;
