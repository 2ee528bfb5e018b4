/**
 * @module Finds the checksum of a URL in a list. Lines are those of sha256sum(1): `HEX  NAME`, `HEX *NAME`, with `--tag`
 * `SHA256 (NAME) = HEX`; or of openssl-dgst(1): `SHA256(NAME)= HEX`. A first line without a name stands for any file.
 */
import { unescape as percentDecode } from "node:querystring";
import { type Script, script } from "../../../host/shell/script.ts";

/** A list may have one file name in several directories: the line counts that has most of the end of the URL's path. */
const bestLine = String.raw`BEGIN { depth = split(ENVIRON["c3x_path"], wanted, "/") }
{ sub(/[ \t\r]+$/, ""); digest = $1; name = $0; sub(/^[ \t]*[^ \t]+[ \t]*\*?/, "", name) }
/^[A-Za-z0-9-]+ ?\(.*\) ?= / { digest = $NF; name = $0; sub(/^[^(]*\(/, "", name); sub(/\) ?= [^ ]*$/, "", name) }
digest !~ /^[0-9a-fA-F]+$/ { next }
NR == 1 && (name == "" || name == "-") { found = digest }
{
  sub(/^\.\//, "", name); count = split(name, parts, "/"); same = 0
  while (same < count && same < depth && parts[count - same] "" == wanted[depth - same] "") same++
  rank = 2 * same + (same == count)
  if (same > 0 && rank > best) { best = rank; found = digest }
}
END { print tolower(found) }`;

/**
 * Sets `c3x_digest`: empty if the list has no line for the URL.
 *
 * @param list a shell word: the path of the list
 */
export const lookUp = (url: string, list: Script): Script =>
  script`c3x_digest=$(c3x_path=${percentDecode(url.replace(/[?#].*/, "")).replaceAll("\0", "")} awk ${bestLine} <${list})`;
