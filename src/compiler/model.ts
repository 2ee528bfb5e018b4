/**
 * @module The data model of a compiled configuration directory. It holds resources, variables and other blocks as
 * syntax trees, which are either written to OpenTofu files or evaluated by the embedded engine.
 */

import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { SourceFile, SourceRange } from "../diagnostics/source.ts";
import type { Comment } from "../lang/hcl/parse/parse.ts";
import type { Attribute, Block, Expression, HclBody } from "../lang/hcl/syntax-tree.ts";
import type { AllowedFinding, AnalyzerAnnotations, AnalyzerBlock } from "./analyzer-model.ts";
import type { EphemeralResource } from "./ephemeral-model.ts";
import type { FleetBlock } from "./fleet-model.ts";
import type { ProcedureStepRole, ProcedureSummary } from "./procedure-model.ts";

export type { AllowedFinding, AnalyzerAnnotations, AnalyzerBlock };

/** The compiled configuration of one directory, which is either the root module or a local child module. */
export interface Configuration {
  /** The directory as the user specified it. For the root module, this is the value of `path.module`. */
  readonly directory: string;
  /** Set if the directory was compiled as a child module. */
  readonly isModule?: true;
  readonly files: readonly SourceFile[];
  /** The parsed source files. Blocks that do not need compiling are copied from them into the generated files. */
  readonly sources: readonly ParsedFile[];
  readonly circuits: readonly Circuit[];
  /** The compiled form of each `circuit.NAME.steps.STEP` in the sources, keyed by the name of the step's resource. */
  readonly stepReferences?: ReadonlyMap<string, Expression>;
  /** The `procedure` blocks, which are not part of this model. Absent if there are none. */
  readonly procedures?: readonly ProcedureSummary[];
  /** The name of the procedure that is the only circuit of this model. Absent for an ordinary configuration. */
  readonly procedure?: string;
  /**
   * The compiled and hand-written `conn3x_*` resources, in source order. Resources of other providers are in `unsupportedBlocks`.
   */
  readonly resources: readonly Resource[];
  /** The `ephemeral "conn3x_…"` blocks. Absent if there are none. */
  readonly ephemeralResources?: readonly EphemeralResource[];
  readonly variables: ReadonlyMap<string, VariableBlock>;
  readonly locals: ReadonlyMap<string, NamedExpression>;
  readonly outputs: ReadonlyMap<string, OutputBlock>;
  /** The module calls, keyed by name. A call inside a `circuit` block has a prefixed name, such as `web__nginx`. */
  readonly modules: ReadonlyMap<string, ModuleCall>;
  /** The directories of the called modules that `conn3x init` installed, keyed by `source`. Absent if there are none. */
  readonly downloads?: ReadonlyMap<string, string>;
  /**
   * The compiled resources and module calls before override files changed them. The generated files contain this form,
   * because OpenTofu merges the override files itself. Absent if no override file changes them.
   */
  readonly beforeOverrides?: CompiledMembers;
  /**
   * The module as written, if this configuration is a copy in another directory. The `sources` of the copy for a call
   * with per-host arguments hold rewritten syntax trees, in which the override files are already merged.
   */
  readonly original?: Configuration;
  /** The variables to which the calls of a private copy may pass a sensitive value. */
  readonly sensitiveInputs?: ReadonlySet<string>;
  /** All `moved` blocks, including the ones that were compiled from inside `circuit` blocks. */
  readonly moved: readonly MovedBlock[];
  readonly removed: readonly RemovedBlock[];
  readonly imports: readonly ImportBlock[];
  readonly checks: readonly CheckBlock[];
  readonly analyzers: readonly AnalyzerBlock[];
  /** The backend that stores the state. If it is absent, the state is stored in a local file. */
  readonly backend?: BackendBlock | undefined;
  /** The `fleet` block. Absent if the state is not sharded. */
  readonly fleet?: FleetBlock;
  /** The `encryption` blocks in the order in which they are merged. Absent if there are none. */
  readonly encryption?: readonly Block[];
  /** The `provider "conn3x"` blocks, including the arguments that the compiler has added. */
  readonly providers: readonly Block[];
  /**
   * The arguments that the compiler adds to the provider configuration, such as `circuit_logins` with the SSH secrets.
   */
  readonly providerSettings: readonly Attribute[];
  /** The blocks that the embedded engine does not support, each with the reason. They require `-engine=tofu`. */
  readonly unsupportedBlocks: readonly { readonly block: Block; readonly reason: string }[];
  readonly diagnostics: readonly Diagnostic[];
  /** Whether a file could not be read or parsed, so that declarations may be missing from this model. */
  readonly incomplete: boolean;
  /** The ranges that could not be parsed, including those in child modules. Cascading errors in them are suppressed. */
  readonly gaps?: readonly SourceRange[];
  /** The declarations that were skipped because they contain errors. Absent if nothing was skipped. */
  readonly skipped?: SkippedDeclarations;
}

