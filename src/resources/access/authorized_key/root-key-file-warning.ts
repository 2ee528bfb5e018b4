/**
 * @module Warns before a user's key is added to a file that also authorizes logins as root (canonical/cloud-init#3829).
 */

import {
  type Diagnostic,
  definiteValue,
  type FollowUpHooks,
  getFacts,
  isPlanRead,
  quoted,
  raw,
  script,
  warningAt,
} from "../../framework/index.ts";
import sshdSettingsLibrary from "../shared/openssh/sshd-settings.sh";
import { getFileLines } from "./additional-key-files.ts";
import { findDeclaredEntries, parseDeclaredKeys, parseKeyEntries } from "./edit.ts";
import { keyFileFacts, locateKeyFile, type UserAuthorizedKeysFiles } from "./facts.ts";
import type { AuthorizedKeySettings, AuthorizedKeyStepValues } from "./schema.ts";

/**
 * Checks whether the keys in the configured `path` also allow logging in as root. This query only runs when a plan adds
 * a key. Before a restricted key in `path` can be removed, it reads the user's other key files instead.
 */
export const rootKeyFilesFollowUp: FollowUpHooks<AuthorizedKeySettings, UserAuthorizedKeysFiles> = {
  buildProbe({ facts, settings, purpose }) {
    const path = definiteValue(settings.path);
    const mayRemove = path !== undefined && (purpose === "act" || purpose === "plan_removal");
    if (mayRemove && findDeclaredEntries(facts.lines, settings).some(({ before }) => before.length > 0)) {
      const query = keyFileFacts.buildScript([locateKeyFile({ user: settings.user })]);
      return { type: "script", script: query, hidesResponse: true };
    }
    if (!isPlanRead(purpose) || path === undefined || settings.user === "root" || settings.state === "absent")
      return undefined;
    const existing = new Set(parseKeyEntries(facts.lines).map(({ key }) => key));
    if (typeof settings.key === "string" && parseDeclaredKeys(settings).every(({ key }) => existing.has(key)))
      return undefined;
    return {
      type: "script",
      script: script`${raw(sshdSettingsLibrary)}
for file in $(c3x_print_sshd_settings -C user=root,host=client.invalid,addr=192.0.2.1,laddr=192.0.2.2,lport=22 |
  sed -n 's/^authorizedkeysfile //p'); do
  # shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
  case $file in /*) if [ "$file" = ${path} ] || [ "$file" -ef ${path} ]; then echo shared; fi ;; esac
done`,
    };
  },
  parse({ response: { stdout }, facts }) {
    if (/^(?:shared\n)*$/.test(stdout.toString())) return { ...facts, isReadForRoot: stdout.length > 0 };
    const home = getFacts(keyFileFacts.parse(stdout, ["~user"])[0]!);
    const others = home?.others.filter(({ path }) => path !== facts.path).flatMap(getFileLines) ?? [];
    const isOther = home !== undefined && !home.isIgnored && home.path !== facts.path;
    return { ...facts, linesOutsidePath: [...(isOther ? home.lines : []), ...others] };
  },
};

export function warnAboutSharedPath(
  { isReadForRoot }: UserAuthorizedKeysFiles,
  settings: AuthorizedKeyStepValues,
): readonly Diagnostic[] {
  if (!isReadForRoot) return [];
  const detail = `sshd reads ${quoted(String(settings.path))} for both ${settings.user} and other users. Any key in that file can also be used to log in as those users, including root if sshd permits root logins. Use a separate file for each user, for example by setting AuthorizedKeysFile to /etc/ssh/keys/%u. If this access is intended, set user = "root".`;
  return [warningAt("path", "shared-key-file", "Key file is shared with other users", detail)];
}
