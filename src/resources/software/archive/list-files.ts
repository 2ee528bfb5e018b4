/** @module Lists the files that an `archive` step delivers, without extracting them. */
import {
  definiteValue,
  type FileListing,
  hasUnknown,
  type Planned,
  programCheckFunctions,
  raw,
  requirePrivate,
  script,
} from "../../framework/index.ts";
import { verifyChecksum } from "../download/fetch.ts";
import { selectExtractedFiles } from "./extract.ts";
import { type ArchiveFacts, parseEntryRule } from "./manifest.ts";
import type { ArchiveSettings } from "./schema.ts";

/** An awk program that prints the files in a manifest, relative to `$c3x_root`. */
const printFilesProgram = `${parseEntryRule}
part[2] !~ /^4/ && index(path, ENVIRON["c3x_root"]) == 1 { print substr(path, length(ENVIRON["c3x_root"]) + 1) }`;

/**
 * Returns the query that lists the files, from the manifest if the planned archive is already extracted, and otherwise
 * from `host_source`. Returns undefined for an archive that only the apply transfers to the host.
 */
export function listArchiveFiles(
  settings: Planned<ArchiveSettings>,
  { manifest, fingerprint, differing }: ArchiveFacts,
): FileListing | undefined {
  if (hasUnknown(settings.fingerprint)) return undefined;
  const source = definiteValue(settings.host_source);
  if (fingerprint === settings.fingerprint && !differing.some((path) => path === source))
    return {
      script: script`cd -P -- ${settings.path} && c3x_root=\${PWD%/}/ awk ${printFilesProgram} ${manifest}`,
    };
  if (source === undefined) return undefined;
  // A file with another checksum is not the planned archive. An earlier step may still replace it.
  // The checksum does not make the source trusted, because another user could swap the file after it has been verified.
  const checksum = definiteValue(settings.checksum);
  return {
    script: script`${programCheckFunctions}
archive=${source}
[ -f "$archive" ] || exit
${requirePrivate("object", [source])} || exit
${checksum === undefined ? raw("") : verifyChecksum(checksum, raw('"$archive"'))}
unset TAR_OPTIONS UNZIP UNZIPOPT ZIPINFO ZIPINFOOPT
export LC_ALL=C.UTF-8
if [ "$(od -An -tx1 -N2 "$archive" | tr -d ' \n')" = 504b ]; then
  names=$(unzip -Z -1 "$archive") && printf '%s\n' "$names" | sed '/[/]/!s,[\],/,g'
else tar -tf "$archive"; fi`,
    select: (entries) => selectExtractedFiles(settings, entries),
  };
}
