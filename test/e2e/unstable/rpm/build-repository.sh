# Builds an RPM repository in /srv/www/rpm, which the key "vendor" signs. Unsigned package files go to /srv/files.

mkdir -p /etc/rpm /etc/dnf/vars /srv/www/rpm /srv/files
cd /srv/www/rpm || exit
# Debian keeps the database in the home directory. Fedora, RHEL and SUSE leave the check of signatures to the package manager.
printf '%s\n' '%_dbpath /var/lib/rpm' '%_pkgverify_level digest' >/etc/rpm/macros
echo 12 >/etc/dnf/vars/releasever
rpm --initdb
# Debian enables a plugin that copies each installed package to another repository.
sed -i '/^enabled/s/=.*/= 0/' /etc/dnf/plugins/local.conf /etc/dnf/libdnf5-plugins/local.conf 2>/dev/null || :
# These are the defaults of RHEL.
printf '%s\n' '[main]' best=True skip_if_unavailable=False >/etc/dnf/dnf.conf

# package NAME [TAGS [FILES [SECTIONS]]]
package() { printf '%%package -n %s\nSummary: x\n%b\n%%description -n %s\n%%files -n %s\n%b\n%b\n' "$1" "${2-}" "$1" "$1" "${3-}" "${4-}"; }
# scriptlet SECTION NAME LUA
scriptlet() { package "$2" '' '' "%$1 -n $2 -p <lua>\n$3"; }
# build VERSION [ARCHITECTURE]
build() {
  { printf 'Name: x\nVersion: %s\nRelease: 1\nSummary: x\nLicense: MIT\n%%description\n' "$1"; cat; } >/tmp/x.spec
  rpmbuild --quiet -bb --target "${2:-noarch}" -D '_rpmdir .' -D '_rpmfilename %%{NAME}-%%{VERSION}.%%{ARCH}.rpm' \
    -D '__os_install_post %nil' -D '_build_id_links none' -D '_binaries_in_noarch_packages_terminate_build 0' -D '_unpackaged_files_terminate_build 0' /tmp/x.spec
}

for version in 1.0 2.0; do
  # The requirement of a package in its second version.
  later() { [ $version = 1.0 ] || echo "$1"; }
  {
    package x-lib 'Provides: x-virtual'
    for name in y-safe y-kept z-good w-local h-lib h-other; do package $name; done
    package y-tool "$(later 'Requires: y-extra')"
    package z-bad "$(later 'Requires: z-missing')"
    package h-app "Requires: h-lib >= $version"
    package u-daemon 'AutoReqProv: no' '/usr/bin/u-daemon\n/usr/lib/systemd/system/u-daemon.service\n%config(noreplace) /etc/u-daemon.conf'
    cat <<END
%install
install -D /usr/bin/dash %buildroot/usr/bin/u-daemon
mkdir -p %buildroot/etc %buildroot/usr/lib/systemd/system
echo $version >%buildroot/etc/u-daemon.conf
printf '[Service]\nExecStart=/usr/bin/u-daemon -c "sleep infinity; :"\n' >%buildroot/usr/lib/systemd/system/u-daemon.service
END
    if [ $version = 1.0 ]; then
      package base 'Provides: glibc'
      for name in o-old m-tool linux-firmware; do package $name; done
      package x-app 'Requires: x-lib'
      package x-rival 'Conflicts: x-app'
      package e-epoch 'Epoch: 2'
      scriptlet pre s-pre 'error("no licence")'
      scriptlet post s-post 'error("no database")'
      scriptlet preun s-preun 'error("still in use")'
      scriptlet pre l-slow 'os.execute("touch /run/locked; while [ -e /run/locked ]; do sleep 0.2; done")'
      for name in l-next a-user t-moved; do package $name; done
      package "a-name-$(yes long- | head -n 16 | tr -d "\n")name" 'Version: 1.0.20240101git0123456789abcdef\nRequires: a-user'
    else
      package y-extra
      package o-new 'Obsoletes: o-old < 2'
      package e-epoch
    fi
    package k-kernel 'Provides: installonlypkg(kernel)\nProvides: multiversion(kernel)'
  } | build $version
done
package k-kernel 'Provides: installonlypkg(kernel)\nProvides: multiversion(kernel)' | build 10.0
for architecture in i686 x86_64; do package f-lib | build 1.0 $architecture; done
mv w-local-* /srv/files

cat >modules.yaml <<'END'
---
document: modulemd
version: 2
data:
  name: tools
  stream: stable
  version: 1
  context: c0
  summary: x
  description: x
  license: { module: [MIT] }
  artifacts: { rpms: ["m-tool-0:1.0-1.noarch"] }
---
document: modulemd-defaults
version: 1
data: { module: tools, stream: stable }
END
cat >/tmp/updateinfo.xml <<'END'
<updates><update from="x" status="stable" type="security" version="1"><id>X-1</id><title>x</title><pkglist><collection>
<package name="y-safe" epoch="0" version="2.0" release="1" arch="noarch"><filename>y-safe-2.0.noarch.rpm</filename></package>
</collection></pkglist></update></updates>
END
rpmsign -D '_gpg_name vendor' -D '_openpgp_sign_id vendor' -D '_openpgp_sign gpg' -D '__gpg /usr/bin/gpg' --addsign ./*.rpm >&2
createrepo_c -q .
modifyrepo_c /tmp/updateinfo.xml repodata
gpg -u vendor --detach-sign --armor repodata/repomd.xml
# zypper fails unless a package provides glibc.
# The package counts as a core library, so its installation must predate the boot.
SOURCE_DATE_EPOCH=1 rpm -i base-*
