/** @module Keeps the problems of the workspace up to date while files change. */
import { basename, dirname, join } from "node:path";
import { selectSourceNames } from "../../../compiler/index.ts";
import { parseTestFile } from "../../../test-runner/index.ts";
import { isTestFile, isVariableFile } from "../navigation/search.ts";
import type { Workspace } from "../workspace.ts";
import type { DirectoryProblems } from "./check-directory.ts";
import { CheckThread } from "./check-thread.ts";
import { type FileProblems, followEdit, type Problem, toProblem } from "./problem.ts";

/** The pause in typing after which directories are checked. */
const delayMs = 150;

const isModuleFile = (path: string): boolean =>
  selectSourceNames([basename(path)]).length > 0 || isVariableFile(path);

export const isNativeSyntax = (path: string): boolean =>
  isTestFile(path) || (isModuleFile(path) && !path.endsWith(".json"));

/** Reports syntax errors at once, and then checks each directory that has an open configuration file. */
export class ProblemTracker {
  readonly #checked = new Map<string, DirectoryProblems>();
  #thread: CheckThread | undefined;
  #round = new AbortController();
  #queue = Promise.resolve();
  readonly workspace: Workspace;
  readonly publish: (path: string) => void;

  /** @param publish is called with each file whose problems may have changed */
  constructor(workspace: Workspace, publish: (path: string) => void) {
    this.workspace = workspace;
    this.publish = publish;
  }

  /** Returns the current problems of a file. Those from the last check stay until the next one replaces them. */
  getProblems(path: string): FileProblems {
    const checked = this.#checked.get(dirname(path))?.get(basename(path));
    const text = this.workspace.openFiles.get(path) ?? checked?.text ?? "";
    return { text, problems: [...this.#parse(path), ...(checked ? followEdit(checked, text) : [])] };
  }

  /** Call this method when a file is opened, edited, saved or closed. */
  update(path: string): void {
    this.publish(path);
    this.#round.abort();
    this.#round = new AbortController();
    const { signal } = this.#round;
    setTimeout(() => {
      this.#queue = this.#queue.then(() => this.#checkAll(dirname(path), signal));
    }, delayMs);
  }

  #parse(path: string): readonly Problem[] {
    const isParsed = this.workspace.openFiles.has(path) && isNativeSyntax(path);
    const document = isParsed ? this.workspace.getDocument(path) : undefined;
    if (document === undefined) return [];
    const { file, syntaxErrors } = document;
    const found = isTestFile(path) ? parseTestFile(file).diagnostics : syntaxErrors;
    return found.map((one) => toProblem(one, one.range ?? { file, start: 0, end: 0 }));
  }

  /** Any file can affect other directories, as a module or as a template. The edited one comes first. */
  async #checkAll(edited: string, superseded: AbortSignal): Promise<void> {
    const open = new Set([...this.workspace.openFiles.keys()].filter(isModuleFile).map(dirname));
    for (const directory of this.#checked.keys()) if (!open.has(directory)) this.#store(directory, new Map());
    for (const directory of open.delete(edited) ? [edited, ...open] : open) {
      if (superseded.aborted) return;
      this.#thread ??= new CheckThread(this.workspace.root);
      const result = await this.#thread
        .check(directory, this.workspace.openFiles, superseded)
        .catch((error: Error) => this.#describeFailure(directory, error));
      if (!superseded.aborted) this.#store(directory, result);
    }
  }

  #store(directory: string, result: DirectoryProblems): void {
    const names = new Set([...(this.#checked.get(directory)?.keys() ?? []), ...result.keys()]);
    const own = [...result].map(([name, { text, problems }]): [string, FileProblems] => {
      const parsed = new Set(this.#parse(join(directory, name)).map(identify));
      return [name, { text, problems: problems.filter((problem) => !parsed.has(identify(problem))) }];
    });
    if (own.length === 0) this.#checked.delete(directory);
    else this.#checked.set(directory, new Map(own));
    for (const name of names) this.publish(join(directory, name));
  }

  #describeFailure(directory: string, { message: reason }: Error): DirectoryProblems {
    const message = `Only the syntax was checked\nThe check of this directory was stopped because ${reason}. Run "conn3x validate" instead.`;
    const problem: Problem = { start: 0, end: 0, severity: "information", code: "analysis-skipped", message };
    const files = [...this.workspace.openFiles].filter(
      ([path]) => dirname(path) === directory && isModuleFile(path),
    );
    return new Map(files.map(([path, text]) => [basename(path), { text, problems: [problem] }]));
  }
}

const identify = ({ code, start, end }: Problem): string => `${code} ${start} ${end}`;
