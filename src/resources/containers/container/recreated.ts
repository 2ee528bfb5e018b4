/**
 * @module What networks and volumes have in common: no engine can change one, so it is removed and created again, and only
 * where that costs nothing.
 */

import { lines, type Script, script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { ownableSettings } from "../../../values/schema/attribute-flags.ts";
import { type ResourceSchema, stringMap } from "../../../values/schema/schema.ts";
import type { StepKind } from "../../framework/kind.ts";
import { nameId } from "../../framework/name-id.ts";
import { observedSettings, unmetSettings } from "../../framework/observed-settings.ts";
import { lastingObstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { entriesOf } from "../../framework/plain-settings.ts";
import type { FactQuery, FollowUpQuery } from "../../framework/reading.ts";
import { checkBindSources, volumePaths } from "./bind-sources.ts";
import {
  assignments,
  badKeys,
  type EngineSubject,
  engineOperation,
  engineSubject,
  guardedByEngine,
  importByName,
  inspections,
  listed,
  sameEntries,
} from "./engine.ts";

/** Engines and Compose add entries of their own. */
const someEntries = (describe: string) =>
  stringMap({
    optional: true,
    observed: true,
    describe: `${describe} Entries that are not named are not compared.`,
    equivalent: sameEntries,
    check: badKeys,
  });

/** @param example of `options` */
export const driverSettings = (example: string) => ({
  options: someEntries(`Options of the driver, such as \`${example}\`.`),
  labels: someEntries("Its labels."),
});

export interface RecreatedFacts {
  readonly engine: string;
  /** Its observed settings; undefined where it does not exist. */
  readonly settings: PlainObject | undefined;
  /** Why it must not be removed; asked only where it would be. */
  readonly objections?: readonly string[];
}

/** `I` is what `inspect` prints of one. */
interface Recreated<I> {
  readonly noun: "network" | "volume";
  readonly schema: ResourceSchema;
  readonly settingsOf: (inspected: I) => PlainObject;
  /** Further arguments of the engine's `create` command, besides driver, options and labels. */
  readonly flags?: (want: PlainObject) => readonly string[];
  /** Prints a line for each reason to keep it, besides containers that use it. */
  readonly objections?: (engine: string, name: string) => Script;
}

type Parts = Omit<StepKind<RecreatedFacts, EngineSubject>, "role" | "name" | "type">;

export function recreatedKind<I>(kind: Recreated<I>): Parts {
  const { noun, schema } = kind;
  const differing = (facts: RecreatedFacts, want: PlainObject) =>
    unmetSettings(schema, want, compared(facts, want));
  const remove = ({ name }: PlainObject, { engine, settings }: RecreatedFacts) =>
    settings
      ? [engineOperation(`remove the ${noun}`, script`${engine} ${noun} rm ${String(name)} >/dev/null`)]
      : [];
  return {
    schema,
    id: nameId,
    importForm: "NAME or ENGINE/NAME",
    imported: importByName,
    facts: factsOf(kind),
    closer: objectionsOf(kind),
    isOurs: ({ settings }) => settings !== undefined,
    observe: (facts, object) =>
      observedSettings(schema, object, { engine: facts.engine, ...compared(facts, object) }),
    besides: (facts, want) =>
      differing(facts, want).length > 0 && !facts.objections?.length
        ? { text: [`removes the ${noun} and creates it again`], removes: [] }
        : undefined,
    asFound: ownableSettings(schema),
    ...guardedByEngine<RecreatedFacts>({
      noun,
      obstacles(want, facts) {
        const [setting] = differing(facts, want);
        if (setting === undefined || !facts.objections?.length) return [];
        const detail = `A change of ${setting} takes a new ${noun}, but ${facts.objections.join(", and ")}. Add a step for one with another name, and move to that.`;
        return [
          lastingObstacle(
            setting,
            "in-place-update-unsupported",
            `The ${noun} cannot be changed in place`,
            detail,
          ),
        ];
      },
      operate: (want, facts) =>
        facts.settings && differing(facts, want).length === 0
          ? []
          : [...checkBindSources(want, volumePaths(want)), ...remove(want, facts), create(kind, want, facts)],
      remove,
    }),
  };
}

function compared({ settings }: RecreatedFacts, want: PlainObject): PlainObject {
  const named = (map: string) => {
    const keys = new Map(entriesOf(want[map]));
    return Object.fromEntries(entriesOf(settings?.[map]).filter(([key]) => keys.has(key)));
  };
  return settings ? { ...settings, options: named("options"), labels: named("labels") } : {};
}

function factsOf<I>({ noun, settingsOf }: Recreated<I>): FactQuery<RecreatedFacts, EngineSubject> {
  const { ask, parse } = inspections(
    (subjects) => script`c3x_inspect ${noun} ${subjects.map(({ name }) => name)}`,
  );
  return {
    subject: engineSubject,
    // Options of a mount may hold a password.
    hidesAnswer: true,
    ask,
    parse: (stdout, subjects) =>
      parse(stdout, subjects).map(({ engine, byName }, i) => {
        const inspected = byName.get(subjects[i]!.name) as I | undefined;
        return { state: "present", facts: { engine, settings: inspected && settingsOf(inspected) } };
      }),
  };
}

const objectionsOf = <I>({ noun, schema, objections }: Recreated<I>): FollowUpQuery<RecreatedFacts> => ({
  ask(facts, want, look) {
    if (look === "refresh" || unmetSettings(schema, want, compared(facts, want)).length === 0)
      return undefined;
    const [engine, name] = [facts.engine, String(want.name)];
    const users = script`${engine} ps -a --filter ${`${noun}=${name}`} --format 'the container {{.Names}} uses it' || exit`;
    return { ask: "script", script: lines([users, ...(objections ? [objections(engine, name)] : [])]) };
  },
  parse: (answer, facts) => ({ ...facts, objections: listed(answer) }),
});

function create<I>({ noun, flags }: Recreated<I>, want: PlainObject, { engine }: RecreatedFacts): Operation {
  const words = [...(want.driver === null ? [] : [`--driver=${want.driver}`]), ...(flags?.(want) ?? [])];
  const command = script`${engine} ${noun} create`;
  return engineOperation(
    `create the ${noun}`,
    script`set --
${appendOptions(command, "--opt", assignments(want.options))}
${appendOptions(command, "--label", assignments(want.labels))}
${command} "$@" ${words} ${String(want.name)}`,
  );
}

/**
 * Appends `OPTION=VALUE` to the positional parameters for each value. Some versions of Podman parse these values as CSV, so that
 * a comma would start another entry. Their help shows the option's type as `strings` (spf13/pflag, `StringSlice`).
 */
function appendOptions(command: Script, option: string, values: readonly string[]): Script {
  const append = (all: readonly string[]) => script`set -- "$@" ${all.map((value) => `${option}=${value}`)}`;
  if (!values.some((value) => /[,"\r\n]/.test(value))) return append(values);
  return script`case $(${command} --help) in
  *${`${option} strings`}*) ${append(values.map((value) => `"${value.replaceAll('"', '""')}"`))} ;;
  *) ${append(values)} ;;
esac`;
}
