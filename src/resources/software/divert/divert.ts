/**
 * @module Defines `conn3x_divert`, which manages a local diversion with dpkg-divert(1).
 *
 * It avoids these bugs of other `dpkg-divert` wrappers (home-assistant/supervised-installer#158; see
 * test/e2e/software/dpkg.test.ts):
 * - Changing the target fails, or leaves the original file at the old target.
 * - A diversion that belongs to a package is overridden.
 * - A manually removed diversion cannot be added again because both files exist.
 * - Removing the diversion overwrites the replacement file.
 */

import { posix } from "node:path";
import {
  type ApplyRequest,
  absolutePath,
  bool,
  buildSectionsScript,
  type Claim,
  claimSettings,
  type DeleteRequest,
  defineStep,
  errorAt,
  type FactQuery,
  hostPath,
  independentBatch,
  lines,
  normalizeSlashes,
  type Operation,
  onRemove,
  type PathRole,
  type Planned,
  type PreconditionRequest,
  type Problems,
  parseSections,
  pathId,
  pathImport,
  pathKey,
  persistentErrorAt,
  programCheckFunctions,
  raw,
  reachConfiguration,
  reportReadFailure,
  requirePrivate,
  type Script,
  type Stored,
  script,
  string,
  Unknown,
} from "../../framework/index.ts";
import divertLibrary from "./divert.sh";

type DivertSettings = typeof divertSettings;

/** dpkg-divert(1) follows a link at `PATH.dpkg-divert.tmp` and truncates its target, even in a sticky directory. */
const pathRoles: readonly PathRole[] = [
  { role: "managed", guarded: true },
  { role: "read", select: (path: string) => [posix.dirname(path)] },
];

const divertSettings = {
  path: absolutePath({}, pathRoles),
  to: string({
    optional: true,
    observed: true,
    hostPath: pathRoles,
    inheritsHostValue: true,
    description:
      "The path at which packages install their version of the file instead. Defaults to `PATH.distrib`.",
    check: hostPath,
  }),
  rename: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to move the file when the diversion is added or removed. An existing file is never overwritten. Defaults to `true`.",
  }),
  on_remove: onRemove,
};

interface DivertFacts {
  readonly hasDpkg: boolean;
  /** The path that dpkg diverts the file to, or undefined if the file is not diverted. */
  readonly to: string | undefined;
  /**
   * The package that owns the diversion, or {@link localHolder} for a local diversion. It is undefined if the path is
   * not diverted.
   */
  readonly holder: string | undefined;
}

const localHolder = ":";

/**
 * Reads dpkg's diversion database. Each diversion has three lines: the original path, the diverted path and the owning
 * package.
 */
const divertFacts: FactQuery<DivertFacts, string, Planned<DivertSettings>> = {
  subject: ({ path }) => normalizeSlashes(path),
  buildScript: () =>
    buildSectionsScript(
      script`c3x_programs dpkg-divert
[ ! -f /var/lib/dpkg/diversions ] || while IFS= read -r from && IFS= read -r to && read -r holder; do
  c3x_section "to $from" "$to"
  c3x_section "holder $from" "$holder"
done </var/lib/dpkg/diversions || exit`,
    ),
  parse(stdout, paths) {
    const record = parseSections(stdout);
    return paths.map((path) => ({
      state: "present",
      facts: {
        hasDpkg: record.hasProgram("dpkg-divert"),
        to: record.get(`to ${path}`),
        holder: record.get(`holder ${path}`),
      },
    }));
  },
};

const targetPath = ({ path, to }: Pick<Stored<DivertSettings>, "path" | "to">): string =>
  normalizeSlashes(to ?? `${normalizeSlashes(path)}.distrib`);