/** The resources and module calls that the circuits of one directory compile to. */
export interface CompiledMembers {
  readonly resources: readonly Resource[];
  readonly calls: readonly ModuleCall[];
}

/** The declarations that were skipped because of errors. References to them are not reported as undeclared. */
export interface SkippedDeclarations {
  /**
   * The categories, such as `variable`, in which a block was skipped because of an error before its name could be read.
   */
  readonly blocks: ReadonlySet<SkippedBlockCategory>;
  /** The names (without the type) of the resources that are missing or incomplete because their blocks have errors. */
  readonly members: ReadonlySet<string>;
}

/**
 * The category of a block that was skipped because of an error. `anything` means that even the block type could not be
 * read.
 */
export type SkippedBlockCategory = "variable" | "local" | "module" | "resource" | "anything";

export interface ParsedFile {
  readonly file: SourceFile;
  readonly body: HclBody;
  readonly comments: readonly Comment[];
}

/** A compiled `circuit` block. */
export interface Circuit extends AnalyzerAnnotations {
  readonly name: string;
  readonly range: SourceRange;
  /** The `hosts` argument as the user wrote it, in which each host is either an address or an object. */
  readonly hosts: Expression;
  /** Whether this `circuit` block omits `hosts` because it is called as a module and runs on its caller's hosts. */
  readonly isCalled: boolean;
  /** The login of a step that overrides no SSH setting. It refers to the host as `each`. */
  readonly login?: HclBody["items"][number];
  /** The addresses of the steps, modules, handlers and fact checks in execution order, such as `conn3x_file.web__config`. */
  readonly sequence: readonly string[];
  /** The steps, in execution order. */
  readonly steps: readonly CompiledStepOrHandler[];
  readonly handlers: readonly CompiledStepOrHandler[];
  /**
   * The address of the resource that gathers host facts (`conn3x_facts.web__facts`), or undefined if facts are not
   * used.
   */
  readonly facts: string | undefined;
  /** The compiled names of the circuit's own local values, and of those behind `circuit.NAME.hosts`. */
  readonly locals?: readonly string[];
  /** The `moved` blocks declared inside this `circuit` block. They also appear in {@link Configuration.moved}. */
  readonly moved: readonly MovedBlock[];
  readonly rollout: Rollout | undefined;
  /** Set if the circuit has a `maintenance` block with a `before` action. */
  readonly drainsHosts?: true;
  /**
   * The execution order. With `step` (the default), a step starts once the previous step has finished on every host.
   * With `host`, hosts do not wait for each other.
   */
  readonly order: "step" | "host";
  /**
   * The effect of a failed step. `host` (the default) skips the remaining steps on that host only, and `stop` stops the
   * whole run.
   */
  readonly onFailure: "host" | "stop";
  /**
   * Whether `on_host_removed` is "forget", which leaves a host untouched when it is removed from `hosts`. Absent if the
   * circuit does not set `on_host_removed`.
   */
  readonly forgetsRemovedHosts?: boolean;
  /** Whether `on_host_removed` is "retire", which stops the services of a removed host after all other changes. */
  readonly retiresRemovedHosts?: boolean;
  /** Set if plain OpenTofu cannot apply `on_host_removed`, because the provider's configuration cannot list the hosts. */
  readonly hidesHostsFromProvider?: boolean;
  /** Whether `on_unreachable = "skip"` is set, which excludes hosts that are unreachable at the start of a run. */
  readonly skipsUnreachable?: boolean;
  /** Whether OpenTofu and Terraform may run the circuit at the same time as the other circuits of its hosts. */
  readonly isConcurrent?: boolean;
}

