/**
 * @module Code shared by `defineStep`, `defineAction` and `defineDataSource`. It builds the request arguments for
 * hooks, and the properties that all resource types have.
 */

import type { ResourceDiff } from "../../revision/resource-diff.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { Unknown } from "../../values/value.ts";
import type { InstanceIdBuilder, Kind } from "./kind.ts";
import type { ObjectRequest } from "./object-request.ts";
import type { IdHooks } from "./occupancy-hooks.ts";
import type { UntypedPlanDisplayHooks } from "./plan-display.ts";
import { reservedSettingNames } from "./settings.ts";
import type {
  CommonDefinition,
  DisplayHooks,
  PlanHooks,
  PlanRequest,
  SettingsDiff,
  ValidateRequest,
} from "./step-definition.ts";
import {
  type Displayed,
  type PartialValues,
  type SettingDeclarations,
  type Stored,
  TypedSettingsConverter,
} from "./typed-settings.ts";

/**
 * Thrown if a resource type is defined incorrectly. The message never contains configuration values, so it is safe to
 * display.
 */
export class KindDefinitionError extends TypeError {
  override readonly name = "KindDefinitionError";
}

function checkDeclarations(kindName: string, settings: SettingDeclarations): void {
  const invalid = (name: string, problem: string) =>
    new KindDefinitionError(`The setting "${name}" of the kind "${kindName}" ${problem}.`);
  for (const name in settings) {
    const { required, optional, computed } = settings[name]!;
    if (reservedSettingNames.has(name))
      throw invalid(name, "has a name that Conn3x or OpenTofu reserves. Choose another name");
    if (!(required || optional || computed))
      throw invalid(name, "must be declared as required, optional or computed");
  }
}

/** Converts the provider's untyped values into the typed request arguments that hooks receive. */
export class HookArgumentsBuilder<S extends SettingDeclarations> {
  readonly settings: TypedSettingsConverter<S>;

  constructor(declarations: S) {
    this.settings = new TypedSettingsConverter(declarations);
  }

  isSet(object: PlainObject): (name: string) => boolean {
    return (name) => (object[name] ?? null) !== null;
  }

  stored(object: PlainObject): Stored<S> {
    return this.settings.typed(object);
  }

  config(object: PlainObject): ValidateRequest<S> {
    return { config: this.settings.typed(object), isSet: this.isSet(object) };
  }

  object(object: PlainObject): ObjectRequest<S> {
    return { settings: this.settings.typed(object), isSet: this.isSet(object) };
  }

  plan(object: PlainObject): PlanRequest<S> {
    return {
      planned: this.settings.typed(object),
      known: this.settings.known(object),
      mayBeSkipped: object.when instanceof Unknown,
      isSet: this.isSet(object),
    };
  }
}

/**
 * Returns a copy of an object without its undefined properties. This lets the provider skip preparing the input for
 * hooks that are not defined.
 */
export function definedMembers<T>(members: { readonly [K in keyof T]?: T[K] | undefined }): T {
  // This runs for every resource type at startup, before V8 has optimised the code. At that point, a plain loop is
  // several times faster than `Object.entries`.
  const defined: Partial<T> = {};
  for (const name in members) if (members[name] !== undefined) defined[name] = members[name];
  return defined as T;
}

/** Converts the values that a hook returned into a plain object without undefined entries. */
export const withoutUndefined = <S>(values: PartialValues<S>): PlainObject =>
  definedMembers<PlainObject>(values as PlainObject);

type CommonResourceTypeFields = Pick<
  Kind,
  "name" | "example" | "check" | "localFiles" | "plan" | "changed" | "title" | "shown"
>;

/**
 * Builds the properties that step and handler resource types have in common.
 *
 * @throws KindDefinitionError if a setting has a reserved name, or is neither required, optional nor computed
 */
export function commonMembers<S extends SettingDeclarations>(
  definition: CommonDefinition<S> & {
    readonly plan?: Pick<PlanHooks<S, never, never>, "modify" | "decide">;
    readonly display?: DisplayHooks<S>;
  },
  requests: HookArgumentsBuilder<S>,
): CommonResourceTypeFields {
  const {
    name,
    example,
    validate,
    plan: { modify, decide } = {},
    display: { title, ...display } = {},
  } = definition;
  checkDeclarations(name, definition.settings);
  // The cast is safe because the diff validates every name against the schema at run time. The type parameter only adds
  // the same check at compile time.
  const typed = (diff: ResourceDiff) => diff as unknown as SettingsDiff<S>;
  return definedMembers<CommonResourceTypeFields>({
    name,
    example,
    check: validate && ((config) => validate(requests.config(config)) ?? []),
    localFiles: requests.settings.flagged("localFile"),
    plan: modify && ((diff, localFiles, localTree) => modify({ diff: typed(diff), localFiles, localTree })),
    changed:
      decide &&
      (({ old, new: planned, ...reasons }) =>
        decide({ ...reasons, lastApplied: requests.stored(old), planned: requests.stored(planned) })),
    title: title && ((object) => title({ settings: requests.settings.typed(object) })),
    shown: Object.keys(display).length === 0 ? undefined : displayMember(display, requests),
  });
}

function displayMember<S extends SettingDeclarations>(
  { details, hidden, names, json, condition, drift, removal }: DisplayHooks<S>,
  requests: HookArgumentsBuilder<S>,
): UntypedPlanDisplayHooks {
  const displayed = (object: PlainObject): Displayed<S> =>
    Object.keys(object).length === 0 ? {} : requests.settings.typed(object);
  return definedMembers<UntypedPlanDisplayHooks>({
    hidden,
    names: names as UntypedPlanDisplayHooks["names"],
    json,
    details: details && ((before, after) => details({ before: displayed(before), after: displayed(after) })),
    condition: condition && ((object) => condition({ settings: displayed(object) })),
    drift: drift && ((object) => drift({ settings: displayed(object) })),
    removal: removal && ((object) => removal({ settings: displayed(object) })),
  });
}

/**
 * Builds the functions that compute a resource's ID from the `occupies.id` hooks in its definition.
 *
 * @throws KindDefinitionError if the ID omits a required setting that identifies the resource. The `Planned` type
 *   assumes that such settings are known during planning.
 */
export function buildIdentifier<S extends SettingDeclarations, F>(
  kindName: string,
  settings: S,
  { from, format, canonical, equivalent, alias, presumed }: IdHooks<S, F>,
  requests: HookArgumentsBuilder<S>,
): InstanceIdBuilder {
  for (const [name, { required, identity }] of Object.entries(settings)) {
    if (required && identity && !from.includes(name))
      throw new KindDefinitionError(
        `The id of the kind "${kindName}" must include its identity setting "${name}".`,
      );
  }
  const identified = (object: PlainObject) => ({
    settings: requests.stored(object),
    isSet: requests.isSet(object),
  });
  return definedMembers<InstanceIdBuilder>({
    from,
    of: (object) => format(identified(object)),
    canonical: canonical && ((object, facts) => canonical({ ...identified(object), facts: facts as F })),
    equivalent: equivalent && ((object) => equivalent(requests.object(object))),
    alias: alias && ((facts, object) => alias({ ...requests.object(object), facts: facts as F })),
    presumed: presumed && ((object) => presumed(identified(object))),
  });
}
