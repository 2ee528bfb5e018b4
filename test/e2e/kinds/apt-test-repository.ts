/**
 * @module Builds an apt repository of small test packages on a lab host: a library in two versions, its dependents and
 * a conflicting package.
 */

/** Defines the shell functions `c3x_pk`, which builds a package, and `c3x_index`, which writes the repository index. */
export const packageBuildFunctions = `set -e
c3x_pk() {
  n=$1 v=$2; shift 2; r=/tmp/x-pk; rm -rf $r; mkdir -p $r/DEBIAN /srv/x-apt
  { printf 'Package: %s\\nVersion: %s\\nArchitecture: all\\nMaintainer: x <x@localhost>\\n' $n $v
    for f in "$@"; do printf '%s\\n' "$f"; done; echo 'Description: x'; } >$r/DEBIAN/control
  dpkg-deb --root-owner-group --build $r /srv/x-apt >/dev/null; rm -r $r
}
c3x_index() {
  cd /srv/x-apt
  for d in *.deb; do
    dpkg-deb -f $d; echo "Filename: ./$d"; echo "Size: $(stat -c %s $d)"
    echo "SHA256: $(sha256sum $d | cut -d' ' -f1)"; echo
  done >Packages
}
`;

/** A script that builds the repository, adds it to apt and installs the library with its dependents. */
export const testRepositoryScript = `${packageBuildFunctions}
c3x_pk x-lib 1.0; c3x_pk x-lib 2.0
for i in 1 2 3 4; do c3x_pk x-use$i 1.0 'Depends: x-lib'; done
c3x_pk x-new 1.0 'Depends: x-lib (>= 2.0), x-extra'; c3x_pk x-extra 1.0
c3x_pk x-rival 1.0 'Conflicts: x-use1'
c3x_index
echo 'deb [trusted=yes] copy:/srv/x-apt ./' >/etc/apt/sources.list.d/x.list
apt-get -q update >/dev/null
apt-get -q -y install x-lib=1.0 x-use1 x-use2 x-use3 x-use4 >/dev/null 2>&1`;

/** Defines `publish SUITE`, which moves the packages that were just built to a repository of that suite. */
export const publishFunctions = String.raw`${packageBuildFunctions}
publish() {
  mkdir -p /srv/$1; mv /srv/$1/*.deb /srv/x-apt 2>/dev/null || :; c3x_index; mv /srv/x-apt/* /srv/$1; cd /srv/$1
  printf 'Suite: %s\nDate: %s\nSHA256:\n %s %s Packages\n' $1 "$(date -Ru)" $(sha256sum Packages | cut -d' ' -f1) $(wc -c <Packages) >Release
  echo "deb [trusted=yes] copy:/srv/$1 ./" >/etc/apt/sources.list.d/$1.list
}
`;
