/**
 * @module Provides `defineDataSource`. A definition only describes its queries, and `src/core/read/read-data-source.ts` runs
 * them on the host.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { sshBlock } from "../../host/login/index.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { definedMembers, HookArgumentsBuilder, withoutUndefined } from "./common-resource-type-fields.ts";
import type { FactQuery } from "./fact-query.ts";
import type { IsSetAccessor } from "./object-request.ts";
import type { CommandResponse, Operation } from "./operation.ts";
import type { CommonDefinition, ReturnedValues } from "./step-definition.ts";
import type { SettingDeclarations, Settings } from "./typed-settings.ts";

/**
 * The untyped interface through which the provider calls a data source. `F` is the type of the data that is read from
 * the host, and `S` is the type of the lookup key, such as a path.
 */
export interface DataSource<F = unknown, S extends Plain = Plain> {
  /** The first label of the `data` block, such as `conn3x_file`. */
  readonly type: string;
  /** An HCL example for the reference documentation. */
  readonly example: string;
  readonly schema: ResourceSchema;
  /** Performs validation that the schema cannot express. The configuration may still contain unknown values. */
  readonly check?: (config: PlainObject) => readonly Diagnostic[];
  readonly facts: FactQuery<F, S>;
  /**
   * Returns the operations to run after the host has been read, such as running the user's command or failing with an
   * error.
   */
  readonly run?: (config: PlainObject, facts: F) => readonly Operation[];
  /**
   * Returns the computed attributes. Omitted attributes are null.
   *
   * @param responses the responses to the operations from {@link run}, in order
   */
  readonly result: (config: PlainObject, facts: F, responses: readonly CommandResponse[]) => PlainObject;
}

/** The argument that is passed to a data source's `run` and `result` functions. */
export interface DataSourceHookRequest<S, F> extends IsSetAccessor<S> {
  readonly settings: Settings<S>;
  readonly facts: F;
}

/**
 * The definition that is passed to {@link defineDataSource}. The type parameters are the same as for `StepDefinition`.
 */
export interface DataSourceDefinition<S, F, Q extends Plain, N extends string> extends CommonDefinition<S> {
  readonly example: string;
  readonly query: FactQuery<F, Q, Settings<NoInfer<S>>>;
  /**
   * Returns the operations to run after the host has been read, such as running the user's command or failing with an
   * error.
   */
  readonly run?: (request: DataSourceHookRequest<NoInfer<S>, NoInfer<F>>) => readonly Operation[];
  /**
   * Returns the computed attributes. Omitted attributes are null. `responses` holds one response per operation from
   * {@link run}.
   */
  readonly result: (
    request: DataSourceHookRequest<NoInfer<S>, NoInfer<F>> & {
      readonly responses: readonly CommandResponse[];
    },
  ) => ReturnedValues<NoInfer<S>, N>;
}

/** Defines the data source `conn3x_NAME`. */
export function defineDataSource<S extends SettingDeclarations, F, Q extends Plain, N extends string = never>(
  definition: DataSourceDefinition<S, F, Q, N>,
): DataSource {
  const { name, description, example, settings, validate, query, run, result } = definition;
  const requests = new HookArgumentsBuilder<S>(settings);
  const request = (config: PlainObject, facts: F): DataSourceHookRequest<S, F> => ({
    settings: requests.settings.typed(config),
    isSet: requests.isSet(config),
    facts,
  });
  const source = definedMembers<DataSource<F, Q>>({
    type: `conn3x_${name}`,
    example,
    schema: { version: 0, description, attributes: settings, blocks: { ssh: sshBlock } },
    check: validate && ((config) => validate(requests.config(config)) ?? []),
    facts: { ...query, subject: (config) => query.subject(requests.settings.typed(config)) },
    run: run && ((config, facts) => run(request(config, facts))),
    result: (config, facts, responses) =>
      withoutUndefined<S>(result({ ...request(config, facts), responses })),
  });
  // The cast is safe because the provider never inspects the data that was read from the host. It only passes that data
  // from one hook to the next.
  return source as unknown as DataSource;
}
