/** @module Reports the local, writable file systems that are nearly out of space or inodes. */
import { lines, type Script, script } from "../../host/shell/script.ts";
import type { Sections } from "../../resources/framework/query-output-sections.ts";
import type { CheckResults } from "./finding.ts";

/** The default of the alert in conn3x//prometheus. */
const maxPercent = 90;

/** Remote file systems can hang and are their server's concern, and reading an automount point would mount it. */
const skippedTypes = /^(?:nfs4?|cifs|smb3|ceph|9p|afs|lustre|virtiofs|fuse|fuse\..*|autofs|nsfs|hugetlbfs)$/;

/** The kernel's interfaces, and the mounts of containers, which come and go. */
const skippedPaths =
  /^\/(?:proc|sys|dev(?!\/shm$))(?:\/|$)|^\/(?:run|var\/lib)\/(?:docker|containerd|containers|kubelet)\/./;

/** Returns one mount point for each file system to check, from the lines of `/proc/self/mountinfo` (proc(5)). */
export function listMountPoints(mountinfo: readonly string[]): readonly string[] {
  const mounts = mountinfo.map((line) => {
    const fields = line.split(" ");
    const [, , device, , escaped = "", options = ""] = fields;
    const path = escaped.replace(/\\([0-7]{3})/g, (_, code) => String.fromCharCode(Number.parseInt(code, 8)));
    const [type = "", , superOptions = ""] = fields.slice(fields.indexOf("-") + 1);
    const isReadOnly = [options, superOptions].some((list) => list.split(",").includes("ro"));
    return { device, path, type, isReadOnly };
  });
  // A later mount hides an earlier one at the same path.
  const visible = [...new Map(mounts.map((mount) => [mount.path, mount])).values()];
  const selected = visible
    .filter(({ path }) => /^\/[^\0]*$/.test(path) && !skippedPaths.test(path))
    .filter(({ type, isReadOnly }) => !isReadOnly && !skippedTypes.test(type))
    .sort((a, b) => a.path.length - b.path.length);
  return [...Map.groupBy(selected, ({ device }) => device).values()].map(([first]) => first!.path);
}

export const buildUsageScript = (mountPoints: readonly string[]): Script =>
  lines(mountPoints.map((path) => script`c3x_print_usage ${path}`));

export function checkFileSystems(sections: Sections, mountPoints: readonly string[]): CheckResults {
  const check = "file_system";
  if (mountPoints.length === 0) return [{ check, reason: "no writable file system was found" }];
  return mountPoints.flatMap((name): CheckResults => {
    const numbers = /^(\d+) (\d+) (\d+) (\d+) (\d+)\n$/.exec(sections.get(`usage ${name}`) ?? "");
    if (numbers === null) return [{ check, reason: `${name} could not be read` }];
    const [blocks = 0, free = 0, available = 0, inodes = 0, freeInodes = 0] = numbers.slice(1).map(Number);
    const exceeded = [
      describeUsage(blocks - free, available, "space"),
      describeUsage(inodes - freeInodes, freeInodes, "inodes"),
    ].filter((text) => text !== undefined);
    if (exceeded.length === 0) return [];
    return [{ check, name, detail: `${exceeded.join(" and ")} used`, remedy: "Delete files, or enlarge it" }];
  });
}

/** Computes the percentage as df does, which rounds up and does not count the space that is reserved for root. */
function describeUsage(used: number, available: number, resource: string): string | undefined {
  const percent = Math.ceil((100 * used) / (used + available));
  return percent > maxPercent ? `${percent}% of ${resource}` : undefined;
}
