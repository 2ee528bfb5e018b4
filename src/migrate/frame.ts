/** @module Defines the state of a translation: of the whole run, of one circuit, and of the position of one task. */

import type { Expr, StaticType } from "./expression/expr.ts";
import type { Input, Member, Unit } from "./output/unit.ts";
import type { HclEvaluator, InventorySummary } from "./project/inventory-summary.ts";
import type { Play, Project } from "./project/project.ts";
import type { Role } from "./project/role.ts";
import type { Definition } from "./project/variable-file.ts";
import { getEntries, listItems, type YamlEntries, type YamlNode } from "./project/yaml-node.ts";
import type { DifferenceName } from "./report/differences.ts";
import type { Outcomes } from "./report/outcomes.ts";
import type { OperatingSystem } from "./variables/operating-systems.ts";

/** Findings that affect code which has already been generated. A new one makes the translation start again. */
export interface Decisions {
  /** The tasks whose steps failed the validation or conflict with later ones, with the reason. */
  readonly invalid: Map<YamlNode, string>;
  /** The tasks for which the validation found that another step removes their object. */
  readonly removed: Set<YamlNode>;
  /** The roles that become steps of their caller, with the reason. */
  readonly inlined: Map<Role, string>;
  /** The roles that are called under a condition. */
  readonly conditional: Set<Role>;
  /** The variables that receive values of a different type than their default. */
  readonly untyped: Set<string>;
  /** The variables that receive encrypted values. */
  readonly secret: Set<string>;
  /** The variables whose values the user must supply, because Ansible looks them up on the controller. */
  readonly supplied: Set<string>;
  /** The variables without a value that a step which failed the validation uses. */
  readonly missing: Set<string>;
  /** The variables that inventory templates use, but that the plays may override. */
  readonly deferred: Set<string>;
  /** The variables that a caller defines for a module, each after the directory of the role and a space. */
  readonly provided: Set<string>;
  /** Like `provided`, followed by a space and the type of a call's argument, or `null` if it may have no value. */
  readonly passed: Set<string>;
  /** The input variables of the configuration. Like extra variables, they reach every role. */
  readonly extra: Set<string>;
  /** The input variables that may receive floats. */
  readonly floats: Set<string>;
}

/** One attempt to translate the project. */
export interface Run {
  readonly project: Project;
  readonly inventory: InventorySummary | undefined;
  /** The operating systems that the hosts may have. The list is empty if they may have any. */
  readonly systems: readonly OperatingSystem[];
  /** The variables of roles that stay inputs although the project does not set them, or `all`. */
  readonly inputs: readonly string[];
  readonly evaluate: HclEvaluator;
  readonly decisions: Decisions;
  readonly outcomes: Outcomes;
  readonly plays: Unit[];
  /** The outermost frame of each play that has started. */
  readonly playFrames: Frame[];
  readonly modules: RoleModule[];
  /** The files to copy or create, by their path in the output. A string is the path of the original. */
  readonly copies: Map<string, string | Buffer>;
  /** Translates Jinja that needs placeholders. It uses the functions that call it, so they cannot import it. */
  readonly replaceUnknown: (scope: Scope, text: string, type: StaticType, reason: string) => Binding;
  /** The variables that replace lookups on the controller. */
  readonly lookups: Map<string, Input>;
  /** The directories that the steps so far create. A filled one may have any subdirectory. */
  readonly directories: { readonly path: string; readonly isFilled: boolean; isCertain: boolean }[];
  readonly removals: Removal[];
  /** The number of tasks that have been visited. */
  readonly progress: { tasks: number };
}

/** A handler that deletes paths, removes packages or stops services. */
export interface Removal {
  readonly handler: Member;
  readonly objects: Set<string>;
  readonly identity: string;
}

/** The module that a role has become. Calls with the same `key` and handlers share it. */
export interface RoleModule {
  readonly role: Role;
  readonly key: string;
  readonly body: Body;
}

