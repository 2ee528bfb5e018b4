/** @module Records how each task was translated. */
import type { YamlNode } from "../project/yaml-node.ts";
import type { DifferenceName } from "./differences.ts";

export type Status = "translated" | "different" | "placeholder" | "manual" | "left out";

export interface Outcome {
  readonly task: YamlNode;
  /** The name of the role or playbook that contains the task. */
  readonly owner: string;
  status: Status;
  /** The differences, each with any sentences about this task. */
  readonly differences: Map<DifferenceName, Set<string>>;
  /** Why the task is manual or left out. */
  reason?: string | undefined;
  readonly steps: Set<string>;
}

const severity: readonly Status[] = ["left out", "translated", "different", "placeholder", "manual"];

/** The outcomes of all tasks. A task that is translated several times has the most severe of its outcomes. */
export class Outcomes {
  readonly #byTask = new Map<YamlNode, Outcome>();
  /** The placeholders that steps use, by their name and circuit. */
  readonly placeholders = new Map<string, { readonly reason: string; readonly tasks: Set<YamlNode> }>();
  /** Remarks about the project as a whole. */
  readonly notes = new Set<string>();

  get all(): readonly Outcome[] {
    return [...this.#byTask.values()];
  }

  record(task: YamlNode, owner: string, status: Status, reason?: string): Outcome {
    const outcome = this.#byTask.getOrInsertComputed(task, () => ({
      task,
      owner,
      status,
      reason,
      differences: new Map(),
      steps: new Set(),
    }));
    if (severity.indexOf(status) > severity.indexOf(outcome.status))
      Object.assign(outcome, { status, reason });
    return outcome;
  }

  /** Adds a difference to a task that has been recorded. */
  differ(task: YamlNode, name: DifferenceName, detail = ""): void {
    const outcome = this.#byTask.get(task);
    if (outcome === undefined || outcome.status === "manual") return;
    const status = name === "manual-value" ? "placeholder" : "different";
    const { differences } = this.record(task, outcome.owner, status);
    const sentences = differences.getOrInsertComputed(name, () => new Set());
    if (detail !== "") sentences.add(detail);
  }
}
