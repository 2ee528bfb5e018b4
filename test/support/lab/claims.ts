/**
 * @module Reserves lab hosts for test files. A host that one file has used is reset before the next file receives it.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { LabHost } from "./host.ts";
import type { Lab } from "./lab.ts";
import { withLock } from "./lock.ts";
import { defaultProfile, type ProfileName } from "./profiles.ts";
import { LabError } from "./run.ts";

/** Identifies a process by its ID and start time, because IDs are reused (proc(5), field 22 of `stat`). */
function readProcessIdentity(id: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${id}/stat`, "utf8");
    return `${id} ${stat.slice(stat.lastIndexOf(")") + 2).split(" ")[19]}`;
  } catch {
    return undefined;
  }
}

function isClaimed(file: string): boolean {
  if (!existsSync(file)) return false;
  const holder = readFileSync(file, "utf8");
  return readProcessIdentity(Number.parseInt(holder, 10)) === holder;
}

/**
 * Reserves clean hosts for this process and waits until they accept logins. New hosts are created if necessary.
 * @param profile the profile of the hosts. Hosts of the default profile are named `web1`, `web2` and so on, and other
 * hosts are named after their profile.
 * @throws LabError if too few hosts are free or a host fails to start
 */
export async function acquireHosts(
  lab: Lab,
  count: number,
  profile: ProfileName = defaultProfile,
): Promise<readonly LabHost[]> {
  const claims = join(lab.directory, "claims");
  const used = join(lab.directory, "used");
  const names = await withLock(join(lab.directory, "claims.lock"), async () => {
    for (const directory of [claims, used]) await mkdir(directory, { recursive: true });
    const prefix = profile === defaultProfile ? "web" : `${profile}-`;
    const all = Array.from({ length: 240 }, (_, position) => `${prefix}${position + 1}`);
    const free = all.filter((name) => !isClaimed(join(claims, name))).slice(0, count);
    if (free.length < count)
      throw new LabError(`${count} hosts were requested, but only ${free.length} are free`);
    for (const name of free) await writeFile(join(claims, name), readProcessIdentity(process.pid) ?? "");
    return free;
  });
  const dirty = new Set(readdirSync(used));
  const known = lab.hosts();
  const [, fresh] = await Promise.all([
    Promise.all(
      known.filter(({ name }) => names.includes(name) && dirty.has(name)).map((host) => host.reset()),
    ),
    lab.up(
      names.filter((name) => !dirty.has(name)),
      profile,
    ),
  ]);
  for (const { name } of fresh) await writeFile(join(used, name), "");
  return names.map((name) => lab.host(name));
}

/** Releases reserved hosts without resetting them. */
export async function releaseHosts(lab: Lab, hosts: readonly LabHost[]): Promise<void> {
  for (const { name } of hosts) await rm(join(lab.directory, "claims", name), { force: true });
}