/** A handler, which may be part of blocks and imports. */
export interface HandlerDefinition {
  readonly node: YamlNode;
  readonly role: Role | undefined;
  readonly directory: string;
  readonly enclosing: readonly YamlEntries[];
  /** The outermost block of the handler, or the first of the consecutive handlers that are outside blocks. */
  readonly group: YamlNode;
}

/** The state of the circuit or module that is being generated. It changes from task to task. */
export interface Body {
  readonly unit: Unit;
  /** The role whose module this is. */
  readonly role: Role | undefined;
  /** The keywords that all tasks and handlers inherit. */
  readonly keywords: readonly YamlEntries[];
  /** The variables from `set_fact` and `register`, and those from `include_vars`, latest first. */
  readonly facts: Layer[];
  readonly included: Layer[];
  /** The names that the tasks assign regardless of a value that the caller passes. */
  readonly overwritten: Set<string>;
  /** The variables of roles that the steps expect no host to set. */
  readonly fixed: Set<string>;
  /** The variables of the tasks that use each input. Ansible evaluates the caller's value with them. */
  readonly inputScopes: Map<string, Set<Layer>>;
  /** The names that have been read from the `vars` of tasks and blocks. */
  readonly taskVariables: Set<string>;
  /** The steps behind each `RESULT.changed`. */
  readonly changes: (readonly Member[])[];
  /** The handlers that are waiting to run, with the steps that notify them. */
  readonly notified: Map<HandlerDefinition, Set<Member>>;
  /** The handlers that each notification has reached. */
  readonly topics: Map<string, readonly HandlerDefinition[]>;
  /** The input variables from which tasks compute the names of files, with the folder, such as `templates`. */
  readonly fileInputs: Map<string, "files" | "templates">;
  /** The logins of the plays from which steps have taken the name of their user. */
  readonly logins: Set<string>;
  /** The conditions under which no `meta` task has ended the circuit. Handlers still run after `end_role`. */
  readonly continues: { readonly condition: Expr; readonly skipsHandlers: boolean }[];
}

export interface PlayState {
  readonly play: Play;
  /** The value of `hosts`. */
  readonly pattern: string;
  /** The hosts in the inventory that the play may select. */
  readonly hostNames: readonly string[];
  readonly handlers: HandlerDefinition[];
  /** The roles whose variables the whole play can use, latest first. */
  readonly roles: Role[];
  readonly vars: Layer[];
  /** The roles that have run, with their parameters, and the condition of each call. */
  readonly completed: Map<string, readonly { readonly body: Body; readonly guard: Expr }[]>;
  /** The condition of each include of a role. It is undefined if other tasks cannot test it. */
  readonly includes: Map<string, readonly (Expr | undefined)[]>;
  /** The modules that have been called since handlers last ran, by their block, with the number of assignments until then. */
  readonly called: Map<Member, RoleModule & { readonly assignments: number }>;
  /** The frames of the roles that are part of the play's own circuit, for their handlers. */
  readonly roleFrames: Map<Role, Frame>;
  readonly isProcedure: boolean;
}

/** A loop. `items` is a list, and the variables of the frame refer to its current item. */
export interface Loop {
  readonly items: Expr;
  readonly isSorted?: boolean;
  /** The value of the loop variable, if it is not the current item itself. */
  readonly item?: Expr;
  /** The condition that the current item is part of the loop, if `items` lists all positions that it may have. */
  readonly exists?: Expr;
}

/** The position of a task, with everything that it inherits. Layers are listed in order of decreasing precedence. */
export interface Frame {
  readonly run: Run;
  readonly play: PlayState;
  readonly body: Body;
  /** The roles that contain the task, innermost first. */
  readonly roles: readonly Role[];
  /** The directory of the file that contains the task. */
  readonly directory: string;
  /** Loop variables and the parameters of roles and includes. */
  readonly parameters: readonly Layer[];
  /** The `vars` of tasks and blocks. */
  readonly vars: readonly Layer[];
  /** The conditions. A node is evaluated again for each task. */
  readonly conditions: readonly (YamlNode | Expr)[];
  /** The keywords of the task and of its blocks, imports and roles, innermost first. */
  readonly keywords: readonly YamlEntries[];
  /** The `src` of the template whose variables are being looked up, and the first file that it may name. */
  readonly template?: { readonly name: Expr; readonly path: string | undefined };
  readonly loop?: Loop | undefined;
  readonly section: "step" | "on_error" | "finally";
  /** The steps that notify the task, if it is a handler. */
  readonly notifiers?: readonly Member[] | undefined;
  readonly differences: readonly (readonly [DifferenceName, string?])[];
  /** Whether the condition of an enclosing include tests `ansible_check_mode`. */
  readonly testsCheckMode?: boolean;
  readonly depth: number;
}

