/**
 * @module The `conn3x_hosts_entry` step, which manages the addresses of a host name in `/etc/hosts`.
 *
 * It avoids these problems of Puppet's `host`, Salt's `host.present` and hand-written `lineinfile` tasks:
 * - A name cannot have both an IPv4 and an IPv6 address.
 * - An outdated line remains and takes precedence.
 * - `localhost` is removed together with another name on its line.
 * - `db` is confused with `db2`.
 *
 * See saltstack/salt#29313, #49392 and ansible/ansible#4926.
 */

import {
  type Config,
  checkLineLength,
  checkPresence,
  claimParts,
  type DeleteRequest,
  type Diagnostic,
  defineStep,
  errorAt,
  filePartHooks,
  knownStrings,
  listPartNames,
  nameImport,
  type Stored,
  type TextFile,
  warningAt,
} from "../../framework/index.ts";
import { findOtherAddress, findOwnAliases, haveEquivalentItems, hostsFile, hostsPart } from "./edit.ts";
import { type HostsEntrySettings, hostsEntrySettings } from "./schema.ts";

const file = filePartHooks(hostsPart);

const tableSegment = `host table:${hostsFile}`;

export const hostsEntryKind = defineStep({
  name: "hosts_entry",
  description: "Manages the IP addresses of a host name in `/etc/hosts`. The import ID is the host name.",
  example: `step "database" {
  hosts_entry {
    name      = "db.example.org"
    addresses = ["192.0.2.10", "2001:db8::10"]
    aliases   = ["db"]
  }
}`,
  settings: hostsEntrySettings,
  validate: ({ config }) => [
    ...checkPresence(config, ["addresses"]),
    ...checkLocalhost(config),
    ...checkLength(config),
  ],
  ...file,
  occupies: {
    ...file.occupies,
    id: { from: ["name"], format: ({ settings }) => settings.name.toLowerCase() },
    paths: [hostsFile],
    // The claim on the table as a whole makes the names of all other steps part of `ownership.kept`.
    claims: ({ settings, facts }) => [
      ...file.occupies.claims({ settings, facts }).map((claim) => ({ ...claim, setting: "name" })),
      ...(settings.state === "absent"
        ? []
        : ([
            claimParts([tableSegment], "name"),
            {
              key: [tableSegment, `host name:${settings.name.toLowerCase()}`],
              role: "sets",
              setting: "name",
            },
          ] as const)),
    ],
  },
  read: {
    ...file.read,
    warnings: ({ settings, facts }) => [
      ...warnOfOverriddenAliases(settings, facts),
      ...warnOfCloudInit(settings, facts),
    ],
  },
  plan: {
    ...file.plan,
    check({ planned, known, prior, facts, context }) {
      // The refresh has checked the prior aliases, and a step for an alias removes it from the other lines.
      const aliases = knownStrings(planned.aliases).filter(
        (alias) =>
          !prior?.aliases?.includes(alias) &&
          !context
            ?.plannedClaims?.("host table")
            .some(({ key }) => key[1] === `host name:${alias.toLowerCase()}`),
      );
      return [
        ...file.plan.check({ planned, facts }),
        ...(known ? warnOfOverriddenAliases({ ...known, aliases }, facts) : []),
        ...(known && prior === undefined ? warnOfCloudInit(known, facts) : []),
      ];
    },
  },
  apply: ({ desired, facts, prior, ownership }) =>
    file.apply({
      facts,
      desired: prior === undefined ? desired : withOwnAliases(desired, { facts, ownership }),
    }),
  delete: ({ prior, ...request }) =>
    file.delete({
      ...request,
      prior: prior.on_remove === "delete" ? prior : withOwnAliases(prior, request),
    }),
  import: nameImport,
});

/**
 * Fills in omitted `aliases` from the host, so that they move and disappear together with the name. An earlier
 * configuration or another step for the same name may have written them, and no step would remove them otherwise.
 * The aliases stay in place if another step declares one of them as its name.
 */
