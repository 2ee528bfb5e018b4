/**
 * @module The `missing-handler` rule reports steps that write a service's configuration file without notifying a
 * handler to reload the service.
 */
import type { ResourceChange } from "../analyzer.ts";
import {
  fileKinds,
  getKnownText,
  getServiceName,
  getStringSetting,
  groupByMachine,
  isPresentResource,
} from "./instance-helpers.ts";
import { type BuiltInRule, exampleStep } from "./rule.ts";

/**
 * Maps services to their configuration paths when the path cannot be derived from the service name, such as
 * `/etc/mysql` for `mariadb`.
 */
const irregularConfigPaths: readonly (readonly [service: RegExp, path: RegExp])[] = [
  [/^sshd?$/, /^\/etc\/ssh\/sshd_config/],
  [/^(?:mariadb|mysqld?)$/, /^\/etc\/(?:mysql\/|my\.cnf)/],
  [/^(?:named|bind9)$/, /^\/etc\/(?:bind\/|named)/],
  [/^php[\d.]*-fpm$/, /^\/etc\/php(?:\/[\d.]+\/fpm\/|-fpm)/],
  [/^systemd-journald$/, /^\/etc\/systemd\/journald\.conf/],
  [/^systemd-timesyncd$/, /^\/etc\/systemd\/timesyncd\.conf/],
];

/** Matches files that take effect without a service reload. */
const noReloadNeededPattern = /^\/etc\/(?:cron|ssh\/(?!sshd_config))|htpasswd|\.(?:html?|sh)$/;

const unitDirectory = "/etc/systemd/system/";

const processSettingPattern =
  /^[ \t]*(?!Exec(?:Condition|StartPre|StartPost|Reload|Stop|StopPost)\b)\w+[ \t]*=/m;

const config = { path: '"/etc/nginx/conf.d/gzip.conf"', content: '"gzip_vary on;"' };
const service = exampleStep("nginx", "service", { name: '"nginx"', running: "true" });

export const missingHandler: BuiltInRule = {
  id: "missing-handler",
  description: "Service configuration does not notify a handler",
  severity: "warning",
  help:
    "Without a handler, the service keeps running with its old configuration, and an error in the new configuration goes unnoticed until the next restart. " +
    "The rule checks files that are named after a managed service on the same host. These files are `/etc/NAME/…`, `/etc/NAME.conf`, " +
    "`/etc/default/NAME`, the unit file and its drop-ins, if these configure the running process. The rule passes if the file's step or an enclosing module notifies any handler. It also passes if another step refers to that step or module in `triggers`.",
  example: {
    wrong: `${exampleStep("gzip", "file", config)}\n${service}`,
    right: `${exampleStep("gzip", "file", config, "notify = [handler.reload]")}\n${service}\nhandler "reload" {\n  service {\n    name   = "nginx"\n    action = "reload"\n  }\n}\n`,
  },
  *analyze(snapshot) {
    const planned = new Set(snapshot.resource_changes);
    for (const resources of groupByMachine(snapshot)) {
      const services = [...new Set(resources.flatMap(listRunningServices))];
      for (const resource of resources) {
        const { notifies, written } = resource.conn3x;
        const path =
          planned.has(resource) && written !== null && notifies.length === 0
            ? getConfigPath(resource)
            : undefined;
        const owner = path === undefined ? undefined : services.find((name) => isServiceConfig(path, name));
        if (owner === undefined) continue;
        const message = `The running ${owner} service will not pick up changes to this file. Add notify = [handler.NAME] with a handler that reloads or restarts the service.`;
        yield { address: resource.address, message };
      }
    }
  },
};

function listRunningServices(resource: ResourceChange): readonly string[] {
  const { running, enabled } = resource.change.after ?? {};
  const isStarted = isPresentResource(resource, "service", "systemd_unit") && (running ?? enabled) === true;
  const name =
    isStarted || isPresentResource(resource, "service_action")
      ? getStringSetting(resource, "name")
      : undefined;
  return name === undefined || /\.(?:timer|socket|path|mount|target)$/.test(name)
    ? []
    : [getServiceName(name)];
}

function getConfigPath(resource: ResourceChange): string | undefined {
  const isUnit = isPresentResource(resource, "systemd_unit");
  if (!isUnit && !isPresentResource(resource, ...fileKinds, "tree", "link")) return undefined;
  const path = isUnit
    ? `${unitDirectory}${getStringSetting(resource, "name")}`
    : getStringSetting(resource, "path");
  const isWholeUnitFile = isUnit || (isPresentResource(resource, "file") && path?.startsWith(unitDirectory));
  return isWholeUnitFile && !mayAffectRunningService(getKnownText(resource, "content")) ? undefined : path;
}

/**
 * Checks whether the known text of a unit file configures the process of a service. Other sections than [Service] control
 * when it starts, and the commands around a start, a reload or a stop are looked up when they are needed (systemd.service(5)).
 */
function mayAffectRunningService(text: string): boolean {
  const sections = text.split(/^(?=\[\w+\])/m);
  const hasKnownSection = sections.some((section) => section.startsWith("["));
  if (!hasKnownSection) return true;
  return sections.some((section) => section.startsWith("[Service]") && processSettingPattern.test(section));
}

function isServiceConfig(path: string, service: string): boolean {
  if (noReloadNeededPattern.test(path)) return false;
  const [, unit, named] =
    /^\/etc\/(?:systemd\/system\/([^/]+\.service)|(?:default\/|sysconfig\/|conf\.d\/)?([^/.]+))/.exec(path) ??
    [];
  if (unit !== undefined) return getServiceName(unit) === service;
  return (
    (named !== undefined && [named, `${named}d`, `${named}-server`].includes(service)) ||
    irregularConfigPaths.some(([name, files]) => name.test(service) && files.test(path))
  );
}
