import dependentUnits from "./dependent-units.sh";
import { FOLDER_FUNCTIONS } from "./folders.ts";
import unpackBinary from "./unpack-binary.sh";

/**
 * What the effects of an upgrade share (DESIGN §3.5). The new file lies beside the one whose place it takes, as `.download-NAME`, with
 * that one's mode, owner, attributes and capabilities: while the service is down it is only renamed. What goes away has an empty
 * `.remove-NAME` there instead. A path that is a link is followed first, and stays one. All this goes by name, so only where root alone
 * can change names (`rc_up_alone`).
 *
 * A backup is a folder with a copy of each file and a `manifest.json`, written last, a line a file. `stopped` in it says that the upgrade has
 * touched the service: from then on the backup is how it was before, and nothing writes to it.
 */
export const UPGRADE_FUNCTIONS = `${FOLDER_FUNCTIONS}
${dependentUnits}
rc_up_at() {
rc_up_real=$(readlink -f -- "$1") || rc_up_real=$1
rc_up_new=\${rc_up_real%/*}/.download-\${rc_up_real##*/}
rc_up_gone=\${rc_up_real%/*}/.remove-\${rc_up_real##*/}
}
rc_up_alone() {
rc_up_at "$1"
rc_up_said=\${rc_up_real%/*}
rc_my_enter "\${rc_up_said:-/}" || return 1
cd /
[ -z "$rc_my_shared" ] || rc_fail unsafe-path "others than root can change names in $rc_up_said"
}
rc_up_sum() { rc_up_said=$(sha256sum <"$1") && rc_up_said=\${rc_up_said%% *}; }
rc_up_begin() { (umask 077; : >"$rc_up_new") && chmod 600 "$rc_up_new"; }
rc_up_backup() { rc_up_folder=$rc_state/upgrade-backup/$1; }
rc_up_touched() { [ -e "$rc_up_folder/stopped" ]; }
rc_up_recorded() {
rc_up_said=
while IFS= read -r rc_up_line; do
case $rc_up_line in "$1"*) rc_up_said=\${rc_up_line#"$1"} rc_up_said=\${rc_up_said%%\\"*} ;; esac
done <"$rc_up_folder/manifest.json"
[ -n "$rc_up_said" ]
}
rc_up_list() {
rc_up_alone "$1" || return 1
rc_up_said=absent
[ ! -e "$rc_up_real" ] || rc_up_sum "$rc_up_real" || return 1
rc_up_lines="$rc_up_lines$2$rc_up_said\\"$3
"
}
rc_up_copy() {
rc_up_at "$1"
[ -e "$rc_up_real" ] || return 0
mkdir -p -- "$rc_up_folder/\${2%/*}" && cp -a -- "$rc_up_real" "$rc_up_folder/$2" && sync "$rc_up_folder/$2"
}
rc_up_keep() {
ls -1dt "$rc_state"/upgrade-backup/*/forward 2>/dev/null | while IFS= read -r rc_up_old; do
{ read -r rc_up_line <"$rc_up_old/profile"; } 2>/dev/null
[ "$rc_up_line" = "$1" ] || continue
rc_up_count=$((rc_up_count + 1))
[ "$rc_up_count" -le "$2" ] || [ "$rc_up_old" = "$rc_up_folder" ] || rm -rf -- "\${rc_up_old%/*}"
done
}
rc_up_like() {
if [ -e "$rc_up_real" ]; then cp --attributes-only --preserve=all -- "$rc_up_real" "$rc_up_new"
else chown 0:0 "$rc_up_new" && chmod "$1" "$rc_up_new"
fi
}
rc_up_stage_copy() {
rc_up_recorded "$2" || { rc_fail backup-damaged "the backup does not name $1"; return 1; }
rc_up_wanted=$rc_up_said
rc_up_alone "$1" || return 1
rc_up_said=$rc_up_wanted
rm -f -- "$rc_up_new" "$rc_up_gone"
if [ "$rc_up_said" = absent ]; then : >"$rc_up_gone"; return; fi
cp -a -- "$rc_up_folder/$3" "$rc_up_new" && sync "$rc_up_new"
}
rc_up_check_copy() {
rc_up_recorded "$2" || { rc_fail backup-damaged "the backup does not name $1"; return 1; }
[ "$rc_up_said" != absent ] || return 0
rc_up_wanted=$rc_up_said
{ rc_up_sum "$rc_up_folder/$3" && [ "$rc_up_said" = "$rc_up_wanted" ]; } 2>/dev/null && return 0
rc_fail backup-damaged "$rc_up_folder/$3 is not what was saved; nothing was put back"
return 1
}
rc_up_place() {
rc_up_at "$1"
if [ -e "$rc_up_gone" ]; then rm -f -- "$rc_up_real" "$rc_up_gone"
elif [ -e "$rc_up_new" ]; then mv -f -- "$rc_up_new" "$rc_up_real"
fi
}
rc_up_drop() { rc_up_at "$1"; rm -f -- "$rc_up_new" "$rc_up_new.part" "$rc_up_gone"; }
rc_up_unedited() {
rc_up_recorded "$2" && [ -e "$1" ] || return 0
rc_up_wanted=$rc_up_said
rc_up_sum "$1" && { [ "$rc_up_said" = "$rc_up_wanted" ] || [ "$rc_up_said" = "$3" ]; } || rc_up_edited="$rc_up_edited $1"
}
rc_up_kind() {
set -- $(od -An -v -tx1 -N20 "$1")
case "$1 $2 $3 $4" in
'7f 45 4c 46')
case "$5 \${19} \${20}" in '02 3e 00') rc_up_said=amd64 ;; '02 b7 00') rc_up_said=arm64 ;; '01 28 00') rc_up_said=armhf ;; '01 03 00') rc_up_said=i386 ;; *) rc_up_said='another machine' ;; esac ;;
'1f 8b '*) rc_up_said='a gzip archive' ;;
'50 4b 03 04') rc_up_said='a zip archive' ;;
'fd 37 7a 58') rc_up_said='an xz archive' ;;
'28 b5 2f fd') rc_up_said='a zstd archive' ;;
'42 5a 68 '*) rc_up_said='a bzip2 archive' ;;
'3c '* | 'ef bb bf 3c') rc_up_said='a web page' ;;
'23 21 '*) rc_up_said=script ;;
*) rc_up_said=unknown ;;
esac
}
rc_up_machine() {
case $(uname -m) in x86_64 | amd64) rc_up_own=amd64 ;; aarch64 | arm64) rc_up_own=arm64 ;; arm*) rc_up_own=armhf ;; i?86) rc_up_own=i386 ;; *) rc_up_own=$(uname -m) ;; esac
}`;