/**
 * The settings of a `rollout` block, which applies changes to one batch of hosts at a time, like Ansible's `serial`.
 */
export interface Rollout {
  /** The batch size: a number of hosts, a percentage (`"25%"`), or a list with one such value for each batch. */
  readonly batch: Expression | undefined;
  /** The number or percentage of hosts that may fail before the rollout stops. */
  readonly maxFailures: Expression | undefined;
  /** The time to wait between batches, such as `"30s"`. */
  readonly pause: Expression | undefined;
  /** The host names, groups and patterns that are rolled out before all other hosts, in the listed order. */
  readonly first?: Expression | undefined;
}

/** A step or handler, with the address of the resource that it compiles to. */
export interface CompiledStepOrHandler {
  readonly name: string;
  /** The type of the nested block that defines the work, such as `file` in a step or `service` in a handler. */
  readonly kind: string;
  /** The address of the compiled resource, such as `conn3x_file.web__config`. */
  readonly resource: string;
  readonly range: SourceRange;
}

/** A `backend` block. The compiler accepts any type, because each engine supports different backends. */
export interface BackendBlock {
  /** The backend type, such as `http`. */
  readonly type: string;
  readonly body: HclBody;
  /** The range of the block header. */
  readonly range: SourceRange;
}

/** A resource or data source, either hand-written or compiled from a step or handler. */
export interface Resource {
  /** The value `"data"` for a data source, whose address starts with `data.`. Absent for a managed resource. */
  readonly mode?: "data";
  /** The resource type, such as `conn3x_file`. */
  readonly type: string;
  /** The resource name, such as `web__config`. */
  readonly name: string;
  /** The address within the module, such as `conn3x_file.web__config`. */
  readonly address: string;
  readonly forEach: Expression | undefined;
  readonly count: Expression | undefined;
  /** The `enabled` argument of the `lifecycle` block. It excludes `for_each` and `count`. */
  readonly enabled?: Expression;
  /** The arguments and nested blocks that the resource schema defines, without meta-arguments. */
  readonly body: HclBody;
  /**
   * The addresses in `depends_on`, such as `conn3x_file.web__a`. Implicit dependencies from expressions are not
   * included.
   */
  readonly dependsOn: readonly string[];
  /** The source range of each `depends_on` entry that the user wrote, keyed by address. */
  readonly dependsOnRanges?: ReadonlyMap<string, SourceRange>;
  /** The body of the `lifecycle` block, if the resource has one. */
  readonly lifecycle: HclBody | undefined;
  /** Set if the compiler has added the `credentials` setting, and therefore also generates the entry that it names. */
  readonly hasGeneratedCredentials?: true;
  /** The step or handler that the resource was compiled from, or undefined for a hand-written resource. */
  readonly origin: ResourceOrigin | undefined;
  /** The range for diagnostics about the whole resource. */
  readonly range: SourceRange;
}

