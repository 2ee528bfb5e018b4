/**
 * @module Implements the lifecycle that container networks and volumes share. Podman and Docker cannot update either in
 * place, so any change deletes and recreates it. This is refused if the kind reports a blocker, such as data in a volume.
 */

import type { OperationNeeds } from "../../framework/index.ts";
import {
  type CommandResponse,
  type Desired,
  errorAt,
  type FactQuery,
  findUnmetSettings,
  type IsSetAccessor,
  knownEntries,
  type Operation,
  observedValues,
  type PartialValues,
  type Planned,
  type Probe,
  type Problems,
  persistentErrorAt,
  type ReadPurpose,
  type Script,
  type SettingDeclarations,
  script,
  stringMap,
} from "../../framework/index.ts";
import { reachContainers } from "./claims.ts";
import {
  checkMapKeys,
  defineInspectQuery,
  type EngineInspectTarget,
  engineObjectId,
  engineObjectImport,
  engineOperation,
  type engineSettings,
  formatAssignments,
  hasSameEntries,
  reportEngineFailure,
  toEngineSubject,
} from "./engine.ts";

/**
 * Declares a map setting, such as `labels`, for which extra entries on the host are not drift. Podman, Docker and
 * Compose add entries of their own.
 */
const partialMapSetting = (description: string) =>
  stringMap({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description: `${description} Additional entries on the host are ignored.`,
    equivalent: hasSameEntries,
    check: checkMapKeys,
  });

/**
 * Declares the `options` and `labels` settings of a network or volume.
 *
 * @param example a sample value for the description of `options`
 */
export const driverSettings = (example: string) => ({
  options: partialMapSetting(`Driver-specific options, such as \`${example}\`.`),
  labels: partialMapSetting("The labels to set on the network or volume."),
});

type NetworkOrVolumeSettings = typeof engineSettings & ReturnType<typeof driverSettings>;

/** The settings of a network or volume as read from the host. `S` is the resource's schema. */
export type NetworkOrVolumeValues<S> = PartialValues<S> &
  Pick<PartialValues<NetworkOrVolumeSettings>, "options" | "labels">;

export interface NetworkOrVolumeFacts<S> {
  readonly engine: string;
  /** The settings as read from the host, or undefined if the network or volume does not exist. */
  readonly settings: NetworkOrVolumeValues<S> | undefined;
  /**
   * The reasons why the network or volume cannot be recreated, such as a container that uses it. They are queried only
   * before a change.
   */
  readonly removalBlockers?: readonly string[];
  /** The names of the containers that use the network or volume. They are queried with {@link removalBlockers}. */
  readonly users?: readonly string[];
}

/**
 * The behaviour that differs between the network and volume resources. `I` is the parsed `inspect` output for one
 * network or volume.
 */
interface NetworkOrVolumeDefinition<S, I> {
  readonly noun: "network" | "volume";
  readonly settings: S;
  readonly parse: (inspected: I) => NetworkOrVolumeValues<NoInfer<S>>;
  /** The settings of an object that the engine creates for a container. Omit them if the engine never does that. */
  readonly implicit?: NetworkOrVolumeValues<NoInfer<S>>;
  /** Returns the arguments for `network create` or `volume create`, excluding `--opt` and `--label`. */
  readonly flags: (
    request: { readonly desired: Desired<NoInfer<S>> } & IsSetAccessor<NoInfer<S>>,
  ) => readonly string[];
  /**
   * Returns the script that lists the containers that use the object, or undefined if none is needed. `mayDelete` is true
   * if the object exists and may be removed or recreated.
   */
  readonly queryUsers: (engine: string, name: string, mayDelete: boolean) => Script | undefined;
  /** Parses the output of that script into additional facts. */
  readonly parseUsers: (
    response: CommandResponse,
  ) => Pick<NetworkOrVolumeFacts<S>, "users" | "removalBlockers">;
}

/** Returns the clause that names a container as the reason for a refusal. */
export const describeUser = (name: string): string => `the container ${name} uses it`;