export const divertKind = defineStep({
  name: "divert",
  description:
    "Manages a local dpkg diversion. A diversion makes packages install their version of a file under a different name, so that a later step can manage the original path. Removing the step moves the package's file back. The directories of `path` and `to` must be writable only by trusted users.",
  example: `step "keep_original" {
  divert {
    path = "/usr/share/nginx/html/index.html"
  }
}`,
  settings: divertSettings,
  validate: ({ config: { path, to } }) =>
    typeof to === "string" && to === path
      ? [
          errorAt(
            "to",
            "diversion-to-same-path",
            "Invalid diversion target",
            'A file cannot be diverted to itself. Set "to" to a path that differs from "path".',
          ),
        ]
      : [],
  occupies: {
    id: pathId,
    paths: ["{path}.distrib"],
    lock: () => "packages",
    reach: reachConfiguration,
    claims({ settings: { path, to, rename }, isNew }) {
      if (to instanceof Unknown) return [];
      const [from, target] = [normalizeSlashes(path), targetPath({ path, to })];
      // The file is moved only once, so a later step may supply a new one.
      const moved: Claim = { key: pathKey(path), role: "forbids", isInitialOnly: true, setting: "path" };
      return [
        { key: [`diversion:${from}`], role: "sets", value: target, setting: "to" },
        { key: [`diversion target:${target}`], role: "sets", value: from, setting: "to" },
        ...claimSettings([`diversion:${from}`], { rename: rename ?? true }),
        ...(isNew && (rename ?? true) === true ? [moved] : []),
      ];
    },
  },
  read: {
    query: divertFacts,
    exists: ({ facts }) => facts.holder === localHolder,
    values: ({ settings, facts: { to = null } }) => ({ to: to === targetPath(settings) ? settings.to : to }),
    onFailure: reportReadFailure("diversion"),
  },
  preconditions: checkDivertible,
  apply: addDiversion,
  delete: removeDiversion,
  execution: { batch: independentBatch("diversions", ({ path }: Stored<DivertSettings>) => path) },
  removal: {
    describe: ({ prior: { path, rename }, facts: { to, holder } }) =>
      rename === false && holder === localHolder
        ? [`keeps ${to}, if it exists, because rename is false`, `does not move ${path} back`]
        : [],
  },
  import: pathImport,
});

function checkDivertible({
  planned: { path },
  facts: { hasDpkg, to, holder = localHolder },
}: PreconditionRequest<DivertSettings, DivertFacts>): Problems {
  if (!hasDpkg)
    return [
      persistentErrorAt(
        "path",
        "dpkg-not-found",
        "Diversions require dpkg",
        'The host does not have dpkg. Diversions are only available on Debian and its derivatives. Use "when" to skip this step on other hosts.',
      ),
    ];
  if (holder === localHolder) return [];
  return [
    persistentErrorAt(
      "path",
      "file-diverted-by-package",
      "File is already diverted by a package",
      `The package ${holder} already diverts ${path} to ${to}, and dpkg allows only one diversion per file. Remove this step or that package.`,
    ),
  ];
}

const divertOperation = (purpose: string, path: string, body: Script): Operation => ({
  do: "script",
  script: script`${programCheckFunctions}
c3x_diverted=${path}
${raw(divertLibrary)}
${body}`,
  purpose,
  dedicatedChannel: true,
  isContained: true,
});

/** Returns the check of {@link pathRoles} for the paths of an existing diversion. */
const requirePrivateParents = (paths: readonly string[]): Script =>
  script`${requirePrivate("object", paths.map(posix.dirname))} || exit`;

function addDiversion({ desired, facts }: ApplyRequest<DivertSettings, DivertFacts>): readonly Operation[] {
  const [path, to] = [normalizeSlashes(desired.path), targetPath(desired)];
  const old = facts.to;
  if (old === to) return [];
  const add = script`if c3x_exists ${to}; then how=--no-rename; else how=${desired.rename === false ? "--no-rename" : "--rename"}; fi
c3x_divert $how --divert ${to} --add`;
  const change = old === undefined ? add : lines([requirePrivateParents([old]), retarget(old, to)]);
  return [divertOperation(`divert ${path}`, path, change)];
}

/**
 * Returns a script that changes the path that a file is diverted to. dpkg-divert cannot update a diversion, so the
 * script removes it and adds it again. The file at the original path is left untouched.
 */
const retarget = (
  old: string,
  to: string,
): Script => script`if c3x_exists ${old} && c3x_exists ${to}; then c3x_fail ${`${to} already exists and will not be overwritten`}; fi
c3x_divert --no-rename --remove || exit
c3x_divert --no-rename --divert ${to} --add && { ! c3x_exists ${old} || mv -- ${old} ${to}; } && exit
c3x_divert --no-rename --remove
c3x_divert --no-rename --divert ${old} --add
exit 1`;

function removeDiversion({ prior, facts }: DeleteRequest<DivertSettings, DivertFacts>): readonly Operation[] {
  const path = normalizeSlashes(prior.path);
  if (facts.holder !== localHolder) return [];
  const moveBack = script`${requirePrivateParents([path, facts.to!])}
if c3x_exists ${path} && c3x_exists ${facts.to!}; then
  c3x_fail ${`${path} has replaced the original file and will not be overwritten. Remove it first.`}
fi
c3x_divert --rename --remove`;
  return [
    divertOperation(
      `remove the diversion of ${path}`,
      path,
      prior.rename === false ? script`c3x_divert --no-rename --remove` : moveBack,
    ),
  ];
}
