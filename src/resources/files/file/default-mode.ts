/**
 * @module Plans the mode and group of a file with `default_mode`. A module sets it instead of `mode`, because the module
 * cannot consent to publishing a secret of its caller.
 */

import {
  definiteValue,
  formatMode,
  holdsPrivateKey,
  isPrivateFile,
  type ModifyRequest,
  resolveMode,
  Unknown,
} from "../../framework/index.ts";
import { contentSettings, type FileSettings } from "./schema.ts";

/** Sets the planned `mode`, and the planned `group` of a file with a secret. It must run after `planHash`. */
export function planDefaultMode(request: ModifyRequest<FileSettings>): void {
  const { diff } = request;
  const [defaultMode, privateGroup] = [diff.config("default_mode"), diff.config("private_group")];
  if (defaultMode === null || diff.isIgnored("mode")) return;
  const setsGroup = privateGroup !== null && diff.config("group") === null && !diff.isIgnored("group");
  const isOpen = privateGroup !== null && !diff.isKnown("sha256");
  if (defaultMode instanceof Unknown || privateGroup instanceof Unknown || isOpen) {
    diff.setNewComputed("mode");
    if (setsGroup) diff.setNewComputed("group");
    return;
  }
  const bits = resolveMode(defaultMode)!;
  const isPrivate = privateGroup !== null && hasSecret(request) && !isAlreadyExposed(request);
  diff.setNew("mode", formatMode(isPrivate ? bits & ~0o007 : bits));
  if (isPrivate && setsGroup) diff.setNew("group", privateGroup);
}

function hasSecret({ diff, localFiles }: ModifyRequest<FileSettings>): boolean {
  if (diff.config("secret_content") !== null) return true;
  const source = localFiles.get(definiteValue(diff.config("source")) ?? "");
  if (source?.state === "file") return source.hasPrivateKey === true;
  return contentSettings.some((name) => diff.isSensitive(name) || holdsPrivateKey(name, diff.config(name)));
}

/** Checks whether an unchanged file is world-readable, as the last apply has left it. An upgrade must not change the host. */
function isAlreadyExposed({ diff }: ModifyRequest<FileSettings>): boolean {
  if (diff.creating || diff.hasChange("sha256") || diff.isRewritten("secret_content")) return false;
  const modes = [diff.prior("mode"), diff.lastApplied("mode")];
  return modes.every((mode) => !isPrivateFile({ mode: resolveMode(mode ?? "") ?? 0 }));
}
