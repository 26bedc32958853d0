import { quote } from "../text.ts";

/**
 * Returns shell that runs a version command with `$file` substituted for `$program`. stderr is captured too, since some
 * programs print their version there.
 */
export function runVersionCommand(command: string): string {
  return `${setVersionCommand(command)}
eval "$line" 2>&1`;
}

/** Returns shell that sets `$line` to a version command with `$file` substituted for `$program`. */
export function setVersionCommand(command: string): string {
  return `rest=${quote(command)} line=''
while :; do
case $rest in
*"$program"*) line=$line\${rest%%"$program"*}$file rest=\${rest#*"$program"} ;;
*) break ;;
esac
done
line=$line$rest`;
}
