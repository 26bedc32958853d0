import { type PowerShellOutcome, powerShellOutcome } from "./outcome.ts";

const READS =
  /^(Get|Test|Find|Search|Resolve|Show|Compare|Measure|Read|Receive|Wait|Confirm)-|^(gc|gci|dir|ls|cat|type|gsv|gps|gp|gi|sls|tnc)$/i;
const PRINTS =
  /^(Write|Out-(Host|Null|String|Default)|Format|ConvertTo|ConvertFrom|Start-Sleep|Get-Date|Get-Random|New-(Object|TimeSpan|Guid)$|Import-Module|Set-(StrictMode|Variable|Location)|Clear-Host)\b|^(echo|sleep|cd|rem|sl|timeout|cls)(\.exe)?$/i;
const PASSES_ON =
  /^(Select|Where|Sort|Group|ForEach|Measure|Format|ConvertTo|ConvertFrom|Compare)-|^(\?|%|select|where|sls|ft|fl|sort|foreach|measure)$/i;
const CHANGES =
  /^(Set|New|Remove|Install|Uninstall|Start|Stop|Restart|Copy|Move|Enable|Disable|Add|Clear|Register|Unregister|Rename|Update|Expand|Suspend|Resume|Mount|Dismount|Import|Grant|Revoke|Reset|Repair|Initialize|Optimize|Save|Export|Publish|Send|Compress|Push|Join|Split|Merge|Lock|Unlock|Protect|Unprotect|Block|Unblock|Invoke-(Command|Expression|Item)|Out-File|Tee-Object)-?|^(rm|del|cp|copy|cpi|mv|move|ni|mkdir|md|rd|rmdir|ri|spsv|sasv|kill|iex|msiexec|choco|winget|scoop|setx|icacls|takeown|netsh|regsvr32|shutdown|robocopy|xcopy|dism|sfc|wusa|certutil|slmgr|gpupdate|diskpart)(\.exe)?$/i;
/** Matches Windows programs that exit 0 regardless of what they find. */
const LISTS =
  /^(tasklist|systeminfo|ipconfig|netstat|whoami|hostname|driverquery|ver|arp|route|quser|qwinsta)(\.exe)?$/i;
const MIXED = /^(sc|net|reg|schtasks|nssm|wmic|bcdedit|powercfg|git|docker|wsl|w32tm|dnscmd|fsutil)(\.exe)?$/i;
const ASKS = /(^|\s)\/?(query|show|view|status|list|inspect|qc|get|ps|log)\b/i;
const UNIX = /^(true|:|test|systemctl|apt|apt-get|yum|dnf|apk|chmod|chown|sudo|grep|ln|touch|service|export)$/;

/**
 * Returns whether a PowerShell expression reads the node's state, as `(Get-Service x).Status` or `[IO.File]::Exists(…)`
 * do.
 */
export const readsNode = (text: string): boolean =>
  /\b(Get|Test|Invoke|Find|Select|Resolve|iwr|irm)-?\w*|\[(System\.)?(IO|Net|Environment)[^\]]*\]::|LASTEXITCODE|\$\?|\.exe\b|Exists/i.test(
    text,
  );

const PRINTS_FALSE = {
  reason: "the step prints True or False, and exits 0 in both cases",
  hint: "use `if (…) { exit 0 } else { exit 1 }`",
};
const HIDDEN = /\s-(ErrorAction|EA)\s+(SilentlyContinue|Ignore|0)\b/i;
const HIDES = { reason: "`SilentlyContinue` hides the error", hint: "use `if (-not (…)) { exit 1 }`" };

/**
 * Returns the possible outcome of one PowerShell command. `powershell -Command` exits 1 if the last statement failed.
 */
export function cmdletOutcome(text: string): PowerShellOutcome {
  if (/^(\$|\(|\[|!|-not|['"\d@])/i.test(text)) return valueOutcome(text);

  const name =
    text
      .replace(/^&\s*/, "")
      .split(/\s/)[0]
      ?.replace(/^["']|["']$/g, "") ?? "";
  if (/^Read-Host$/i.test(name) || (/\s-Wait\b/i.test(text) && /^(Get-Content|gc|cat)$/i.test(name)))
    return powerShellOutcome({ endless: true });

  if (/\s-WhatIf\b/i.test(text)) return powerShellOutcome({ reads: true });
  if (/\s--?version$/i.test(text)) return powerShellOutcome({ red: true, reads: true, weak: true });
  if (LISTS.test(name)) return powerShellOutcome({ reads: true });
  if (MIXED.test(name))
    return ASKS.test(text)
      ? powerShellOutcome({ red: true, reads: true, weak: true })
      : powerShellOutcome({ red: true, changes: true });

  if (/^Invoke-(WebRequest|RestMethod)$|^(iwr|irm|curl|wget)$/i.test(name)) return request(text);
  if (/^(Test|Compare)-/i.test(name)) return powerShellOutcome({ reads: true, advice: PRINTS_FALSE });
  if (PRINTS.test(name)) return powerShellOutcome();
  if (PASSES_ON.test(name)) return powerShellOutcome({ reads: /Select-String|sls/i.test(name) });
  if (READS.test(name)) return readOutcome(text);
  if (CHANGES.test(name)) return powerShellOutcome({ red: !HIDDEN.test(text), changes: true });

  if (UNIX.test(name))
    return powerShellOutcome({
      green: false,
      red: true,
      advice: { reason: `PowerShell has no command \`${name}\``, hint: "use the equivalent cmdlet" },
    });
  return powerShellOutcome({ red: true, weak: true, unknown: true, reads: true });
}

function valueOutcome(text: string): PowerShellOutcome {
  if (/(\)\.|::)(Stop|Start|Delete|Create|Install|Refresh|Kill|Save|Set|Write|Copy|Move|Append)\w*\(/.test(text))
    return powerShellOutcome({ red: true, changes: true });
  const reads = readsNode(text) || /^\$(?!true|false|null)\w/i.test(text);
  return powerShellOutcome({ reads, advice: reads ? PRINTS_FALSE : undefined });
}

const request = (text: string): PowerShellOutcome =>
  /-OutFile|-Method\s+(Put|Delete|Patch)/i.test(text)
    ? powerShellOutcome({ red: true, changes: true })
    : powerShellOutcome({ red: true, reads: true });

function readOutcome(text: string): PowerShellOutcome {
  if (HIDDEN.test(text)) return powerShellOutcome({ reads: true, advice: HIDES });
  if (/-(ErrorAction|EA)\s+Stop/i.test(text)) return powerShellOutcome({ red: true, reads: true });
  // A cmdlet fails if a named item is missing, but without a name it only lists items.
  return /^\S+\s+([^-\s]|.*-(\w*Name|Id|Path|LiteralPath)\s)/i.test(text.replace(/-LogName\s+\S+/i, ""))
    ? powerShellOutcome({ red: true, reads: true, weak: true })
    : powerShellOutcome({ reads: true });
}
