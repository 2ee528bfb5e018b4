/**
 * @module Applies adjacent mounts as one transaction. The file systems are mounted in order, and then fstab is written and
 * systemd is reloaded once.
 */

import {
  type BatchHooks,
  findPathsInOptions,
  getFacts,
  isWithin,
  normalizeSlashes,
  type Operation,
  type PutOperation,
  quickScript,
  requirePrivate,
  type Stored,
} from "../../framework/index.ts";
import type { MountFacts } from "./facts.ts";
import { regenerateUnits } from "./fstab.ts";
import { needsFreshMount } from "./operations.ts";
import { isBind } from "./options.ts";
import type { MountSettings } from "./schema.ts";
import { namesLocalPaths } from "./source-roles.ts";

type Mount = Stored<MountSettings>;

export const mountBatch: BatchHooks<MountSettings, MountFacts> = {
  group: () => "mounts",
  predict({ step: { desired, found }, earlierOfKind }) {
    if (found.state !== "present") return undefined;
    const { facts } = found;
    // After a failed transaction, the step would unmount its file system a second time.
    if (needsFreshMount(desired, facts)) return undefined;
    // The batch cannot repeat the checks of images and of the sources of FUSE file systems.
    if (!isBind(desired.options) && namesLocalPaths({ ...facts, options: desired.options })) return undefined;
    const interferes = earlierOfKind.some((other) => {
      const earlier = getFacts(other.found)!;
      const sharesDevice = facts.device !== undefined && facts.source === earlier.source;
      return (
        sharesDevice || overlaps(other.desired, earlier, desired) || overlaps(desired, facts, other.desired)
      );
    });
    if (interferes) return undefined;
    const content = earlierOfKind.flatMap(({ operations }) => operations.filter(isWrite)).at(-1)?.content;
    return Buffer.isBuffer(content) ? { ...found, facts: { ...facts, fstab: { content } } } : found;
  },
  merge({ steps }) {
    const changes = steps.flatMap(({ desired, operations }, i) => {
      const live = operations.filter((one) => !isWrite(one) && !isReload(one));
      return i === 0 ? live : [checkPaths(desired), ...live];
    });
    const writes = steps.flatMap(({ operations }) => operations.filter(isWrite));
    if (writes.length === 0) return changes;
    return [...changes, { ...writes[0]!, content: writes.at(-1)!.content }, regenerateUnits];
  },
  mergesRemovals: true,
};

const isWrite = (operation: Operation): operation is PutOperation => operation.do === "put";

const isReload = (operation: Operation): boolean =>
  operation.do === "script" && operation.script === regenerateUnits.script;

/** Returns the mount point of a step, and the paths in its source and options. */
const listPaths = ({ path, source, options }: Mount): readonly string[] =>
  [path, ...(isBind(options) ? [String(source)] : []), ...findPathsInOptions(options)].map(normalizeSlashes);

/** Checks whether the mount point of one step contains a path of another step. */
const overlaps = ({ path }: Mount, { realPath = path }: MountFacts, other: Mount): boolean =>
  listPaths(other).some((one) => isWithin(one, normalizeSlashes(path)) || isWithin(one, realPath));

/**
 * Returns an operation that repeats the check of a step's paths, which a link may lead through an earlier mount. If it fails,
 * the step is applied alone and reports the reason.
 */
const checkPaths = (mount: Mount): Operation =>
  quickScript(`check the paths of ${mount.path}`, requirePrivate("location", listPaths(mount)));