function withOwnAliases<S extends Pick<Stored<HostsEntrySettings>, "name" | "aliases" | "state">>(
  settings: S,
  { facts: { content }, ownership }: Pick<DeleteRequest<HostsEntrySettings, TextFile>, "facts" | "ownership">,
): S {
  if (settings.aliases !== null || settings.state === "absent" || content === undefined) return settings;
  const aliases = findOwnAliases(content, settings);
  const declared = listPartNames(ownership.kept, "host name");
  return aliases?.some((alias) => declared.includes(alias.toLowerCase()))
    ? settings
    : { ...settings, aliases };
}

/** Warns about aliases that have another address. The step leaves those lines alone, because they belong to other names. */
function warnOfOverriddenAliases(
  {
    name,
    addresses,
    aliases,
    state,
  }: Pick<Stored<HostsEntrySettings>, "name" | "addresses" | "aliases" | "state">,
  { content }: TextFile,
): readonly Diagnostic[] {
  if (state === "absent" || addresses === null || content === undefined) return [];
  return (aliases ?? []).flatMap((alias) => {
    const other = findOtherAddress(content, alias, { name, addresses });
    if (other === undefined) return [];
    const detail = `Line ${other.lineNumber} of ${hostsFile} maps ${alias} to ${other.address}, so programs may use that address instead of the address of ${name}. To remove the alias from that line, add a later hosts_entry step with name = "${alias}" and the same addresses as this step. If two steps declare the alias, remove it from one of them instead.`;
    return [warningAt("aliases", "host-alias-overridden", "Another line overrides the alias", detail)];
  });
}

/** cloud-init's templates for the file start with this comment. */
function warnOfCloudInit(
  { state }: Pick<Stored<HostsEntrySettings>, "state">,
  { content }: TextFile,
): readonly Diagnostic[] {
  if (state === "absent" || !content?.includes("has configured 'manage_etc_hosts' as True")) return [];
  const detail = `cloud-init rewrites ${hostsFile} at every boot, which deletes this entry. Set manage_etc_hosts to localhost in the machine's user data or in /etc/cloud/cloud.cfg.d, and delete cloud-init's comment from the file.`;
  return [warningAt("name", "hosts-file-rewritten", "Entry will be lost at the next boot", detail)];
}

const localhost = /^(?:localhost[46]?(?:\.localdomain[46]?)?|ip6-localhost|ip6-loopback)\.?$/i;

/**
 * Rejects an entry that maps `localhost` to a non-loopback address (RFC 6761, 6.3). If entries are generated from host
 * facts, a compromised host could otherwise call itself `localhost` and receive credentials meant for local services.
 */
function checkLocalhost({ name, aliases, addresses }: Config<HostsEntrySettings>): readonly Diagnostic[] {
  const isLoopback = (address: string) =>
    address.startsWith("127.") || haveEquivalentItems([address], ["::1"]);
  const names = [...knownStrings([name]), ...knownStrings(aliases)];
  if (!names.some((one) => localhost.test(one)) || knownStrings(addresses).every(isLoopback)) return [];
  const detail =
    "The name or one of the aliases refers to localhost, which may only resolve to addresses in 127.0.0.0/8 or to ::1. If you took the name from a host's facts, first change that host's hostname to something other than localhost.";
  return [errorAt("addresses", "invalid-localhost-address", "Invalid address for localhost", detail)];
}

/** Rejects names that do not fit on one line. musl would read the end of a name as the address of the following names. */
function checkLength({ name, aliases, addresses, state }: Config<HostsEntrySettings>): readonly Diagnostic[] {
  const [longest = ""] = knownStrings(addresses).toSorted((a, b) => b.length - a.length);
  const line = [longest, ...knownStrings([name]), ...knownStrings(aliases)].join(" ");
  return checkLineLength(
    { path: hostsFile, state },
    knownStrings(aliases).length > 0 ? "aliases" : "name",
    line,
  );
}
