/**
 * @module The interface of a data source. Like a kind it is pure: `src/core/read/read-data.ts` talks to the host.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { sshBlock } from "../../host/login/index.ts";
import type { Plain, PlainObject } from "../../values/plain.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { definedMembers, RequestBuilder, withoutUndefined } from "./definition-members.ts";
import type { CommandAnswer, Operation } from "./operation.ts";
import type { FactQuery } from "./reading.ts";
import type { CommonDefinition, Explicitness, ReturnedValues } from "./step-definition.ts";
import type { SettingDeclarations, Settings } from "./typed-settings.ts";

/** `F` are the facts about what is read, `S` its subject. */
export interface DataSource<F = unknown, S extends Plain = Plain> {
  /** The first label of its `data` block: `conn3x_file`. */
  readonly type: string;
  /** HCL, for the reference. */
  readonly example: string;
  readonly schema: ResourceSchema;
  /** Checks that types cannot express. Must accept unknown values. */
  readonly check?: (config: PlainObject) => readonly Diagnostic[];
  readonly facts: FactQuery<F, S>;
  /** Returns the operations that follow the query: the user's command, or a refusal. */
  readonly run?: (config: PlainObject, facts: F) => readonly Operation[];
  /**
   * @param answers of {@link run}, in order
   * @returns the computed attributes; those that are left out are null
   */
  readonly result: (config: PlainObject, facts: F, answers: readonly CommandAnswer[]) => PlainObject;
}

/** The input of the hooks of a data source. */
export interface DataRequest<S, F> extends Explicitness<S> {
  readonly settings: Settings<S>;
  readonly facts: F;
}

/** A data source, as {@link defineDataSource} takes it. The type parameters are those of `StepDefinition`. */
export interface DataSourceDefinition<S, F, Q extends Plain, N extends string> extends CommonDefinition<S> {
  readonly example: string;
  readonly query: FactQuery<F, Q, Settings<NoInfer<S>>>;
  /** Returns the operations that follow the query, such as the user's command or a refusal. */
  readonly run?: (request: DataRequest<NoInfer<S>, NoInfer<F>>) => readonly Operation[];
  /** Returns the computed attributes. Those that are left out are null. `responses` are those of {@link run}, in order. */
  readonly result: (
    request: DataRequest<NoInfer<S>, NoInfer<F>> & { readonly responses: readonly CommandAnswer[] },
  ) => ReturnedValues<NoInfer<S>, N>;
}

/** Defines the data source `conn3x_NAME`. */
export function defineDataSource<S extends SettingDeclarations, F, Q extends Plain, N extends string = never>(
  definition: DataSourceDefinition<S, F, Q, N>,
): DataSource {
  const { name, description, example, settings, validate, query, run, result } = definition;
  const requests = new RequestBuilder<S>(settings);
  const request = (config: PlainObject, facts: F): DataRequest<S, F> => ({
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
  // Only the data source knows the type of its facts. The core passes them from one hook to the next.
  return source as unknown as DataSource;
}
