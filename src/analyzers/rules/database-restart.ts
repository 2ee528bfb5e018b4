/** @module The `database-restart` rule reports plans that restart a database on all hosts at once. */

import { optional } from "valibot";
import { asArray } from "../../values/json/json-tree.ts";
import type { ResourceChange } from "../analyzer.ts";
import { nonEmptyStrings } from "../loaders/validation.ts";
import {
  getHostName,
  getServiceName,
  getStringSetting,
  getUncommentedText,
  isPresentResource,
} from "./instance-helpers.ts";
import type { BuiltInRule } from "./rule.ts";

const knownDatabase =
  /^(?:postgres(?:ql)?|patroni|mysqld?|mariadb|mongodb?|redis|valkey|etcd|cassandra|scylla|elasticsearch|opensearch|clickhouse|cockroach(?:db)?|couchdb|influxdb)(?:-?[\d.]+)?(?:-server)?$/;

export const databaseRestart: BuiltInRule = {
  id: "database-restart",
  description: "Database restarts on all hosts at once",
  severity: "error",
  needsPlan: true,
  help:
    "The rule reports a handler or command that restarts a database on all of a circuit's two or more hosts at the same time. No replica is available during the restart, and a configuration error takes all replicas down. " +
    "Add `rollout { batch = 1 }` to the circuit, or use `-limit`. The rule skips a database that the same plan installs, because that database is not in service yet. " +
    'Common database services are recognised automatically. List additional services in the `analyzer` block: `databases = ["ledger"]`.',
  settings: () => ({ databases: optional(nonEmptyStrings) }),
  *analyze({ resource_changes, conn3x }, settings) {
    const named = asArray(settings.databases).map((name) => getServiceName(String(name)));
    const isDatabase = (name: string) => knownDatabase.test(name) || named.includes(name);
    const installed = Map.groupBy(
      resource_changes.filter((one) => isPresentResource(one, "package") && one.conn3x.effect === "new"),
      getHostName,
    );
    const restarts = [...resource_changes, ...conn3x.left_out].flatMap((resource) =>
      listRestartedServices(resource)
        .filter(
          (service) =>
            isDatabase(service) &&
            !installed.get(getHostName(resource))?.some((one) => installsService(one, service)),
        )
        .map((service) => ({ service, resource, host: getHostName(resource) ?? "" })),
    );
    for (const group of Map.groupBy(
      restarts,
      ({ service, resource }) => `${resource.conn3x.circuit} ${service}`,
    ).values()) {
      const hosts = new Set(group.map(({ host }) => host));
      const running = group.filter(({ resource }) => resource.conn3x.effect === "runs");
      if (hosts.size < 2 || new Set(running.map(({ host }) => host)).size < hosts.size) continue;
      const { batches = [] } =
        conn3x.rollouts.find(({ circuit }) => circuit === group[0]!.resource.conn3x.circuit) ?? {};
      if (batches.filter((batch) => batch.some((host) => hosts.has(host))).length > 1) continue;
      for (const { service, resource } of running)
        yield {
          address: resource.address,
          message: `${service} restarts on all ${hosts.size} hosts in one batch. Add rollout { batch = 1 } to the circuit.`,
        };
    }
  },
};

const installsService = ({ change: { after } }: ResourceChange, service: string): boolean =>
  [after?.name, ...asArray(after?.names)].some(
    (name) => getProductName(String(name)) === getProductName(service),
  );

/**
 * Reduces a service or package name to the product name so that the two can be compared. For example, `mysqld` and
 * `mysql-server` both become `mysql`.
 */
const getProductName = (name: string): string => name.replace(/(?:db?)?(?:-?[\d.]+)?(?:-server|-org)?$/, "");

function listRestartedServices(resource: ResourceChange): readonly string[] {
  if (isPresentResource(resource, "service_action"))
    return getStringSetting(resource, "action") === "restart"
      ? [getServiceName(getStringSetting(resource, "name") ?? "")]
      : [];
  if (!isPresentResource(resource, "command", "command_action")) return [];
  const script = ["run", "argv", "script"].map((name) => getUncommentedText(resource, name)).join("\n");
  const calls = script.matchAll(
    /\bsystemctl (?:-\S+ )*(?:try-)?restart ([^\n;&|]+)|\bservice (\S+) restart/g,
  );
  return [...calls].flatMap(([, units, service]) =>
    (units ?? service ?? "").split(/[\s"']+/).map(getServiceName),
  );
}
