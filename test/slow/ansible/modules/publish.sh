# Builds what the tasks download in /var/www/published, and prints its checksums as Ansible variables.
set -eu
exec 3>&1 >&2
out=/var/www/published
mkdir -p $out/wheels $out/apt
cd "$(mktemp -d)"

echo 'echo tool' >$out/tool.sh
for sum in md5 sha256 sha512; do echo "tool_$sum: '$(${sum}sum <$out/tool.sh | cut -d' ' -f1)'" >&3; done

mkdir -p app-1/bin
install $out/tool.sh app-1/bin/app
echo manual >'app-1/read me'
tar -czf $out/app.tar.gz --owner=4000 --group=4000 app-1
python3 -m zipfile -c $out/app.zip app-1

for wheel in alpha-1.0 alpha-2.0 beta-1.0 beta-2.0 gamma-1.0 old-1.0; do
  name=${wheel%-*} info=$wheel.dist-info
  mkdir $info
  echo "# $wheel" >$name.py
  printf 'Metadata-Version: 2.1\nName: %s\nVersion: %s\n' $name ${wheel#*-} >$info/METADATA
  printf 'Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n' >$info/WHEEL
  printf '%s,,\n' $name.py $info/METADATA $info/WHEEL $info/RECORD >$info/RECORD
  python3 -m zipfile -c $out/wheels/$wheel-py3-none-any.whl $name.py $info
done

commit() {
  echo "$2" >$out/$1/version
  git -C $out/$1 add -A
  git -C $out/$1 -c user.name=test -c user.email=test@example.org commit -qm "$2"
}
for name in library site; do git init -qb main $out/$name; done
commit library 1
git -C $out/site -c protocol.file.allow=always submodule -q add ../library
commit site 1
echo "site_commit: '$(git -C $out/site rev-parse HEAD)'" >&3
git -C $out/site -c user.name=test -c user.email=test@example.org tag -am first v1
commit site 2

export GNUPGHOME=$PWD
for name in vendor second third old inline served; do
  gpg -q --batch --passphrase '' --quick-generate-key $name@example.org ed25519 sign never
  gpg --armor --export $name@example.org >$out/$name.asc
  echo "${name}_fingerprint: '$(gpg --with-colons -k $name@example.org | grep ^fpr | cut -d: -f10)'" >&3
done
echo "inline_armor: |" >&3
sed 's/^/  /' $out/inline.asc >&3
# A key server that gives this answer to every query.
install -Dm644 $out/served.asc $out/pks/lookup
mkdir -p package/DEBIAN
printf 'Package: vendor-tool\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: test\nRecommends: demo-mta-a\n' |
  tee package/DEBIAN/control >$out/apt/Packages
dpkg-deb -b package $out/apt/tool.deb
printf 'Package: single\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: test\n' >package/DEBIAN/control
dpkg-deb -b package $out/single.deb
sed -i "s/single/demo-noninteractive/; s/^Version: 1/Version: 0.1/" package/DEBIAN/control
dpkg-deb -b package $out/outdated.deb
cd $out/apt
printf 'Filename: tool.deb\nSize: %s\nSHA256: %.64s\n' "$(wc -c <tool.deb)" "$(sha256sum tool.deb)" >>Packages
printf 'Date: %s\nSHA256:\n %.64s %s Packages\n' "$(date -Ru)" "$(sha256sum Packages)" "$(wc -c <Packages)" |
  gpg -u vendor@example.org --clearsign >InRelease
gpgconf --kill gpg-agent
for name in extra old; do cp -r . ../$name; done
