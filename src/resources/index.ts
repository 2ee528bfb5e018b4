import { LazyMap } from "../values/lazy-map.ts";
import { withVerification } from "./framework/verification.ts";
import { absentKind } from "./files/absent/absent.ts";
import { ansibleKind } from "./scripts/ansible/ansible.ts";
import { commandKind } from "./scripts/command/command.ts";
import { commandActionKind } from "./scripts/command_action/command-action.ts";
import { customKind } from "./scripts/custom/custom.ts";
import { customFactsKind } from "./scripts/custom_facts/custom-facts.ts";
import { httpRequestKind } from "./scripts/http_request/http-request.ts";
import { assertKind } from "./control/assert/assert.ts";
import { postgresqlRoleKind } from "./databases/postgresql_role/postgresql-role.ts";
import { postgresqlDatabaseKind } from "./databases/postgresql_database/postgresql-database.ts";
import { postgresqlGrantKind } from "./databases/postgresql_grant/postgresql-grant.ts";
import { mysqlDatabaseKind } from "./databases/mysql_database/mysql-database.ts";
import { mysqlUserKind } from "./databases/mysql_user/mysql-user.ts";
import { mysqlGrantKind } from "./databases/mysql_grant/mysql-grant.ts";
import { composeKind } from "./containers/compose/compose.ts";
import { containerKind } from "./containers/container/container.ts";
import { containerNetworkKind } from "./containers/container_network/container-network.ts";
import { containerVolumeKind } from "./containers/container_volume/container-volume.ts";
import { directoryKind } from "./files/directory/directory.ts";
import { factsKind } from "./data/facts/facts.ts";
import { fileKind } from "./files/file/file.ts";
import type { Kind, KindReference } from "./framework/kind.ts";
import { blockKind } from "./edits/block/block.ts";
import { replaceKind } from "./edits/replace/replace.ts";
import { iniKind } from "./edits/ini/ini.ts";
import { jsonValueKind, yamlValueKind, tomlValueKind } from "./edits/structured/structured.ts";
import { fragmentsKind } from "./files/fragments/fragments.ts";
import { treeKind } from "./files/tree/tree.ts";
import { hostsEntryKind } from "./edits/hosts_entry/hosts-entry.ts";
import { limitsKind } from "./edits/limits/limits.ts";
import { lineKind } from "./edits/line/line.ts";
import { linkKind } from "./files/link/link.ts";
import { packageKind } from "./software/package/package.ts";
import { packageUpgradeKind } from "./software/package_upgrade/package-upgrade.ts";
import { repositoryKind } from "./software/repository/repository.ts";
import { debconfKind } from "./software/debconf/debconf.ts";
import { alternativesKind } from "./software/alternatives/alternatives.ts";
import { divertKind } from "./software/divert/divert.ts";
import { flatpakKind } from "./software/flatpak/flatpak.ts";
import { snapKind } from "./software/snap/snap.ts";
import { pythonEnvironmentKind } from "./software/python_environment/python-environment.ts";
import { downloadKind } from "./software/download/download.ts";
import { archiveKind } from "./software/archive/archive.ts";
import { gitKind } from "./software/git/git.ts";
import { releaseDirectoryKind } from "./software/release_directory/release-directory.ts";
import { releaseRetentionKind } from "./software/release_retention/release-retention.ts";
import { certificateKind } from "./access/certificate/certificate.ts";
import { maintenanceActionKind } from "./control/maintenance_action/maintenance-action.ts";
import { waitForActionKind } from "./control/wait_for_action/wait-for-action.ts";
import { rebootKind } from "./control/reboot/reboot.ts";
import { serviceKind } from "./services/service/service.ts";
import { serviceActionKind } from "./services/service_action/service-action.ts";
import { sysctlKind } from "./system/sysctl/sysctl.ts";
import { mountKind } from "./storage/mount/mount.ts";
import { swapKind } from "./storage/swap/swap.ts";
import { cronKind } from "./services/cron/cron.ts";
import { systemdUnitKind } from "./services/systemd_unit/systemd-unit.ts";
import { timerKind } from "./services/timer/timer.ts";
import { hostnameKind } from "./system/hostname/hostname.ts";
import { timezoneKind } from "./system/timezone/timezone.ts";
import { localeKind } from "./system/locale/locale.ts";
import { kernelModuleKind } from "./system/kernel_module/kernel-module.ts";
import { filesystemKind } from "./storage/filesystem/filesystem.ts";
import { lvmKind } from "./storage/lvm/lvm.ts";
import { selinuxKind } from "./system/selinux/selinux.ts";
import { apparmorProfileKind } from "./system/apparmor_profile/apparmor-profile.ts";
import { userKind } from "./access/user/user.ts";
import { groupKind } from "./access/group/group.ts";
import { authorizedKeyKind } from "./access/authorized_key/authorized-key.ts";
import { sudoersKind } from "./access/sudoers/sudoers.ts";
import { sshdKind } from "./access/sshd/sshd.ts";
import { sshConfigOptionKind } from "./access/ssh_config_option/ssh-config-option.ts";
import { knownHostKind } from "./access/known_host/known-host.ts";
import { firewallRuleKind } from "./access/firewall_rule/firewall-rule.ts";
import { firewallRulesKind } from "./access/firewall_rules/firewall-rules.ts";
import { aclKind } from "./access/acl/acl.ts";
import { permissionsKind } from "./files/permissions/permissions.ts";
import { capabilitiesKind } from "./access/capabilities/capabilities.ts";
import { waitForKind } from "./control/wait_for/wait-for.ts";
import { commandData } from "./scripts/command/command-data-source.ts";
import { inventoryData } from "./data/sources/inventory.ts";
import type { ControllerDataSource, DataSource } from "./framework/data-source.ts";
import { templateStep } from "./files/template/template.ts";
import { factsData } from "./data/sources/facts.ts";
import { fileData } from "./data/sources/file.ts";
import { statKind } from "./data/stat/stat.ts";
import { findKind } from "./data/find/find.ts";
import { getentKind } from "./data/getent/getent.ts";
import { readFileKind } from "./data/read_file/read-file.ts";
import { queryKind } from "./scripts/query/query.ts";
import { getIdHooks } from "./framework/instance-id.ts";

