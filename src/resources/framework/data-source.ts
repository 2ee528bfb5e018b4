/**
 * @module Provides `defineDataSource`. A definition only describes its queries, and `src/core/read/read-data-source.ts` runs
 * them on the host.
 */

import { sshBlock } from "../../host/login/index.ts";
import type { Plain } from "../../values/plain-data.ts";
import type { CommonDefinition, ReturnedValues } from "./common-definition.ts";
import type { FactQuery } from "./fact-query.ts";
import type { ResourceType } from "./kind.ts";
import type { IsSetAccessor } from "./object-request.ts";
import type { CommandResponse, Operation } from "./operation.ts";
import type { SettingDeclarations, Settings } from "./typed-settings.ts";

/** A data source as the provider sees it: its definition without the type parameters. */
export type DataSource = DataSourceDefinition<SettingDeclarations, unknown, Plain, never> & ResourceType;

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
  const { name, description, settings } = definition;
  const schema = { version: 0, description, attributes: settings, blocks: { ssh: sshBlock } };
  // The cast is safe because the provider validates objects against the schema, and only passes facts between hooks.
  return { ...definition, type: `conn3x_${name}`, schema } as unknown as DataSource;
}

/** A data source that the core reads on the controller, so it has no login and no query. */
export type ControllerDataSource = Pick<DataSource, "type" | "schema" | "example" | "settings">;

/** Declares the data source `conn3x_NAME`, which does not connect to a host. */
export function defineControllerDataSource(
  definition: Pick<DataSource, "name" | "description" | "example"> & {
    readonly settings: SettingDeclarations;
  },
): ControllerDataSource {
  const { name, description, settings } = definition;
  const schema = { version: 0, description, attributes: settings, blocks: {} };
  return { ...definition, type: `conn3x_${name}`, schema } as unknown as ControllerDataSource;
}
