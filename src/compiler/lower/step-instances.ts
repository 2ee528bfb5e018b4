/**
 * @module The instances of a step that other members of its circuit refer to: those on the same host.
 *
 * For a step with keys of its own the model says which they are, and how that is written for engines that read HCL: as a
 * `for` over the instances of all hosts.
 */
import type { Expression } from "../../lang/hcl/tree.ts";
import type { StepDeclaration } from "../declare/declaration.ts";
import { resourceName } from "../names.ts";
import type { Builder } from "./build.ts";
import type { Scope } from "./scope.ts";

/**
 * The root of `instances on host["conn3x_package.web__tools"]["web1"]`: a map of the instances on a host by their own keys.
 * HCL has no such name. It occurs only in the meaning of a `DualFormExpression` expression, and the embedded engine resolves it.
 */
export const instancesOnHostRoot = "instances on host";

/** `instances by own key["conn3x_package.web__tools"]`: of a step that is on one host only. */
export const runOnceInstancesRoot = "instances by own key";

/** @param resource its address within the module */
const buildHostLookup = (resource: string, host: Expression, build: Builder): Expression =>
  build.index(build.index(build.path(instancesOnHostRoot), build.string(resource)), host);

/** @param resource its address within the module */
const buildRunOnceLookup = (resource: string, build: Builder): Expression =>
  build.index(build.path(runOnceInstancesRoot), build.string(resource));

/** What resolving references to steps needs. */
type ReferenceScope = Pick<Scope, "circuit" | "hostName">;

/**
 * The instance on the same host; for a step with keys of its own a map of them. For a step that runs once it is the only
 * one, whatever its host.
 */
export function buildInstancesOnHost(
  step: StepDeclaration,
  scope: ReferenceScope,
  build: Builder,
): Expression {
  const resource = getResourceAddress(step, scope);
  if (resource === undefined) return build.broken();
  const all = buildResourceReference(resource, build);
  if (step.forEach === undefined) {
    return step.runOnce
      ? build.index(build.call("values", all), build.number(0))
      : build.index(all, scope.hostName(build));
  }
  const parts = { ...eachInstance, collection: all, value: build.path("v") };
  const key = build.path("k");
  if (step.runOnce) {
    const own = build.call("replace", key, build.string("/^[^/]*[/]/"), build.string(""));
    return build.meant(buildRunOnceLookup(resource, build), build.forObject({ ...parts, key: own }));
  }
  const host = scope.hostName(build);
  return build.meant(
    buildHostLookup(resource, host, build),
    build.forObject({
      ...parts,
      key: build.call("trimprefix", key, build.template(host, "/")),
      condition: buildOnHostCondition(host, build),
    }),
  );
}

/** One instance of a step with keys of its own. @param key a string, or an expression for it */
export function buildInstanceWithKey(
  step: StepDeclaration,
  key: string | Expression,
  scope: ReferenceScope,
  build: Builder,
): Expression {
  if (step.runOnce) {
    return build.index(
      buildInstancesOnHost(step, scope, build),
      typeof key === "string" ? build.string(key) : key,
    );
  }
  const resource = getResourceAddress(step, scope);
  if (resource === undefined) return build.broken();
  const host = scope.hostName(build);
  return build.index(
    buildResourceReference(resource, build),
    typeof key === "string" ? build.template(host, `/${key}`) : build.template(host, "/", key),
  );
}

/** What a handler on the host `each.key` watches of a step's instances there. */
export interface TriggerExpressions {
  /** Their revisions: one, or a map by the instances' whole keys. */
  readonly revisions: Expression;
  /** Whether one of them is in effect. */
  readonly applied: Expression;
  /** Whether there are any; undefined for a step that has one on each host. */
  readonly present: Expression | undefined;
}

/**
 * A step with keys of its own may have several instances on a host, and there may be none of one that is not on every host.
 *
 * @returns undefined when the step has no usable kind
 */
export function buildStepTriggers(
  step: StepDeclaration,
  scope: Pick<Scope, "circuit">,
  build: Builder,
): TriggerExpressions | undefined {
  const resource = getResourceAddress(step, scope);
  if (resource === undefined) return undefined;
  const host = build.path("each", "key");
  if (step.forEach === undefined && !step.runOnce) {
    const instance = build.index(buildResourceReference(resource, build), host);
    return {
      revisions: build.attributeOf(instance, "revision"),
      applied: build.attributeOf(instance, "applied"),
      present: undefined,
    };
  }
  const onHost =
    step.forEach === undefined ? build.equal(build.path("k"), host) : buildOnHostCondition(host, build);
  const written = buildCollectionTriggers(
    buildResourceReference(resource, build),
    build.path("k"),
    onHost,
    build,
  );
  if (step.forEach === undefined) return written;
  const fullKey = build.template(host, "/", build.path("k"));
  const direct = buildCollectionTriggers(buildHostLookup(resource, host, build), fullKey, undefined, build);
  return {
    revisions: build.meant(direct.revisions, written.revisions),
    applied: build.meant(direct.applied, written.applied),
    present: build.meant(direct.present, written.present),
  };
}

/**
 * @param key of an instance, as an expression of `k`
 * @param condition for `k` to be on the host; undefined where all of the collection are
 */
function buildCollectionTriggers(
  collection: Expression,
  key: Expression,
  condition: Expression | undefined,
  build: Builder,
): TriggerExpressions & { readonly present: Expression } {
  const parts = { ...eachInstance, collection };
  const some = condition === undefined ? parts : { ...parts, condition };
  const any = (value: Expression, of = some): Expression =>
    build.call("anytrue", build.forTuple({ ...of, value }));
  return {
    revisions: build.forObject({ ...some, key, value: build.path("v", "revision") }),
    applied: any(build.path("v", "applied")),
    present: any(condition ?? build.keyword(true), parts),
  };
}

const eachInstance = { keyName: "k", valueName: "v" };

/** Whether `k` is the key of an instance on a host. */
const buildOnHostCondition = (host: Expression, build: Builder): Expression =>
  build.call("startswith", build.path("k"), build.template(host, "/"));

/** `conn3x_file.web__config`; undefined when the step has no usable kind, which was reported. */
const getResourceAddress = (
  { kind, name }: StepDeclaration,
  { circuit }: Pick<Scope, "circuit">,
): string | undefined => kind && `${kind.type}.${resourceName(circuit.name, name)}`;

function buildResourceReference(resource: string, build: Builder): Expression {
  const [type = "", name = ""] = resource.split(".");
  return build.path(type, name);
}
