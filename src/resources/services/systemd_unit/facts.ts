/**
 * @module Reads unit files from `/etc/systemd/system`. The state of all units is queried with a single `systemctl show`
 * call.
 */
import {
  type Claim,
  claimWholeFile,
  defineTextQuery,
  type FactQuery,
  type RealNames,
  script,
  type TextFile,
  tidy,
  usesSystemd,
  withRealNames,
} from "../../framework/index.ts";
import type { ServiceFacts } from "../service/init-system.ts";
import { systemd } from "../service/systemd.ts";
import { qualifyName, type Scope } from "../service/user-scope.ts";
import { withUserScope } from "../service/user-units-query.ts";

export const unitDirectory = "/etc/systemd/system";

/** Returns the directory of the managed files of a unit. */
export const getUnitDirectory = (unit: ServiceFacts | undefined): string =>
  unit?.user?.home?.directory ?? unitDirectory;

/**
 * Returns the claims on a unit file. The file of a user's unit is only claimed once the host has reported the home
 * directory.
 */
export function claimUnitFile(
  file: string,
  writer: string,
  { settings, realNames }: { readonly settings: Scope; readonly realNames: RealNames | undefined },
): readonly Claim[] {
  const directory = settings.user_scope ? realNames?.[qualifyName("", settings)] : unitDirectory;
  return directory ? claimWholeFile(`${directory}/${file}`, writer, { setting: "name" }) : [];
}

export interface UnitFacts {
  /** The unit files, in the order in which they were requested. */
  readonly files: readonly TextFile[];
  /** The state of the unit, or undefined if the host does not run systemd. */
  readonly unit: ServiceFacts | undefined;
  /** The sources of the unit of each file. It is undefined if the host does not run systemd. */
  readonly sources?: readonly UnitSources[];
  /** The content of the unit's other files, by path. See `dropInFollowUp` for when they are read. */
  readonly dropIns?: ReadonlyMap<string, string>;
}

/** The files from which systemd loads the unit that a managed file belongs to. */
export interface UnitSources {
  /** The path of the managed file, relative to {@link unitDirectory}. */
  readonly file: string;
  readonly isMasked: boolean;
  /** See {@link ServiceFacts.isCurrent}. */
  readonly isCurrent?: boolean;
  readonly fragment: string;
  /** The loaded drop-ins, and those in {@link unitDirectory} that the next reload or boot will load. */
  readonly dropIns: readonly string[];
}

/** The qualified name of a unit, followed by the paths of the files to read, relative to {@link unitDirectory}. */
export type UnitQueryKey = readonly [unit: string, ...files: string[]];

export const isTemplate = (unit: string): boolean => /@\.\w+$/.test(unit);

/**
 * Converts a template name such as `worker@.service` to `worker@instance.service`, because systemd cannot load a bare
 * template. Other names are returned unchanged.
 */
export const loadableName = (unit: string): string => unit.replace(/@(?=\.\w+$)/, "@instance");

/** Returns the name of the unit that a unit file, drop-in or environment file belongs to. */
const getUnit = (file: string): string => loadableName(file.replace(/\.d\/.*|-environment$/, ""));

const listUnits = (subjects: readonly UnitQueryKey[]) => [...new Set(subjects.flat().map(getUnit))];

type UnitStates = Omit<UnitFacts, "files">;

function parseUnits(output: string, subjects: readonly UnitQueryKey[]): readonly UnitStates[] {
  if (output === "") return subjects.map(() => ({ unit: undefined }));
  return toStates(
    subjects,
    systemd.parse(output, listUnits(subjects)),
    output.match(/(?<=^drop-in ).*/gm) ?? [],
  );
}

/** @param states the states of the units that {@link listUnits} returns */
function toStates(
  subjects: readonly UnitQueryKey[],
  states: readonly ServiceFacts[],
  written: readonly string[],
): readonly UnitStates[] {
  const units = new Map(listUnits(subjects).map((name, i) => [name, states[i]]));
  const toSources = (file: string): UnitSources => {
    const { masked, isCurrent = false, fragment = "", dropIns = [] } = units.get(getUnit(file))!;
    const own = written.filter((path) =>
      path.startsWith(`${unitDirectory}/${file.replace(/\.d\/.*/, "")}.d/`),
    );
    return { file, isMasked: masked, isCurrent, fragment, dropIns: [...new Set([...dropIns, ...own])] };
  };
  return subjects.map(([unit, ...files]) => ({
    unit: units.get(getUnit(unit)),
    sources: files.filter((file) => !file.endsWith("-environment")).map(toSources),
  }));
}

export const unitFacts = <O>(subject: (settings: O) => UnitQueryKey): FactQuery<UnitFacts, UnitQueryKey, O> =>
  withUserScope(systemUnitFacts(subject), (name, [, ...names]) => ({
    units: listUnits([[name, ...names]]),
    files: names,
    combine(units, files) {
      const { name: user_scope, home } = units[0]!.user!;
      const facts = { files, ...toStates([[name, ...names]], units, [])[0]! };
      return withRealNames(
        { state: "present", facts },
        home && { [qualifyName("", { user_scope })]: home.directory },
      );
    },
  }));

const systemUnitFacts = <O>(subject: (settings: O) => UnitQueryKey): FactQuery<UnitFacts, UnitQueryKey, O> =>
  defineTextQuery<UnitFacts, UnitQueryKey, UnitStates, O>({
    subject,
    files: ([, ...names]) => names.map((name) => [`${unitDirectory}/${name}`, true]),
    extraQuery: {
      buildScript: (subjects) =>
        tidy(script`if ${usesSystemd}; then
printf 'drop-in %s\n' ${unitDirectory}/*.d/*.conf
${systemd.query(listUnits(subjects))}
fi`),
      parse: (stdout, subjects) => parseUnits(stdout.toString("utf8"), subjects),
    },
    // The file of a masked unit is a link to /dev/null.
    advice: ([unit]) => `If the unit is masked, run \`systemctl unmask ${unit}\``,
    combine: (files, states) => ({ state: "present", facts: { files, ...states } }),
  });