/** Settings that hold arbitrary text, such as a line with a password or a URL with a token, rather than a name. */
const freeTextSettings: readonly string[] = ["line", "regexp", "command", "http", "url"];

/**
 * Records in the schema which settings the `id` is built from, so that the `id` becomes sensitive if any of them is.
 * An `id` that is built from free text is concealed, because OpenTofu and Terraform print IDs in every run.
 */
function withIdSensitivity<K extends Kind>(kind: K): K {
  const { schema } = kind;
  const concealed = getIdHooks(kind).from.some((name) => freeTextSettings.includes(name));
  const id = { ...schema.attributes.id!, reveals: getIdHooks(kind).from, ...(concealed && { concealed }) };
  return { ...kind, schema: { ...schema, attributes: { ...schema.attributes, id } } };
}

/** Adds `check` and `verify` blocks to a handler type. Other kinds are returned unchanged. */
const addVerification = (kind: Kind): Kind =>
  kind.role === "action" ? withVerification(kind, [waitForActionKind, commandActionKind]) : kind;

/**
 * The schema version of all built-in kinds. They share one, because they also share blocks, the format of their private
 * data and their records on hosts. Raise it with the first change to any of these after a release, so that earlier
 * releases refuse the state instead of dropping what they do not know.
 */
export const stateVersion = 6;

const withStateVersion = (kind: Kind): Kind => ({
  ...kind,
  schema: { ...kind.schema, version: stateVersion },
});

/**
 * The built-in resource types without their prefix, keyed by the heading under which the documentation lists them. The
 * functions let the CLI load only the kinds that a run uses.
 */
