/**
 * @module The interface of a data source. Like a kind it is pure: `src/core/read/read-data.ts` talks to the host.
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { sshBlock } from "../../host/login/index.ts";
import type { Plain, PlainObject } from "../../values/plain.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import type { CommandAnswer, Operation } from "./operation.ts";
import type { FactQuery } from "./reading.ts";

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

/** Hides the types of its facts: others only pass them from one of its functions to the next. */
export const dataSource = <F, S extends Plain>(source: DataSource<F, S>): DataSource =>
  source as unknown as DataSource;

export const dataSchema = (describe: string, attributes: ResourceSchema["attributes"]): ResourceSchema => ({
  version: 0,
  describe,
  attributes,
  blocks: { ssh: sshBlock },
});
