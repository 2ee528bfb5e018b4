/** @module Defines the services, which record every start and reload with the files that they loaded. */
import type { LabHost } from "../../support/lab/host.ts";
import type { Theme } from "../themes/theme.ts";
import { bundleServices, keys } from "./bundles.ts";
import { moduleKey, vendorService } from "./configuration.ts";
import type { Fault } from "./generate.ts";

export const packageName = "conn3x-lib";

/** A file with one line break. Steps read it, and it is the result of the commands that never have to run. */
export const newlineFile = "/usr/local/bin/newline";

/** The directory in which commands create their results. Snapshots do not include it. */
export const resultDirectory = "/run/edits-results";

const allServices = [
  ...new Set(bundleServices.flatMap((service) => keys.map((key) => service.replace(moduleKey, key)))),
];

/** A start loads the unit's version and the files, and a reload loads only the files. */
const recorder = `#!/bin/sh
cd /run/edits
if [ -e fail ]; then echo "$2 failed-$1" >>log; exit 1; fi
echo "$2 $1" >>log
if [ $1 = start ]; then echo "unit $VERSION" >$2.unit; fi
cat /etc/$2/conf.d/*.conf >$2.files 2>/dev/null || true
`;

/**
 * Returns a unit file. Its process keeps the user busy. The type `forking` spares the second for which Conn3x monitors
 * a simple service.
 */
export const renderUnit = (service: string, version: number, user = service): string => `[Unit]
StartLimitIntervalSec=0
[Service]
Type=forking
User=${user}
Environment=VERSION=${version}
ExecStartPre=+/usr/local/bin/record start ${service}
ExecStart=/usr/bin/setsid -f /bin/sleep infinity
ExecReload=+/usr/local/bin/record reload ${service}
[Install]
WantedBy=multi-user.target
`;

/** Prepares the stage. The probe prints the accounts and the package, whose files the oracle does not compare. */
export const servicesTheme: Theme = {
  name: "edits",
  templates: [],
  manualChanges: [],
  prepare: `mkdir -p /etc/${vendorService}/conf.d
cat >/usr/local/bin/record <<'END'\n${recorder}END
chmod 755 /usr/local/bin/record
echo >${newlineFile}
cat >/lib/systemd/system/${vendorService}.service <<'END'\n${renderUnit(vendorService, 1, "root")}END`,
  restore: `systemctl stop ${allServices.join(" ")}; systemctl daemon-reload; systemctl reset-failed
rm -rf /run/edits* /var/lib/conn3x-changes* /var/tmp/conn3x-changes*; mkdir /run/edits ${resultDirectory}
systemctl start ${vendorService}; : >/run/edits/log`,
  probe: `getent passwd ${allServices.join(" ")} | awk -F: '{ print "user:" $1, $5 }'
getent group ${allServices.join(" ")} | awk -F: '{ print "group:" $1, $3 }'
if [ -e /usr/share/${packageName}/version ]; then echo package:${packageName} installed; fi`,
};

/** The scripts that begin and end each fault. */
export const faultScripts: Readonly<Record<Fault, readonly [begin: string, end: string]>> = {
  handler: ["touch /run/edits/fail", "rm /run/edits/fail"],
  outage: ["systemctl stop ssh", "systemctl reset-failed ssh; systemctl start ssh"],
};

export interface ServiceStatus {
  readonly name: string;
  readonly isRunning: boolean;
  /** The sorted lines of the files that the service has loaded, including `unit VERSION`. */
  readonly loaded: readonly string[];
  /** The starts, reloads and commands since the last call of {@link readServices}. */
  readonly events: readonly string[];
}

/** Reads the status of all services, and clears their log. */
export async function readServices(host: LabHost): Promise<readonly ServiceStatus[]> {
  const output = await host.must(
    `systemctl is-active ${allServices.join(" ")}; cd /run/edits; grep -r ''; : >log`,
  );
  const lines = output.split("\n");
  const after = (prefix: string) =>
    lines.filter((line) => line.startsWith(prefix)).map((line) => line.slice(prefix.length));
  return allServices.map((name, index) => ({
    name,
    isRunning: lines[index] === "active",
    loaded: [...after(`${name}.unit:`), ...after(`${name}.files:`)].sort(),
    events: after(`log:${name} `),
  }));
}