const categories = {
  Files: {
    file: () => fileKind,
    directory: () => directoryKind,
    link: () => linkKind,
    tree: () => treeKind,
    fragments: () => fragmentsKind,
    permissions: () => permissionsKind,
    absent: () => absentKind,
  },
  "Parts of files": {
    line: () => lineKind,
    block: () => blockKind,
    replace: () => replaceKind,
    ini: () => iniKind,
    json_value: () => jsonValueKind,
    yaml_value: () => yamlValueKind,
    toml_value: () => tomlValueKind,
    hosts_entry: () => hostsEntryKind,
    limits: () => limitsKind,
  },
  Software: {
    package: () => packageKind,
    package_upgrade: () => packageUpgradeKind,
    repository: () => repositoryKind,
    debconf: () => debconfKind,
    alternatives: () => alternativesKind,
    divert: () => divertKind,
    flatpak: () => flatpakKind,
    snap: () => snapKind,
    python_environment: () => pythonEnvironmentKind,
    download: () => downloadKind,
    archive: () => archiveKind,
    git: () => gitKind,
    release_directory: () => releaseDirectoryKind,
    release_retention: () => releaseRetentionKind,
  },
  "Services and schedules": {
    service: () => serviceKind,
    systemd_unit: () => systemdUnitKind,
    timer: () => timerKind,
    cron: () => cronKind,
  },
  System: {
    sysctl: () => sysctlKind,
    kernel_module: () => kernelModuleKind,
    hostname: () => hostnameKind,
    timezone: () => timezoneKind,
    locale: () => localeKind,
    selinux: () => selinuxKind,
    apparmor_profile: () => apparmorProfileKind,
  },
  Storage: {
    mount: () => mountKind,
    swap: () => swapKind,
    filesystem: () => filesystemKind,
    lvm: () => lvmKind,
  },
  "Accounts and access": {
    user: () => userKind,
    group: () => groupKind,
    authorized_key: () => authorizedKeyKind,
    sudoers: () => sudoersKind,
    sshd: () => sshdKind,
    ssh_config_option: () => sshConfigOptionKind,
    known_host: () => knownHostKind,
    firewall_rule: () => firewallRuleKind,
    firewall_rules: () => firewallRulesKind,
    acl: () => aclKind,
    capabilities: () => capabilitiesKind,
    certificate: () => certificateKind,
  },
  Databases: {
    postgresql_database: () => postgresqlDatabaseKind,
    postgresql_role: () => postgresqlRoleKind,
    postgresql_grant: () => postgresqlGrantKind,
    mysql_database: () => mysqlDatabaseKind,
    mysql_user: () => mysqlUserKind,
    mysql_grant: () => mysqlGrantKind,
  },
  Containers: {
    container: () => containerKind,
    container_network: () => containerNetworkKind,
    container_volume: () => containerVolumeKind,
    compose: () => composeKind,
  },
  "Scripts and APIs": {
    command: () => commandKind,
    custom: () => customKind,
    custom_facts: () => customFactsKind,
    http_request: () => httpRequestKind,
    ansible: () => ansibleKind,
  },
  "Reading from hosts": {
    stat: () => statKind,
    find: () => findKind,
    getent: () => getentKind,
    read_file: () => readFileKind,
    query: () => queryKind,
    facts: () => factsKind,
  },
  "Run control": { assert: () => assertKind, wait_for: () => waitForKind, reboot: () => rebootKind },
  Handlers: {
    service_action: () => serviceActionKind,
    command_action: () => commandActionKind,
    wait_for_action: () => waitForActionKind,
    maintenance_action: () => maintenanceActionKind,
  },
} satisfies Record<string, Record<string, () => Kind>>;

type Categories = typeof categories;

/** The name of a built-in resource type without its prefix, such as `file` or `service_action`. */
export type BuiltInKindName = { [C in keyof Categories]: keyof Categories[C] }[keyof Categories];

/** Returns the category of a built-in resource type, such as `Files`. Returns undefined for any other type. */
export const findCategory = (type: string): string | undefined =>
  Object.entries(categories).find(([, members]) =>
    Object.keys(members).some((name) => `conn3x_${name}` === type),
  )?.[0];

const registered = new LazyMap<string, Kind>();
for (const [name, getKind] of Object.values(categories).flatMap(Object.entries<() => Kind>))
  registered.define(`conn3x_${name}`, () => withStateVersion(withIdSensitivity(addVerification(getKind()))));

/** All built-in and plug-in resource types, keyed by type name (such as `conn3x_file`). */
export const kinds: ReadonlyMap<string, Kind> = registered;

/**
 * Returns every block type that a step or handler can contain: all registered resource types, plus `template`, which
 * compiles to `file`.
 */
