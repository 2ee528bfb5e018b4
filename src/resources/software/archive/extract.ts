/**
 * @module Extracts an archive that nobody has vouched for, inside a private directory: from `./archive` to `./tree`.
 *
 * What tar and unzip do with hostile names differs between implementations and versions, so the listing is checked first.
 */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import type { Desired } from "../../framework/typed-settings.ts";
import type { ArchiveSettings } from "./schema.ts";

/** The programs that decompress, by the first bytes of their formats in hexadecimal. */
const decompressors = {
  "1f8b": "gzip",
  "1f9d": "gzip",
  "425a68": "bzip2",
  fd377a585a00: "xz",
  "5d0000": "lzma",
  "28b52ffd": "zstd",
  "04224d18": "lz4",
  "4c5a4950": "lzip",
};

/**
 * awk, over the names, with the long listing of the same entries in `./long`. A name with a line break, which some tools print
 * as it is, shows as a line that does not belong in one of the two.
 */
const checkListing = String.raw`function refuse(why) { print "the archive is refused: " why; refused = 1; exit 1 }
{
  if ((getline long <"long") <= 0 || index(long " ", $0 " ") == 1) refuse("a name has a line break")
  type = substr(long, 1, 1)
  if (type !~ /[-dlh?]/) refuse($0 " is a device, a FIFO or the like")
  if ($0 ~ /^\//) refuse($0 " is an absolute path")
  count = split($0, parts, "/"); path = ""
  for (i = 1; i <= count; i++) {
    if (parts[i] == "..") refuse($0 " leads out of the directory")
    if (parts[i] == "" || parts[i] == ".") continue
    parent[path] = $0; path = path "/" parts[i]
  }
  if (type == "l" || type == "h" || type != "d" && $0 !~ /\/$/ || index(long, $0 " -> ")) leaf[path] = 1
  else parent[path] = $0
}
END {
  if (refused) exit 1
  if ((getline long <"long") > 0) refuse("a name has a line break")
  for (path in leaf) if (path in parent) refuse(parent[path] " would be written through the link or file ." path)
}`;

const unpackAll = script`mkdir tree || exit
tool=
case $(od -An -tx1 -N6 archive | tr -d ' \n') in
  504b0304* | 504b0506*) tool=unzip ;;
${lines(Object.entries(decompressors).map(([magic, tool]) => script`  ${magic}*) tool=${tool} ;;`))}
esac
[ -z "$tool" ] || c3x_need "$tool"
unset TAR_OPTIONS UNZIP UNZIPOPT ZIPINFO ZIPINFOOPT
if [ "$tool" = unzip ]; then
  unzip -Z -h >/dev/null 2>&1 || unzip -v >/dev/null 2>&1 ||
    c3x_fail 'the unzip of BusyBox cannot list the links in an archive: install the package unzip in an earlier step'
  unzip -Z -1 archive >names || c3x_fail 'the zip archive is damaged or empty'
  unzip -Z -s archive | sed '1,2d; $d' >long
  awk ${checkListing} names >&2 || exit
  LC_ALL=C.UTF-8 unzip -qo -P '' archive -d tree >&2 </dev/null || exit
  rm -rf tree/__MACOSX
else
  c3x_need tar
  [ -z "$tool" ] || { "$tool" -dc <archive >plain && mv -f plain archive; } || exit
  { tar -tf archive >names && tar -tvf archive >long; } 2>errors ||
    c3x_fail 'it is neither a tar nor a zip archive, or it is damaged' "$(head -n 3 errors)"
  awk ${checkListing} names >&2 || exit
  tar -xopf archive -C tree || exit
fi
rm -f archive
find tree ! -type d -links +1 -exec stat -c '%i %h' {} + | awk '{ seen[$1]++; links[$1] = $2 } END { for (i in seen) if (seen[i] != links[i]) exit 1 }' ||
  c3x_fail 'the archive is refused: it has a hard link to a file outside of it'
[ -z "$(find tree -name '*
*')" ] || c3x_fail 'the archive is refused: a name has a line break'
find tree -type d ! -perm -700 -exec chmod u+rwx {} \; && find tree ! -type l -exec chmod ug-s,go-w {} + || exit`;

const strip = (levels: number): Script => script`level=0
while [ $level -lt ${levels} ]; do
  level=$((level + 1))
  set --
  for f in tree/* tree/.[!.]* tree/..?*; do
    if [ -d "$f" ] && ! [ -L "$f" ]; then set -- "$@" "$f"; fi
  done
  # shellcheck disable=SC2012 # The names only appear in a message.
  [ $# -eq 1 ] || c3x_fail "strip = ${levels} needs exactly one directory at level $level of the archive, which has:" "$(ls -Ap tree | head -n 10)"
  mv "$1" inner && rm -rf tree && mv inner tree || exit
done`;

function keepOnly(patterns: readonly string[]): Script {
  const others = patterns.flatMap((pattern) => [
    "!",
    "-path",
    `tree/${pattern}`,
    "!",
    "-path",
    `tree/${pattern}/*`,
  ]);
  return script`for pattern in ${patterns}; do
  # shellcheck disable=SC2012 # The names only appear in a message.
  [ -n "$(find tree -path "tree/$pattern")" ] || c3x_fail "include: nothing matches $pattern in the archive, which has:" "$(ls -Ap tree | head -n 10)"
done
find tree ! -type d ${others} -exec rm -f {} + || exit
find tree -mindepth 1 -depth -type d ${others} -exec rmdir {} + 2>/dev/null`;
}

/**
 * Ends the script if a symbolic link in `./tree` may lead out of it. A `..` after a name counts as that, since the name may be
 * another link.
 */
export const refuseExternalLinks: Script = script`find tree -type l | while IFS= read -r link; do
  target=$(readlink "$link") || exit
  rest=$target/ directory=\${link%/*}
  while :; do
    case $rest in
      ./*) ;;
      ../*) [ "$directory" != tree ] || break; directory=\${directory%/*} ;;
      *) break ;;
    esac
    rest=\${rest#*/}
  done
  case $rest in /* | ../* | */../*)
    c3x_fail "the archive is refused: the link \${link#tree/} -> $target may lead out of the directory, and later steps would follow it" 'Leave it out with exclude, or set allow_external_links = true.' ;;
  esac
done || exit`;

/** Leaves in `./tree` what the settings select, or ends the script. After `failures`. */
export function extract(desired: Desired<ArchiveSettings>): Script {
  const include = desired.include ?? [];
  return lines([
    unpackAll,
    strip(desired.strip ?? 0),
    ...(include.length === 0 ? [] : [keepOnly(include)]),
    ...(desired.exclude ?? []).map(
      (pattern) => script`find tree -path ${`tree/${pattern}`} -prune -exec rm -rf {} + || exit`,
    ),
    raw(`[ -n "$(ls -A tree)" ] || c3x_fail 'nothing is left of the archive to unpack'`),
  ]);
}
