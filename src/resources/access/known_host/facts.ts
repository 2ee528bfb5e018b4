/**
 * @module Reads the file that a `known_host` step writes, and the second file that ssh reads by default, such as
 * `known_hosts2`. See `UserKnownHostsFile` and `GlobalKnownHostsFile` in ssh_config(5).
 */

import {
  buildRecordsScript,
  type FactQuery,
  lines,
  maxContentsResponseBytes,
  parseRecords,
  type Script,
  script,
} from "../../framework/index.ts";
import {
  buildSshFileQuery,
  createLocator,
  type OpensshFileFacts,
  parseFile,
  parseSshFile,
  type SshFileLocation,
  splitHomeLocation,
  sshFileFunctions,
} from "../shared/openssh/ssh-file.ts";
import { systemFile } from "./schema.ts";

export const locateKnownHosts = createLocator("known_hosts", systemFile);

/** The file that a step writes, together with the second file that ssh reads. */
export interface KnownHostsFiles extends OpensshFileFacts {
  /** The second file, if it exists. Conn3x only removes keys from it. */
  readonly second?: OpensshFileFacts;
}

/** Returns a script that prints the second file, unless it is missing or one file is a symbolic link to the other. */
function buildSecondFileQuery(location: string): readonly Script[] {
  const isInHome = splitHomeLocation(location) !== undefined;
  if (!isInHome && location !== systemFile) return [];
  return [
    script`c3x_first=${isInHome ? script`"\${c3x_home%/}"/.ssh/known_hosts` : systemFile}
# shellcheck disable=SC3013 # Every supported shell has -ef, and POSIX.1-2024 includes it.
if [ -f "$c3x_first"2 ] && ! { [ "$c3x_first" -ef "$c3x_first"2 ] && { [ -L "$c3x_first" ] || [ -L "$c3x_first"2 ]; }; }; then
  c3x_print_text_file "$c3x_first"2 y second
fi`,
  ];
}

export const knownHostsFacts: FactQuery<KnownHostsFiles, string, SshFileLocation> = {
  subject: locateKnownHosts,
  hidesResponse: true,
  maxResponseBytes: (subjects) => maxContentsResponseBytes(subjects + 1),
  buildScript: (locations) =>
    buildRecordsScript(
      locations.map((location) => lines([buildSshFileQuery(location), ...buildSecondFileQuery(location)])),
      sshFileFunctions,
    ),
  parse: (stdout, locations) =>
    parseRecords(stdout, locations.length).map((record, i) => {
      const first = parseSshFile(record, locations[i]!);
      if (first.state !== "present" || first.facts.path === undefined || !record.has("second")) return first;
      const { path, account } = first.facts;
      const second = parseFile(record, `${path}2`, { section: "second", ...(account && { account }) });
      if (second.state === "unreadable")
        return { ...second, why: `cannot be checked, because ssh also reads ${path}2, which ${second.why}` };
      return second.state === "present"
        ? { ...first, facts: { ...first.facts, second: second.facts } }
        : first;
    }),
};