/** The step or handler that a resource was compiled from. */
export interface ResourceOrigin extends AnalyzerAnnotations {
  readonly circuit: string;
  readonly member: string;
  readonly role: "step" | "handler";
  readonly kind: string;
  /** The `description` argument. Only plans show it, so it is not a setting of the resource. */
  readonly description?: string;
  /**
   * Set for a facts resource that other hosts read through `circuit.NAME.hosts`. It is applied on all hosts at once,
   * regardless of `rollout` and `order`.
   */
  readonly sharesFacts?: boolean;
  /** The part of a `maintenance` block that the resource implements. Such a resource has the role `handler`. */
  readonly maintenance?: "before" | "after" | "record";
  /** Set for a handler that has the same name as a step of its circuit. */
  readonly sharesStepName?: true;
  /** Set for a handler that is skipped only because no step notifies it, so that `-replace` may run it. */
  readonly runsOnRequest?: true;
  /** Set for a handler with one instance for each target of its `run_on`. The instance keys then name the targets. */
  readonly isShared?: true;
  /** Set for a handler that the circuit that calls its module may notify. */
  readonly isExposed?: true;
  /** Set for a handler that restores files. It holds the source text of its `user`, `become` and `become_user`. */
  readonly restoreUser?: Readonly<Record<string, string>>;
  /**
   * Whether the step sets `for_each`. If it does, instance keys have the form `HOST/KEY` and `each.value` is
   * `{ host, key, value }`. Otherwise the instance key is the host name.
   */
  readonly ownKeys: boolean;
  /** The step's own `for_each`, which may refer to `host`. */
  readonly forEach?: Expression;
  /** The keys of the step's `for_each`, if they are all literals. */
  readonly literalKeys?: readonly string[] | undefined;
  /** Whether the step sets `run_once`, so that it runs on one host only. */
  readonly runOnce?: boolean;
  /** Set by the engine for a member of a ready-made module, whose name the user has not chosen. */
  readonly isReadyMade?: true;
  /**
   * The host that the step is delegated to, like Ansible's `delegate_to`. It is either a name from `hosts` or an object
   * with SSH settings.
   */
  readonly runOn?: Expression | undefined;
  /** Set if `run_on` lists several hosts. The targets are then the own keys, or the keys of a shared handler. */
  readonly hasTargets?: true;
  /** Set if an instance is left out of a run while its target is unreachable. */
  readonly skipsDownTargets?: true;
  /** Set if {@link runOn} is looked up among the hosts of all circuits, instead of only the circuit's own hosts. */
  readonly mayLeaveCircuit?: true;
  /** The computed attributes that expressions read, or `*` if one of them uses the whole object. Absent if there are none. */
  readonly usedResults?: readonly string[];
  readonly retries?: RetrySettings | undefined;
  /**
   * The `ignore_errors` expression, which decides whether later steps run after this step fails. The default is false.
   */
  readonly ignoreErrors?: Expression | undefined;
  /** Set if the instances on a host run one at a time, in the order of their keys. */
  readonly isSequential?: true;
  /** The tags that `-tags` and `-skip-tags` match. Absent if the step has no tags. */
  readonly tags?: readonly string[];
  readonly procedure?: ProcedureStepRole;
}

export interface RetrySettings {
  /** The number of attempts, including the first. */
  readonly attempts: Expression | undefined;
  /** The time to wait between attempts, such as `"10s"`. */
  readonly interval: Expression | undefined;
}

/** A `module` block. */
export interface ModuleCall {
  readonly name: string;
  /** The module source, or undefined if it is not a literal string. */
  readonly source: string | undefined;
  /** The compiled configuration of the module, or undefined if the module is neither local nor installed. */
  readonly configuration: Configuration | undefined;
  readonly forEach: Expression | undefined;
  readonly count: Expression | undefined;
  /** The values of the module's input variables, keyed by variable name. */
  readonly inputs: ReadonlyMap<string, Expression>;
  /** The addresses listed in `depends_on`. */
  readonly dependsOn: readonly string[];
  /** The source range of each `depends_on` entry that the user wrote, keyed by address. */
  readonly dependsOnRanges?: ReadonlyMap<string, SourceRange>;
  /** The original `module` block, if the call is nested in a `circuit` block. Absent for a top-level module call. */
  readonly member?: ModuleCallOrigin;
  readonly range: SourceRange;
}

/** Describes a `module` block that is nested in a `circuit` block, as the user wrote it. */
export interface ModuleCallOrigin extends Pick<AnalyzerAnnotations, "allowances"> {
  readonly circuit: string;
  /** The label of the `module` block, such as `nginx`, without the prefix that the compiler adds. */
  readonly name: string;
  /** The range of the `when` expression, or undefined if the block has no `when` argument. */
  readonly when: SourceRange | undefined;
  /**
   * The name of the `circuit` block to run inside the called module. Undefined if the module is remote and the call
   * does not specify a name.
   */
  readonly called: string | undefined;
  /** Whether the module call sets `run_once`, so that it runs on one host only. */
  readonly runOnce: boolean;
  readonly tags: readonly string[];
  /** The names of the arguments that differ between hosts. Their values are compiled to maps by host name. */
  readonly hostArguments: readonly string[];
  /** The source location of each SSH setting that the module inherits from its caller, keyed by setting name. */
  readonly login: ReadonlyMap<string, SourceRange>;
  /** The `source`, `version` and `providers` arguments as written. */
  readonly engineArguments: readonly Attribute[];
}