export const documentedKinds = (): readonly KindReference[] =>
  [...kinds.values()].flatMap((kind) => (kind.type === templateStep.type ? [kind, templateStep] : [kind]));

let generation = 0;

/**
 * Returns a counter that increases whenever a plug-in resource type is added or removed. Use it to invalidate caches
 * derived from {@link kinds}.
 */
export const kindsGeneration = (): number => generation;

/**
 * Registers a resource type from a plug-in. Call it before any code reads {@link kinds}. The registry is global because
 * a process works with only one configuration directory.
 */
export function addKind(kind: Kind): void {
  const added = withIdSensitivity(kind);
  pluginKinds.add(added);
  registered.define(kind.type, () => added);
  generation++;
}

const pluginKinds = new WeakSet<Kind>();

/** Checks whether a resource type comes from a plug-in, which is either a JavaScript module or a program. */
export const isFromPlugin = (kind: Kind): boolean =>
  pluginKinds.has(kind) || (kind.role === "step" && kind.program !== undefined);

/** Removes a resource type from the registry. */
export function removeKind(type: string): void {
  registered.delete(type);
  generation++;
}

// Exported individually because the provider, the compiler and the analyzers have special handling for these resource
// types.
export {
  findEffectiveRule,
  type FirewallRule,
  isBlocking,
  parseRule as parseFirewallRule,
  ruleFromSettings,
  rulesOverlap,
  withPositions,
} from "./framework/firewall/rule.ts";
export { factsData, factsKind, customFactsKind, templateStep };
export { parseFacts } from "./data/facts/parse.ts";
export { describeSampleHost, sampleSystems } from "./data/facts/sample-systems.ts";

// A survey reads and names objects as their kinds do.
export { getKeyFileKey } from "./access/authorized_key/key-tracking.ts";
export { type FirewallQueryKey, firewallFacts } from "./framework/firewall/facts.ts";
export { formatRule as formatFirewallRule, isCatchAll } from "./framework/firewall/rule.ts";
export { parseOption as parseSshOption } from "./access/shared/openssh/config-line.ts";
export {
  getKeyFingerprint,
  isBlankOrComment,
  parseKeyLine,
  parseKeyLines,
  validatePublicKeys,
} from "./access/shared/openssh/public-key.ts";
export { matchList as matchSudoersList, splitSudoersLines } from "./access/sudoers/shell-access.ts";
export { default as sshdSettingsLibrary } from "./access/shared/openssh/sshd-settings.sh";
export { removeUnwantedLines, withLine } from "./edits/line/edit.ts";
export { getJobKey, identifyUnmarkedJob } from "./services/cron/job.ts";
export { listOutdatedServices, parseOutdatedServices } from "./software/package/shared/outdated-services.ts";
export {
  createSecurityUpdatesQuery,
  type SecurityUpdates,
} from "./software/package/security-updates.ts";

// The core revokes the grants in these files for every kind.
export { omitStatements, type Statement } from "./access/grants/grant-entry.ts";
export { createGrantMatcher, getGrantKey, isGrantKey } from "./access/grants/grant-key.ts";
export { parseGrantFile } from "./access/grants/parse-grant-file.ts";

// The core applies these guards to the steps of every kind.
export {
  allGuards,
  buildGuardDefinitions,
  buildInspection,
  buildSshdRestart,
  buildSshdRestartUndo,
  changesLoginKeyLines,
  type Guard,
  type GuardedPaths,
  type GuardFinding,
  hasChanged,
  type InspectedChange,
  listSshPorts,
  needsSshdRestart,
  replacesHostKey,
} from "./access/guards/index.ts";

const dataSourceGetters = new Map<string, () => DataSource | ControllerDataSource>([
  ["conn3x_file", () => fileData],
  ["conn3x_command", () => commandData],
  ["conn3x_facts", () => factsData],
  ["conn3x_inventory", () => inventoryData],
]);

/** All data sources, keyed by type (such as `conn3x_file`). */
export const dataSources: ReadonlyMap<string, DataSource | ControllerDataSource> = LazyMap.from(
  dataSourceGetters,
  (get) => get(),
);
export { isEssentialService } from "./services/service/lockout.ts";
