/** @module Names the other accounts that a key still opens after a plan has revoked it. */

import {
  buildRecordsScript,
  type CheckRequest,
  type Claim,
  defineHostCheck,
  excerpt,
  type FactQuery,
  getFacts,
  type HostCheck,
  lines,
  listClaimedNames,
  parseRecords,
  raw,
  warningAt,
} from "../../framework/index.ts";
import { keyPatternFunctions } from "../shared/openssh/key-patterns.ts";
import { getKeyFingerprint } from "../shared/openssh/public-key.ts";
import { sshFileFunctions } from "../shared/openssh/ssh-file.ts";
import { getFileLines, listPerUserFiles } from "./additional-key-files.ts";
import { editKeys, parseDeclaredKeys, parseKeyEntries, revokeKeys } from "./edit.ts";
import { parseKeyFiles, type UserAuthorizedKeysFiles } from "./facts.ts";
import otherKeyFilesLibrary from "./other-key-files.sh";
import type { AuthorizedKeySettings } from "./schema.ts";

/** A file that authorizes a key. `user` is undefined if several accounts share the file. */
type KeyLocation = { readonly user: string | undefined; readonly path: string };

type KeyIndex = ReadonlyMap<string, readonly KeyLocation[]>;

function parseIndex(stdout: Buffer): KeyIndex {
  const count = parseRecords(stdout, 1)[0]!.all("account").length;
  const entries = parseRecords(stdout, count + 1).flatMap((record) => {
    const user = record.get("user");
    const files = user === undefined ? [] : parseKeyFiles(record);
    return files.flatMap((file) =>
      parseKeyEntries(getFileLines(file)).map(({ key }) => ({
        key,
        path: file.path,
        user: file.isShared ? undefined : user,
      })),
    );
  });
  return Map.groupBy(entries, ({ key }) => key);
}

/** Reads the key files of all accounts once in a run, regardless of the number of steps that revoke a key. */
const query: FactQuery<KeyIndex, null, object> = {
  subject: () => null,
  reuseKey: () => "",
  hidesResponse: true,
  maxResponseBytes: () => 128 * 2 ** 20,
  buildScript: (_subjects, _isApplying, earlier) =>
    earlier?.[0]
      ? raw("")
      : buildRecordsScript(
          [raw("c3x_print_all_key_files")],
          lines([sshFileFunctions, keyPatternFunctions, raw(otherKeyFilesLibrary)]),
        ),
  parse: (stdout, _subjects, earlier) => [
    { state: "present", facts: (earlier?.[0] as KeyIndex | undefined) ?? parseIndex(stdout) },
  ],
};

const maxNames = 10;

/** Returns the check for the keys that a change revokes, or undefined if it revokes none. */
export function checkRemainingAccess({
  planned,
  facts,
  prior,
}: Pick<CheckRequest<AuthorizedKeySettings, UserAuthorizedKeysFiles>, "planned" | "facts" | "prior">):
  | HostCheck
  | undefined {
  const files = listPerUserFiles(facts);
  const others = files.flatMap(getFileLines);
  const after = [...editKeys(facts.lines, planned, prior), ...revokeKeys(others, planned, prior)];
  const remaining = new Set(parseKeyEntries(after).map(({ key }) => key));
  const before = [...parseDeclaredKeys(planned), ...parseKeyEntries([...facts.lines, ...others])];
  const keys = new Map(before.filter(({ key }) => !remaining.has(key)).map((entry) => [entry.key, entry]));
  if (keys.size === 0) return undefined;
  const claims = [facts, ...files].flatMap(({ path }) =>
    [...keys.keys()].map(
      (key): Claim => ({ key: [`revoked key:${key} ${path}`], role: "forbids", setting: "key" }),
    ),
  );
  const check = defineHostCheck(
    { type: "authorized keys of all users", read: { query } },
    {
      object: {},
      evaluate(found, plannedClaims) {
        const revoked = listClaimedNames(plannedClaims, "revoked key", "forbids");
        const deleted = listClaimedNames(plannedClaims, "user", "forbids");
        const sentences = [...keys].flatMap(([key, entry]) => {
          const fingerprint = getKeyFingerprint(entry);
          const names = (getFacts(found)?.get(key) ?? [])
            .filter(({ user = "", path }) => !revoked.has(`${key} ${path}`) && !deleted.has(user))
            .map(({ user, path }) => `${excerpt(user ?? "several users")} (${excerpt(path)})`);
          return names.length === 0
            ? []
            : `The key ${fingerprint} is revoked for ${planned.user}, but is still authorized for ${summarize(names, ", ")}.`;
        });
        if (sentences.length === 0) return [];
        const detail = `${summarize(sentences, "\n")}\nUnless another change in this plan revokes that access, add an authorized_key step with state = "absent" for each of these users.`;
        return [
          warningAt("key", "key-authorized-elsewhere", "Revoked key still opens other accounts", detail),
        ];
      },
    },
  );
  return { ...check, claims };
}

function summarize(items: readonly string[], separator: string): string {
  const unique = [...new Set(items)];
  const rest = unique.length > maxNames ? [`and ${unique.length - maxNames} more`] : [];
  return [...unique.slice(0, maxNames), ...rest].join(separator);
}
