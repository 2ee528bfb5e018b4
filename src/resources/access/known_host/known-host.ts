/**
 * @module The `conn3x_known_host` kind, which manages the keys of one host name in a `known_hosts` file.
 *
 * It avoids these bugs of similar tools:
 * - A hashed entry is added again on every run.
 * - The output of ssh-keyscan is reported as a change whenever its order differs.
 * - An old key remains trusted alongside the new one, or in `known_hosts2`.
 * - Removing one name also removes the other names on the same line.
 * - The entry is written as `host:2222`, although ssh expects `[host]:2222`.
 *
 * See ansible/ansible#29363, #29224, #29343, #85637.
 */

import {
  type Config,
  type Diagnostic,
  defineStep,
  definiteValue,
  errorAt,
  hasUnknown,
  isSameSet,
  needUserAndHome,
  type Operation,
  type Planned,
  refuseUnreadableFile,
  subtractStrings,
} from "../../framework/index.ts";
import {
  claimSshFileEntries,
  editSshFile,
  isCreatedSshFile,
  isExternalEntry,
  listEditedSshFile,
  predictSshFile,
  sshFilesLock,
} from "../shared/openssh/ssh-file.ts";
import { findHostKeys, parseHostKeys, setHostKeys } from "./edit.ts";
import { type KnownHostsFiles, knownHostsFacts, locateKnownHosts } from "./facts.ts";
import { type KnownHostSettings, knownHostSettings } from "./schema.ts";

type PlannedKnownHost = Planned<KnownHostSettings>;

const getHostName = ({ name }: PlannedKnownHost): string => name.toLowerCase();
const formatId = (settings: PlannedKnownHost): string =>
  `${locateKnownHosts(settings)}:${getHostName(settings)}`;
const listDeclaredKeys = ({ state, key }: PlannedKnownHost): readonly string[] =>
  state === "absent" ? [] : parseHostKeys(definiteValue(key));

export const knownHostKind = defineStep({
  name: "known_host",
  description:
    "Manages the entries for one remote host in a `known_hosts` file, which `ssh` uses to verify that host. Hashed entries are recognised. Other host names on the same line and `@revoked` lines are kept. Other keys for the name are also removed from `known_hosts2`, which `ssh` reads as well.",
  example: `step "git_server" {
  known_host {
    name = "git.example.org"
    key  = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGUh"
  }
}`,
  settings: knownHostSettings,
  validate: ({ config }) => checkKnownHost(config),
  occupies: {
    id: {
      from: ["user", "path", "name"],
      format: ({ settings }) => formatId(settings),
    },
    lock: sshFilesLock,
    claims: ({ settings, ...host }) => [
      ...needUserAndHome(settings),
      ...(hasUnknown([settings.key, settings.state])
        ? []
        : claimSshFileEntries(locateKnownHosts(settings), host, [
            {
              part: `host:${getHostName(settings)}`,
              identifies: true,
              isAbsent: settings.state === "absent",
              setting: "key",
              edit: (lines) => setHostKeys(lines, getHostName(settings), listDeclaredKeys(settings), false),
            },
          ])),
    ],
  },
  read: {
    query: knownHostsFacts,
    exists: ({ settings, facts }) =>
      settings.state === "absent" || findHostKeys(facts.lines, getHostName(settings)).length > 0,
    values({ settings, facts, isImport }) {
      const name = getHostName(settings);
      const stale = subtractStrings(
        findHostKeys(facts.second?.lines ?? [], name),
        listDeclaredKeys(settings),
      );
      const found = [...findHostKeys(facts.lines, name), ...stale];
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
        : refuseUnreadableFile(locateKnownHosts(settings), { failure, phase }),
  },
  plan: {
    editedFiles: ({ facts }) => ({
      ...listEditedSshFile({ facts }),
      ...(facts.second && listEditedSshFile({ facts: facts.second })),
    }),
  },
  apply({ desired, facts }) {
    if (isExternalEntry(desired.state, desired.key)) return [];
    const [name, keys] = [getHostName(desired), listDeclaredKeys(desired)];
    return [
      ...editSshFile(locateKnownHosts(desired), facts, (lines) =>
        setHostKeys(lines, name, keys, desired.hash === true),
      ),
      ...filterSecondFile(facts, name, (key) => keys.includes(key)),
    ];
  },
  delete({ prior, facts, ownership }) {
    const [name, keys] = [getHostName(prior), listDeclaredKeys(prior)];
    return [
      ...editSshFile(
        locateKnownHosts(prior),
        facts,
        (lines) => setHostKeys(lines, name, subtractStrings(findHostKeys(lines, name), keys), false),
        isCreatedSshFile(ownership, facts),
      ),
      // Conn3x never adds keys to the second file, so they existed before the step.
      ...(prior.on_remove === "delete" ? filterSecondFile(facts, name, (key) => !keys.includes(key)) : []),
    ];
  },
  execution: {
    batch: {
      group: () => "known hosts",
      predict: predictSshFile(({ second }: KnownHostsFiles) => (second ? [second] : [])),
    },
  },
  import: {
    format: "NAME or USER/NAME",
    parse({ id }) {
      const [name = "", user] = id.slice(1).split("/").reverse();
      return { name, user: user || undefined };
    },
  },
  display: { title: ({ settings }) => `${settings.name} in ${locateKnownHosts(settings)}` },
});

/** Returns the operations that remove a host's keys from the second file, except those for which `keeps` returns true. */
const filterSecondFile = (
  { second }: KnownHostsFiles,
  name: string,
  keeps: (key: string) => boolean,
): readonly Operation[] =>
  second?.path === undefined
    ? []
    : editSshFile(second.path, second, (lines) =>
        setHostKeys(lines, name, findHostKeys(lines, name).filter(keeps), false),
      );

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