/** Returns the lifecycle hooks that the network and volume resources share. */
export function defineRecreatableHooks<S extends SettingDeclarations, I>(
  kind: NetworkOrVolumeDefinition<S, I>,
) {
  type Facts = NetworkOrVolumeFacts<S>;
  type AnyPhase = (Planned<S> | Desired<S>) & Planned<NetworkOrVolumeSettings>;
  const { noun, settings: declarations } = kind;
  const findUnmet = (settings: AnyPhase, facts: Facts) =>
    findUnmetSettings<S>(declarations, settings, selectComparedValues(settings, facts));
  const remove = (name: string, { engine, settings }: Facts): readonly Operation[] =>
    settings ? [engineOperation(`remove the ${noun}`, script`${engine} ${noun} rm ${name} >/dev/null`)] : [];

  function queryUsers({
    settings,
    facts,
    purpose,
  }: {
    settings: AnyPhase;
    facts: Facts;
    purpose: ReadPurpose;
  }): Probe | undefined {
    if (purpose === "refresh" || purpose === "verify") return undefined;
    const mayDelete =
      purpose === "plan_removal" || purpose === "act" || findUnmet(settings, facts).length > 0;
    const { name }: Planned<NetworkOrVolumeSettings> = settings;
    const query = kind.queryUsers(facts.engine, name, mayDelete && facts.settings !== undefined);
    return query && { type: "script", script: query };
  }

  function checkRemovable({ planned, facts }: { planned: AnyPhase; facts: Facts }): Problems {
    const [setting] = findUnmet(planned, facts);
    if (setting === undefined || !facts.removalBlockers?.length) return [];
    const detail = `Changing ${setting} requires recreating the ${noun}, but ${facts.removalBlockers.join(", and ")}. Add a step that creates a ${noun} with a different name, and migrate to the new ${noun}.`;
    return [
      persistentErrorAt(setting, "in-place-update-unsupported", `Cannot update the ${noun} in place`, detail),
    ];
  }

  /** A container creates a missing volume with the default settings, and then prevents its recreation. */
  function needUnused(planned: AnyPhase, facts: Facts): OperationNeeds | undefined {
    const [setting] = findUnmet(planned, facts.settings ? facts : { ...facts, settings: kind.implicit });
    if (setting === undefined || kind.implicit === undefined) return undefined;
    const detail = `An earlier step creates a container that uses the ${noun}, so ${setting} can no longer be changed.`;
    return {
      listClaims: () => [{ key: [`${noun}:${planned.name}`], role: "needs", scope: "exclusive", setting }],
      error: errorAt(setting, "in-place-update-unsupported", `Cannot update the ${noun} in place`, detail),
      explanation: "Move this step before the container's step.",
    };
  }

  function removeIfUnused({
    prior: { name },
    facts,
  }: {
    prior: { readonly name: string };
    facts: Facts;
  }): readonly Operation[] {
    const { users = [] } = facts;
    if (users.length === 0) return remove(name, facts);
    const move =
      noun === "network"
        ? " Deletions run before updates, so a container that moves to another network in the same run must be recreated with -replace."
        : "";
    const detail = `The ${noun} ${name} cannot be removed, because ${users.map(describeUser).join(", and ")}. First remove the container, or set on_remove = "keep".${move}`;
    return [{ do: "refuse", code: "object-in-use", summary: "Object is in use", detail }];
  }

  function recreate(
    request: { desired: Desired<S> & Desired<NetworkOrVolumeSettings>; facts: Facts } & IsSetAccessor<S>,
  ): readonly Operation[] {
    const { facts } = request;
    if (facts.settings && findUnmet(request.desired, facts).length === 0) return [];
    const desired: Desired<NetworkOrVolumeSettings> = request.desired;
    return [
      ...remove(desired.name, facts),
      {
        ...engineOperation(
          `create the ${noun}`,
          createScript(noun, facts.engine, desired, kind.flags(request)),
        ),
        needs: needUnused(request.desired, facts),
      },
    ];
  }

  return {
    settings: declarations,
    occupies: {
      id: engineObjectId,
      claims: ({ settings }: { settings: { readonly name: string } }) => [
        { key: [`${noun}:${settings.name}`], role: "sets" as const, setting: "name" },
      ],
      reach: reachContainers,
    },
    read: {
      query: buildQuery(kind),
      followUp: {
        buildProbe: queryUsers,
        parse: ({ response, facts }: { response: CommandResponse; facts: Facts }): Facts => ({
          ...facts,
          ...kind.parseUsers(response),
        }),
      },
      exists: ({ facts }: { facts: Facts }) => facts.settings !== undefined,
      values: ({ settings, facts }: { settings: AnyPhase; facts: Facts }) =>
        observedValues<S>(declarations, settings, {
          engine: facts.engine,
          ...selectComparedValues(settings, facts),
        }),
      onFailure: reportEngineFailure(noun),
    },
    preconditions: checkRemovable,
    publicSettings: { names: ["options", "labels"], place: "the process list" } as const,
    plan: {
      sideEffects: ({ planned, facts }: { planned: AnyPhase; facts: Facts }) =>
        findUnmet(planned, facts).length > 0 && !facts.removalBlockers?.length
          ? { text: [`removes and recreates the ${noun}`] }
          : undefined,
    },
    apply: recreate,
    delete: removeIfUnused,
    removal: { forecast: true },
    import: engineObjectImport,
  };
}

