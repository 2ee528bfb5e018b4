/**
 * @module Defines the interface between the translation of tasks and the translations of Ansible's modules.
 *
 * A module translator converts parameters to settings. The caller handles the task's keywords, such as `when`, loops,
 * `notify`, `become`, `environment`, `changed_when` and `failed_when`, and sets `on_remove` for conditional steps.
 */
import type { Plain } from "../../values/plain-data.ts";
import type { Expr, Operand } from "../expression/expr.ts";
import type { moduleDifferences } from "./module-differences.ts";

export interface ModuleTranslator {
  /** The names of the module without a collection, such as `systemd` and `systemd_service`. */
  readonly names: readonly string[];
  /** The result of the translation and its limits, in Markdown, for the table in the reference. */
  readonly becomes: string;
  /** Returns the steps for a task, in order. The list is empty if the task needs no step. */
  translate(task: ModuleTask): readonly StepDraft[];
}

/**
 * One task, as a module translator sees it. A parameter that the translator does not take makes the task manual,
 * unless `ignorable-parameters.ts` lists it. Methods that accept several names treat them as aliases.
 */
export interface ModuleTask {
  /** The name of the module without its collection. */
  readonly module: string;
  readonly isHandler: boolean;
  /** Whether the task is part of a procedure, in which every command runs each time. */
  readonly inProcedure: boolean;
  /** Whether the task has a loop. Parameters then refer to the current item. */
  readonly hasLoop: boolean;
  /** Whether the task itself has `failed_when: false` or `ignore_errors: true`. */
  readonly ignoresFailure: boolean;
  /** The attributes of the registered result that the project uses, such as `stat.checksum` or `stdout`. */
  readonly usedResults: readonly string[];
  /** Returns the user that the task runs as. If that is unknown, it returns `root` and records a difference. */
  findUser(): Expr;
  /** Checks whether earlier steps create a directory at each value of a path. */
  isCreatedDirectory(path: Expr): boolean;
  /** Checks whether an earlier step of the same circuit or module deletes a path. */
  isRemovedPath(path: Expr): boolean;
  /** Replaces a leading `~` or `~USER` with the home directory that a step reads. Any other path is returned as it is. */
  expandHome(path: Expr): Expr;
  /** The names of the parameters that have not been taken yet. */
  remaining(): readonly string[];
  has(...names: readonly string[]): boolean;
  /**
   * Takes a parameter with its native type, or returns undefined if it is missing, null or always omitted. The free-form
   * argument of `command` and similar modules is `_raw_params`. A literal `mode: 0644` is the string `"0644"`.
   */
  take(...names: readonly string[]): Expr | undefined;
  /** Takes a parameter of type `str` or `path`. */
  takeString(...names: readonly string[]): Expr | undefined;
  takeBool(...names: readonly string[]): Expr | undefined;
  takeList(...names: readonly string[]): Expr | undefined;
  /** Returns the value of an expression if it depends on no input variable, host or loop item. */
  evaluate(expr: Expr | undefined): Plain | undefined;
  /**
   * Returns the distinct values that an expression has in this project: with the defaults of the input variables, and
   * for each item of a loop. Returns undefined if they depend on the host. Users can set other values later, so guard
   * any conclusion with {@link require}.
   */
  sample(expr: Expr): readonly Plain[] | undefined;
  /** Makes the task's steps fail with a message if they apply and the condition is false. */
  require(condition: Expr, message: string): void;
  /**
   * Replaces the loop with a list of the expression's values, for the items whose `when` is true. The steps then have no
   * `for_each`, so no other setting may depend on the item. Returns undefined if the loop must stay.
   */
  collectLoop(value: Expr): Expr | undefined;
  dependsOnItem(expr: Expr | undefined): boolean;
  /**
   * Finds a file or directory on the controller as Ansible does, and copies it to the output. `isDirectory` is undefined
   * if the name is computed. `modes` has the distinct permission bits of the files.
   */
  findFile(name: Expr): {
    readonly path: Expr;
    readonly isDirectory: boolean | undefined;
    readonly modes: readonly number[];
  };
  /** Finds and copies a template, and returns the settings of a `template` step that render it, such as `source` and `vars`. */
  findTemplate(name: Expr): Settings;
  /** Records a named difference. `detail` is a sentence about this task. */
  differ(name: keyof typeof moduleDifferences, detail?: string): void;
  /** Abandons the translation. `reason` is one or two sentences that name the obstacle and a next step. */
  manual(reason: string): never;
}

/** The settings of a step in the order in which they are printed. Undefined and null values are left out. */
export type Settings = Readonly<Record<string, Operand | undefined>>;

export interface StepDraft {
  /** The kind of step. A `service` with an `action` setting is a restart or reload, as in a handler. */
  readonly kind: string;
  readonly settings: Settings;
  /** Distinguishes the names of a task's steps, as in `absent`. One step can go without it. */
  readonly suffix?: string | undefined;
  /** A condition in addition to the task's, for example on a computed `state`. */
  readonly when?: Expr | undefined;
  /** Like `when`, given a reference to the preceding step, which is a read with the same `when` and `key`. */
  readonly whenRead?: (read: Expr) => Expr;
  /** The suffix of an earlier read of the task, which `whenRead` receives instead of the preceding step. */
  readonly readSuffix?: string;
  /** A string that identifies the object among the items of a loop. The default is the `path` or `name` setting. */
  readonly key?: Expr | undefined;
  /** Whether the order of a loop's items affects the result, as for lines that are appended to a file. */
  readonly isOrdered?: boolean;
  /** Whether the step only prepares another one, so that its changes do not notify handlers. */
  readonly isAuxiliary?: boolean;
  /** A path whose parent directory Ansible does not create, although the kind would. */
  readonly needsParent?: Expr | undefined;
  /** The settings that are applied only when the object is created, for `drift { ignore = […] }`. */
  readonly ignoreDrift?: readonly string[] | undefined;
  /** A `/bin/sh` command with the same effect. It is used where only a command is allowed, as in a handler. */
  readonly shell?: Expr | undefined;
  /**
   * Returns the attributes of the registered result, given a reference to the step. Nest them with `object`. The caller
   * adds `changed`, `failed` and `skipped`, and the output of commands. Using any other attribute makes a task manual.
   */
  readonly result?: ((step: Expr) => Readonly<Record<string, Expr>>) | undefined;
  /** Like `result`, for the variables that the module sets, such as `getent_passwd`. */
  readonly facts?: (step: Expr) => Readonly<Record<string, Expr>>;
}
