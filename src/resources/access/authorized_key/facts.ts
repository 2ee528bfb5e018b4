/**
 * @module Reads the file that an `authorized_key` step writes, and the other files that sshd reads for the same user.
 */

import { lines, script } from "../../../host/shell/script.ts";
import { conventionalHome } from "../../framework/accounts/settings.ts";
import { mostOfContents } from "../../framework/paths/file-contents.ts";
import type { FactQuery, Found } from "../../framework/reading.ts";
import { askRecords, parseRecords, type Sections } from "../../framework/sections.ts";
import {
  askSshFile,
  inHome,
  locator,
  parseFile,
  parseSshFile,
  type SshFile,
  type SshLocation,
  sshFileFunctions,
} from "../shared/openssh/ssh-file.ts";
import type { AuthorizedKey } from "./schema.ts";

export const locate = locator("authorized_keys");

/** Like {@link locate}, but a `path` in the user's conventional home has the same name as the default file. */
export function keyFileName(settings: AuthorizedKey): string {
  const home = conventionalHome(settings.user);
  return locate(settings.path === `${home}/.ssh/authorized_keys` ? { ...settings, path: null } : settings);
}

/** Another file of sshd's `AuthorizedKeysFile`. */
export interface OtherKeyFile {
  readonly path: string;
  /** Whether its path does not depend on the user, so that its keys may log in as other users too. */
  readonly isShared: boolean;
  readonly found: Found<SshFile>;
}

/** The step's own file, with the user's other files. */
export interface KeyFiles extends SshFile {
  /** Empty for a step that sets `path`. */
  readonly others: readonly OtherKeyFile[];
  /** Whether sshd is known not to read the step's own file. */
  readonly isIgnored: boolean;
  /** Whether sshd reads the step's `path` for root too. It is only set in a plan that adds a key. */
  readonly isReadForRoot?: boolean;
  /** Returns whether another step declares a member. It is only set when a stored step is changed or removed. */
  readonly isDeclared?: (member: string) => boolean;
  /** The stored object, including the keys that it shares with other steps. It is set together with `isDeclared`. */
  readonly stored?: AuthorizedKey;
}

/**
 * `c3x_other_key_files USER` runs after `c3x_in_home`. It prints a section `other` with `SCOPE PATH` for each file, and the
 * content of existing ones as `other N`. It prints `ignored` if sshd does not read `~/.ssh/authorized_keys`.
 *
 * The tokens and the default are those of sshd_config(5). The default applies where `sshd -T` fails, as it does without root.
 * The client address is one for documentation (RFC 5737), so that `Match Address` blocks do not apply. OpenSSH 10 expands globs.
 */
const otherFilesFunction = script`c3x_other_key_files() {
  [ -n "$c3x_entry" ] || return 0
  c3x_login=$1 c3x_number=0 c3x_ignored=y c3x_own=\${c3x_home%/}/.ssh/authorized_keys
  c3x_patterns=$(sshd -T -C "user=$1,host=client.invalid,addr=192.0.2.1,laddr=192.0.2.2,lport=22" 2>/dev/null </dev/null |
    sed -n 's/^authorizedkeysfile //p')
  set -f
  set -- \${c3x_patterns:-.ssh/authorized_keys .ssh/authorized_keys2}
  set +f
  for c3x_pattern do
    case $c3x_pattern in none) continue ;; /* | %h*) ;; *) c3x_pattern=%h/$c3x_pattern ;; esac
    c3x_expanded= c3x_scope=shared
    while [ "\${c3x_pattern#*[%]}" != "$c3x_pattern" ]; do
      c3x_expanded=$c3x_expanded\${c3x_pattern%%[%]*} c3x_pattern=\${c3x_pattern#*[%]}
      case $c3x_pattern in
        h*) c3x_expanded=$c3x_expanded\${c3x_home%/} c3x_scope=user ;;
        u*) c3x_expanded=$c3x_expanded$c3x_login c3x_scope=user ;;
        U*) c3x_expanded=$c3x_expanded\${c3x_entry%%:*} c3x_scope=user ;;
        *) c3x_expanded=$c3x_expanded% ;;
      esac
      c3x_pattern=\${c3x_pattern#?}
    done
    c3x_expanded=$c3x_expanded$c3x_pattern
    case $c3x_patterns in *[*?[]*) IFS=; set -- $c3x_expanded; unset IFS ;; *) set -- "$c3x_expanded" ;; esac
    for c3x_keys do
      if [ "$c3x_keys" = "$c3x_own" ]; then c3x_ignored=; continue; fi
      if [ "$c3x_keys" -ef "$c3x_own" ] && [ "$(readlink -f "$c3x_keys")" = "$(readlink -f "$c3x_own")" ]; then c3x_ignored=; continue; fi
      c3x_section other "$c3x_scope $c3x_keys"
      [ ! -e "$c3x_keys" ] || c3x_print_text_file "$c3x_keys" y "other $c3x_number"
      c3x_number=$((c3x_number + 1))
    done
  done
  [ -z "$c3x_ignored" ] || c3x_section ignored
}`;

export const keyFileFacts: FactQuery<KeyFiles, string, SshLocation> = {
  subject: locate,
  hidesAnswer: true,
  most: (subjects) => mostOfContents(subjects + 1),
  ask: (locations) =>
    askRecords(
      locations.map((location) => {
        const [user] = inHome(location) ?? [];
        return lines([askSshFile(location), ...(user ? [script`c3x_other_key_files ${user}`] : [])]);
      }),
      lines([sshFileFunctions, otherFilesFunction]),
    ),
  parse: (stdout, locations) =>
    parseRecords(stdout, locations.length).map((record, i) => {
      const own = parseSshFile(record, locations[i]!);
      if (own.state !== "present") return own;
      return {
        ...own,
        facts: { ...own.facts, others: parseOthers(record, own.facts), isIgnored: record.has("ignored") },
      };
    }),
};

const parseOthers = (record: Sections, { account }: SshFile): readonly OtherKeyFile[] =>
  record.all("other").map((text, i) => {
    const path = text.slice(text.indexOf(" ") + 1);
    const found: Found<SshFile> = record.has(`other ${i}`)
      ? parseFile(record, path, { section: `other ${i}`, ...(account && { account }) })
      : { state: "absent" };
    return { path, isShared: text.startsWith("shared "), found };
  });
