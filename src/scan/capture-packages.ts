/** @module Converts the state that the package manager keeps to steps. */
import { posix } from "node:path";
import { type Survey, type SurveyedFile, select } from "../survey/index.ts";
import { compareText } from "../values/set-order.ts";
import type { CapturedStep, Result } from "./capture.ts";
import { describePath } from "./names.ts";

/** Returns the steps for the architectures, packages and diversions, and the packages that they leave out. */
export const capturePackages = (survey: Survey): readonly Result[] => [
  ...captureArchitectures(survey),
  ...captureInstallations(survey),
  ...select(survey, "diversion").map(
    ({ path, to }): CapturedStep => ({
      kind: "divert",
      id: path,
      name: `divert ${describePath(path)}`,
      section: { phase: "packages" },
      settings: { path, to },
    }),
  ),
  // A package step would mark a dependency as manually installed, and thereby change the scanned host.
  ...[...survey.packages.values()]
    .filter(({ isHeld, isBase, isManual }) => isHeld && (isBase || !isManual))
    .map(({ name, version }) => ({
      subject: `${name} ${version}`,
      reason:
        "These packages are held, but came with the base system or as dependencies. To hold one on a new host, add a `package` step with `version` and `hold`.",
    })),
  ...listUnneededPackages(survey).map((subject) => ({
    subject,
    reason:
      "These packages were installed as dependencies, but nothing needs them now. Add those that you use to a `package` step, because steps that edit their files fail without them.",
  })),
  ...survey.removedPackages.map((subject) => ({
    subject,
    reason:
      'These packages were removed from the base system. To remove one from a new host, add a `package` step with `state = "purged"`.',
  })),
];

/** apt finds a package such as `libc6:i386` only after dpkg has enabled its architecture. */
const captureArchitectures = (survey: Survey): readonly CapturedStep[] =>
  [...new Set(select(survey, "package").flatMap(({ name }) => /:(\w[\w-]*)$/.exec(name)?.[1] ?? []))].map(
    (architecture) => ({
      kind: "command",
      id: `architecture ${architecture}`,
      name: `architecture ${architecture}`,
      section: { phase: "repositories" },
      settings: {
        run: `dpkg --add-architecture ${architecture}`,
        unless: `dpkg --print-foreign-architectures | grep -qx ${architecture}`,
      },
    }),
  );

function reach(
  packages: Survey["packages"],
  names: Iterable<string>,
  followsRecommends: boolean,
): ReadonlySet<string> {
  const reached = new Set(names);
  for (const name of reached) {
    const { depends = [], recommends = [], isBase } = packages.get(name) ?? {};
    for (const next of followsRecommends && !isBase ? [...depends, ...recommends] : depends)
      reached.add(next);
  }
  return reached;
}

const listRequested = ({ packages }: Survey): readonly string[] =>
  [...packages.values()].filter((one) => one.isManual || one.isBase).map(({ name }) => name);

/** Returns the installed packages that a new host does not get, because nothing depends on them or recommends them. */
function listUnneededPackages(survey: Survey): readonly string[] {
  const { packages } = survey;
  const roots = listRequested(survey).flatMap((name) => [name, ...packages.get(name)!.recommends]);
  const needed = reach(packages, roots, true);
  return [...packages.keys()].filter((name) => !needed.has(name));
}

function captureInstallations(survey: Survey): readonly CapturedStep[] {
  const { packages } = survey;
  const required = reach(packages, listRequested(survey), false);
  const getStepName = (name: string): string => {
    const hasRecommended = [...reach(packages, [name], true)].some(
      (one) => one !== name && !required.has(one),
    );
    return `${packages.get(name)?.isHeld ? "held " : ""}packages${hasRecommended ? " with recommended" : ""}`;
  };
  const groups = Map.groupBy(
    select(survey, "package")
      .map(({ name }) => name)
      .sort(),
    getStepName,
  );
  // The held versions come first, because another step would install them as dependencies in their latest versions.
  return [...groups]
    .sort(([a], [b]) => compareText(a, b))
    .map(([name, names]) => ({
      kind: "package",
      id: name,
      name,
      section: { phase: "packages" },
      settings: {
        ...(name.startsWith("held")
          ? { versions: new Map(names.map((one) => [one, packages.get(one)!.version])) }
          : { names }),
        install_recommends: survey.packageManager === "dpkg" ? name.endsWith("recommended") : undefined,
        hold: name.startsWith("held") || undefined,
      },
    }));
}

/** Returns the step that selects an alternative, or the reason why a new host cannot select it. */
export function captureAlternative(
  { path, target, alternative }: SurveyedFile,
  missingFiles: readonly string[],
): Result {
  const { link, priority, isManual } = alternative!;
  const name = posix.basename(path);
  if (!isManual || missingFiles.includes(target!))
    return {
      subject: `${link} -> ${target}`,
      reason:
        "These alternatives were registered by hand. Either their program is not captured, or a step would end their automatic mode. Add an `alternatives` step after the step that installs the program.",
    };
  const settings = { name, path: target, link, priority };
  return {
    kind: "alternatives",
    id: name,
    name: `alternative ${name}`,
    section: { phase: "system" },
    settings,
  };
}
