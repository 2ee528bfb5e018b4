/** @module Defines the types that represent a parsed `circuit` block, before it is compiled to OpenTofu resources. */

import type { SourceRange } from "../../diagnostics/source.ts";
import type { Attribute, Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import type { Kind, StepKind } from "../../resources/framework/kind.ts";
import type { ModulePathSegment } from "../../values/address.ts";
import { memoize } from "../../values/memoize.ts";
import type { AnalyzerAnnotations, Circuit, ModuleCall, NamedExpression, RetrySettings } from "../model.ts";
import type { ModuleHostValues } from "../per-host/host-values.ts";
import type { ProcedureStepRole } from "../procedure-model.ts";

/** The subset of a resource type's definition that the compiler needs. */
export type ResourceTypeDeclaration = Pick<Kind, "role" | "name" | "type" | "schema"> &
  Partial<Pick<StepKind, "removal">>;

/** The resource types that steps and handlers can use, keyed by type name, such as `conn3x_file`. */
export type KindRegistry = ReadonlyMap<string, ResourceTypeDeclaration>;

export interface CircuitDeclaration {
  readonly name: string;
  readonly nameRange: SourceRange;
  readonly block: Block;
  /**
   * The `hosts` expression. Undefined if the hosts are inherited from a calling module, or if the argument is invalid.
   */
  readonly hosts: Expression | undefined;
  /**
   * Whether this `circuit` block omits `hosts`, in which case it is called as a module and runs on the caller's hosts.
   */
  readonly isCalled: boolean;
  /** Set for a procedure and the circuits that it calls. Their steps may undo the work of earlier steps. */
  readonly isInProcedure?: true;
  readonly ssh: SshDeclaration | undefined;
  /** The elements of the circuit's `depends_on` argument. */
  readonly dependsOn: readonly Expression[];
  readonly fleet: HostExecutionSettings;
  /** The value of `on_remove`, which applies to the removal of the whole module. */
  readonly onRemove?: Expression | undefined;
  readonly allowances: AnalyzerAnnotations["allowances"];
  readonly moves: readonly CircuitMovedBlock[];
  /** The values in the circuit's own `locals` blocks. */
  readonly locals: readonly NamedExpression[];
  /** The references to this circuit's `circuit.NAME.hosts`, from anywhere in the directory. */
  readonly hostsReferences?: readonly CircuitHostsReference[];
  /** The values of the enclosing module that differ between hosts, if its caller passes per-host arguments. */
  readonly hostValues?: ModuleHostValues | undefined;
  /** The steps, in execution order. */
  readonly steps: readonly StepDeclaration[];
  /** The nested `module` blocks, in source order. Modules and steps run in the order in which they are written. */
  readonly calls: readonly ModuleCallDeclaration[];
  readonly handlers: readonly HandlerDeclaration[];
  /** The `maintenance` blocks, in source order. */
  readonly maintenance: readonly MaintenanceDeclaration[];
}

/** A `maintenance` block, which takes each host out of service while the watched members change it. */
export interface MaintenanceDeclaration {
  readonly name: string;
  readonly nameRange: SourceRange;
  readonly block: Block;
  /** The `watch` argument and its references. Undefined if the block watches every member of its circuit. */
  readonly watch: { readonly range: Expression; readonly items: readonly Expression[] } | undefined;
  /** The `before` actions, in execution order. Each is named `BLOCK/ACTION`, and its `kind` is a handler kind. */
  readonly before: readonly StepDeclaration[];
  /** The `after` actions, in the same form as {@link before}. */
  readonly after: readonly StepDeclaration[];
}

/** Returns the `before` and `after` actions of all `maintenance` blocks in a circuit. */
export const listMaintenanceActions = ({ maintenance }: CircuitDeclaration): readonly StepDeclaration[] =>
  maintenance.flatMap(({ before, after }) => [...before, ...after]);

/** One occurrence of `circuit.NAME.hosts`. */
export interface CircuitHostsReference {
  readonly circuit: string;
  /** Whether the surrounding expression may read the `facts` attribute of a host. */
  readonly needsFacts: boolean;
  readonly range: SourceRange;
}

/** The settings that control how changes are rolled out across hosts and how host failures are handled. */
export type HostExecutionSettings = Pick<
  Circuit,
  | "rollout"
  | "order"
  | "onFailure"
  | "forgetsRemovedHosts"
  | "retiresRemovedHosts"
  | "skipsUnreachable"
  | "isConcurrent"
>;

/** A `moved` block nested in a `circuit` block. It renames a step, handler, module, host or the enclosing block. */
export type CircuitMovedBlock =
  StepOrModuleRenameBlock | HostRenameBlock | CircuitRenameBlock | NamedMoveBlock;

/** A `moved` block between the full names of two steps, handlers or modules. */
export interface NamedMoveBlock {
  readonly of: "name";
  readonly from: FullName;
  readonly to: FullName;
  readonly block: Block;
}

/** A name such as `web / site["blog"] / config`, which consists of a circuit, any module calls and a member. */
export interface FullName {
  readonly path: readonly ModulePathSegment[];
  readonly range: SourceRange;
}

/** A `moved` block that renames a step, handler or module. */
export interface StepOrModuleRenameBlock {
  readonly of: "member";
  readonly from: StepHandlerOrModuleName;
  readonly to: StepHandlerOrModuleName;
  readonly block: Block;
}

/** A `moved` block that renames a host. */
export interface HostRenameBlock {
  readonly of: "host";
  readonly from: string;
  readonly to: string;
  readonly block: Block;
}

/** A `moved` block that renames the enclosing `circuit` block. */
export interface CircuitRenameBlock {
  readonly of: "circuit";
  readonly from: string;
  readonly to: string;
  readonly fromRange: SourceRange;
  readonly toRange: SourceRange;
  readonly block: Block;
}

export interface StepHandlerOrModuleName {
  readonly role: "step" | "handler" | "module";
  readonly name: string;
  readonly range: SourceRange;
}

/** SSH connection settings, written as an `ssh { … }` block or as an `ssh = …` argument that evaluates to an object. */
export type SshDeclaration =
  | {
      readonly form: "block";
      readonly range: SourceRange;
      readonly settings: ReadonlyMap<string, Expression>;
    }
  | {
      readonly form: "object";
      readonly range: SourceRange;
      readonly object: Expression;
      /** The settings that are written next to the `ssh` argument, such as `trusted_users`. */
      readonly settings: ReadonlyMap<string, Expression>;
      /** The names of the settings that the object may have, if they are known at compile time. */
      readonly attributes?: ReadonlySet<string> | undefined;
    };

export interface Delegation {
  /** The host that does the work. It is a host name or an object with SSH settings. */
  readonly runOn: Expression | undefined;
  /** The set of host names, if `run_on` lists several. */
  readonly targets?: Expression;
  /** Whether the instances are left out of a run whose target is unreachable. */
  readonly skipsDownTargets?: true;
}

interface StepOrHandlerDeclaration extends Delegation {
  readonly name: string;
  readonly nameRange: SourceRange;
  readonly block: Block;
  /**
   * The resource type, such as `file`. Undefined if the type is missing, ambiguous or unknown, in which case an error
   * has been reported.
   */
  readonly kind: ResourceTypeDeclaration | undefined;
  /** The nested block that holds the resource's settings, such as `file { … }`. */
  readonly settings: Block | undefined;
  readonly description?: string | undefined;
  readonly allowances: AnalyzerAnnotations["allowances"];
  readonly ssh: SshDeclaration | undefined;
  /** The attributes that the value of `run_on` may have, if its type is known at compile time. */
  readonly runOnAttributes?: ReadonlySet<string> | undefined;
}

export interface StepDeclaration extends StepOrHandlerDeclaration {
  /** The `for_each` argument, or else the targets. */
  readonly forEach: Expression | undefined;
  readonly when: Attribute | undefined;
  /** Whether the step runs on one host only, like Ansible's `run_once`. */
  readonly runOnce: boolean;
  readonly drift: Block | undefined;
  readonly retries: RetrySettings | undefined;
  readonly ignoreErrors: Expression | undefined;
  /** The `sequential` argument: true orders the instances on a host by key, and false lets even commands overlap. */
  readonly isSequential?: boolean;
  readonly notify: readonly HandlerNotification[];
  readonly onRemove: Attribute | undefined;
  /** The elements of the step's `depends_on` argument. */
  readonly dependsOn: readonly Expression[];
  readonly tags: readonly string[];
  readonly lifecycle: Block | undefined;
  readonly procedure?: ProcedureStepRole;
}

export interface HandlerDeclaration extends StepOrHandlerDeclaration {
  /** The `check` and `verify` blocks, and the `dynamic` blocks that generate them, in source order. */
  readonly checks: readonly Block[];
  readonly when: Expression | undefined;
  /** Whether the circuit that calls the module may notify the handler. */
  readonly isExposed: boolean;
  /** The location of `restore_on_failure`, if it is true. */
  readonly restoreOnFailure: SourceRange | undefined;
  /** The files that it restores without `restore_on_failure`: all for a service, and those of the network for a command. */
  readonly restoresByDefault: "files" | "network" | false;
  /** The complete login, if the handler is a copy of a module's handler. */
  readonly login?: Expression;
}

/** A `module` block that is nested in a `circuit` block. */
export interface ModuleCallDeclaration
  extends Pick<
    StepDeclaration,
    | "name"
    | "nameRange"
    | "block"
    | "forEach"
    | "when"
    | "runOnce"
    | "notify"
    | "dependsOn"
    | "tags"
    | "allowances"
    | "ssh"
  > {
  /** The module's source and input variables, in the same form as for a top-level `module` block. */
  readonly call: ModuleCall;
  /** The name of the `circuit` block to run in the called module, if it is known at compile time. */
  readonly circuit: string | undefined;
  /** The `mode` in the call's `drift` block, which is the default for the steps of the module. */
  readonly driftMode?: Expression | undefined;
  /** The `source`, `version` and `providers` arguments as written. */
  readonly engineArguments: readonly Attribute[];
}

/** A step or module call. Unlike handlers, both run in source order. */
export type StepOrModuleCall = StepDeclaration | ModuleCallDeclaration;

const groupByName = memoize(
  (members: readonly { readonly name: string }[]): ReadonlyMap<string, readonly unknown[]> =>
    Map.groupBy(members, ({ name }) => name),
);

/** Returns the steps, handlers or module calls of a list that have a name, without searching the list each time. */
export const findMembersNamed = <M extends { readonly name: string }>(
  members: readonly M[],
  name: string,
): readonly M[] => (groupByName(members).get(name) ?? []) as readonly M[];

const indexPositions = memoize(
  (steps: readonly StepDeclaration[]) => new Map(steps.map((step, i) => [step, i])),
);

/** Returns the same as `steps.indexOf(step)`, without searching the list each time. */
export const getPosition = (steps: readonly StepDeclaration[], step: StepDeclaration): number =>
  indexPositions(steps).get(step) ?? -1;

/** Returns the steps and module calls of a circuit in execution order. */
export const listStepsAndCalls = ({ steps, calls }: CircuitDeclaration): readonly StepOrModuleCall[] =>
  calls.length === 0
    ? steps
    : [
        ...steps.filter(({ procedure }) => procedure?.phase === "before"),
        ...[...steps.filter(({ procedure }) => !procedure), ...calls].sort(
          (a, b) => a.block.start - b.block.start,
        ),
        ...steps.filter(followsHandlers),
      ];

/** Checks whether a step of a procedure runs after all ordinary steps and handlers. */
export const followsHandlers = (step: StepOrModuleCall): boolean =>
  !("call" in step) && step.procedure !== undefined && step.procedure.phase !== "before";

/** Returns the `allow_findings` entries and SSH settings of a block, for use by lint and policy checks. */
export const getAnnotations = ({
  allowances,
  ssh,
}: CircuitDeclaration | StepOrHandlerDeclaration): AnalyzerAnnotations => ({
  ...(allowances !== undefined && { allowances }),
  ...(ssh?.form === "block" && { writtenLogin: ssh.settings }),
});

/** One element of `notify`. */
export interface HandlerNotification {
  /** The name of the handler. For `module.nginx.handler.reload`, it is `nginx__reload`. */
  readonly handler: string;
  /** The names of the module and of its handler, if the handler belongs to a module. */
  readonly exposed?: { readonly module: string; readonly name: string };
  /** Set if the notification is passed to the module, so that the circuit has no handler for it. */
  readonly isForwarded?: true;
  readonly range: SourceRange;
  /** The ranges of any duplicate entries for the same handler in the `notify` list. */
  readonly duplicates: readonly SourceRange[];
}
