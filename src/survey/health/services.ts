/** @module Reports a required reboot, and the services that have failed or still run old code. */
import type { Sections } from "../../resources/framework/query-output-sections.ts";
import { parseOutdatedServices } from "../../resources/index.ts";
import type { CheckResults } from "./finding.ts";
import { patchRemedy } from "./updates.ts";

export function checkReboot(sections: Sections): CheckResults {
  const result = sections.get("reboot")?.trim();
  if (result === "unneeded") return [];
  if (result === "required") return [{ check: "reboot", detail: "required", remedy: patchRemedy }];
  return [{ check: "reboot", reason: "the check did not finish" }];
}

/** A stock host has no needrestart. The memory maps then decide, although they do not reveal outdated scripts. */
export function checkOutdatedServices(sections: Sections, init: string): CheckResults {
  const check = "outdated_service";
  const report = (names: readonly string[]): CheckResults =>
    [...new Set(names)].map((name) => ({ check, name, remedy: "Restart the service, or reboot" }));
  const { names, isChecked } = parseOutdatedServices(sections.get("outdated") ?? "unchecked");
  if (isChecked) return report(names);
  const groups = sections.all("deleted-code");
  if (!sections.has("maps") || (init !== "systemd" && groups.length > 0))
    return [{ check, reason: "the services that run replaced code could not be identified" }];
  return report(groups.flatMap((text) => systemService.exec(text)?.[1] ?? []));
}

/** Matches the line of systemd's hierarchy in `/proc/PID/cgroup`. See cgroups(7). */
const systemService =
  /^\d+:(?:name=systemd)?:\/system\.slice\/(?:[^/\n]+\.slice\/)*([^/\n]+\.service)(?:\/|$)/m;

export function checkFailedUnits(sections: Sections, init: string): CheckResults {
  const check = "failed_unit";
  if (init === "none") return [];
  if (!sections.has("failed-units")) return [{ check, reason: `${init} did not list its failed services` }];
  const remedy = init === "systemd" ? "See systemctl status, and restart it" : "See its log, and restart it";
  return sections.lines("failed-units").flatMap((line) => {
    const name = /\S+/.exec(line)?.[0];
    return name === undefined ? [] : { check, name, remedy };
  });
}
