/**
 * @module The `conn3x_known_host` kind, which manages the keys of one host name in a `known_hosts` file.
 *
 * It avoids these bugs of similar tools:
 * - A hashed entry is added again on every run.
 * - The output of ssh-keyscan is reported as a change whenever its order differs.
 * - An old key remains trusted alongside the new one.
 * - Removing one name also removes the other names on the same line.
 * - The entry is written as `host:2222`, although ssh expects `[host]:2222`.
 *
 * See ansible/ansible#29363, #29224, #29343, #85637.
 */

import {
  type Config,
  createsFile,
  type Diagnostic,
  defineStep,
  definiteValue,
  errorAt,
  hasUnknown,
  isSameSet,
  type Planned,
  refuseUnreadableFile,
  requireAccounts,
  subtractStrings,
} from "../../framework/index.ts";
import {
  claimSshFileEntry,
  createLocator,
  editSshFile,
  expandHome,
  isExternalEntry,
  listEditedSshFile,
  listSshFilePath,
  sshFileFacts,
  sshFilesLock,
} from "../shared/openssh/ssh-file.ts";
import { findHostKeys, parseHostKeys, setHostKeys } from "./edit.ts";
import { type KnownHostSettings, knownHostSettings, systemFile } from "./schema.ts";

const locate = createLocator("known_hosts", systemFile);

type PlannedKnownHost = Planned<KnownHostSettings>;

const getHostName = ({ name }: PlannedKnownHost): string => name.toLowerCase();
const formatId = (settings: PlannedKnownHost): string => `${locate(settings)}:${getHostName(settings)}`;
const listDeclaredKeys = ({ state, key }: PlannedKnownHost): readonly string[] =>
  state === "absent" ? [] : parseHostKeys(definiteValue(key));

export const knownHostKind = defineStep({
  name: "known_host",
  description:
    "Manages the entries for one remote host in a `known_hosts` file, which `ssh` uses to verify that host. Hashed entries are recognised. Other host names on the same line and `@revoked` lines are kept.",
  example: `step "git_server" {
  known_host {
    name = "git.example.com"
    key  = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGUh"
  }
}`,
  settings: knownHostSettings,
  validate: ({ config }) => checkKnownHost(config),
  occupies: {
    id: {
      from: ["user", "path", "name"],
      format: ({ settings }) => formatId(settings),
      equivalent: ({ settings }) => expandHome(formatId(settings)),
    },
    lock: sshFilesLock,
    otherPaths: listSshFilePath,
    container: ({ settings }) => expandHome(locate(settings)),
    createsContainer: createsFile,
    pathClaims: ({ settings, realNames }) =>
      hasUnknown([settings.key, settings.state])
        ? []
        : [
            claimSshFileEntry(locate(settings), realNames, "key", (lines) =>
              setHostKeys(lines, getHostName(settings), listDeclaredKeys(settings), false),
            ),
          ],
  },
  read: {
    query: sshFileFacts(locate),
    exists: ({ settings, facts }) =>
      settings.state === "absent" || findHostKeys(facts.lines, getHostName(settings)).length > 0,
    values({ settings, facts, isImport }) {
      const found = findHostKeys(facts.lines, getHostName(settings));
      if (
        (!isImport && isExternalEntry(settings.state, settings.key)) ||
        isSameSet(found, listDeclaredKeys(settings))
      )
        return {};
      return settings.state === "absent" ? { state: "present" } : { key: found.join("\n") };
    },
    onFailure: ({ settings, failure, phase }) =>
      phase === "apply" && isExternalEntry(settings.state, settings.key)
        ? []
        : refuseUnreadableFile(locate(settings), { failure, phase }),
  },
  plan: { editedFiles: listEditedSshFile, needs: ({ planned }) => requireAccounts(planned, "user", "user") },
  apply: ({ desired, facts }) =>
    isExternalEntry(desired.state, desired.key)
      ? []
      : editSshFile(locate(desired), facts, (lines) =>
          setHostKeys(lines, getHostName(desired), listDeclaredKeys(desired), desired.hash === true),
        ),
  delete({ prior, facts, createdContainer }) {
    const name = getHostName(prior);
    return editSshFile(
      locate(prior),
      facts,
      (lines) =>
        setHostKeys(lines, name, subtractStrings(findHostKeys(lines, name), listDeclaredKeys(prior)), false),
      createdContainer,
    );
  },
  import: {
    format: "NAME or USER/NAME",
    parse({ id }) {
      const [name = "", user] = id.slice(1).split("/").reverse();
      return { name, user: user || undefined };
    },
  },
  display: { title: ({ settings }) => `${settings.name} in ${locate(settings)}` },
});

function checkKnownHost({ name, key, state, hash }: Config<KnownHostSettings>): readonly Diagnostic[] {
  if (key === null && state === "present")
    return [
      errorAt(
        "key",
        "missing-argument",
        "Missing required setting",
        'The setting "key" is required. Set it, or set state = "absent" to remove the entry.',
      ),
    ];
  if (hash === true && /[*?]/.test(definiteValue(name) ?? ""))
    return [
      errorAt(
        "hash",
        "host-pattern-not-hashable",
        "Cannot hash a host pattern",
        'The setting "name" contains a wildcard, and a hashed pattern would not match any host. Remove "hash".',
      ),
    ];
  return [];
}
