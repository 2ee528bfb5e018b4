/** @module Defines the `Procedure` construct, for routine work that is not a desired state. */
import type { Construct, IConstruct } from "constructs";
import { recordCallSite } from "./call-site.ts";
import { Circuit, type CircuitProps } from "./circuit.ts";
import type { Definition } from "./kind.ts";
import { Step, type StepOptions } from "./step-handler-module.ts";

export interface ProcedureProps
  extends Pick<
    CircuitProps,
    | "name"
    | "allow_findings"
    | "ssh"
    | "trusted_users"
    | "trusted_groups"
    | "rollout"
    | "order"
    | "on_failure"
    | "on_unreachable"
  > {
  /** The hosts to run the steps on, keyed by name. They cannot depend on a resource. */
  hosts: NonNullable<CircuitProps["hosts"]>;
  /** The text that `conn3x procedure` shows in its list. */
  description?: string;
}

type CleanupOptions<Settings> = Omit<StepOptions<Settings>, "notify">;

/**
 * A sequence of steps that `conn3x procedure NAME` runs on demand. It starts from an empty state each time, and `plan`
 * and `apply` ignore it.
 *
 * @example
 * const backup = new Procedure(app, "backup", { hosts: { db1: "198.51.100.5" } });
 * backup.step("stop", service({ name: "shop", running: false }));
 * backup.step("dump", command({ run: "/opt/shop/dump" }));
 * backup.finally("start", service({ name: "shop", running: true }));
 */
export class Procedure extends Circuit {
  override readonly blockType = "procedure";

  constructor(scope: Construct, id: string, props: ProcedureProps) {
    super(scope, id, props);
  }

  /** Adds a step that runs on each host where a step or handler has failed, and returns it. */
  onError<S, A>(
    id: string,
    definition: Definition<"step", S, A>,
    options?: CleanupOptions<NoInfer<S>>,
  ): Step<S, A> {
    return recordCallSite(new CleanupStep(this, id, "on_error", definition, options), this.onError);
  }

  /** Adds a step that runs last on each host that was started, even after a failure, and returns it. */
  finally<S, A>(
    id: string,
    definition: Definition<"step", S, A>,
    options?: CleanupOptions<NoInfer<S>>,
  ): Step<S, A> {
    return recordCallSite(new CleanupStep(this, id, "finally", definition, options), this.finally);
  }
}

/** An `on_error` or `finally` block. Expressions refer to it like any other step. */
class CleanupStep<S, A> extends Step<S, A> {
  override readonly blockType: "on_error" | "finally";

  constructor(
    scope: Construct,
    id: string,
    blockType: "on_error" | "finally",
    definition: Definition<"step", S, A>,
    options?: CleanupOptions<S>,
  ) {
    super(scope, id, definition, options);
    this.blockType = blockType;
  }

  override addressFrom(scope: IConstruct): string {
    return scope.node.scopes.includes(this.owner) ? `step.${this.name}` : super.addressFrom(scope);
  }
}
