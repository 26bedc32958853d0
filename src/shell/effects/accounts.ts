import type { EffectBlock } from "../block.ts";
import { quote, words } from "../text.ts";

/** Creates or changes an account. A null value keeps the current one, or the node's default. */
export const setAccount: EffectBlock<"set-account"> = (effect) => {
  const { name, system, home, shell, groups, needsHome, uid, appends, password } = effect;
  const number = uid === undefined ? "" : String(uid);
  const directory = home ?? `/home/${name}`;
  const common = [
    ...(home === null ? [] : ["--home", home]),
    ...(shell === null ? [] : ["--shell", shell]),
    ...(groups === null ? [] : ["--groups", groups.join(",")]),
  ];
  const changed = [
    ...common,
    ...(appends === true && groups !== null ? ["--append"] : []),
    ...(uid === undefined ? [] : ["--uid", number]),
    ...(password === undefined ? [] : ["--password", password]),
  ];
  const created = [
    ...common,
    ...(system ? ["--system"] : []),
    ...(shell === null ? ["--shell", system ? "/usr/sbin/nologin" : "/bin/bash"] : []),
    needsHome ? "--create-home" : "--no-create-home",
  ];
  return `if rc_my_account ${quote(name)}; then
${changed.length === 0 ? ":" : `rc_my_check_uid ${words(number, directory)} && rc_timed usermod ${words(...changed, "--", name)}`}
else
rc_my_add_account ${words(name, number, directory, system ? "yes" : "", ...created)}
fi && rc_my_reopen_home ${quote(name)}`;
};

/** The home directory is kept, because it may hold the only copy of something. */
export const removeAccount: EffectBlock<"remove-account"> = ({ name }) => `rc_my_remove_account ${quote(name)}`;
