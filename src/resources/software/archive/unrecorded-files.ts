/** @module Lists the files that an extraction would destroy although no earlier extraction has left them as they are. */

import { type Script, script } from "../../framework/index.ts";
import { parseEntryRule } from "./manifest.ts";

/**
 * An awk program that prints the regular files which are going to be replaced or deleted, and which differ from the previous
 * manifest. Those that have the size of their replacement go to the file `similar` instead.
 */
const selectProgram = `${parseEntryRule}
input == "previous" { recorded[path] = part[5] ":" part[6]; next }
input == "obsolete" { if (part[1] == "new") size[path] = "none"; next }
input == "entries" { size[path] = part[1] ~ /^8/ ? part[4] : "none"; next }
part[1] !~ /^8/ || !(path in size) || recorded[path] == part[4] ":" part[5] || seen[path]++ { next }
index(ENVIRON["c3x_edited"], "\\n" path "\\n") { next }
{ if (size[path] == part[4]) print path >"similar"; else print path }`;

/** An awk program that reads the output of sha256sum, and then prints the paths whose hash differs from that in the archive. */
const compareProgram = `!listed { hash[substr($0, 67)] = $1; next }
!($0 in hash) || hash[$0] != hash["tree" substr($0, length(ENVIRON["c3x_root"]) + 1)]`;

/**
 * Returns a script that prints the absolute paths. Run it in the staging directory of `installArchive`.
 *
 * @param edited the paths of the files that only later steps have modified
 */
export const listUnrecordedFiles = (edited: readonly string[]): Script => script`
c3x_stat_listed entries obsolete | c3x_edited=${`\n${edited.join("\n")}\n`} awk ${selectProgram} input=previous previous input=obsolete obsolete input=entries entries input=now -
[ ! -s similar ] || awk ${'{ print; print "tree" substr($0, length(ENVIRON["c3x_root"]) + 1) }'} similar |
  tr '\n' '\000' | xargs -0 sha256sum 2>/dev/null | awk ${compareProgram} - listed=1 similar`;