/**
 * Returns the actual settings of a network or volume for drift detection. Options and labels that are not in the
 * configuration are left out.
 */
function selectComparedValues<S>(
  settings: Planned<NetworkOrVolumeSettings>,
  { settings: found }: NetworkOrVolumeFacts<S>,
): PartialValues<S> {
  const named = (map: "options" | "labels") => {
    const keys = new Map(knownEntries(settings[map]));
    return Object.fromEntries(knownEntries(found?.[map]).filter(([key]) => keys.has(key)));
  };
  return found ? { ...found, options: named("options"), labels: named("labels") } : {};
}

function buildQuery<S, I>(
  kind: NetworkOrVolumeDefinition<S, I>,
): FactQuery<NetworkOrVolumeFacts<S>, EngineInspectTarget, Planned<typeof engineSettings>> {
  const { buildScript, parse } = defineInspectQuery(
    (subjects) => script`c3x_inspect ${kind.noun} ${subjects.map(({ name }) => name)}`,
  );
  return {
    subject: toEngineSubject,
    // Mount options may contain a password.
    hidesResponse: true,
    buildScript,
    parse: (stdout, subjects) =>
      parse(stdout, subjects).map(({ engine, byName }, i) => {
        const inspected = byName.get(subjects[i]!.name) as I | undefined;
        return { state: "present", facts: { engine, settings: inspected && kind.parse(inspected) } };
      }),
  };
}

/** Returns a script that creates a network or volume. It overwrites `"$@"`. */
export function createScript(
  noun: string,
  engine: string,
  { name, options, labels }: { readonly name: string } & NetworkOrVolumeValues<unknown>,
  flags: readonly string[],
): Script {
  const command = script`${engine} ${noun} create`;
  return script`set --
${appendOptions(command, "--opt", formatAssignments(options))}
${appendOptions(command, "--label", formatAssignments(labels))}
${command} "$@" ${flags} ${name}`;
}

/**
 * Returns a script that appends `OPTION=VALUE` to `"$@"` for each value. Commas need special handling, because some
 * Podman versions parse the value as CSV. These versions show the option's type as `strings` in their help
 * (spf13/pflag, `StringSlice`).
 */
function appendOptions(command: Script, option: string, values: readonly string[]): Script {
  const append = (all: readonly string[]) => script`set -- "$@" ${all.map((value) => `${option}=${value}`)}`;
  if (!values.some((value) => /[,"\r\n]/.test(value))) return append(values);
  return script`case $(${command} --help) in
  *${`${option} strings`}*) ${append(values.map((value) => `"${value.replaceAll('"', '""')}"`))} ;;
  *) ${append(values)} ;;
esac`;
}