/** Fetching, and what can be told of a program before the service stops for it. */
export const PROGRAM_FUNCTIONS = `${unpackBinary}
rc_up_get() {
rc_up_status=
if command -v curl >/dev/null; then
rc_up_status=$(rc_timed curl -sSfL --retry 3 --connect-timeout 20 --speed-time 60 --proto '=http,https' $3 -o "$2" -w '%{http_code} %{content_type}' -- "$1")
elif command -v wget >/dev/null; then
rc_timed wget -O "$2" -- "$1" && return 0
rc_up_left=$?
rc_up_status=$(tail -n 4 "$rc_log" | sed -n -E 's,.*(ERROR|HTTP/[0-9.]+) ([0-9]{3}).*,\\2,p' | tail -n 1)
return "$rc_up_left"
else rc_fail no-downloader "it has neither curl nor wget\${4:+, and here: $4}"
fi
}
rc_up_missed() {
rc_up_said=$(tail -n 1 "$rc_log")
case $rc_up_status in *text/html*) rc_up_said='got a web page' ;; esac
rc_up_said="$1: $rc_up_said\${rc_up_status:+ (status $rc_up_status)}"
case "$2 \${rc_up_status%% *}" in
*' '408 | *' '425 | *' '429 | *' '5??) rc_fail fetch-later "$rc_up_said" ;;
3' '* | 23' '* | *' '[34]??) rc_fail fetch-failed "$rc_up_said" ;;
*) rc_fail fetch-later "$rc_up_said" ;;
esac
return 1
}
rc_up_fetch() {
rc_up_alone "$1" || return 1
rm -f -- "$rc_up_gone"
if { rc_up_sum "$rc_up_real" && [ "$rc_up_said" = "$3" ]; } 2>/dev/null; then rm -f -- "$rc_up_new"; return; fi
if [ -s "$rc_up_new" ]; then
rc_up_sum "$rc_up_new" && [ "$rc_up_said" = "$3" ] && return 0
rc_up_get "$2" "$rc_up_new" '-C -' && rc_up_sum "$rc_up_new" && [ "$rc_up_said" = "$3" ] && return 0
rm -f -- "$rc_up_new"
rc_code='' rc_detail=''
fi
rc_up_begin || { rc_fail write-failed; return 1; }
rc_up_get "$2" "$rc_up_new" '' "$4" || { rc_up_left=$?; [ -n "$rc_code" ] || rc_up_missed "$2" "$rc_up_left"; return 1; }
rc_up_sum "$rc_up_new" || return 1
[ "$rc_up_said" != "$3" ] || { sync "$rc_up_new"; return; }
rc_up_found=$rc_up_said
rc_up_kind "$rc_up_new"
rm -f -- "$rc_up_new"
case $rc_up_said in 'a web page' | *archive) rc_up_said="got $rc_up_said" ;; *) rc_up_said='the address gives another file than the one that was registered' ;; esac
rc_fail content-mismatch "$2: $rc_up_said\${rc_up_status:+ (status $rc_up_status)}; its sha256 is $rc_up_found, not $3"
}
rc_up_check() {
rc_up_at "$1"
if rc_up_said=$(dpkg-query -S "$rc_up_real" 2>/dev/null); then
rc_fail package-owned "$rc_up_real belongs to the package \${rc_up_said%%:*}, whose next version would replace it again"
return 1
fi
rc_up_machine
rc_up_kind "$rc_up_new" || return 1
case $rc_up_said in
"$rc_up_own" | script | unknown) ;;
a*' '*) case $rc_up_said in another*) rc_up_said='a program for another kind of machine' ;; esac; rc_fail wrong-program "it is $rc_up_said"; return 1 ;;
*) [ "$rc_up_own $rc_up_said" = 'amd64 i386' ] || { rc_fail wrong-program "it is made for $rc_up_said, and this node is $rc_up_own"; return 1; } ;;
esac
rc_up_like 0755 && sync "$rc_up_new" || { rc_fail write-failed; return 1; }
[ -x "$rc_up_new" ] || { rc_fail wrong-program "its mode does not let it run, as that of $1 did not either"; return 1; }
}`;
