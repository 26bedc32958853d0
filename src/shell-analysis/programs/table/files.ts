/** The behaviour table for file, text and archive tools and basic utilities. README.md describes the format. */
export const FILE_PROGRAMS = `
nothing true : sync tput clear reset stty times
constant yes seq tty basename dirname alias jobs factor cal shuf figlet cowsay
sleep sleep usleep
fails false
temporary-file mktemp tempfile
clock uuidgen mcookie
finds-program which type hash whereis
fact stat readlink realpath mountpoint cmp diff diff3 sdiff file getfacl lsattr namei hexdump xxd od lsof getfattr pathchk
lists getcap history tree pwd dircolors vdir
filter tac nl rev uniq tr wc column fold paste strings fmt expand unexpand join comm pr ul iconv ts
filter envsubst base64 base32 numfmt html2text lolcat bat
follow tail
filter-or-file cat zcat xzcat bzcat zstdcat
sed sed gsed
tee tee sponge
jq jq yq
test test [
grep grep egrep fgrep zgrep rg ag ack bzgrep xzgrep pcregrep
find find fd fdfind
hangs less more most pg view nano pico emacs joe micro mcedit watch vipw vigr dselect mc ranger nnn
hangs minicom ftp telnet lftp script alsamixer ncdu
changes touch mkdir rmdir rm cp mv ln chmod chown chgrp install truncate scp sftp chattr setfacl setcap mkfifo mknod
changes shred split csplit fallocate link unlink rename prename rename.ul mmv dos2unix unix2dos setfattr unrar srm trash
changes cpio ginstall updatedb mandb

sha256sum md5sum sha1sum sha512sum sha384sum sha224sum b2sum b3sum cksum sum:
  fact -c --check
  weak : the command prints the checksum without verifying it; add \`-c\`, or compare the output

awk gawk mawk nawk:
  values -v -F --assign --field-separator
  awk

ed ex:
  changes -c
  asks : the editor waits for commands, but steps are not interactive; pipe the commands in with \`printf … |\`, or use \`sed -i\`

vi vim nvim:
  changes -c
  hangs

dd:
  fact ~of=/dev/null
  changes

ulimit umask:
  nothing #1+
  lists

printenv:
  lists #0
  fact

xargs parallel:
  values -a -n -I -P -d -L -s -E -j --arg-file --max-args --max-procs --delimiter
  xargs

fuser:
  changes -k --kill
  fact

patch:
  values -p -i -d
  fact --dry-run
  changes

ls:
  values -I -w --hide --ignore
  lists #0
  fact

expr:
  expression

cut:
  values -d -f -c -b --delimiter --fields
  filter

head:
  values -n -c --lines --bytes
  filter

sort:
  values -k -t -S -T
  fact -C -c --check
  changes -o --output
  filter

date:
  values -d -r --date --reference
  changes -s --set
  fact -r --reference
  clock

tar bsdtar:
  fact -t --list t* -d --diff --compare
  changes

unzip:
  fact -t -l -v -Z
  changes

7z 7za 7zr:
  fact t l
  changes

zip gzip gunzip bzip2 bunzip2 xz unxz zstd unzstd lz4 pigz lzma:
  fact -t --test -l --list
  filter -c --stdout --to-stdout
  packs

gpg gpg2 gpgv:
  fact --verify --list-keys -k --list-secret-keys -K --fingerprint --list-packets --show-keys
  changes -o --output --import --delete-keys --recv-keys --delete-secret-keys --export-ownertrust --import-ownertrust --refresh-keys
  hangs --gen-key --full-gen-key --full-generate-key --edit-key
  lists --export --list-config
  decodes

rsync:
  values -e --exclude --include --rsh --bwlimit
  fact -n --dry-run
  changes

rclone:
  fact check cryptcheck
  lists ls lsd lsl lsf lsjson size about listremotes config/show version
  hangs config#1 mount
  changes

update-alternatives alternatives:
  fact --query --display --list --get-selections
  hangs --config --all
  changes

xmllint xmlstarlet:
  fact --noout val sel
  filter

tmux:
  values -L -S -f -t
  tmux-session has-session has
  fact ls list-* info display-message show-options capture-pane
  hangs attach attach-session a
  changes

screen:
  fact -ls -list -wipe
  changes

locate mlocate plocate:
  fact

shasum:
  fact
`;
