/**
 * @module Detects an ACL entry that a mode would mask. The group bits of a mode are the ACL mask (acl(5)), so the step
 * that grants the entry widens them, and the step that sets the mode narrows them again.
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint } from "../../host/login/index.ts";
import { parseModeChange } from "../../values/file-mode.ts";
import { at } from "../../values/path.ts";
import { getDeliveredName } from "../../values/schema/file-roles.ts";
import { hasSensitivePath, knownSetting, type PathRequirement } from "./path-conflicts.ts";
import { describeInstance, diagnosticLocation, isEnforced } from "./planned-instance.ts";
import { isReachedByRecursion } from "./purge-conflicts.ts";

/** A mode that a step enforces on one path. */
interface EnforcedMode {
  readonly path: string;
  readonly mode: number;
  readonly isDirectory: boolean;
}

/** Returns an error for each step whose ACL entry needs group bits that another step removes from the mode. */
export const findAclMaskConflicts = (claims: readonly PathRequirement[]): readonly Diagnostic[] =>
  claims.flatMap((granter) => {
    if (granter.grants === undefined || !isEnforced(granter.instance, "permissions")) return [];
    for (const other of claims) {
      if (other.host !== granter.host || !areNested(granter.path, other.path)) continue;
      const masked = [...listEnforcedModes(other), ...listRecursiveModes(other, granter, claims)].find(
        (enforced) => isMasked(granter, enforced),
      );
      if (masked !== undefined) return [maskedEntryError(granter, other, masked)];
    }
    return [];
  });

const areNested = (a: string, b: string): boolean =>
  (getDeliveredName(a, b) ?? getDeliveredName(b, a)) !== undefined;

/**
 * Returns the modes that a step enforces on its own path and on the entries that it copies. A symbolic mode counts as the
 * widest mode that it leaves unchanged.
 */
function listEnforcedModes({ instance, setting, path, fileType, entries }: PathRequirement): EnforcedMode[] {
  if (setting !== "path") return [];
  const own = isEnforced(instance, "mode") ? knownSetting(instance.planned, "mode") : undefined;
  const copied = entries !== undefined && isEnforced(instance, "source") ? [...entries()] : [];
  return [
    ...(entries === undefined ? [{ path, mode: own, fileType }] : []),
    ...copied.map(([name, entry]) => ({ ...entry, path: `${path}/${name}` })),
  ].flatMap(({ path, mode, fileType }) => {
    const isDirectory = fileType === "directory";
    const change = typeof mode === "string" ? parseModeChange(mode) : undefined;
    return change === undefined ? [] : [{ path, mode: change(0o777, isDirectory), isDirectory }];
  });
}

/** Returns the mode that a directory's `recurse` option enforces on the path of an ACL entry or on its contents. */
function listRecursiveModes(
  directory: PathRequirement,
  { path, host, grants }: PathRequirement,
  claims: readonly PathRequirement[],
): EnforcedMode[] {
  const { instance } = directory;
  const applied = knownSetting(instance.planned, "hands_on");
  if (!Array.isArray(applied) || !applied.includes("mode") || !isEnforced(instance, "recurse")) return [];
  const isFile = claims.some((one) => one.host === host && one.path === path && one.fileType === "file");
  const hasContents = grants!.recurses && !isFile;
  const isReached =
    isReachedByRecursion(directory, path, "path") ||
    (hasContents && isReachedByRecursion(directory, path, "contents"));
  return isReached
    ? listEnforcedModes(directory).map((own) => ({ ...own, path, isDirectory: hasContents }))
    : [];
}

function isMasked(
  { grants, path: root }: PathRequirement,
  { path, mode, isDirectory }: EnforcedMode,
): boolean {
  const { permissions, recurses } = grants!;
  const name = getDeliveredName(root, path);
  if (name === undefined || (name !== "" && !recurses)) return false;
  const needed =
    (permissions.includes("r") ? 0o40 : 0) |
    (permissions.includes("w") ? 0o20 : 0) |
    (permissions.includes("x") || (permissions.includes("X") && isDirectory) ? 0o10 : 0);
  return (mode & needed) !== needed;
}

function maskedEntryError(
  granter: PathRequirement,
  other: PathRequirement,
  { path }: EnforcedMode,
): Diagnostic {
  return errorDiagnostic(
    "conflicting-path-attributes",
    "Conflicting path attributes",
    `On ${formatEndpoint(granter.endpoint)}, ${describeInstance(other.instance)} sets a mode on ${[granter, other].some(hasSensitivePath) ? "a path" : path} whose group bits lack permissions that ${describeInstance(granter.instance)} grants. The group bits are the ACL mask, so the steps would revert each other's change in every run. Add those permissions to the group bits of the mode, or grant fewer permissions.`,
    { ...diagnosticLocation(granter.instance), attribute: at("permissions") },
  );
}