/** The value of a variable or an expression. */
export interface Binding {
  readonly value: Expr;
  /** The condition under which the value is defined. */
  readonly defined: Expr;
  /** A condition without which Jinja certainly fails to evaluate the value. */
  readonly requires?: Expr | undefined;
  /** Whether evaluating the value may fail because an attribute or element is missing. */
  readonly mayFail?: boolean | undefined;
  /** Whether evaluating the value certainly fails if `defined` is false. */
  readonly failsIfUndefined?: boolean | undefined;
  /** Whether the value is null if `defined` is false. */
  readonly isNullIfUndefined?: boolean | undefined;
  /** The comments of the task that has assigned the value. */
  readonly comments?: readonly string[] | undefined;
  /** The type of the default of a variable that accepts any type. */
  readonly presumed?: StaticType | undefined;
  /** For a registered result or a part of one, the condition under which its task has run. */
  readonly ran?: Expr | undefined;
}

/** Computes the value of a variable. `next` returns the value that it has in the layers with lower precedence. */
export type Assignment = (scope: Scope, next: () => Binding) => Binding;

export type Layer = ReadonlyMap<string, Definition | Assignment>;

/** The variables that an expression can use. */
export interface Scope {
  readonly frame: Frame;
  /** Whether Ansible may never evaluate the expression, so that the local values that it needs must not fail. */
  readonly isGuarded: boolean;
  /** The variable whose definition is being translated. */
  readonly variable?: string | undefined;
  lookup(name: string): Binding;
  guarded(): Scope;
  /** Returns a guarded scope for another position. */
  enter(frame: Frame): Scope;
}

export const createBody = (unit: Unit, role: Role | undefined, keywords: readonly YamlEntries[]): Body => ({
  unit,
  role,
  keywords,
  facts: [],
  included: [],
  overwritten: new Set(),
  fixed: new Set(),
  inputScopes: new Map(),
  taskVariables: new Set(),
  changes: [],
  notified: new Map(),
  topics: new Map(),
  fileInputs: new Map(),
  logins: new Set(),
  continues: [],
});

/** Returns the frame of a task, block, include or role with these keywords. */
export const enterFrame = (frame: Frame, keywords: YamlEntries): Frame => ({
  ...frame,
  vars: keywords.has("vars") ? [getEntries(keywords.get("vars")), ...frame.vars] : frame.vars,
  conditions: [...frame.conditions, ...listItems(keywords.get("when"))],
  keywords: [keywords, ...frame.keywords],
});

/** Returns a frame with further variables of the highest precedence. */
export const withVariables = (frame: Frame, variables: Readonly<Record<string, Binding>>): Frame => ({
  ...frame,
  parameters: [
    new Map(Object.entries(variables).map(([name, binding]) => [name, () => binding])),
    ...frame.parameters,
  ],
});

/** Returns the name under which the report lists a task. */
export const getOwner = ({ roles, run, play }: Frame): string =>
  roles[0]?.name ?? run.project.files.name(play.play.path);

/** Returns the innermost value of a keyword. */
export const findKeyword = ({ keywords }: Frame, name: string): YamlNode | undefined =>
  keywords.find((layer) => layer.has(name))?.get(name);

/** Returns the text in which the variables of a task may be used. */
export const getProjectText = ({ run: { project }, play }: Frame, roles: readonly Role[]): string =>
  roles.length > 0
    ? roles.map((role) => `${role.yamlText}\n${role.templateText}`).join("\n")
    : project.getPlaybookText(play.play);