/** The parsed address of a module, resource or instance, such as `module.a["x"].conn3x_file.web__config["web1"]`. */
export interface ResourceOrModuleAddress {
  readonly modules: readonly { readonly name: string; readonly key: InstanceKey }[];
  /** The resource part of the address, or undefined if the address refers to a module. */
  readonly resource: { readonly type: string; readonly name: string; readonly key: InstanceKey } | undefined;
}

/** The `count` index or `for_each` key in an address. Undefined if the address has no key. */
export type InstanceKey = string | number | undefined;

export interface MovedBlock {
  readonly from: ResourceOrModuleAddress;
  readonly to: ResourceOrModuleAddress;
  /**
   * The old and new name of a renamed host. If set, every instance on that host is moved, regardless of its `for_each`
   * key.
   */
  readonly hosts?: { readonly from: string; readonly to: string };
  readonly range: SourceRange;
}

export interface RemovedBlock {
  readonly from: ResourceOrModuleAddress;
  /**
   * Whether the managed files, packages and other objects are deleted from their hosts. If false, they are only removed
   * from the state.
   */
  readonly destroy: boolean;
  readonly range: SourceRange;
}

export interface ImportBlock {
  /** Whether `id` holds the `identity` argument. */
  readonly isIdentity?: boolean;
  /** The address of the resource instance to import into. Its instance key may be any expression. */
  readonly to: Expression;
  readonly id: Expression;
  readonly forEach: Expression | undefined;
  readonly range: SourceRange;
}

/** A `check` block. Its assertions are evaluated last, and a failed assertion produces a warning. */
export interface CheckBlock {
  readonly name: string;
  readonly assertions: readonly CustomCondition[];
  readonly range: SourceRange;
}

/** A condition that must hold, with its error message. */
export interface CustomCondition {
  readonly condition: Expression;
  readonly message: Expression;
  readonly range: SourceRange;
}

export interface NamedExpression {
  readonly name: string;
  readonly expression: Expression;
  /** Whether the value is a generated map by host name, whose entries can be evaluated separately. */
  readonly isPerHost?: boolean;
  readonly range: SourceRange;
}

export interface VariableBlock {
  readonly name: string;
  /** Set if the compiler has added the block to a circuit module. */
  readonly isGenerated?: true;
  /** The type constraint as written. Undefined means `any`. */
  readonly type: Expression | undefined;
  readonly default: Expression | undefined;
  readonly description: string;
  readonly sensitive: boolean;
  /** Whether the value is omitted from the state and from saved plans. */
  readonly ephemeral: boolean;
  readonly nullable: boolean;
  readonly validations: readonly CustomCondition[];
  /**
   * The rules to check for each host, grouped by the variable that declares them. They find the host's name in
   * `conn3x_name`. Present only if the caller sets the variable per host, in which case the type and the default apply
   * to each host's value.
   */
  readonly hostValidations?: readonly Pick<VariableBlock, "name" | "validations">[];
  readonly range: SourceRange;
}

export interface OutputBlock extends NamedExpression {
  /** Set if the compiler has added the block to a circuit module. */
  readonly isGenerated?: true;
  readonly description: string;
  readonly sensitive: boolean;
  /** Whether the output may return ephemeral values. This is allowed only in child modules. */
  readonly ephemeral: boolean;
  /** The addresses listed in `depends_on`. Absent if the argument is not set. */
  readonly dependsOn?: readonly string[];
  /** The `precondition` blocks. Absent if the output has no preconditions. */
  readonly preconditions?: readonly CustomCondition[];
}

/** Checks whether a resource is a step, whose `when` also guards the evaluation of its settings (rule L4). */
export const isGuardedStep = ({ origin }: Resource): boolean =>
  origin?.role === "step" && origin.maintenance === undefined;
