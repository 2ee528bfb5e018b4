/** @module Finds the conditions that need attention on a host, with two read-only queries. */
import { raw, script } from "../../host/shell/script.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import {
  detectInitSystem,
  detectPackageManager,
  detectRebootRequired,
} from "../../resources/framework/index.ts";
import { createSecurityUpdatesQuery, listOutdatedServices } from "../../resources/index.ts";
import type { StoredInstance } from "../compare/claims.ts";
import { createQueryRunner, type QueryRunner } from "../read/run-query.ts";
import { notRootError } from "../read/system-query.ts";
import { buildCertificatesScript, checkCertificates, listCandidateFiles } from "./certificates.ts";
import { checkClock } from "./clock.ts";
import { buildUsageScript, checkFileSystems, listMountPoints } from "./file-systems.ts";
import type { HostHealth } from "./finding.ts";
import healthLibrary from "./health.sh";
import type { InstanceLookup } from "./renewals.ts";
import { checkFailedUnits, checkOutdatedServices, checkReboot } from "./services.ts";
import { checkUpdates } from "./updates.ts";

interface HealthRequest {
  /** The name of the host, for errors. */
  readonly host: string;
  /** The resource instances on the host, with the names of their steps. */
  readonly instances: readonly StoredInstance[];
  readonly findByType: InstanceLookup;
}

/** @throws HostError if a request fails, or the effective user is not root */
export async function surveyHealth(
  session: ReadOnlySession,
  { host, instances, findByType }: HealthRequest,
): Promise<HostHealth> {
  const run = createQueryRunner(
    session,
    host,
    "Check that the package manager and the file systems of the host respond.",
  );
  const { manager, init, mountPoints, clock } = await readBasics(run, host);
  const updatesQuery = createSecurityUpdatesQuery(manager);
  const files = listCandidateFiles(instances);
  return run(
    "read the updates, services, file systems and certificates",
    [
      raw(healthLibrary),
      script`c3x_section reboot; (${detectRebootRequired})
c3x_section outdated; ${listOutdatedServices}
c3x_print_deleted_code
c3x_print_failed_units ${init}`,
      buildUsageScript(mountPoints),
      buildCertificatesScript(files),
      updatesQuery?.script ?? raw(""),
    ],
    (sections) => {
      const updates = updatesQuery?.parse(sections);
      const listsAge = updates && Math.max(0, clock.received / 1000 - updates.listsTime);
      const results = [
        ...checkUpdates(updatesQuery && manager, updates, listsAge),
        ...checkReboot(sections),
        ...checkOutdatedServices(sections, init),
        ...checkFailedUnits(sections, init),
        ...checkFileSystems(sections, mountPoints),
        ...checkClock(clock),
        ...checkCertificates(sections, files, { findByType, now: new Date() }),
      ];
      return {
        findings: results.filter((one) => "remedy" in one),
        unchecked: results.filter((one) => "reason" in one),
        listsAge,
      };
    },
  );
}

/** Sends the first query. It does nothing slow, because its duration is the uncertainty of the host's time. */
function readBasics(run: QueryRunner, host: string) {
  const sent = Date.now();
  return run(
    "read the time, the package manager and the mounts",
    [
      detectPackageManager,
      detectInitSystem,
      script`c3x_section uid; id -u
c3x_section manager; c3x_manager
c3x_section init; c3x_init
c3x_show_as mounts /proc/self/mountinfo
c3x_section time; date +%s`,
    ],
    (sections) => {
      const getWord = (name: string) => /^\w+$/.exec(sections.get(name)?.trim() ?? "")?.[0] ?? "unknown";
      if (getWord("uid") !== "0") throw notRootError(host);
      return {
        manager: getWord("manager"),
        init: getWord("init"),
        mountPoints: listMountPoints(sections.lines("mounts")),
        clock: { hostTime: Number(getWord("time")), sent, received: Date.now() },
      };
    },
  );
}
